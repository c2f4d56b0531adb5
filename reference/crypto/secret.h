// Key material: bytes that are wiped when they go, and the two derivations of the real server. The
// configured key is any non-empty byte string, used exactly as given (no trimming, no decoding).
// Formats: docs/reference/formats.md; specification, standalone.md 2.1 and cluster.md 1.6.
// Never printed: there is no conversion to text, and nothing here logs.
// Threads: a Secret may be read by many.
#pragma once

#include <initializer_list>
#include <memory>
#include <string_view>

#include "reference/base/bytes.h"

namespace atrest::crypto {

// Owns its bytes in wiped memory; copies share them.
class Secret {
 public:
  Secret();  // empty
  explicit Secret(ByteView bytes);
  // Valid while this Secret or a copy of it lives.
  ByteView view() const;
  bool empty() const { return view().empty(); }
  // Constant time in the contents.
  friend bool operator==(const Secret& a, const Secret& b);

 private:
  struct Storage;  // Botan::secure_vector
  std::shared_ptr<const Storage> storage_;
};

// Of the concatenation of PARTS, 32 bytes.
Secret Sha256(std::initializer_list<ByteView> parts);

// SHA-256(00 * n | SHA-256(key) | "." | channel), n = 33 + len(channel): the zero bytes come from
// an upstream slip and are part of the format. 32 bytes; one key per channel, the same for both
// ciphers.
Secret DeriveChannelKey(const Secret& key, std::string_view channel);

// SHA-256(key). 32 bytes; one key for a node's Raft log, the same for both ciphers.
Secret DeriveRaftKey(const Secret& key);

// Botan keeps keys out of swap as far as its locked memory goes, and to set up its default of 512
// KiB takes longer than all the rest of a start. This makes it 64, unless BOTAN_MLOCK_POOL_SIZE is
// set. REQUIRES: no Secret and no other thread yet.
void LockLittleMemory();

}  // namespace atrest::crypto
