// The messages of a channel that were stored or looked up within the last second, as stored. A
// lookup that finds one does not touch the disk, so damage there goes unnoticed for that long:
// specification, standalone.md 1.10. Not bounded in number: what is written and read within a
// second is in memory anyway, and eviction comes with each Tick.
// Threads: one. Time comes from the caller.
#pragma once

#include <array>
#include <cstdint>
#include <map>

#include "reference/store/store.h"

namespace atrest::store {

class MessageCache {
 public:
  static constexpr int64_t kTimeToLiveNs = 1'000'000'000;

  MessageCache() = default;
  MessageCache(const MessageCache&) = delete;
  MessageCache& operator=(const MessageCache&) = delete;

  // Caches MESSAGE for a second from SINCE_NS on, which is its timestamp when it is new, and now
  // when it was read.
  void Add(uint64_t sequence, MessagePtr message, int64_t since_ns);
  // The message, for another second; null if it is not cached.
  MessagePtr Get(uint64_t sequence, int64_t now_ns);
  void Evict(int64_t now_ns);
  void Clear();

 private:
  struct Entry {
    MessagePtr message;  // null: none
    int64_t expires_ns = 0;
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
};

}  // namespace atrest::store
