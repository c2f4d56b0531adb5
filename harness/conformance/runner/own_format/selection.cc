#include "harness/conformance/runner/own_format/selection.h"

#include <algorithm>
#include <iterator>

#include "harness/conformance/runner/own_format/adaptation.h"
#include "harness/conformance/suite/evidence.h"
#include "harness/conformance/suite/suite.h"
#include "harness/conformance/suite/variants.h"
#include "harness/scenario/kinds.h"
#include "harness/scenario/needs.h"
#include "harness/scenario/own_cipher.h"
#include "harness/scenario/verdict/requirement_traits.h"

namespace atrest::runner {
namespace {

// Other scenarios run with the store's default in place of a cipher that it lacks.
bool IsAboutForeignCipher(const scenario::Scenario& scenario, const driver::TargetInfo& target) {
  const std::string& subject = scenario.requirements.front();
  if (!verdict::TraitsOf(subject).needs_cipher && subject != "H-equal-ciphertexts") return false;
  return std::ranges::any_of(scenario.steps, [&](const scenario::Step& step) {
    const auto* start = scenario::As<scenario::Start>(step.action);
    return start != nullptr &&
           scenario::IsForeignCipher(target.ciphers, start->settings.cipher.value_or(""));
  });
}

// Only a model knows what is right in a variant. A scenario's own expectations, its faults and its
// prepared files may all depend on a stop or on the cipher.
std::set<suite::Variant> RequestedVariants(const scenario::Scenario& scenario,
                                           const std::vector<std::string>& patterns) {
  const auto handles_files = [](const scenario::Step& step) {
    return scenario::Is<scenario::Tamper, scenario::Interrupt, scenario::UseGolden>(step.action);
  };
  std::set<suite::Variant> kinds;
  if (scenario.suite != verdict::Suite::kConformance || !scenario.expectations.empty() ||
      scenario.cluster || std::ranges::any_of(scenario.steps, handles_files))
    return kinds;
  for (const std::string& pattern : patterns) {
    const std::string original = suite::OriginalOf(pattern);
    if (original != pattern && suite::MatchesPattern(original, scenario.id))
      kinds.merge(suite::VariantsIn(pattern));
  }
  return kinds;
}

}  // namespace

std::string LackedCapability(const scenario::Scenario& scenario, const driver::TargetInfo& target) {
  const Adaptation adapted(scenario, /*is_judged=*/true);
  for (const std::string& need : adapted.scenario().needs) {
    if (std::ranges::count(target.capabilities, need) == 0) return need;
  }
  return "";
}

std::set<std::string> LeaveOutForeign(const driver::TargetInfo& target,
                                      const suite::ScorecardRules& rules,
                                      std::vector<scenario::Scenario>& scenarios) {
  std::set<std::string> ids;
  for (const scenario::Scenario& each : scenarios) {
    if (!scenario::IsForKindOfServer(each, target.capabilities) ||
        suite::NeedServedBy(each.id, rules, target.ciphers.size()) != nullptr)
      continue;
    // What only the set-up prevents is skipped with its reason.
    const std::string lacked = scenario::IsOfJetstream(each) ? "" : LackedCapability(each, target);
    if (each.suite == verdict::Suite::kCompatibility || IsAboutForeignCipher(each, target) ||
        (!lacked.empty() && !target.lacks.contains(lacked)))
      ids.insert(each.id);
  }
  std::erase_if(scenarios, [&](const scenario::Scenario& each) { return ids.contains(each.id); });
  return ids;
}

std::vector<scenario::Scenario> WithVariants(const std::vector<scenario::Scenario>& scenarios,
                                             const driver::TargetInfo& target,
                                             const suite::ScorecardRules& rules,
                                             const std::vector<std::string>& patterns) {
  const bool has_own_format = scenario::HasOwnFormat(target.capabilities);
  std::vector<scenario::Scenario> all;
  for (const scenario::Scenario& each : scenarios) {
    all.push_back(each);
    const suite::RowNeed* need =
        has_own_format ? suite::NeedServedBy(each.id, rules, target.ciphers.size()) : nullptr;
    const auto kinds = need != nullptr ? need->variants : RequestedVariants(each, patterns);
    if (kinds.empty() || !scenario::IsForKindOfServer(each, target.capabilities) ||
        (has_own_format &&
         (!LackedCapability(each, target).empty() || IsAboutForeignCipher(each, target))))
      continue;
    std::ranges::move(suite::VariantsOf(each, kinds, {target.capabilities, target.ciphers}),
                      std::back_inserter(all));
  }
  return all;
}

}  // namespace atrest::runner
