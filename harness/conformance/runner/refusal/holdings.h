// Compares what clients get from a repaired store with what they get from the intact one.
// Threads: pure functions.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "harness/conformance/runner/refusal/encounter.h"
#include "harness/conformance/runner/refusal/undo.h"
#include "harness/scenario/verdict/observation.h"

namespace atrest::runner {

// What one probe has shown, or the part of that which another store lacks.
struct Holding {
  bool exists = false;
  std::map<uint64_t, std::string> messages = {};  // The payloads, by sequence.
  // The next message that a consumer delivers for the first time; 0 if there is none.
  std::optional<uint64_t> position = {};

  bool empty() const { return !exists && messages.empty() && !position; }
};

using Holdings = std::vector<Holding>;  // There is one for each probe of the encounter.

Holding HoldingOf(const StoreProbe& probe, const verdict::Read& read);

// Removes from `missing` what `served` has.
void StrikeServed(const Holdings& served, Holdings& missing);

// Removes from `missing` what `served` lacks too.
void StrikeUnserved(const Holdings& served, Holdings& missing);

// Removes from `missing` what a correct server may give up, and what only follows from another
// loss. `met` is what the server served from the damaged files.
void StrikeExcused(const std::vector<StoreProbe>& probes, const Holdings& intact,
                   const Holdings& met, const DamageAllowance& allowance, bool is_jetstream,
                   Holdings& missing);

// An example is "3 messages of ORDERS".
std::string DescribeLoss(const StoreProbe& probe, const Holding& missing, bool is_jetstream);

}  // namespace atrest::runner
