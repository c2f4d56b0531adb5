// Divides the scenarios of a run among shards, in the same way on every machine.
// Errors: kInvalid for a text that names no shard.
// Threads: pure functions.
#pragma once

#include <cstdint>
#include <string_view>
#include <vector>

#include "harness/scenario/scenario.h"
#include "reference/base/status.h"

namespace atrest::suite {

struct Shard {
  // Reads "I/N", where I counts from 0.
  static Result<Shard> Parse(std::string_view text);

  uint64_t index = 0;
  uint64_t count = 1;
};

// The index of the shard of each scenario, whatever their order. Each shard gets about the same
// CPU time. The scenarios that share a cluster stay together, and so do exhaustive tests that share
// stores, unless they are far more than one shard's part. `capabilities` are those of the target,
// and `depth` is that of the short histories.
// REQUIRES: `count` is not 0.
std::vector<uint64_t> DivideAmongShards(const std::vector<scenario::Scenario>& scenarios,
                                        const std::vector<std::string>& capabilities, size_t depth,
                                        uint64_t count);

}  // namespace atrest::suite
