// Makes attempts on the target and on the baseline side by side, so that both have the same load,
// and one like that of the run in which a race has shown.
// Errors: an attempt whose process gives no answer is inconclusive.
// Threads: REQUIRES what jobs.h does.
#pragma once

#include <cstdint>
#include <functional>
#include <vector>

#include "harness/conformance/decide/engine/settle.h"

namespace atrest::runner {

// Makes as many rounds as keep the cores busy, with at most `jobs` attempts at once.
std::vector<engine::Round> RoundsSideBySide(
    const std::function<verdict::Verdict(policy::Retry reason)>& make, uint64_t jobs);

}  // namespace atrest::runner
