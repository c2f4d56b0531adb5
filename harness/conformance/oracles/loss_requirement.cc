#include "harness/conformance/oracles/loss_requirement.h"

#include <algorithm>
#include <optional>

#include "harness/scenario/kinds.h"
#include "harness/scenario/needs.h"

namespace atrest::judge {

std::string RequirementOfLoss(const scenario::Scenario& scenario,
                              const std::vector<scenario::StepResult>& results) {
  if (scenario.cluster || scenario::IsOfJetstream(scenario)) return "";
  std::optional<std::string> store_key;
  bool has_met_other_key = false;
  bool is_rotated = false;
  bool is_killed = false;
  for (size_t i = 0; i < std::min(results.size(), scenario.steps.size()); ++i) {
    const scenario::Action& action = scenario.steps[i].action;
    is_killed = is_killed || scenario::Is<scenario::Kill>(action);
    const auto* start = scenario::As<scenario::Start>(action);
    if (start == nullptr) continue;
    const scenario::Settings& settings = start->settings;
    const bool uses_variable = settings.key_variable && settings.encrypt.value_or(false);
    const auto& key = uses_variable ? settings.key_variable : settings.key_option;
    is_rotated = is_rotated || settings.previous_key;
    has_met_other_key = has_met_other_key || (store_key && key != store_key);
    if (!store_key && results[i].kind == scenario::StepResult::Kind::kRight) store_key = key;
  }
  if (has_met_other_key && !is_rotated) return "A-kept-after-wrong-key";
  if (is_killed) return "A-kept-after-kill";
  return is_rotated ? "A-key-rotation" : "A-kept";
}

}  // namespace atrest::judge
