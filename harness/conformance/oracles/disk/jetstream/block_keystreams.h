// Finds blocks and indexes whose contents differ from those that the same key and nonce have
// encrypted before, in the same file or in another.
// Errors: a Status if the tree cannot be read.
// Threads: none shared.
#pragma once

#include <cstdint>
#include <map>
#include <span>
#include <string>

#include "harness/conformance/oracles/disk/disk_finding.h"
#include "harness/conformance/oracles/disk/jetstream/key_files.h"
#include "harness/conformance/oracles/disk/jetstream/keystreams.h"
#include "harness/stores/file_tree.h"
#include "reference/base/status.h"

namespace atrest::disktruth {

class BlockKeystreams {
 public:
  // REQUIRES: `key_files` has read these folders.
  Status Look(stores::Tree& tree, std::span<const stores::jetstream::StreamFolder> folders,
              const JetstreamKeyFiles& key_files, Findings& findings);
  void Forget() { keystreams_.Forget(); }

 private:
  Status LookAtFile(stores::Tree& tree, const stores::TreeEntry& entry, const JetstreamKeyFile& key,
                    Findings& findings);

  Keystreams keystreams_;
  std::map<std::string, uint64_t> stamps_;  // By path.
};

}  // namespace atrest::disktruth
