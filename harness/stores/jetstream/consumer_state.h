// Where a consumer is: o.dat, and the snapshots of a replicated one.
// Errors: nullopt for what is no whole state. Threads: values and pure functions.
#pragma once

#include <algorithm>
#include <cstdint>
#include <map>
#include <optional>

#include "reference/base/bytes.h"

namespace atrest::stores::jetstream {

struct ConsumerState {
  struct Position {
    uint64_t consumer = 0;  // its own count of deliveries
    uint64_t stream = 0;    // sequence
  };
  struct Pending {
    uint64_t consumer = 0;
    int64_t timestamp_s = 0;
  };
  Position acknowledged;  // all up to here
  Position delivered;
  std::map<uint64_t, Pending> pending;       // by sequence
  std::map<uint64_t, uint64_t> redelivered;  // how often

  // The last sequence that the consumer has passed.
  uint64_t position() const { return std::max(delivered.stream, acknowledged.stream); }
};

std::optional<ConsumerState> ReadConsumerState(ByteView file);

}  // namespace atrest::stores::jetstream
