// Tells whether a failure of a JetStream server needs the change of encryption that its scenario
// makes. One that does not is no answer to the question of the scenario's category.
// Threads: pure functions.
#pragma once

#include <optional>

#include "harness/scenario/scenario.h"
#include "harness/scenario/verdict/verdict.h"

namespace atrest::runner {

// The same steps, judged by the model alone. Every start has the encryption of the first, or none
// if the scenario never changes it. There is no control if the steps depend on the encryption.
std::optional<scenario::Scenario> ControlOf(scenario::Scenario scenario);

// Whether the verdict has a new failure that a control could share.
bool NeedsControl(const verdict::Verdict& verdict);

// Marks each such failure that the verdict of the control has too.
void CompareWithControl(const verdict::Verdict& control, verdict::Verdict& verdict);

}  // namespace atrest::runner
