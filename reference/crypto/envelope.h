// The record envelope: how one payload is sealed before it is written, and opened when it is read.
//     u8 code (01 AES-256-GCM, 02 ChaCha20-Poly1305) | u8[12] nonce | ciphertext | u8[16] tag
// with no associated data. Formats: docs/reference/formats.md; specification, standalone.md 2.2 to
// 2.4. This folder is the only code that sees Botan's ciphers and hashes; its exceptions stop here.
// For payloads of one channel or one Raft log, which have one derived key (secret.h). Not for
// deciding what is sealed at all: it is a rule of the stores that empty payloads stay as they are.
// Threads: none shared; an Envelope keeps keyed cipher objects.
#pragma once

#include <memory>

#include "reference/base/bytes.h"
#include "reference/base/status.h"
#include "reference/crypto/aead.h"
#include "reference/crypto/cipher.h"
#include "reference/crypto/nonce.h"
#include "reference/crypto/secret.h"

namespace atrest::crypto {

inline constexpr size_t kOverhead = 1 + kNonceSize + kTagSize;

// Whether STORED begins with one of the two code bytes.
bool HasCode(ByteView stored);
// The envelope of one payload, kOverhead bytes longer than PLAINTEXT.
Bytes SealUnder(const Nonce& nonce, KeyedCiphers& ciphers, Cipher cipher, ByteView plaintext);
// As Envelope::Open.
Result<Bytes> OpenWith(KeyedCiphers& ciphers, ByteView stored);

class Envelope {
 public:
  // DERIVED_KEY: 32 bytes, of DeriveChannelKey or DeriveRaftKey. CIPHER is for sealing; opening
  // goes by the code byte. REQUIRES: derived_key.view().size() == 32.
  Envelope(Cipher cipher, Secret derived_key, NonceSequence nonces);

  // The sealed form of PLAINTEXT under the next nonce. Any length, 0 included.
  Bytes Seal(ByteView plaintext);

  NonceSequence& nonces() { return nonces_; }

  // What a reader with this key gets for STORED. Data whose first byte is neither 01 nor 02 is
  // returned as it is. kCorrupt, with the real server's texts:
  //   "trying to decrypt data that is not (len=N)"       N <= 13 and a code byte, or N = 0
  //   "cipher: message authentication failed"            code 01: wrong key, damage, or too short
  //                                                      for a tag
  //   "chacha20poly1305: message authentication failed"  code 02 likewise
  Result<Bytes> Open(ByteView stored) const;

 private:
  std::unique_ptr<KeyedCiphers> ciphers_;
  Cipher cipher_;
  NonceSequence nonces_;
};

}  // namespace atrest::crypto
