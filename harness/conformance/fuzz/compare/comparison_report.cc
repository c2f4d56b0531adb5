#include "harness/conformance/fuzz/compare/comparison_report.h"

#include <algorithm>
#include <array>
#include <nlohmann/json.hpp>
#include <vector>

#include "harness/base/printable.h"
#include "harness/base/text.h"
#include "harness/conformance/report/counterexample.h"

namespace atrest::compare {
namespace {

std::string HeadingOf(const Divergence& divergence, bool has_baseline) {
  std::string outcome = has_baseline ? "failed (regression)" : "failed";
  if (!divergence.is_steady) outcome = "failed (seen only once)";
  if (divergence.weight == Weight::kImprovement) outcome = "accepted (an improvement)";
  if (divergence.weight == Weight::kNotice)
    outcome = divergence.is_steady ? "accepted (another release or block size)"
                                   : "accepted (did not recur)";
  return outcome + ": the two servers differ";
}

report::Counterexample ExampleOf(const Divergence& divergence, bool has_baseline) {
  const Difference& difference = divergence.difference;
  const std::array<std::string, 2> names = {has_baseline ? "baseline" : "left",
                                            has_baseline ? "build" : "right"};
  report::Counterexample example{
      HeadingOf(divergence, has_baseline),
      divergence.steps,
      {{"differs", difference.mismatch.field + ", in step " + std::to_string(difference.step + 1)},
       {names[0], difference.mismatch.left},
       {names[1], difference.mismatch.right}}};
  for (size_t side = 0; side < names.size(); ++side) {
    const Blame& blame = divergence.blames[side];
    if (!blame.finding.empty())
      example.lines.emplace_back("wrong", "the " + names[side] + ": " + blame.finding);
    for (const std::string& defect : blame.defects) example.lines.emplace_back("defect", defect);
  }
  if (divergence.weight == Weight::kCounts && divergence.blames[0].finding.empty() &&
      divergence.blames[1].finding.empty()) {
    example.lines.emplace_back(
        "hint", "If you intend this, add --accept-difference '" + difference.kind + "'.");
  }
  return example;
}

}  // namespace

void PrintDifferences(const Comparison& comparison, const Plan& plan, const RepeatCommand& repeat,
                      std::ostream& out) {
  constexpr size_t kNoticesMax = 6;
  for (const std::string& line : comparison.trace) out << report::Printable(line) << '\n';
  std::vector<std::string> kinds;
  std::vector<std::string> unsteady;
  for (const Divergence& divergence : comparison.divergences) {
    if (divergence.weight == Weight::kNotice && !plan.is_verbose) {
      std::string& kind =
          (divergence.is_steady ? kinds : unsteady).emplace_back(divergence.difference.kind);
      for (const Blame& blame : divergence.blames) {
        for (const std::string& defect : blame.defects)
          kind += " (" + defect.substr(0, defect.find(':')) + ")";
      }
      continue;
    }
    report::Counterexample example = ExampleOf(divergence, plan.has_baseline);
    example.command = repeat(divergence);
    if (example.command.find(divergence.file) == std::string::npos)
      example.lines.emplace_back("saved", divergence.file);
    report::Print(example, plan.is_verbose, out);
  }
  std::vector<std::string> notices(comparison.notices.rbegin(), comparison.notices.rend());
  // What has ended a round matters most.
  std::ranges::stable_sort(notices, {}, [](const std::string& it) {
    return it.find("round of seed") == std::string::npos;
  });
  if (!kinds.empty()) {
    notices.insert(notices.begin(),
                   "The servers have different releases or block sizes, so these differences are "
                   "accepted (--verbose shows them): " +
                       Join(kinds) + ".");
  }
  if (!unsteady.empty()) {
    notices.insert(
        notices.begin(),
        "These differences did not recur steadily, so they are accepted (--verbose shows them): " +
            Join(unsteady) + ".");
  }
  if (notices.size() > kNoticesMax && !plan.is_verbose) {
    notices.resize(kNoticesMax - 1);
    notices.emplace_back("--verbose shows further notices.");
  }
  if (!notices.empty()) out << '\n';
  for (const std::string& notice : notices) out << report::Printable(notice) << '\n';
}

std::string ShareText(const Comparison& comparison) {
  const uint64_t percent = comparison.steps == 0 ? 0 : 100 * comparison.compared / comparison.steps;
  return (comparison.histories == 0
              ? ""
              : Counted(comparison.histories, "dense history", "dense histories") + ", ") +
         std::to_string(percent) + "% of " + Counted(comparison.steps, "answer") + " compared";
}

nlohmann::ordered_json JsonOf(const Comparison& comparison, const RepeatCommand& repeat) {
  constexpr const char* kWeights[] = {"regression", "improvement", "notice"};
  auto differences = nlohmann::ordered_json::array();
  for (const Divergence& one : comparison.divergences) {
    differences.push_back({{"kind", one.difference.kind},
                           {"result", kWeights[static_cast<size_t>(one.weight)]},
                           {"seed", one.seed},
                           {"steps", one.steps.size()},
                           {"baseline", one.difference.mismatch.left},
                           {"build", one.difference.mismatch.right},
                           {"file", one.file},
                           {"again", repeat(one)}});
  }
  return {{"histories", comparison.histories}, {"answers", comparison.steps},
          {"compared", comparison.compared},   {"unsteady", comparison.unsteady},
          {"differences", differences},        {"notices", comparison.notices}};
}

}  // namespace atrest::compare
