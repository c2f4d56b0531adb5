// Seals a run of payloads on a second processor, while the caller writes those before them. The
// bytes are the ones that the envelope alone would make. What was sealed in vain, because another
// payload came, never leaves this object, and its nonce is not used up.
// Ownership: borrows the envelope, and each payload until it is given to Seal or this object ends.
// Threads: the caller's, and one of its own that ends with it.
#pragma once

#include <cstddef>
#include <optional>
#include <vector>

#include "reference/base/bytes.h"
#include "reference/crypto/envelope.h"
#include "reference/env/posix_threads.h"

namespace atrest::store {

// A second thread pays from these sizes on: of a payload, and of all that it is started for.
inline constexpr size_t kHelpedPayloadBytesMin = 4 << 10;
inline constexpr size_t kHelpedRunBytesMin = 256 << 10;

class SealAhead {
 public:
  // Whether there is a second processor, and enough work to start a thread for.
  static bool Pays(const std::vector<ByteView>& payloads);

  SealAhead(crypto::Envelope& envelope, const std::vector<ByteView>& payloads);

  // As the envelope's Seal. Anything but the next of the payloads ends the work ahead.
  Bytes Seal(ByteView payload);

 private:
  struct Job {
    ByteView payload;
    crypto::Nonce nonce;
    Bytes sealed;
  };

  crypto::Envelope& envelope_;
  crypto::KeyedCiphers of_caller_;
  crypto::KeyedCiphers of_helper_;
  std::vector<Job> jobs_;
  size_t next_ = 0;
  std::optional<env::WorkAhead> work_;  // the last member: it ends first
};

}  // namespace atrest::store
