// The audit of one file of a stream or Raft group. Everything but the tally is borrowed.
// Errors: none. Bytes that cannot be read stay out of the tally. Threads: one for each FileAudit.
#pragma once

#include <vector>

#include "harness/stores/tree_source.h"
#include "harness/tools/audit/jetstream/seeds.h"

namespace atrest::audit::jetstream {

struct FileAudit {
  stores::Tree& tree;
  const Owner& owner;
  const OwnedFile& file;
  const Settings& settings;
  std::vector<const FoundSeed*> seeds = {};  // Those to try.
  stores::TreeSource stored = stores::TreeSource(tree, file.entry);

  Tally tally = {};
  // What the file is encrypted with, if it has been decrypted.
  const FoundSeed* used_seed = nullptr;
  Bytes used_nonce = {};

  void AddDecrypted(const FoundSeed& seed, ByteView nonce, Amount amount);
};

// Each returns false, and leaves the tally empty, if the file is not of its kind.

// A message block, encrypted or not. Where it is damaged, it is searched for plaintext.
bool AuditBlock(FileAudit& audit);
// A configuration, an index or a consumer's state that one of the seeds decrypts.
bool AuditEncryptedMetadata(FileAudit& audit);
// A file whose name and contents are exactly those of some metadata that no seed decrypts.
bool AuditOtherMetadata(FileAudit& audit);

}  // namespace atrest::audit::jetstream
