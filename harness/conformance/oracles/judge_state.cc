// The check of a JetStream server's state that follows a scenario, and the verdict on its readings.
#include <algorithm>
#include <utility>

#include "harness/conformance/oracles/jetstream/survey.h"
#include "harness/conformance/oracles/judge.h"
#include "harness/conformance/oracles/model/jetstream/model.h"
#include "harness/conformance/oracles/trace.h"
#include "harness/scenario/kinds.h"
#include "harness/scenario/verdict/requirement_traits.h"

namespace atrest::judge {

std::vector<scenario::Step> Judge::PlanFinalCheck() {
  if (oracles_.streams() == nullptr || oracles_.is_lost() || missed_kill_ ||
      verdict_.kind != verdict::Kind::kPass || options_.oracles != Options::Oracles::kOfSuite)
    return {};
  const scenario::Step* start = nullptr;  // The latest, if it can be repeated.
  size_t openings = 0;
  for (size_t i = 0; i < results_.size(); ++i) {
    const scenario::Step& step = scenario_.steps[i];
    const auto* check = scenario::As<scenario::CheckState>(step.action);
    if (check != nullptr && check->write) return {};
    if (scenario::Is<scenario::Start, scenario::RestoreStream>(step.action)) ++openings;
    if (scenario::Is<scenario::Tamper, scenario::Reload>(step.action)) start = nullptr;
    if (!scenario::Is<scenario::Start>(step.action)) continue;
    start = results_[i].kind == scenario::StepResult::Kind::kRight ? &step : nullptr;
  }
  const std::vector<scenario::Action> checks = oracles_.streams()->model().StateChecks();
  const uint64_t stopped = oracles_.streams()->model().NodesDown();
  const bool runs = stopped == 0;
  // The last start need not fit a node that the scenario has left stopped.
  const bool is_partial = scenario_.cluster && !runs && stopped < scenario_.cluster->nodes;
  if (checks.empty() || start == nullptr || openings < 2 || is_partial) return {};
  std::vector<scenario::Step> steps;
  if (!runs) steps.push_back({"", start->action});
  for (const scenario::Action& check : checks) steps.push_back({"", check});
  if (!runs) steps.push_back({"", scenario::Stop{}});
  is_checking_finally_ = true;
  return steps;
}

void Judge::NoteFinalCheck(const scenario::Step& step, const verdict::Observation& seen,
                           std::vector<verdict::Finding> findings) {
  final_trace_.push_back("final check: " + scenario::Describe(step.action) + ": " +
                         Summarise(seen));
  for (verdict::Finding& finding : findings) {
    if (!MayBeConsequence(finding.check)) finding.check = verdict::Check::kFinalState;
    if (finding.oracle == verdict::Oracle::kUnchecked) {
      NoteUnchecked(finding.message);
    } else {
      state_findings_.Add({now_, verdict::Suite::kConformance, std::move(finding), false, true});
    }
  }
}

// Like those of the disk oracle, these findings fail only a scenario that would pass otherwise.
void Judge::ConcludeState() {
  std::vector<Found> all = state_findings_.Take();
  if (options_.trace && !all.empty()) {
    verdict_.trace.insert(verdict_.trace.end(), final_trace_.begin(), final_trace_.end());
    for (size_t left = final_trace_.size(); left > 0; --left)
      verdict_.trace_steps.push_back(results_.size() + 1 - left);
  }
  for (Found& found : all) {
    oracles_.survey().Add(found.finding);
    if (options_.oracles == Options::Oracles::kAll) {
      Gather(std::move(found));
      continue;
    }
    NoteFurther(found);
    if (!on_disk_ && Counts(found)) on_disk_ = std::move(found);
  }
}

// If a scenario ends early, its wrong numbers may be consequences, but no loss is forgotten.
void Judge::ConcludeStateAfterEnd() {
  for (const verdict::Finding& surveyed : oracles_.survey().findings())
    state_findings_.NoteOther(surveyed);
  for (Found& found : state_findings_.Take()) {
    verdict::Finding& finding = found.finding;
    const bool is_grave = finding.check == verdict::Check::kDefinitions ||
                          verdict::HarmOf(finding) == verdict::Harm::kLoss;
    if (!is_grave || verdict_.obstacle == verdict::Obstacle::kSetup) continue;
    if (finding.check != verdict::Check::kNarrowDoubts) finding.check = verdict::Check::kHiddenHarm;
    if (options_.oracles == Options::Oracles::kAll) {
      Gather(std::move(found));
    } else if (verdict_.kind == verdict::Kind::kFail) {
      oracles_.survey().Add(finding);
    } else {
      NoteFurther(found);
    }
  }
}

void Judge::NoteWhatWasNotJudged() {
  if (verdict_.kind != verdict::Kind::kPass && verdict_.kind != verdict::Kind::kFail) return;
  if (const std::string why = state_findings_.WhyUnread(); !why.empty())
    return verdict::NoteUnobserved(why, verdict_);
  const bool asks_about_data = std::ranges::any_of(scenario_.requirements, [](const auto& id) {
    return verdict::TraitsOf(id).harm != verdict::Harm::kExposure;
  });
  // Other oracles speak in the other suites.
  const bool asks_model =
      JudgesItself(scenario_) && scenario_.suite == verdict::Suite::kConformance;
  const bool is_unjudged = asks_about_data && asks_model && oracles_.has_unjudged_read();
  if (verdict_.kind == verdict::Kind::kPass && (is_unjudged || oracles_.has_open_read()))
    verdict_.obstacle = verdict::Obstacle::kUnjudged;
}

}  // namespace atrest::judge
