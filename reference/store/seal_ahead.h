// Seals a run of payloads on a second processor, while the caller writes those before them. The
// bytes are the ones that the envelope alone would make. What was sealed in vain, because another
// payload came, never leaves this object, and its nonce is not used up.
// Ownership: borrows the helper and the envelope, and each payload until it is given to Seal or
// this object ends.
// Threads: the caller's, and the helper's until this ends.
#pragma once

#include <memory>
#include <optional>
#include <vector>

#include "reference/base/bytes.h"
#include "reference/crypto/envelope.h"
#include "reference/store/cipher_run.h"

namespace atrest::store {

class SealAhead {
 public:
  // Whether they are enough work to share.
  static bool Pays(const std::vector<ByteView>& payloads);

  // CIPHERS have the key of ENVELOPE.
  SealAhead(env::Helper& helper, std::shared_ptr<RunCiphers> ciphers, crypto::Envelope& envelope,
            std::vector<ByteView> payloads);

  // As the envelope's Seal. Anything but the next of the payloads ends the work ahead.
  Bytes Seal(ByteView payload);

 private:
  bool IsNext(ByteView payload) const;

  crypto::Envelope& envelope_;
  std::vector<crypto::Nonce> nonces_;
  std::optional<CipherRun> run_;  // the last member: it ends first
};

}  // namespace atrest::store
