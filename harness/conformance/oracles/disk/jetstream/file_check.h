// Checks that the contents of a JetStream file are encrypted and authenticated as its kind must be.
// The caller decides which contents were written by a server that had a key.
// Ownership: the ledger is borrowed. Threads: none shared.
#pragma once

#include <cstdint>
#include <map>

#include "harness/conformance/oracles/disk/disk_finding.h"
#include "harness/conformance/oracles/disk/jetstream/data_keys.h"
#include "harness/conformance/oracles/disk/jetstream/file_kinds.h"
#include "harness/stores/file_tree.h"

namespace atrest::disktruth {

// What a file held at one time, or what was written to a part of it.
struct FileVersion {
  StoreFile file;
  ByteView bytes;
  uint64_t offset = 0;
  // All of BYTES was written, and the ledger has all key files that were written before.
  bool is_settled = false;
};

// Whether VERSION is the valid plaintext of a block, a configuration, an index or a consumer state.
bool IsPlaintext(const FileVersion& version);
// The data key that opens VERSION, among those that its owner ever had; null if there is none.
const DataKey* OpeningKey(const FileVersion& version, const DataKeys& keys);

class FileCheck {
 public:
  explicit FileCheck(DataKeys& keys) : keys_(keys) {}

  // Reports plaintext and bad nonces, and settled contents that their own data key does not open.
  // Of a block it checks only the first record. Returns the data key that opens VERSION, or null.
  const DataKey* CheckEncrypted(const FileVersion& version, Findings& findings);
  // Reports a recorded write that encrypts other data with a keystream that was used before.
  void CheckKeystream(const FileVersion& write, const DataKey& key, Findings& findings);
  // Reports bytes of a block that KEY does not decrypt to records. After a kill, the last record
  // MAY_BE_TORN.
  static void CheckWholeBlock(stores::Tree& tree, const stores::TreeEntry& entry,
                              const DataKey& key, bool may_be_torn, Findings& findings);

 private:
  void ReportOtherKey(const FileVersion& version, Findings& findings) const;

  DataKeys& keys_;
  // The first bytes that were written with each data key, to the block and to its index.
  std::map<std::pair<const DataKey*, FileKind>, Bytes> written_;
};

}  // namespace atrest::disktruth
