#include "harness/conformance/testing/crosscheck/audit_property.h"

#include <algorithm>

#include "harness/scenario/kinds.h"

namespace atrest::crosscheck {

KeyHistory KeyHistory::Of(const std::vector<scenario::Step>& steps) {
  KeyHistory history;
  for (const scenario::Step& step : steps) {
    const auto* start = scenario::As<scenario::Start>(step.action);
    if (start == nullptr) continue;
    const std::optional<std::string>& key = start->settings.key_option;
    if (!key) history.had_none = true;
    if (key && !std::ranges::contains(history.keys, *key)) history.keys.push_back(*key);
  }
  return history;
}

std::string KeyHistory::Name() const {
  if (keys.empty()) return "never encrypted";
  if (keys.size() > 1) return "rotated key";
  return had_none ? "encrypted later" : "one key";
}

std::optional<Disagreement> JudgeAudit(const AuditTruth& truth, const Answer& answer) {
  enum ExitCode { kPassed, kFailed, kUnknown, kBadInput = 64 };
  const int code = answer.exit_code;
  const auto disagree = [&](Disagreement::Kind kind, const std::string& what) {
    return Disagreement{kind, "exit " + std::to_string(code) + "; " + what};
  };
  if (code == kBadInput && (truth.is_empty || truth.is_damaged)) return std::nullopt;
  if (code > kUnknown) return disagree(Disagreement::Kind::kToolFailed, answer.text);
  if (!truth.file_with_payload.empty()) {
    // Damage can make a record unrecognisable to a tool that does not know the payloads.
    if (code == kFailed || (code == kUnknown && truth.is_damaged)) return std::nullopt;
    return disagree(Disagreement::Kind::kFalseSafe,
                    truth.file_with_payload + " holds a published payload or header");
  }
  if (code == kPassed && !truth.objection.empty())
    return disagree(Disagreement::Kind::kFalseSafe, truth.objection);
  if (code != kPassed && truth.objection.empty() && truth.should_pass && !truth.is_empty)
    return disagree(Disagreement::Kind::kFalseAlarm, answer.text);
  return std::nullopt;
}

}  // namespace atrest::crosscheck
