#include "harness/conformance/decide/policy/exit_code.h"

#include <algorithm>
#include <cstdio>
#include <set>
#include <string>

#include "harness/base/text.h"
#include "harness/conformance/decide/policy/categories.h"
#include "harness/conformance/decide/policy/causes.h"
#include "harness/conformance/decide/policy/failure.h"
#include "harness/scenario/verdict/crash.h"

namespace atrest::policy {
namespace {

using verdict::Kind;

// A server must not crash, however it may otherwise differ from NATS Streaming.
verdict::Suite CountedSuite(Kind kind, verdict::Suite suite) {
  const bool is_grave = kind == Kind::kCrashed && suite == verdict::Suite::kCompatibility;
  return is_grave ? verdict::Suite::kConformance : suite;
}

size_t& CounterOfKind(const verdict::Verdict& verdict, Counts& counts) {
  if (!verdict.primary.known.empty()) return counts.known;
  switch (verdict.kind) {
    case Kind::kPass:
    case Kind::kRejectedAsExpected:
      return counts.passed;
    case Kind::kSkipped:
      return counts.skipped;
    case Kind::kTimeout:
    case Kind::kUndecided:
      return counts.undecided;
    case Kind::kDisputed:
      return counts.disputed;
    case Kind::kHarnessError:
      return counts.errors;
    case Kind::kFail:
    case Kind::kCrashed:
      break;
  }
  const verdict::Suite suite = CountedSuite(verdict.kind, verdict.suite);
  if (suite == verdict::Suite::kConformance) return counts.failed;
  return suite == verdict::Suite::kCompatibility ? counts.differs : counts.findings;
}

std::string CountedWithVerb(size_t count, const char* noun, const char* one, const char* several) {
  return Counted(count, noun) + " " + (count == 1 ? one : several);
}

void AddFailures(const verdict::RunSummary& summary, Conclusion& conclusion) {
  const auto count =
      static_cast<size_t>(std::ranges::count_if(CausesOf(summary), [](const Cause& it) {
        return it.fails_run && it.example.is_violation();
      }));
  if (count > 0) {
    const char* noun = summary.known_failures.empty() ? "failure" : "new failure";
    if (summary.configuration.contains("baseline")) noun = "regression";
    conclusion.failures.push_back("the run found " + Counted(count, noun));
  } else if (!summary.departures.empty()) {
    conclusion.failures.push_back(
        CountedWithVerb(summary.departures.size(), "result", "does", "do") +
        " not match the list of known defects");
  }
}

void AddDoubts(const verdict::RunSummary& summary, const Counts& counts, Conclusion& conclusion) {
  if (counts.undecided + counts.errors == 0) return;
  if (!summary.trouble.empty())
    return conclusion.doubts.push_back("nothing was tested: " + summary.trouble);
  std::string doubt =
      Counted(counts.undecided + counts.errors, "scenario") + " could not be decided";
  // Such a cause is one that the user can remove.
  const auto of_setup = std::ranges::find_if(summary.verdicts, [](const verdict::Verdict& it) {
    return it.obstacle == verdict::Obstacle::kSetup && it.kind != Kind::kSkipped;
  });
  if (of_setup != summary.verdicts.end()) doubt += ": " + of_setup->primary.message;
  conclusion.doubts.push_back(doubt);
}

// What a run accepts: known defects by their id, and other harm by its scenario.
class AcceptedHarm {
 public:
  explicit AcceptedHarm(const suite::ScorecardRules& rules) : rules_(rules) {}

  void Add(const verdict::RunSummary& summary) {
    for (const verdict::Verdict& verdict : summary.verdicts) {
      for (const Failure& failure : FailuresOf(verdict)) {
        const verdict::Finding& finding = failure.finding();
        // A comparison with an unencrypted store restates another failure of its workload.
        if (failure.is_new() || (finding.crash && finding.crash->is_comparison)) continue;
        if (const suite::Defect* const defect = rules_.DefectNamed(AcceptedDefectOf(finding))) {
          defects_.insert(defect);
        } else if (verdict::HarmOf(finding) != verdict::Harm::kNone) {
          others_.insert(verdict.scenario);
        }
      }
    }
  }

  std::vector<std::string> Clauses() const {
    std::vector<suite::DefectCost> costs;
    costs.reserve(defects_.size());
    for (const suite::Defect* defect : defects_) costs.push_back(defect->cost);
    std::vector<std::string> clauses = ClausesOfDefects(costs);
    if (!others_.empty()) {
      clauses.push_back("a list or the baseline accepts lost or exposed data in " +
                        Counted(others_.size(), "scenario"));
    }
    return clauses;
  }

