// HighwayHash-64 keyed with SHA-256 of a name, as JetStream has it in most files: a public key, so
// it finds accidents, not edits.
// Threads: values.
#pragma once

#include <cstdint>
#include <string_view>

#include "harness/stores/sealing.h"
#include "harness/stores/source.h"

namespace atrest::stores::jetstream {

class NamedHash {
 public:
  explicit NamedHash(std::string_view name) : key_(Sha256({AsBytes(name)})) {}
  uint64_t operator()(ByteView bytes) const;
  // Of the first SIZE bytes of FILE, which are read piece by piece.
  uint64_t operator()(Source& file, uint64_t size) const;

 private:
  Digest32 key_;
};

// Whether SUM, a meta.sum, is that of FILE under NAME.
bool IsSumOf(ByteView file, ByteView sum, std::string_view name);

}  // namespace atrest::stores::jetstream
