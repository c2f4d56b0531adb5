// Finds JetStream files that are encrypted with the same key and nonce, also in different stores.
// A copy of a file, or of its beginning, reveals nothing and does not count.
// Ownership: directories are borrowed until Report returns. Threads: Add may be called by several.
#pragma once

#include <mutex>
#include <vector>

#include "harness/tools/audit/input.h"

namespace atrest::audit::jetstream {

class NonceUses {
 public:
  struct Use {
    stores::Digest32 key_and_nonce;
    const Directory* directory;
    stores::TreeEntry file;
    Part part;
  };

  void Add(Use use);
  void Report(Ledger& ledger);

 private:
  std::mutex mutex_;
  std::vector<Use> uses_;
};

}  // namespace atrest::audit::jetstream
