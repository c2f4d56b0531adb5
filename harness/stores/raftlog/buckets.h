// What a server stores in the buckets of raft.log other than that of the entries (cluster.md 1.2).
// Threads: pure functions.
#pragma once

#include <algorithm>
#include <string_view>

#include "harness/stores/raftlog/log_file.h"

namespace atrest::stores {

inline bool IsServerBucket(std::string_view name) {
  return name == kLogBucket || name == "conf" || name == "channels";
}

// Whether BYTES could be an index, a term or the ID of a channel.
inline bool IsRaftNumber(ByteView bytes) {
  return bytes.size() == sizeof(uint64_t) && LoadBe64(bytes.data()) >> 48 == 0;
}

// An address is CLUSTER.NODE.CLUSTER.
inline bool IsRaftAddress(std::string_view text) {
  const size_t dot = text.find('.');
  return dot != std::string_view::npos && dot > 0 &&
         text.substr(text.rfind('.') + 1) == text.substr(0, dot);
}

// Whether a server could have written the pair into "conf" or "channels".
inline bool IsServerPair(std::string_view bucket, std::string_view key, ByteView value) {
  if (bucket == "channels") {
    return IsRaftNumber(value) &&
           std::ranges::all_of(AsBytes(key), [](uint8_t byte) { return byte >= ' '; });
  }
  if (bucket != "conf") return false;
  if (key == "LastVoteCand") return value.empty() || IsRaftAddress(AsText(value));
  return (key == "CurrentTerm" || key == "LastVoteTerm") && IsRaftNumber(value);
}

}  // namespace atrest::stores
