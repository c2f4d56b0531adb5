// Gives a verdict what the policy needs to hold its failures against the known defects.
#include <algorithm>
#include <memory>
#include <utility>

#include "harness/conformance/oracles/jetstream/survey.h"
#include "harness/conformance/oracles/judge.h"
#include "harness/conformance/oracles/stan/kept_state.h"

namespace atrest::judge {

using verdict::Kind;
using verdict::Oracle;

std::vector<scenario::Step> Judge::PlanSurvey() {
  if (oracles_.holds_steps() || difference_) return {};
  const Survey& survey = oracles_.survey();
  if (oracles_.is_lost() || options_.oracles != Options::Oracles::kOfSuite) return {};
  const bool has_lost = !is_damaged_ && !survey.findings().empty();
  const bool has_ended_early = verdict_.kind == Kind::kFail;
  return has_ended_early || (has_lost && verdict_.kind == Kind::kPass)
             ? survey.Plan(scenario_, History())
             : std::vector<scenario::Step>();
}

std::vector<scenario::Step> Judge::PlanEarlyEnd(size_t next) {
  NoteUnchecked(kEndedAtLoss);
  now_ = next;  // A shrunk scenario must keep the step that leads to these reads.
  is_checking_finally_ = true;
  return oracles_.survey().Plan(scenario_, History());
}

void Judge::NoteLoss(const verdict::Finding& finding) {
  if (finding.oracle == Oracle::kModel && verdict::HasEffect(finding)) losses_.push_back(finding);
}

std::vector<verdict::Finding> Judge::TakeLosses() {
  const KeptState* const kept = oracles_.kept();
  if (kept != nullptr && kept->harm() && kept->harm()->step == now_) NoteLoss(*kept->harm());
  return std::exchange(losses_, {});
}

void Judge::BreakOffSurvey(const std::string& why, Kind kind) {
  if (is_checking_finally_) return void(End(kind, "the final check broke off: " + why));
  verdict_.unobserved = {why, kind, /*is_of_survey=*/true};
  NoteUnchecked("The store could not be read after the failure: " + why + ".");
}

void Judge::AttachCircumstances() {
  using Result = scenario::StepResult::Kind;
  verdict_.survey = oracles_.survey().findings();
  if (const StreamSurvey* survey = oracles_.streams()) {
    for (verdict::Finding& finding : verdict_.survey) survey->Resolve(finding);
    for (Found& found : found_) survey->Resolve(found.finding);
    const auto include = [&](verdict::Finding& reported) {
      survey->Resolve(reported);
      if (reported.oracle != Oracle::kModel && verdict::HasEffect(reported))
        verdict_.survey.emplace_back(reported).check = verdict::Check::kExtentOfHarm;
    };
    include(verdict_.primary);
    std::ranges::for_each(verdict_.findings, include);
  }
  for (const verdict::Finding& finding : verdict_.survey) {
    Result& result = results_[finding.step].kind;
    if (result == Result::kRight && finding.oracle == Oracle::kModel) result = Result::kFaulted;
  }
  if (surveyed_.empty()) {
    verdict_.history = std::make_shared<const verdict::History>(History());
    return;
  }
  scenario::Scenario whole = scenario_;
  whole.steps.resize(results_.size() - surveyed_.size());
  whole.steps.insert(whole.steps.end(), surveyed_.begin(), surveyed_.end());
  verdict_.history = std::make_shared<const verdict::History>(scenario::FactsOf(whole, results_));
}

}  // namespace atrest::judge
