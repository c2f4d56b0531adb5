// The sealed payloads of one channel or Raft log of NATS Streaming: opened with the keys that the
// store has, sealed with the new one, and opened again to check the copy.
// A result is a view of the argument or of a buffer. The next call of Seal overwrites one buffer,
// and the next call of Open or OpenWritten the other.
// Errors: as reseal.h. Ownership: the work is borrowed. Threads: none shared.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "harness/stores/sealer.h"
#include "harness/tools/reseal/reseal.h"

namespace atrest::reseal {

class Envelopes {
 public:
  // NAME: the channel, or the path of the Raft log.
  Envelopes(Work& work, stores::Derivation derivation, std::string name);

  // NUMBER, below: the sequence of a message or the index of an entry. It is the counter of the new
  // nonce; a server goes on counting behind the last.
  Result<ByteView> Open(uint64_t number, ByteView stored);
  // Where no cipher is asked for, with that of the payload that was opened last.
  ByteView Seal(uint64_t number, ByteView plain);
  // Accepts only what is sealed as it was asked for.
  Result<ByteView> OpenWritten(ByteView stored);

 private:
  Work& work_;
  const stores::Derivation derivation_;
  const std::string name_;
  std::vector<stores::Opener> openers_;  // beside the given keys
  std::optional<size_t> last_opener_;
  stores::Cipher last_cipher_ = stores::Cipher::kAes;
  stores::Digest32 new_key_{};
  std::optional<stores::Opener> new_opener_;
  std::optional<stores::Sealer> sealer_;
  stores::NonceBytes nonce_{};  // A random prefix and a counter.
  Bytes plain_;
  Bytes sealed_;
};

}  // namespace atrest::reseal
