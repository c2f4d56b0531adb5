// The constants on which the file store and the consumers of nats-server branch. Histories with the
// option `extremes` generate values on both sides of each. docs/reference/runs.md lists those that
// are out of their reach.
// Threads: constants.
#pragma once

#include <cstdint>

namespace atrest::generate::history {

inline constexpr uint64_t kSmallBlockBytes = 32'000;
// A record without subject and payload. A tombstone that does not fit gets a block of its own.
inline constexpr uint64_t kEmptyRecordBytes = 30;
// With more blocks, the search for a sequence is binary instead of linear.
inline constexpr uint64_t kLinearSearchBlocks = 32;
// An asynchronous writer waits for this much, and the smallest buffer of a cache holds the second.
inline constexpr uint64_t kCoalescedBytes = 16'384;
inline constexpr uint64_t kSmallCacheBytes = 262'144;
// One node of a set of deleted messages covers this many sequences.
inline constexpr uint64_t kSequencesPerNode = 2048;
// A consumer moves an acknowledgement floor that is further behind its stream than this.
inline constexpr uint64_t kFloorDriftMessages = 50;
inline constexpr uint64_t kDefaultMaxAckPending = 1000;
// A consumer writes its state at most this often, and an unused block leaves the cache.
inline constexpr int64_t kConsumerFlushMs = 100;
inline constexpr int64_t kCacheExpiryMs = 10'000;

}  // namespace atrest::generate::history
