// The ways to run a server that the exhaustive tests pair with each change: the other cipher, the
// sources of the key, and the modes and store options of NATS Streaming.
// Threads: pure functions.
#pragma once

#include "harness/conformance/cases/exhaustive/histories.h"

namespace atrest::enumeration {

inline constexpr char kOtherCipher[] = "other cipher";

void AddServerWays(const driver::TargetInfo& target, bool is_cluster, Vocabulary& words);

}  // namespace atrest::enumeration
