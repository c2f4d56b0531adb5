#include "harness/conformance/decide/attempt/control.h"

#include <algorithm>
#include <vector>

#include "harness/conformance/decide/policy/failure.h"
#include "harness/conformance/decide/policy/same_failure.h"
#include "harness/scenario/kinds.h"
#include "harness/scenario/needs.h"
#include "harness/scenario/settings.h"

namespace atrest::runner {
namespace {

bool DependsOnEncryption(const scenario::Step& step) {
  const auto* start = scenario::As<scenario::Start>(step.action);
  if (start != nullptr) return start->settings.config.value_or("").contains("{key:");
  return scenario::Is<scenario::Tamper, scenario::Interrupt, scenario::UseGolden, scenario::Reload>(
      step.action);
}

// What the files show about keys and plaintext is about encryption in any case.
bool MayBeShared(const policy::Failure& failure) {
  const verdict::Finding& finding = failure.finding();
  return failure.is_new() && failure.is_violation() && !finding.is_layout &&
         finding.oracle != verdict::Oracle::kExperiment &&
         verdict::HarmOf(finding) != verdict::Harm::kExposure &&
         (finding.oracle != verdict::Oracle::kDisk || verdict::HasEffect(finding));
}

}  // namespace

std::optional<scenario::Scenario> ControlOf(scenario::Scenario scenario) {
  if (!scenario::IsOfJetstream(scenario) ||
      std::ranges::any_of(scenario.steps, DependsOnEncryption))
    return std::nullopt;
  std::vector<scenario::Settings*> starts;
  for (scenario::Step& step : scenario.steps) {
    if (auto* start = std::get_if<scenario::Start>(&step.action))
      starts.push_back(&start->settings);
  }
  const auto give_all = [&](const scenario::Settings& encryption) {
    bool has_changed = false;
    for (scenario::Settings* settings : starts) {
      const scenario::Settings before = *settings;
      scenario::CopyEncryption(encryption, *settings);
      has_changed = has_changed || *settings != before;
    }
    return has_changed;
  };
  if (starts.empty() || (!give_all(*starts.front()) && !give_all({}))) return std::nullopt;
  scenario::ForgetEffects(scenario);
  scenario.expectations.clear();
  scenario.suite = verdict::Suite::kConformance;
  scenario.requirements = {"J-kept"};
  return scenario;
}

bool NeedsControl(const verdict::Verdict& verdict) {
  return std::ranges::any_of(policy::NewFailuresOf(verdict), MayBeShared);
}

void CompareWithControl(const verdict::Verdict& control, verdict::Verdict& verdict) {
  const policy::FailureComparison comparison(verdict, control);
  const auto mark = [&](verdict::Finding& finding) {
    const policy::Failure failure(verdict, finding);
    finding.is_without_change = MayBeShared(failure) && comparison.Recurs(failure);
  };
  mark(verdict.primary);
  std::ranges::for_each(verdict.findings, mark);
}

}  // namespace atrest::runner
