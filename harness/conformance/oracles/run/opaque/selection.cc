#include "harness/conformance/oracles/run/opaque/selection.h"

#include <algorithm>
#include <iterator>
#include <optional>
#include <utility>

#include "harness/conformance/cases/suite/evidence.h"
#include "harness/conformance/cases/suite/suite.h"
#include "harness/conformance/cases/suite/variants.h"
#include "harness/conformance/oracles/run/opaque/adaptation.h"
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

// A cluster is dear, so a node returns from the log in the same variant that has the kills.
std::vector<scenario::Scenario> VariantsForCategory(const scenario::Scenario& original,
                                                    std::set<suite::Variant> kinds,
                                                    const suite::VariantTarget& target) {
  const bool has_cluster = kinds.erase(suite::Variant::kCluster) > 0;
  std::vector<scenario::Scenario> variants = suite::VariantsOf(original, kinds, target);
  if (!has_cluster) return variants;
  const bool kills =
      kinds.contains(suite::Variant::kKill) && std::ranges::contains(target.capabilities, "kill");
  std::vector<std::string> marks = {"+cluster", kills ? "+kill+cluster.log" : "+cluster.log"};
  if (kinds.contains(suite::Variant::kCipher)) marks.emplace_back("@*+cluster");
  for (const std::string& each : marks)
    std::ranges::move(suite::VariantsMarked(original, each, target), std::back_inserter(variants));
  return variants;
}

void AddRequestedVariants(const scenario::Scenario& original,
                          const std::vector<std::string>& patterns,
                          const suite::VariantTarget& target,
                          std::vector<scenario::Scenario>& variants) {
  for (const std::string& pattern : patterns) {
    const std::string marks = suite::MarksOf(pattern);
    if (marks.empty() || !suite::MatchesPattern(suite::OriginalOf(pattern), original.id)) continue;
    const std::optional<scenario::Scenario> history = suite::BaseOfVariants(original, marks);
    if (!history) continue;
    for (scenario::Scenario& variant : suite::VariantsMarked(*history, marks, target)) {
      if (!std::ranges::contains(variants, variant.id, &scenario::Scenario::id))
        variants.push_back(std::move(variant));
    }
  }
}

}  // namespace

std::string LackedCapability(const scenario::Scenario& scenario, const driver::TargetInfo& target) {
  const Adaptation adapted(scenario, /*is_judged=*/true);
  for (const std::string& need : adapted.scenario().needs) {
    if (!std::ranges::contains(target.capabilities, need)) return need;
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
  const bool needs_experiments = !target.observables().knows_layout;
  std::vector<scenario::Scenario> all;
  for (const scenario::Scenario& each : scenarios) {
    all.push_back(each);
    const suite::CategoryNeed* need =
        needs_experiments ? suite::NeedServedBy(each.id, rules, target.ciphers.size()) : nullptr;
    if ((need == nullptr && patterns.empty()) ||
        !scenario::IsForKindOfServer(each, target.capabilities) ||
        (needs_experiments &&
         (!LackedCapability(each, target).empty() || IsAboutForeignCipher(each, target))))
      continue;
    const suite::VariantTarget traits{target.capabilities, target.ciphers};
    std::vector<scenario::Scenario> variants;
    if (need != nullptr) variants = VariantsForCategory(each, need->variants, traits);
    AddRequestedVariants(each, patterns, traits, variants);
    std::ranges::move(variants, std::back_inserter(all));
  }
  return all;
}

}  // namespace atrest::runner
