#include "harness/conformance/decide/attempt/attempt.h"

#include <algorithm>
#include <utility>

#include "harness/conformance/execute/key_mask.h"
#include "harness/conformance/oracles/run/refusal/refusal_check.h"
#include "harness/conformance/oracles/run/refusal/refusal_trial.h"
#include "harness/conformance/oracles/run/refused_change.h"
#include "harness/scenario/verdict/weight.h"

namespace atrest::runner {
namespace {

void HideKeys(const scenario::Scenario& scenario, ExperimentResult& result) {
  if (result.findings.empty() && result.unchecked.empty()) return;
  KeyMask mask(scenario.keys, /*hides_short_keys=*/false);
  mask.AssumeAllAreQuoted();
  for (verdict::Finding& finding : result.findings) mask.Hide(finding);
  for (std::string& sentence : result.unchecked) mask.Hide(sentence);
  mask.Hide(result.unanswered);
}

}  // namespace

Observers::Observers(std::vector<StepObserver*> all) : all_(std::move(all)) {
  std::erase(all_, nullptr);
}

Status Observers::Before(size_t index, driver::Driver& driver) {
  for (StepObserver* observer : all_) ATREST_TRY(observer->Before(index, driver));
  return {};
}

Status Observers::After(size_t index, const scenario::Step& step,
                        const std::vector<verdict::Observation>& seen, driver::Driver& driver) {
  for (StepObserver* observer : all_) ATREST_TRY(observer->After(index, step, seen, driver));
  return {};
}

Checked ExecuteChecked(const scenario::Scenario& scenario, driver::Driver& target,
                       const driver::DriverFactory& make_driver, const Suite& suite,
                       env::FileSystem& fixtures, ExecuteOptions options) {
  if (options.oracles == ExecuteOptions::Oracles::kNone)
    return {ExecuteWith(scenario, target, suite, fixtures, options)};
  const bool undoes =
      options.surveys || std::ranges::contains(scenario.requirements, kRefusalRequirement);
  RefusalCheck refusal(scenario, /*may_sweep=*/options.surveys);
  RefusedChange change(scenario);
  Observers observers({options.observer, undoes ? &refusal : nullptr, &change});
  options.observer = &observers;
  // The lists know a shipped scenario by what its own steps show after a loss.
  options.ends_at_loss = judge::JudgesItself(scenario) && !options.checks_finally;
  Checked checked{ExecuteWith(scenario, target, suite, fixtures, options)};
  verdict::Verdict& verdict = checked.verdict;
  ExperimentResult& result = checked.experiments;
  if (verdict.kind == verdict::Kind::kPass) {
    auto experiments = RunExperiments({scenario, target, make_driver});
    if (!experiments.ok()) {
      verdict.kind = verdict::Kind::kHarnessError;
      verdict.primary = {.message = experiments.status().message()};
      return checked;
    }
    result = std::move(experiments).value();
  }
  const size_t of_whole_scenario = result.findings.size();
  if (undoes) refusal.Conclude(target, make_driver, verdict, result);
  if (!verdict::IsFailure(verdict)) change.Conclude(make_driver, result);
  HideKeys(scenario, result);
  for (size_t i = 0; i < result.findings.size(); ++i) {
    const verdict::Finding& finding = result.findings[i];
    checked.findings.push_back({i < of_whole_scenario ? checked.last : finding.step,
                                verdict::SuiteOf(finding.requirement), finding});
  }
  // A generated case asks more questions than that of its experiment.
  if (options.oracles == ExecuteOptions::Oracles::kAll) result.is_inconclusive = false;
  ApplyExperiments(result, verdict);
  return checked;
}

policy::Attempt AttemptOf(verdict::Verdict verdict, const Executed& executed,
                          const driver::Driver& target) {
  return {.verdict = std::move(verdict),
          .lost_leader = target.LostLeaderUnasked(),
          .disturbance = target.Disturbance(),
          .lasting_losses = executed.lasting_losses};
}

}  // namespace atrest::runner
