// The report of a campaign for people.
#include <algorithm>
#include <csignal>
#include <map>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "harness/base/printable.h"
#include "harness/base/text.h"
#include "harness/conformance/decide/policy/baseline.h"
#include "harness/conformance/decide/policy/exit_code.h"
#include "harness/conformance/report/counterexample.h"
#include "harness/conformance/report/outcome.h"
#include "harness/conformance/tasks/fuzz/campaign_report.h"
#include "harness/conformance/tasks/fuzz/difference_report.h"

namespace atrest::campaign {
namespace {

using verdict::Rule;

constexpr char kNotOnRecord[] =
    "A failure above is not a known defect. That does not make it a regression, because released "
    "servers have unknown bugs too. --baseline with your last good build separates the two.";

// The coverage is about options and features, which the properties with node faults do not vary.
bool HasOnlyNodeFaults(const Tally& tally) {
  const auto& all = generate::Properties();
  uint64_t cases = 0;
  for (size_t i = 0; i < all.size(); ++i) {
    if (all[i].node_faults != generate::NodeFaults::kNone) cases += tally.properties[i].cases;
  }
  return cases > 0 && cases == tally.cases;
}

std::string ExpectationOf(const Report& report, const Failure& failure) {
  if (failure.rule == Rule::kUnanswered) return "an answer";
  const std::string id = failure.requirement;
  const auto* requirement =
      report.requirements == nullptr ? nullptr : report.requirements->Find(id);
  return requirement == nullptr ? "" : requirement->text + " (" + id + ")";
}

std::string ShrinkingText(const Reduced& reduced) {
  if (!reduced.trouble.empty()) return "The case was not shrunk: " + reduced.trouble + ".";
  if (reduced.executions == 0) return "The case was not shrunk.";
  if (reduced.complete) return "";
  return reduced.reproduced ? "Shrinking reached its limit, so fewer steps may suffice."
                            : "The case did not fail again, so it was not shrunk.";
}

report::Counterexample ExampleOf(const Report& report, size_t index) {
  const Failure& failure = report.outcome->tally.failure(index);
  const generate::Property& property = generate::Properties()[failure.property];
  const Reduced reduced = report.ReducedOf(index);
  const verdict::Recurrence& recurrence = failure.recurrence;
  const auto defect = report.summaries.find(failure.defect);
  report::Counterexample example{
      report::OutcomeOf(failure.rule).Text() + ": the property \"" + property.sentence + "\"",
      reduced.step_lines,
      {{"expected", reduced.expected.empty() ? ExpectationOf(report, failure) : reduced.expected},
       {"seen", reduced.seen.empty() ? failure.message : reduced.seen},
       {"defect", defect == report.summaries.end() ? "" : defect->first + ": " + defect->second},
       {"attempts", recurrence.is_race() || recurrence.baseline_attempts > 0
                        ? policy::CountsText(recurrence)
                        : ""},
       {"note", ShrinkingText(reduced)},
       {"report", reduced.report}},
      reduced.file.empty() ? AgainCommand(report, failure) : ReplayCommand(report, reduced)};
  if (example.steps.empty() && report.whole_cases.contains(index))
    example.steps = report.whole_cases.at(index);
  if (!report.is_verbose) return example;
  example.lines.emplace_back("check", shrink::Show(failure.fingerprint()));
  example.lines.emplace_back("rule", policy::NameOfRule(failure.rule));
  example.lines.emplace_back("cases", std::to_string(failure.count) + ", first seed " +
                                          std::to_string(failure.seed) + " of " + property.id);
  return example;
}

// Several checks may object to the same steps.
void PrintFailures(const Report& report, std::ostream& out) {
  const Tally& tally = report.outcome->tally;
  std::vector<report::Counterexample> examples;
  for (const size_t index : InOrder(tally)) {
    if (!IsShownInFull(report, tally.failure(index))) continue;
    if (tally.failure(index).is_difference()) {
      report::Print(ExampleOfDifference(report, index), report.is_verbose, out);
      continue;
    }
    report::Counterexample example = ExampleOf(report, index);
    const auto same = std::ranges::find(examples, example.steps, &report::Counterexample::steps);
    if (example.steps.empty() || same == examples.end() || report.is_verbose) {
      examples.push_back(std::move(example));
    } else {
      same->lines.emplace(same->lines.begin() + 2, "also", example.lines[1].second);
    }
  }
  for (const auto& example : examples) report::Print(example, report.is_verbose, out);
}

// Nothing is on record for an adapter, or under --known-failures none.
bool HasUnrecordedFailure(const Report& report) {
  const Tally& tally = report.outcome->tally;
  return !report.has_baseline && !report.summaries.empty() &&
         std::ranges::any_of(InOrder(tally), [&](size_t index) {
           return tally.failure(index).rule == Rule::kNew && tally.failure(index).defect.empty();
         });
}

suite::DefectCost CostOf(const Report& report, const std::string& defect) {
  const auto found = report.costs.find(defect);
  return found == report.costs.end() ? suite::DefectCost::kUnrated : found->second;
}

std::vector<std::string> RemarksOf(const Report& report) {
  const Tally& tally = report.outcome->tally;
  std::vector<std::string> remarks = RemarksOnDifferences(report);
  std::set<std::string> defects;
  for (const size_t index : InOrder(tally)) {
    const Failure& failure = tally.failure(index);
    if (failure.rule == Rule::kKnownDefect) defects.insert(failure.defect);
    if (!failure.is_cleared() || failure.is_difference() || report.is_verbose) continue;
    remarks.push_back(report::OutcomeOf(failure.rule).Text() + ", seed " +
                      std::to_string(failure.seed) + ": " + failure.message);
  }
  for (const bool loses : {true, false}) {
    std::vector<std::string> ids(defects.begin(), defects.end());
    std::erase_if(ids, [&](const std::string& id) {
      return (CostOf(report, id) == suite::DefectCost::kDataLost) != loses;
    });
    std::ranges::stable_sort(ids, {}, [](const std::string& id) { return id.size(); });
    if (ids.empty()) continue;
    remarks.push_back(std::string("accepted (known defects") + (loses ? " that lose data" : "") +
                      ", see docs/server-defects.md): " + Join(ids));
  }
  if (HasUnrecordedFailure(report)) remarks.emplace_back(kNotOnRecord);
  if (tally.undecided > 0) remarks.push_back("inconclusive: " + tally.undecided_why);
  for (const std::string& sentence : report.unchecked)
    remarks.push_back("Not checked: " + sentence);
  for (const auto& [sentence, cases] : tally.unchecked())
    remarks.push_back("Not checked in " + Counted(cases, "case") + ": " + sentence);
  if (!report.outcome->failed.ok())
    remarks.push_back("ended early: " + report.outcome->failed.message());
  if (tally.dropped > 0) remarks.push_back(Counted(tally.dropped, "failure") + " of further kinds");
  return remarks;
}

std::string ScopeOf(const Report& report) {
  const Tally& tally = report.outcome->tally;
  std::string text;
  if (tally.cases > 0 || !report.repeat_difference) text = Counted(tally.cases, "case");
  uint64_t undecided = tally.undecided;
  for (const Tally::OfProperty& property : tally.properties) undecided += property.unanswered;
  if (undecided > 0)
    text += ", " + std::to_string(std::min(undecided, tally.cases)) + " inconclusive";
  if (tally.skipped > 0) text += ", " + std::to_string(tally.skipped) + " skipped";
  if (report.repeat_difference)
    text += (tally.cases > 0 ? " and " : "") + ScopeOfComparison(report);
  return text;
}

std::vector<std::string> AcceptedHarmOf(const Report& report) {
  const Tally& tally = report.outcome->tally;
  std::set<std::string> defects;
  size_t shared = 0;
  for (size_t i = 0; i < tally.failure_count(); ++i) {
    const Failure& failure = tally.failure(i);
    if (failure.rule == Rule::kKnownDefect) defects.insert(failure.defect);
    if (failure.rule == Rule::kBaseline && !failure.is_difference()) ++shared;
  }
  std::vector<suite::DefectCost> costs;
  costs.reserve(defects.size());
  for (const std::string& id : defects) costs.push_back(CostOf(report, id));
  std::vector<std::string> clauses = policy::ClausesOfDefects(costs);
  if (shared > 0)
    clauses.push_back("the baseline shares " + Counted(shared, "failure") +
                      ", which may lose or expose data");
  clauses.append_range(AcceptedDifferences(tally));
  return clauses;
}

}  // namespace

std::string ProgressText(const Tally& tally) {
  std::set<uint64_t> seeds;
  for (size_t i = 0; i < tally.failure_count(); ++i) {
    if (tally.failure(i).fails_run()) seeds.insert(tally.failure(i).seed);
  }
  return seeds.empty() ? "" : " (seed " + std::to_string(*seeds.begin()) + " has not passed)";
}

Conclusion ConclusionOf(const Report& report) {
  const Tally& tally = report.outcome->tally;
  Conclusion conclusion{.error = report.outcome->failed.message(),
                        .scope = ScopeOf(report),
                        .accepted = AcceptedHarmOf(report)};
  std::vector<Failure> all = LackOfEvidence(report);
  for (size_t i = 0; i < tally.failure_count(); ++i) all.push_back(tally.failure(i));
  // Nobody knows the rule of those for which there was no room, so they count.
  uint64_t failures = tally.dropped;
  for (const Failure& failure : all) {
    if (!failure.fails_run()) continue;
    if (failure.rule != Rule::kUnanswered) {
      ++failures;
    } else if (conclusion.doubts.empty()) {
      conclusion.doubts.push_back(failure.message);
    }
  }
  const std::string found = Counted(failures, report.has_baseline ? "regression" : "failure");
  if (failures > 0)
    conclusion.failures.push_back(found + " in " + std::exchange(conclusion.scope, ""));
  if (failures == 0) conclusion.scope.insert(0, found + " in ");
  const bool has_compared = tally.compared.performed + tally.compared.unfinished > 0;
  if (tally.cases == tally.skipped && !has_compared && report.signal == 0)
    conclusion.nothing = "no case was decided";
  // Ctrl-C keeps a failure that has been found, but an unfinished campaign has not passed.
  if (report.signal != SIGINT || failures == 0 || !report.keeps_failure)
    conclusion.signal = report.signal;
  if (report.signal != conclusion.signal) conclusion.unchecked.emplace_back("interrupted");
  return conclusion;
}

void PrintReport(const Report& report, std::ostream& out) {
  const Tally& tally = report.outcome->tally;
  for (const auto& [seed, lines] : tally.compared.trace) {
    for (const std::string& line : lines)
      out << "seed " << seed << ": " << report::Printable(line) << '\n';
  }
  PrintFailures(report, out);
  out << '\n';
  const auto pairs = tally.coverage.Pairs(report.capabilities, report.features);
  if (report.is_verbose && tally.cases > 0 && !pairs.empty() && !HasOnlyNodeFaults(tally))
    out << generate::CoverageText(pairs);
  for (const std::string& remark : RemarksOf(report)) out << report::Printable(remark) << '\n';
  out << Conclude(ConclusionOf(report)).Text() << '\n';
}

}  // namespace atrest::campaign
