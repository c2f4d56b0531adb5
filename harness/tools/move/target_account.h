// The limits of the JetStream account that a move fills, and whether the move fits them.
// Errors: kInvalid, with what to change.
// Threads: pure functions.
#pragma once

#include <cstdint>
#include <nlohmann/json_fwd.hpp>
#include <string>
#include <vector>

#include "reference/base/status.h"

namespace atrest::moving {

// What a move adds to one stream.
struct Demand {
  std::string channel;
  uint64_t bytes = 0;  // For one replica.
  uint64_t replicas = 1;
  bool is_new = false;  // The move creates the stream.
};

// Estimates what JetStream stores for MESSAGES of CHANNEL that take STORED_BYTES in the source.
uint64_t BytesInJetStream(const std::string& channel, uint64_t messages, uint64_t stored_bytes);

// Checks DEMANDS against ACCOUNT, the answer to the API request INFO. Returns for each demand the
// max_bytes that its new stream must have, or 0 if it needs none.
Result<std::vector<uint64_t>> FitIntoAccount(const nlohmann::json& account,
                                             const std::vector<Demand>& demands);

}  // namespace atrest::moving
