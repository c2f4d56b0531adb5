// Encrypts many payloads with one key, in the format of sealing.h. Preparing a cipher costs as much
// as encrypting a small payload, so a Sealer does it only once. It is implemented in sealing.cc.
// Errors: a failure of libcrypto stops the process. Threads: one at a time.
#pragma once

#include <memory>

#include "harness/stores/sealing.h"

struct evp_cipher_ctx_st;

namespace atrest::stores {

class Sealer {
 public:
  Sealer(Cipher cipher, const Digest32& key);

  Cipher cipher() const { return cipher_; }
  // Replaces the contents of SEALED, which must not overlap the other arguments.
  void SealInto(ByteView nonce, ByteView plain, Bytes& sealed);

 private:
  Cipher cipher_;
  std::unique_ptr<evp_cipher_ctx_st, void (*)(evp_cipher_ctx_st*)> context_;
};

}  // namespace atrest::stores
