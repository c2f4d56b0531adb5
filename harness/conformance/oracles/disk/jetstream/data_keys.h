// A ledger of all data keys and nonces that a JetStream server used during a scenario, on any node
// and including those of deleted files. It checks that each is unique and looks random, and that
// the key of each key file is derived from the whole configured key, the account and the name.
// Ownership: the configured keys are borrowed. Entries stay valid as long as the ledger.
// Threads: none shared.
#pragma once

#include <cstdint>
#include <deque>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "harness/conformance/oracles/disk/disk_finding.h"
#include "harness/conformance/oracles/disk/jetstream/file_kinds.h"
#include "harness/conformance/oracles/disk/jetstream/randomness.h"
#include "harness/stores/jetstream/sealed_file.h"
#include "harness/stores/store.h"

namespace atrest::disktruth {

struct DataKey {
  stores::jetstream::Seed seed;
  stores::Secret wrapping_key;           // The derived key that encrypts the key file.
  const stores::NamedKey* by = nullptr;  // The configured key that opens the key file.
  StoreFile file;
  Bytes stored;          // The contents of the key file.
  bool is_gone = false;  // A stopped server no longer had the key file.
};

class DataKeys {
 public:
  explicit DataKeys(const stores::NamedKeys& keys) : keys_(keys) {}

  // Records the contents of a key file, and returns its entry, or null if it does not open.
  // Recording the same contents of the same file again has no effect.
  const DataKey* AddKeyFile(const StoreFile& file, ByteView bytes, Findings& findings);
  // Records the nonce at the start of BYTES, which is encrypted with CIPHER.
  void AddNonce(const StoreFile& file, stores::Cipher cipher, ByteView bytes, Findings& findings);
  // Marks all key files except PRESENT as gone, so that they count as reused if they come back.
  void KeepOnly(const std::set<const DataKey*>& present);

  // All data keys that the owner of FILE ever had, oldest first.
  std::vector<const DataKey*> Of(const StoreFile& file) const;
  // The entry for these contents of the key file FILE, or null.
  const DataKey* Find(const StoreFile& file, ByteView bytes) const;
  const std::deque<DataKey>& all() const { return all_; }

 private:
  struct NonceUse {
    uint64_t digest = 0;
    StoreFile file;
  };

  std::optional<DataKey> Open(const StoreFile& file, ByteView bytes, Findings& findings) const;
  void CheckSeed(const DataKey& key, Findings& findings);

  const stores::NamedKeys& keys_;
  std::deque<DataKey> all_;
  std::multimap<std::string, DataKey*> by_owner_;
  std::map<Bytes, const DataKey*> by_seed_;
  std::map<Bytes, NonceUse> nonces_;
  RandomValues random_;
};

}  // namespace atrest::disktruth
