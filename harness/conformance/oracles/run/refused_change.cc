#include "harness/conformance/oracles/run/refused_change.h"

#include <algorithm>

#include "harness/conformance/oracles/model/expectation.h"
#include "harness/scenario/absence.h"
#include "harness/scenario/kinds.h"
#include "harness/scenario/needs.h"
#include "reference/base/assign.h"

namespace atrest::runner {
namespace {

// Returns the requirement for the change, or null if it is neither of the two.
const char* RequirementOfChange(const scenario::Settings& from, scenario::Settings to) {
  if (!to.encrypt.value_or(false) || from == to) return nullptr;
  if (!from.encrypt.value_or(false)) return "A-kept-after-enabling";
  to.cipher = from.cipher;
  return from == to ? "D-13" : nullptr;
}

}  // namespace

RefusedChange::RefusedChange(const scenario::Scenario& scenario)
    : scenario_(scenario),
      is_watching_(!scenario::IsOfJetstream(scenario) && scenario::HasOnlyAbsences(scenario)) {}

Status RefusedChange::After(size_t index, const scenario::Step& step,
                            const std::vector<verdict::Observation>& seen,
                            driver::Driver& /*driver*/) {
  if (!is_watching_ || !step.node.empty()) return {};
  if (scenario::Is<scenario::Start, scenario::Stop, scenario::Kill, scenario::Publish>(step.action))
    history_.push_back(step.action);
  const auto* started = std::get_if<verdict::Started>(&seen.front().outcome);
  if (started == nullptr) return {};
  const scenario::Settings& settings = std::get<scenario::Start>(step.action).settings;
  const char* const requirement = has_started_ ? RequirementOfChange(accepted_, settings) : nullptr;
  // After a wrong or a missing key, a cluster has more to refuse than a single server.
  is_watching_ = !has_started_ || requirement != nullptr || settings == accepted_;
  if (started->ok && !started->refused_switch) {
    has_started_ = true;
    accepted_ = settings;
    return {};
  }
  is_watching_ = false;
  const auto lists_refusal = [&](const scenario::Expectation& expectation) {
    return expectation.step == step.label && oracle::ListsRefusal(expectation);
  };
  if (requirement == nullptr || std::ranges::any_of(scenario_.expectations, lists_refusal))
    return {};
  const std::string change = accepted_.encrypt.value_or(false) ? "another cipher" : "a first key";
  refusal_ = {.oracle = verdict::Oracle::kExperiment,
              .check = verdict::Check::kRefusedChange,
              .requirement = requirement,
              .message = "the cluster refuses " + change + ", which a single server accepts: " +
                         started->refused_switch.value_or(started->refusal),
              .symptom = "the cluster refuses",
              .evidence = started->refused_switch.value_or(started->refusal),
              .step = index};
  return {};
}

Result<bool> RefusedChange::IsAcceptedAlone(const driver::DriverFactory& make_driver) const {
  ATREST_ASSIGN(const auto single, make_driver({}));
  if (!std::ranges::contains(single->Info().capabilities, "file")) return false;
  for (const scenario::Action& action : history_) {
    ATREST_ASSIGN(const auto seen, driver::Do(*single, action, scenario_.keys));
    ATREST_TRY(CheckAnswered(action, seen.outcome));
    const auto* started = std::get_if<verdict::Started>(&seen.outcome);
    if (std::holds_alternative<verdict::Crashed>(seen.outcome) ||
        (started != nullptr && (!started->ok || started->refused_switch)))
      return false;
  }
  return true;
}

void RefusedChange::Conclude(const driver::DriverFactory& make_driver,
                             ExperimentResult& result) const {
  if (!refusal_) return;
  const Result<bool> is_accepted = IsAcceptedAlone(make_driver);
  if (!is_accepted.ok()) return NoteNoEvidence(refusal_->requirement, is_accepted.status(), result);
  if (is_accepted.value()) result.findings.push_back(*refusal_);
}

}  // namespace atrest::runner
