// Compares what clients get from a repaired store with what they get from the intact one.
// Threads: pure functions.
#pragma once

#include <string>
#include <vector>

#include "harness/conformance/oracles/run/refusal/encounter.h"
#include "harness/conformance/oracles/run/refusal/undo.h"
#include "harness/conformance/oracles/run/served.h"

namespace atrest::runner {

// Both have an element for each probe of the encounter.
using Holdings = std::vector<Holding>;
using ServedStore = std::vector<Served>;

// Removes from `missing` what `served` has.
void StrikeServed(const ServedStore& served, Holdings& missing);

// Removes from `missing` what `served` lacks too.
void StrikeUnserved(const ServedStore& served, Holdings& missing);

// Removes from `missing` what a correct server may give up, and what only follows from another
// loss. `met` is what the server served from the damaged files.
void StrikeExcused(const std::vector<StoreProbe>& probes, const ServedStore& intact,
                   const ServedStore& met, const DamageAllowance& allowance, bool is_jetstream,
                   Holdings& missing);

// An example is "3 messages of ORDERS".
std::string DescribeLoss(const StoreProbe& probe, const Holding& missing, bool is_jetstream);

}  // namespace atrest::runner
