// What was encrypted with which keystream: two contents under one are as good as in clear to
// whoever has both. A keystream is told by the seed and the nonce that it comes from.
// Memory: of each only its first 4 KiB and a digest for each part behind them; those that were not
// seen for longest are forgotten above a maximum.
// Threads: none shared.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <vector>

#include "harness/stores/sealing.h"
#include "harness/stores/source.h"

namespace atrest::disktruth {

class Keystreams {
 public:
  static constexpr size_t kPartBytes = 4096;
  static constexpr size_t kMemoryMax = size_t{64} << 20;

  explicit Keystreams(size_t memory_max = kMemoryMax) : memory_max_(memory_max) {}

  // FILE is encrypted with the keystream ID, from its beginning on. Gives the offset of the first
  // part of it that differs from what stood there under the same keystream before; nullopt if none
  // does.
  std::optional<uint64_t> See(const stores::Digest32& id, stores::Source& file);
  void Forget() { *this = Keystreams(memory_max_); }
  size_t memory() const { return memory_; }

 private:
  struct Seen {
    Bytes head;
    std::vector<uint64_t> parts;  // whole ones behind the head
    uint64_t last_use = 0;
    size_t size() const { return sizeof(Seen) + head.size() + parts.size() * sizeof(uint64_t); }
  };
  static std::optional<uint64_t> Compare(Seen& seen, stores::Source& file);
  void MakeRoom();

  std::map<stores::Digest32, Seen> seen_;
  std::map<uint64_t, stores::Digest32> by_use_;
  size_t memory_max_;
  size_t memory_ = 0;
  uint64_t uses_ = 0;
};

}  // namespace atrest::disktruth
