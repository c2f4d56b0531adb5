#include "harness/conformance/suite/evidence.h"

#include <algorithm>
#include <cctype>
#include <utility>

#include "harness/conformance/suite/suite_version.h"
#include "harness/scenario/kinds.h"
#include "harness/scenario/needs.h"
#include "harness/scenario/own_cipher.h"

namespace atrest::suite {
namespace {

// An id is also a path and a word in a list.
std::string CipherAsWord(std::string name) {
  std::ranges::replace_if(
      name, [](char c) { return std::isalnum(static_cast<unsigned char>(c)) == 0 && c != '-'; },
      '_');
  return name;
}

// A scenario that switches among the store's ciphers keeps their distances in the list.
scenario::Scenario CipherVariant(scenario::Scenario variant,
                                 const std::vector<std::string>& ciphers, size_t index) {
  const std::string word = CipherAsWord(ciphers[index]);
  variant.id += '@' + word;
  if (std::ranges::count(ciphers, word, CipherAsWord) > 1)
    variant.id += '.' + std::to_string(index + 1);
  if (!scenario::HasNeeded(variant, scenario::kNeedsCipherSwitch))
    variant.needs.emplace_back(scenario::kNeedsCipherSwitch);
  for (scenario::Step& step : variant.steps) {
    auto* start = std::get_if<scenario::Start>(&step.action);
    if (start == nullptr || !start->settings.encrypt.value_or(false)) continue;
    const size_t distance =
        scenario::OwnCipherIndex(start->settings.cipher.value_or("")).value_or(0);
    start->settings.cipher = scenario::OwnCipherAt((index + distance) % ciphers.size());
  }
  return variant;
}

scenario::Scenario KillVariant(scenario::Scenario variant) {
  variant.id += "+kill";
  if (!scenario::HasNeeded(variant, "kill")) variant.needs.emplace_back("kill");
  for (scenario::Step& step : variant.steps) {
    if (scenario::Is<scenario::Stop>(step.action)) step.action = scenario::Kill{};
  }
  return variant;
}

// Whether the scenario's AES or CHACHA selects another cipher than the store's default.
bool LeavesDefaultCipher(const scenario::Scenario& original,
                         const std::vector<std::string>& ciphers) {
  return std::ranges::any_of(original.steps, [&](const scenario::Step& step) {
    const auto* start = scenario::As<scenario::Start>(step.action);
    const std::string name = start == nullptr ? "" : start->settings.cipher.value_or("");
    return !scenario::OwnCipherIndex(name) &&
           scenario::SelectedCipher(ciphers, name).value_or(ciphers.front()) != ciphers.front();
  });
}

}  // namespace

bool NeedsEvidence(const std::vector<std::string>& capabilities, const std::string& suite_version) {
  return scenario::HasOwnFormat(capabilities) &&
         std::ranges::count(capabilities, scenario::kNeedsJetstream) == 0 &&
         ChecksOf(suite_version) >= verdict::Since::kSuite07;
}

const RowNeed* NeedServedBy(const std::string& id, const ScorecardRules& rules, size_t ciphers) {
  for (const ScorecardRow& row : rules.rows) {
    for (const RowNeed& need : row.needs) {
      if (std::ranges::count(need.scenarios, id) > 0 ||
          (ciphers < 2 && std::ranges::count(need.otherwise, id) > 0))
        return &need;
    }
  }
  return nullptr;
}

std::vector<scenario::Scenario> VariantsOf(const scenario::Scenario& original, const RowNeed& need,
                                           const std::vector<std::string>& ciphers, bool can_kill) {
  const bool kills = need.with_kill && can_kill;
  std::vector<scenario::Scenario> variants;
  if (kills) variants.push_back(KillVariant(original));
  if (!need.with_ciphers || ciphers.size() < 2) return variants;
  for (size_t i = LeavesDefaultCipher(original, ciphers) ? 0 : 1; i < ciphers.size(); ++i) {
    variants.push_back(CipherVariant(original, ciphers, i));
    if (kills) variants.push_back(KillVariant(variants.back()));
  }
  return variants;
}

}  // namespace atrest::suite
