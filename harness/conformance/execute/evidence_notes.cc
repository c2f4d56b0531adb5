#include "harness/conformance/execute/evidence_notes.h"

#include "harness/scenario/kinds.h"
#include "harness/scenario/verdict/known_race.h"

namespace atrest::runner {

void EvidenceNotes::Observe(const scenario::Step& step,
                            const std::vector<verdict::Observation>& seen) {
  const auto* start = scenario::As<scenario::Start>(step.action);
  const bool encrypts = start != nullptr && start->settings.encrypt.value_or(false) &&
                        (start->settings.key_variable || start->settings.key_option);
  bool has_succeeded = true;
  for (const verdict::Observation& one : seen) {
    const auto* started = std::get_if<verdict::Started>(&one.outcome);
    const auto* published = std::get_if<verdict::Published>(&one.outcome);
    // In the other steps, the adapter kit logs errors by itself.
    has_log_ = has_log_ ||
               (!one.log.empty() && ((started != nullptr && encrypts) || published != nullptr));
    has_succeeded =
        has_succeeded && ((started != nullptr && started->ok && !started->refused_switch) ||
                          (published != nullptr && published->error.empty()) ||
                          std::holds_alternative<verdict::Done>(one.outcome));
    if (started == nullptr) continue;
    if (started->ok) is_plaintext_ = !encrypts;
    was_encrypted_ = was_encrypted_ || (started->ok && encrypts);
    if (!started->ok && encrypts && is_plaintext_ && !was_encrypted_)
      has_refused_conversion_ = true;
  }
  // The output of an adapter includes its refusals, which are no log.
  has_log_ = has_log_ || (has_succeeded && !seen.front().output.empty());
}

void EvidenceNotes::Conclude(verdict::Verdict& verdict) const {
  verdict.has_log = has_log_;
  verdict.has_refused_conversion =
      has_refused_conversion_ && !was_encrypted_ && verdict::IsPass(verdict);
}

}  // namespace atrest::runner
