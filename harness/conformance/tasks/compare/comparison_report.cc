#include "harness/conformance/tasks/compare/comparison_report.h"

#include <algorithm>
#include <array>
#include <nlohmann/json.hpp>
#include <vector>

#include "harness/base/printable.h"
#include "harness/base/text.h"
#include "harness/conformance/decide/policy/baseline.h"
#include "harness/conformance/decide/policy/decision.h"
#include "harness/conformance/report/console_text.h"
#include "harness/conformance/report/counterexample.h"
#include "harness/conformance/report/outcome.h"

namespace atrest::compare {
namespace {

using verdict::Rule;

std::array<std::string, 2> NamesOfSides(bool has_baseline) {
  return {has_baseline ? "baseline" : "left", has_baseline ? "build" : "right"};
}

bool IsChance(const Divergence& divergence) {
  return divergence.rule == Rule::kFlaky || divergence.rule == Rule::kBaseline;
}

bool IsNotice(const Divergence& divergence) {
  return IsChance(divergence) || divergence.rule == Rule::kOtherRelease;
}

std::string OutcomeText(const Divergence& divergence, bool has_baseline) {
  if (divergence.counts()) return has_baseline ? "failed (regression)" : "failed";
  if (divergence.rule == Rule::kBaseline) return "accepted (a race of both servers)";
  return report::OutcomeOf(divergence.rule).Text();
}

std::string AttemptsText(const Divergence& divergence, bool has_baseline) {
  verdict::Recurrence counts = divergence.recurrence;
  if (!counts.is_race() && divergence.rule != Rule::kUnanswered) return "";
  if (has_baseline || counts.baseline_attempts == 0) return policy::CountsText(counts);
  const std::string other = ", and in " + std::to_string(counts.baseline_seen) + " of " +
                            std::to_string(counts.baseline_attempts) + " on the other server";
  counts.baseline_attempts = 0;
  return policy::CountsText(counts) + other;
}

std::string WhyUnexamined(const Divergence& divergence) {
  return "it could not be examined" +
         (divergence.doubt.empty() ? std::string(" in the time left") : ": " + divergence.doubt);
}

report::Counterexample ExampleOf(const Divergence& divergence, bool has_baseline) {
  const Difference& difference = divergence.difference;
  const auto names = NamesOfSides(has_baseline);
  report::Counterexample example{
      OutcomeText(divergence, has_baseline) + ": the two servers differ",
      divergence.steps,
      {{"differs", difference.mismatch.field + ", in step " + std::to_string(difference.step + 1)},
       {names[0], difference.mismatch.left},
       {names[1], difference.mismatch.right}}};
  for (size_t side = 0; side < names.size(); ++side) {
    const policy::Blame& blame = difference.blames[side];
    if (!blame.finding.empty())
      example.lines.emplace_back("wrong", "the " + names[side] + ": " + blame.finding);
    for (const std::string& defect : blame.defects) example.lines.emplace_back("defect", defect);
  }
  example.lines.emplace_back("attempts", AttemptsText(divergence, has_baseline));
  if (divergence.rule == Rule::kUnanswered)
    example.lines.emplace_back("note",
                               "This may be a failure, but " + WhyUnexamined(divergence) + ".");
  if (divergence.counts() && difference.blames[0].finding.empty() &&
      difference.blames[1].finding.empty()) {
    example.lines.emplace_back(
        "hint", "If you intend this, add --accept-difference '" + difference.kind + "'.");
  }
  return example;
}

const char* ResultName(const Divergence& divergence) {
  if (divergence.counts()) return "regression";
  if (divergence.rule == Rule::kUnanswered) return "undecided";
  return divergence.rule == Rule::kImprovement ? "improvement" : "notice";
}

}  // namespace

std::string SummaryOf(const Divergence& divergence, bool has_baseline) {
  constexpr size_t kValueMax = 80;
  const Difference& difference = divergence.difference;
  const auto names = NamesOfSides(has_baseline);
  std::string text = difference.mismatch.field + " differs (" + names[0] + ": " +
                     report::Shortened(difference.mismatch.left, kValueMax) + "; " + names[1] +
                     ": " + report::Shortened(difference.mismatch.right, kValueMax) + ")";
  if (const Fault& fault = difference.fault; fault.is_harm)
    text = fault.kind + " on the " + names[fault.side] + ": " + text;
  return divergence.rule == Rule::kUnanswered ? text + ", and " + WhyUnexamined(divergence) : text;
}

std::string NewsOf(const Divergence& divergence, bool has_baseline, const RepeatCommand& repeat) {
  return report::Printable((has_baseline ? "Found a regression: " : "Found a difference: ") +
                           SummaryOf(divergence, has_baseline)) +
         "\n  " + report::Printable(repeat(divergence));
}

void PrintDifferences(const Comparison& comparison, const Plan& plan, const RepeatCommand& repeat,
                      std::ostream& out) {
  constexpr size_t kNoticesMax = 6;
  for (const std::string& line : comparison.trace) out << report::Printable(line) << '\n';
  std::vector<std::string> kinds;
  std::vector<std::string> unsteady;
  for (const Divergence& divergence : comparison.divergences) {
    if (IsNotice(divergence) && !plan.is_verbose) {
      const Difference& difference = divergence.difference;
      std::string& kind = (IsChance(divergence) ? unsteady : kinds).emplace_back(difference.kind);
      if (const Fault& fault = difference.fault; fault.is_harm)
        kind += " (" + fault.kind + " on the " + NamesOfSides(plan.has_baseline)[fault.side] + ")";
      for (const policy::Blame& blame : difference.blames) {
        for (const std::string& defect : blame.defects)
          kind += " (" + defect.substr(0, defect.find(':')) + ")";
      }
      continue;
    }
    report::Counterexample example = ExampleOf(divergence, plan.has_baseline);
    example.command = repeat(divergence);
    if (!example.command.contains(divergence.file))
      example.lines.emplace_back("saved", divergence.file);
    report::Print(example, plan.is_verbose, out);
  }
  std::vector<std::string> notices(comparison.notices.rbegin(), comparison.notices.rend());
  // What has ended a round matters most.
  std::ranges::stable_sort(notices, {},
                           [](const std::string& it) { return !it.contains("round of seed"); });
  if (!kinds.empty()) {
    notices.insert(notices.begin(),
                   "The servers have different releases or block sizes, so these differences are "
                   "accepted (--verbose shows them): " +
                       Join(kinds) + ".");
  }
  if (!unsteady.empty()) {
    notices.insert(notices.begin(),
                   "These differences did not recur steadily or are races of both servers, so they "
                   "are accepted (--verbose shows them): " +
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
  return (comparison.histories == 0 ? ""
                                    : Counted(comparison.histories, "operation sequence") + ", ") +
         std::to_string(percent) + "% of " + Counted(comparison.steps, "answer") + " compared";
}

nlohmann::ordered_json JsonOf(const Comparison& comparison, const RepeatCommand& repeat) {
  auto differences = nlohmann::ordered_json::array();
  for (const Divergence& one : comparison.divergences) {
    const Difference& difference = one.difference;
    differences.push_back({{"kind", difference.kind},
                           {"result", ResultName(one)},
                           {"rule", policy::NameOfRule(one.rule)},
                           {"fault", difference.fault.kind},
                           {"seed", one.seed},
                           {"steps", one.steps.size()},
                           {"baseline", difference.mismatch.left},
                           {"build", difference.mismatch.right},
                           {"file", one.file},
                           {"again", repeat(one)}});
  }
  return {{"histories", comparison.histories}, {"answers", comparison.steps},
          {"compared", comparison.compared},   {"unsteady", comparison.unsteady},
          {"differences", differences},        {"notices", comparison.notices}};
}

}  // namespace atrest::compare