 private:
  const suite::ScorecardRules& rules_;
  std::set<const suite::Defect*> defects_;
  std::set<std::string> others_;
};

// All that decides the exit code.
Conclusion AnswerOf(const verdict::RunSummary& summary) {
  const Counts counts = CountsOf(summary);
  Conclusion conclusion{.signal = summary.interrupted, .error = summary.late_error};
  AddFailures(summary, conclusion);
  AddDoubts(summary, counts, conclusion);
  const auto lost = std::ranges::find(summary.verdicts, verdict::Obstacle::kOwnFault,
                                      &verdict::Verdict::obstacle);
  // A failure that has been found stands, whatever has happened to another scenario.
  if (lost != summary.verdicts.end() && conclusion.failures.empty() && conclusion.error.empty())
    conclusion.error = lost->primary.message;
  if (counts.skipped < summary.verdicts.size() || summary.interrupted != 0) return conclusion;
  const char* why = summary.verdicts.empty()
                        ? "no scenario was selected"
                        : "each scenario needs something that the target lacks";
  if (std::ranges::contains(summary.verdicts, verdict::Obstacle::kUnreached,
                            &verdict::Verdict::obstacle))
    why = "a step did not have the effect that its scenario is written for";
  (summary.is_question ? conclusion.doubts.emplace_back() : conclusion.nothing) = why;
  return conclusion;
}

void AddCoverage(const verdict::RunSummary& summary, Conclusion& conclusion) {
  if (!summary.trouble.empty()) return;
  size_t run = 0;
  size_t skipped = 0;
  size_t partly_checked = 0;
  uint64_t left_out = 0;
  for (const verdict::Verdict* verdict : Applicable(summary)) {
    ++(verdict->kind == Kind::kSkipped ? skipped : run);
    if (verdict->kind != Kind::kSkipped && !verdict->unchecked.empty()) ++partly_checked;
    if (verdict->timeline) left_out += verdict->timeline->left_out;
  }
  char seconds[32];
  std::snprintf(seconds, sizeof seconds, "%.2f s", summary.seconds);
  if (summary.interrupted != 0) {
    conclusion.scope = std::to_string(run + skipped) + " of " +
                       Counted(summary.planned, "scenario") + " completed";
  } else if (run > 0) {
    conclusion.scope = Counted(run, "scenario") + " ran in " + seconds;
  }
  if (run > 0 && skipped > 0)
    conclusion.unchecked.push_back(CountedWithVerb(skipped, "scenario", "was", "were") +
                                   " skipped");
  if (partly_checked > 0)
    conclusion.unchecked.push_back("a check was not made in " +
                                   Counted(partly_checked, "scenario"));
  if (left_out > 0)
    conclusion.unchecked.push_back(CountedWithVerb(left_out, "crash state", "was", "were") +
                                   " left out");
}

void AddPartlyTestedCategories(const verdict::RunSummary& summary,
                               const suite::ScorecardRules& rules, Conclusion& conclusion) {
  if (rules.rows.empty() || summary.is_question) return;
  const auto count = static_cast<size_t>(std::ranges::count(
      ScoreOf(summary, rules).rows, CategoryResult::kPartlyTested, &Category::result));
  if (count == 0) return;
  conclusion.unchecked.push_back(Counted(count, "category is", "categories are") +
                                 " only partly tested");
}

}  // namespace

Counts CountsOf(const verdict::RunSummary& summary) {
  Counts counts;
  for (const verdict::Verdict& verdict : summary.verdicts) ++CounterOfKind(verdict, counts);
  return counts;
}

Conclusion ConclusionOf(const verdict::RunSummary& summary, const suite::ScorecardRules& rules) {
  Conclusion conclusion = AnswerOf(summary);
  AddCoverage(summary, conclusion);
  AddPartlyTestedCategories(summary, rules, conclusion);
  AcceptedHarm harm(rules);
  harm.Add(summary);
  conclusion.accepted = harm.Clauses();
  return conclusion;
}

Conclusion ConclusionOf(const std::vector<verdict::RunSummary>& runs,
                        const suite::ScorecardRules& rules) {
  if (runs.size() == 1) return ConclusionOf(runs.front(), rules);
  Conclusion all{.scope = Counted(runs.size(), "target") + " were tested"};
  AcceptedHarm harm(rules);
  for (const verdict::RunSummary& run : runs) {
    Conclusion one = AnswerOf(run);
    for (auto* clauses : {&one.failures, &one.doubts}) {
      for (std::string& clause : *clauses) clause.insert(0, "on " + run.target + ", ");
    }
    all.Add(one);
    harm.Add(run);
  }
  all.accepted = harm.Clauses();
  return all;
}

ExitCode ExitCodeOf(const verdict::RunSummary& summary) { return Conclude(AnswerOf(summary)).code; }

std::vector<std::string> ClausesOfDefects(const std::vector<suite::DefectCost>& costs) {
  std::vector<std::string> clauses;
  const auto add = [&](suite::DefectCost cost, const char* one, const char* several) {
    if (const auto count = static_cast<size_t>(std::ranges::count(costs, cost)))
      clauses.push_back(CountedWithVerb(count, "known defect", one, several));
  };
  add(suite::DefectCost::kDataLost, "loses data", "lose data");
  add(suite::DefectCost::kExposed, "exposes data", "expose data");
  return clauses;
}

}  // namespace atrest::policy
