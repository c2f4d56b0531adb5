// The messages of a channel that were stored or looked up within the last second, as stored. A
// lookup that finds one does not touch the disk, so damage there goes unnoticed for that long:
// specification, standalone.md 1.10. Eviction comes with each Tick. Large messages that were read
// go sooner, see Used: new memory for a second's worth of them costs as much as their cipher.
// Threads: one. Time comes from the caller.
#pragma once

#include <array>
#include <cstdint>
#include <deque>
#include <map>

#include "reference/store/store.h"

namespace atrest::store {

class MessageCache {
 public:
  static constexpr int64_t kTimeToLiveNs = 1'000'000'000;
  static constexpr size_t kLargeBytes = 4 << 10;  // of a payload
  static constexpr size_t kUsedBytesMax = 16 << 20;

  MessageCache() = default;
  MessageCache(const MessageCache&) = delete;
  MessageCache& operator=(const MessageCache&) = delete;

  // Caches MESSAGE for a second from SINCE_NS on, which is its timestamp when it is new, and now
  // when it was read.
  void Add(uint64_t sequence, MessagePtr message, int64_t since_ns);
  // The message, for another second; null if it is not cached.
  MessagePtr Get(uint64_t sequence, int64_t now_ns);
  // A reader got it. Of such messages that are large only the last kUsedBytesMax stay. What was
  // stored or read ahead, and is not used yet, stays: so readers do not push each other out.
  void Used(uint64_t sequence);
  void Evict(int64_t now_ns);
  void Clear();

 private:
  struct Entry {
    MessagePtr message;  // null: none
    int64_t expires_ns = 0;
    bool is_used = false;  // is in used_
  };
  struct Use {
    uint64_t sequence;
    size_t bytes;
  };
  // Sequences come in runs, so neighbours share an allocation.
  static constexpr uint64_t kPageSize = 64;
  using Page = std::array<Entry, kPageSize>;

  Entry* Find(uint64_t sequence);
  // Nothing expires before what was used earlier.
  int64_t NextExpiry(int64_t since_ns);

  std::map<uint64_t, Page> pages_;                        // by sequence / kPageSize
  std::pair<const uint64_t, Page>* last_page_ = nullptr;  // most calls are for this one again
  int64_t last_expiry_ns_ = INT64_MIN;
  std::deque<Use> used_;  // the oldest first
  size_t used_bytes_ = 0;
};

}  // namespace atrest::store
