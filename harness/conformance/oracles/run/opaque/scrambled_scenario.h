// Replaces the keys and payloads of a scenario by texts that no program contains.
//
// Scenarios are written in ordinary English, which an unknown store may have in its files for its
// own reasons, as in a help text. Letters and digits are therefore exchanged by a fixed
// permutation. It keeps sizes, case, punctuation and hexadecimal digits, so similar keys stay
// similar. A payload that is too short for the search also gets a random suffix.
// Threads: values.
#pragma once

#include <map>
#include <string>

#include "harness/conformance/cases/suite/suite.h"
#include "harness/drivers/server/driver.h"
#include "harness/scenario/scenario.h"
#include "harness/scenario/verdict/verdict.h"

namespace atrest::runner {

// It applies to a target with an opaque format. A scenario from
// outside the suite keeps the texts that its author has chosen.
bool NeedsScrambling(const scenario::Scenario& scenario, const driver::TargetInfo& target,
                     const suite::Suite& suite);

class ScrambledScenario {
 public:
  // Unless `is_enabled`, the scenario stays as it is.
  ScrambledScenario(scenario::Scenario original, bool is_enabled);

  const scenario::Scenario& scenario() const { return scenario_; }

  // Puts the scenario's own payloads back into the findings.
  void RestoreMessages(verdict::Verdict& verdict) const;

 private:
  void ScrambleKeys();
  void ScramblePayloads();
  void ScrambleChecks();
  std::string ScrambledIfPart(const std::string& text) const;

  scenario::Scenario scenario_;
  // Each maps the original texts to their replacements.
  std::map<std::string, std::string> keys_;
  std::map<std::string, std::string> payloads_;
};

}  // namespace atrest::runner
