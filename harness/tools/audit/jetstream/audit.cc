#include "harness/tools/audit/jetstream/audit.h"

#include <set>
#include <utility>

#include "harness/tools/audit/jetstream/causes.h"
#include "harness/tools/audit/jetstream/file_audit.h"
#include "harness/tools/audit/jetstream/plaintext_search.h"
#include "harness/tools/audit/piece_search.h"
#include "harness/tools/audit/stray_files.h"
#include "reference/base/check.h"

namespace atrest::audit::jetstream {
namespace {

bool Recognize(FileAudit& audit) {
  const bool is_live = audit.file.is_live;
  if (audit.file.entry.size == 0) return true;
  if (is_live && audit.file.name.ends_with(".blk")) return AuditBlock(audit);
  return (!is_live && AuditBlock(audit)) || AuditEncryptedMetadata(audit) ||
         AuditOtherMetadata(audit);
}

const Cause& CauseOfRest(const FileAudit& audit, bool is_recognized) {
  const std::string& name = audit.file.name;
  if (!audit.file.is_live) return kStrayFile;
  if (name.ends_with(".key"))
    return js::CipherOfKeyFile(audit.file.entry.size) ? kLocked : kUnrecognized;
  const bool is_encryptable = name == "meta.inf" || name == "index.db" || name == "o.dat" ||
                              name.ends_with(".blk") ||
                              (audit.file.number && name.ends_with(".idx"));
  const bool is_locked =
      is_encryptable && !is_recognized && audit.seeds.empty() && audit.owner.has_key_file;
  return is_locked ? kLocked : kUnrecognized;
}

// A key file is encrypted with a key that is derived from the configured one and from its place.
stores::Digest32 KeyAndNonceOf(const FileAudit& audit, bool is_key_file) {
  const FoundSeed& found = *audit.used_seed;
  if (!is_key_file) return stores::Sha256({found.seed.key.view(), audit.used_nonce});
  const js::StreamFolder& folder = audit.owner.folder;
  return stores::Sha256({found.key->key.view(), AsBytes(folder.account), AsBytes(folder.stream),
                         AsBytes(found.context), audit.used_nonce});
}

// Returns false, and enters nothing, if no server uses the file and it is not recognised.
bool EnterOwnedFile(const Directory& directory, const Seeds& seeds, FileAudit& audit,
                    NonceUses& nonces) {
  const stores::TreeEntry& entry = audit.file.entry;
  const bool is_thorough = audit.settings.depth == Depth::kEveryByte;
  const FoundSeed* own = seeds.In(audit.file);
  if (own != nullptr) audit.AddDecrypted(*own, own->seed.nonce, {entry.size});
  const bool is_recognized = own != nullptr || Recognize(audit);
  if (!is_recognized && !audit.file.is_live) return false;
  if (!is_recognized && is_thorough)
    SearchPieces(audit.stored, 0, entry.size, SearchPlaintext, kPlaintextInBlock, audit.tally);
  if (audit.used_seed != nullptr && is_thorough)
    nonces.Add({KeyAndNonceOf(audit, own != nullptr), &directory, entry, audit.owner.part});
  Ledger& ledger = audit.settings.ledger;
  const std::string path = directory.PathOf(entry.path);
  if (audit.stored.status().ok()) {
    ledger.Enter(audit.owner.part, path, entry.size, audit.tally,
                 CauseOfRest(audit, is_recognized));
  } else {
    ledger.EnterUnread(audit.owner.part, path, entry.size);
  }
  return true;
}

}  // namespace

void FileAudit::AddDecrypted(const FoundSeed& seed, ByteView nonce, Amount amount) {
  if (amount.bytes == 0) return;
  used_seed = &seed;
  used_nonce.assign(nonce.begin(), nonce.end());
  // A known defect is the cause only if the current key has reached the store.
  const Cause& if_retired = !owner.is_rotated || !file.is_live ? kUnderRetiredKey
                            : owner.folder.is_raft             ? kRetiredRaftGroup
                            : !file.consumer.empty()           ? kRetiredConsumer
                                                               : kUnderRetiredKey;
  tally.AddDecrypted(settings.keys, *seed.key, seed.seed.cipher, amount, if_retired);
}

Files AuditFiles(const Directory& directory, Files files, const Settings& settings,
                 NonceUses& nonces) {
  Ownership ownership = FindOwners(directory, std::move(files), settings.workers);
  std::vector<Owner>& owners = ownership.owners;
  if (owners.empty()) return std::move(ownership.others);
  std::vector<Seeds> seeds(owners.size());
  settings.workers.ForEach(
      owners.size(), [&](size_t i) { seeds[i] = Seeds(directory.tree, owners[i], settings.keys); });
  std::set<std::string> rotated_stores;
  std::vector<std::pair<size_t, const OwnedFile*>> jobs;
  std::vector<uint64_t> sizes;
  for (size_t i = 0; i < owners.size(); ++i) {
    for (const OwnedFile& file : owners[i].files) {
      jobs.emplace_back(i, &file);
      sizes.push_back(file.entry.size);
      const FoundSeed* seed = seeds[i].In(file);
      if (seed != nullptr && !settings.keys.IsRetired(*seed->key))
        rotated_stores.insert(owners[i].part.store);
    }
  }
  for (Owner& owner : owners) owner.is_rotated = rotated_stores.contains(owner.part.store);
  std::vector<uint8_t> is_entered(jobs.size());
  const Status status = settings.workers.ForEachFile(sizes, [&](size_t job) {
    const auto [i, file] = jobs[job];
    FileAudit audit{directory.tree, owners[i], *file, settings, seeds[i].For(*file)};
    is_entered[job] = EnterOwnedFile(directory, seeds[i], audit, nonces) ? 1 : 0;
    return Status();
  });
  ATREST_CHECK(status.ok());
  for (size_t job = 0; job < jobs.size(); ++job) {
    const auto [i, file] = jobs[job];
    if (is_entered[job] == 0) AuditStrayFile(directory, file->entry, owners[i].part, settings);
  }
  return std::move(ownership.others);
}

}  // namespace atrest::audit::jetstream
