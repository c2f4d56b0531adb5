// Tells one failure from another by its facts, at three degrees of precision. Nothing here reads
// `message`, `expected` or `seen`, so those can be reworded freely.
// Threads: pure functions.
#pragma once

#include <cstddef>
#include <string>

#include "harness/scenario/verdict/finding.h"

namespace atrest::verdict {

// The file that shows the finding, even if it no longer exists; empty if there is none.
const std::string& FileOf(const Finding& finding);

// What has gone wrong, in whichever scenario, stream and step. Reports group findings by it.
std::string KindOf(const Finding& finding);

// Whether they also share the requirement, the trigger, the consumer and the stream whose messages
// are harmed.
bool IsSameKind(const Finding& one, const Finding& other);

// The kind with its exact place. It leaves out the step and the sequences, which are compared by
// their order and by inclusion, and whatever a server makes up anew in each execution.
std::string IdentityOf(const Finding& finding);

// Whether both have one identity, and harm the same messages.
bool IsSameHarm(const Finding& one, const Finding& other);

// Whether the first costs more: lost or readable messages come before other exposures, other
// effects, failures without an effect, and harmless differences.
bool IsGraver(const Finding& one, const Finding& other);

}  // namespace atrest::verdict
