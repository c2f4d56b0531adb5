#include "harness/conformance/tasks/fuzz/difference_report.h"

#include <algorithm>
#include <map>
#include <nlohmann/json.hpp>
#include <ranges>

#include "harness/base/text.h"
#include "harness/conformance/report/outcome.h"

namespace atrest::campaign {
namespace {

using verdict::Rule;

std::vector<size_t> DifferencesInOrder(const Tally& tally) {
  std::vector<size_t> indices = InOrder(tally);
  std::erase_if(indices, [&](size_t index) { return !tally.failure(index).is_difference(); });
  return indices;
}

// Without a baseline, the other server has taken its part.
std::string OutcomeOfDifference(Rule rule, bool has_baseline) {
  if (rule == Rule::kBaseline) return "accepted (a race of both servers)";
  if (rule == Rule::kFlaky) return "accepted (did not recur steadily)";
  if (rule == Rule::kNew || rule == Rule::kRegression)
    rule = has_baseline ? Rule::kRegression : Rule::kNew;
  return report::OutcomeOf(rule).Text();
}

const char* ResultOfDifference(const Failure& failure) {
  if (failure.rule == Rule::kUnanswered) return "undecided";
  if (failure.fails_run()) return "regression";
  return failure.rule == Rule::kImprovement ? "improvement" : "notice";
}

// What has ended a round matters most.
std::vector<std::string> NoticesOf(const Compared& compared) {
  auto notices = std::ranges::to<std::vector>(std::views::reverse(compared.notices));
  if (compared.unexamined > 0) {
    notices.insert(notices.begin(), "The outcome was then certain, so atrest did not examine " +
                                        Counted(compared.unexamined, "other difference") + ".");
  }
  std::ranges::stable_partition(notices,
                                [](const auto& it) { return it.contains("round of seed"); });
  return notices;
}

}  // namespace

report::Counterexample ExampleOfDifference(const Report& report, size_t index) {
  const Failure& failure = report.outcome->tally.failure(index);
  const Reduced reduced = report.ReducedOf(index);
  report::Counterexample example{
      OutcomeOfDifference(failure.rule, report.has_baseline) + ": the two servers differ",
      reduced.step_lines, reduced.lines, report.repeat_difference(failure, reduced)};
  if (example.lines.empty()) example.lines = {{"seen", failure.message}};
  if (!reduced.trouble.empty())
    example.lines.emplace_back("note", "The case was not shrunk: " + reduced.trouble + ".");
  if (!example.command.contains(reduced.file)) example.lines.emplace_back("saved", reduced.file);
  return example;
}

std::vector<std::string> RemarksOnDifferences(const Report& report) {
  constexpr size_t kNoticesMax = 5;
  const Tally& tally = report.outcome->tally;
  std::map<Rule, std::vector<std::string>> labels;
  for (const size_t index : DifferencesInOrder(tally)) {
    const Failure& failure = tally.failure(index);
    if (!IsShownInFull(report, failure)) labels[failure.rule].push_back(failure.difference.label);
  }
  std::vector<std::string> remarks;
  remarks.reserve(labels.size());
  for (const auto& [rule, kinds] : labels) {
    remarks.push_back(OutcomeOfDifference(rule, report.has_baseline) + ": the servers differ in " +
                      Join(kinds) + ". --verbose shows how.");
  }
  std::vector<std::string> notices = NoticesOf(tally.compared);
  if (notices.size() > kNoticesMax && !report.is_verbose) {
    notices.resize(kNoticesMax - 1);
    notices.emplace_back("--verbose shows further notices.");
  }
  remarks.append_range(notices);
  return remarks;
}

std::string ScopeOfComparison(const Report& report) {
  const Compared& all = report.outcome->tally.compared;
  std::string text;
  if (all.cases > 0)
    text = Counted(all.cases, "case") + " (" + std::to_string(all.equal) + " equal), ";
  if (all.histories > 0) text += Counted(all.histories, "operation sequence") + ", ";
  const uint64_t percent = all.steps == 0 ? 0 : 100 * all.compared / all.steps;
  return text + std::to_string(percent) + "% of " + Counted(all.steps, "answer") + " compared";
}

std::vector<std::string> AcceptedDifferences(const Tally& tally) {
  std::map<std::string, uint64_t> by_fault;
  for (const size_t index : DifferencesInOrder(tally)) {
    const Failure& failure = tally.failure(index);
    if (failure.difference.is_harm && !failure.fails_run())
      by_fault[failure.difference.fault] += failure.count;
  }
  std::vector<std::string> counts;
  counts.reserve(by_fault.size());
  for (const auto& [kind, count] : by_fault) {
    const bool is_sibilant = kind.ends_with('s') || kind.ends_with('h');
    counts.push_back(Counted(count, kind, kind + (is_sibilant ? "es" : "s")));
  }
  std::vector<std::string> clauses;
  if (!counts.empty()) clauses.push_back("accepted, but only on one server: " + Join(counts));
  if (!tally.compared.accepted.empty()) {
    clauses.push_back("accepted on request, although data may be lost: " +
                      Join(std::ranges::to<std::vector>(tally.compared.accepted)));
  }
  return clauses;
}

nlohmann::ordered_json JsonOfComparison(const Report& report) {
  const Tally& tally = report.outcome->tally;
  auto differences = nlohmann::ordered_json::array();
  for (const size_t index : DifferencesInOrder(tally)) {
    const Failure& failure = tally.failure(index);
    const Reduced reduced = report.ReducedOf(index);
    differences.push_back({{"kind", failure.about},
                           {"result", ResultOfDifference(failure)},
                           {"rule", policy::NameOfRule(failure.rule)},
                           {"fault", failure.difference.fault},
                           {"seed", failure.seed},
                           {"steps", reduced.steps},
                           {"baseline", reduced.expected},
                           {"build", reduced.seen},
                           {"file", reduced.file},
                           {"again", report.repeat_difference(failure, reduced)}});
  }
  const Compared& all = tally.compared;
  return {{"histories", all.histories}, {"answers", all.steps},       {"compared", all.compared},
          {"unsteady", all.unsteady},   {"differences", differences}, {"notices", NoticesOf(all)}};
}

}  // namespace atrest::campaign
