// Adapts one scenario to a target whose files have a format that atrest does not know.
//
// Every step keeps its place. An inspection only searches for texts, damage to a ciphertext becomes
// blind damage, and a scenario about nonces publishes known plaintext. A start that names a cipher
// which the target lacks uses the target's default. What is left out is reported as not checked,
// and if that is the very question of the scenario, a pass becomes a skip.
// Errors: those of the target's file system. Threads: none shared.
#pragma once

#include <cstddef>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "harness/drivers/server/driver.h"
#include "harness/scenario/scenario.h"
#include "harness/scenario/verdict/observation.h"
#include "harness/scenario/verdict/verdict.h"
#include "reference/base/status.h"

namespace atrest::runner {

class Adaptation {
 public:
  // If no oracle judges the scenario, only its ciphers are adapted.
  Adaptation(scenario::Scenario original, bool is_judged);

  // If it cannot be adapted, it is the original, which still needs the format of NATS Streaming.
  const scenario::Scenario& scenario() const { return scenario_; }
  // Why a JetStream scenario cannot be adapted; empty if it can.
  const std::string& why_skipped() const { return why_skipped_; }

  // What to perform in place of `step`, if that depends on the target's files.
  Result<std::optional<scenario::Step>> Resolve(const scenario::Step& step, driver::Driver& driver);
  // What to try next, if `seen` shows that the target may lack the cipher that `step` names.
  std::optional<scenario::Step> WithDefaultCipher(const scenario::Step& step,
                                                  const std::vector<verdict::Observation>& seen);
  // Must be given the final observations of every step.
  void Observe(const std::vector<verdict::Observation>& seen);
  void Conclude(verdict::Verdict& verdict) const;

 private:
  void Adapt();
  void UseBlindDamage();
  void UseKnownPlaintext();
  void RemoveFormatChecks();
  std::string WhyNotChecked() const;

  scenario::Scenario scenario_;
  std::string why_skipped_;
  std::set<std::string> unchecked_;
  bool needs_parser_ = false;  // Only a parser of the files could answer the scenario's question.
  bool is_blind_ = false;
  bool is_damaged_ = false;
  bool has_damage_shown_ = false;
  bool has_seen_no_files_ = false;
  size_t acknowledged_ = 0;
};

}  // namespace atrest::runner
