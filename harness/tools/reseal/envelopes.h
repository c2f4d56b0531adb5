// The sealed payloads of one channel or Raft log of NATS Streaming: opened with the keys that the
// store has, sealed with the new one, and opened again to check the copy.
// Errors: as reseal.h. Ownership: the work is borrowed. Threads: none shared.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "harness/stores/sealing.h"
#include "harness/tools/reseal/reseal.h"

namespace atrest::reseal {

class Envelopes {
 public:
  // NAME: the channel, or the path of the Raft log.
  Envelopes(Work& work, stores::Derivation derivation, std::string name);

  // NUMBER, below: the sequence of a message or the index of an entry. It is the counter of the new
  // nonce; a server goes on counting behind the last.
  Result<Bytes> Open(uint64_t number, ByteView stored);
  // Where no cipher is asked for, with that of the payload that was opened last.
  Bytes Seal(uint64_t number, ByteView plain) const;
  // Accepts only what is sealed as it was asked for.
  Result<Bytes> OpenWritten(ByteView stored);

 private:
  Work& work_;
  const stores::Derivation derivation_;
  const std::string name_;
  std::vector<stores::Opener> openers_;  // beside the given keys
  size_t last_opener_ = 0;
  stores::Cipher last_cipher_ = stores::Cipher::kAes;
  stores::Digest32 new_key_{};
  std::optional<stores::Opener> new_opener_;
  uint32_t nonce_prefix_ = 0;
};

}  // namespace atrest::reseal
