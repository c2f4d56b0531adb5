#include "harness/scenario/encryption_change.h"

#include <algorithm>
#include <variant>

namespace atrest::scenario {
namespace {

std::string KeyNameOf(const Settings& settings) {
  if (settings.encrypt == false) return "";
  return settings.key_variable.value_or(settings.key_option.value_or(""));
}

}  // namespace

std::string ChangeOfEncryption(const Settings& before, const Settings& after) {
  if (KeyNameOf(before) == KeyNameOf(after))
    return before.cipher == after.cipher ? "" : "a change of cipher";
  if (KeyNameOf(after).empty()) return "a restart without the key";
  if (KeyNameOf(before).empty()) return "a restart with encryption";
  return after.previous_key ? "a key rotation" : "a restart with another key";
}

std::set<std::string> ChangesOfEncryption(const Scenario& scenario) {
  std::set<std::string> changes;
  const Settings* before = nullptr;
  for (const Step& step : scenario.steps) {
    const auto* const start = std::get_if<Start>(&step.action);
    if (start == nullptr) continue;
    if (before != nullptr) changes.insert(ChangeOfEncryption(*before, start->settings));
    before = &start->settings;
  }
  changes.erase("");
  return changes;
}

bool UsesKey(const Scenario& scenario) {
  return std::ranges::any_of(scenario.steps, [](const Step& step) {
    const auto* const start = std::get_if<Start>(&step.action);
    return start != nullptr && !KeyNameOf(start->settings).empty();
  });
}

}  // namespace atrest::scenario
