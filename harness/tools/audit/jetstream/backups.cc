#include <algorithm>
#include <filesystem>
#include <map>
#include <set>

#include "harness/stores/archive/mounts.h"
#include "harness/stores/jetstream/backup.h"
#include "harness/tools/audit/jetstream/audit.h"
#include "harness/tools/audit/jetstream/causes.h"
#include "harness/tools/audit/jetstream/owners.h"

namespace atrest::audit::jetstream {
namespace {

// The files that a restore would make of a backup, which is borrowed.
class RestoredTree : public stores::Tree {
 public:
  explicit RestoredTree(const js::Backup& backup) : backup_(backup) {}

  Result<Files> List() override {
    Files files;
    for (const auto& [path, file] : backup_.files())
      files.push_back({path, stores::TreeEntry::Kind::kStored, file.size});
    return files;
  }
  Result<Bytes> Read(const stores::TreeEntry& entry, uint64_t from) override {
    return backup_.Read(backup_.files().at(entry.path), from,
                        entry.size - std::min(entry.size, from));
  }

 private:
  const js::Backup& backup_;
};

Amount PlaintextIn(const js::Backup& backup, const Settings& settings) {
  RestoredTree tree(backup);
  const Directory directory{tree, backup.stream(), backup.stream()};
  Ledger inner;
  NonceUses nonces;
  AuditFiles(directory, tree.List().value(),
             {settings.keys, inner, settings.workers, settings.crc_polynomial, settings.depth},
             nonces);
  Amount found;
  for (const auto& [part, account] : inner.parts())
    found += account.classes[ByteClass::kPlaintextPayload];
  return found;
}

}  // namespace

// A backup is one compressed stream, so all of its bytes have the class of its messages.
Files AuditBackups(const Directory& directory, Files files, const Settings& settings) {
  std::map<std::string, const stores::TreeEntry*> descriptions;
  for (const stores::TreeEntry& file : files) {
    if (file.path.ends_with(stores::archive::kBackupDescription)) descriptions[file.path] = &file;
  }
  std::set<std::string> entered;
  for (const stores::TreeEntry& file : files) {
    const size_t name_at = file.path.rfind('/') + 1;
    if (!stores::archive::IsBackupArchiveName(file.path.substr(name_at))) continue;
    const std::string folder = file.path.substr(0, name_at);
    const stores::TreeEntry* description =
        descriptions[folder + stores::archive::kBackupDescription];
    const std::string name =
        std::filesystem::path(directory.place + "/" + file.path).parent_path().filename();
    const auto backup = js::Backup::Open(directory.tree, description, &file, name);
    if (!backup.ok()) continue;
    const Part part{directory.path, Part::Kind::kStream, backup.value().stream()};
    const auto enter = [&](const stores::TreeEntry& entry, const Cause& cause, uint64_t messages) {
      if (!entered.insert(entry.path).second) return;
      Tally tally;
      tally.Add(cause, {entry.size, messages});
      settings.ledger.Enter(part, directory.PathOf(entry.path), entry.size, tally);
    };
    const Amount found = PlaintextIn(backup.value(), settings);
    enter(file, found.bytes > 0 ? kPlaintextBackup : kOpaqueBackup, found.messages);
    if (description != nullptr && file.size > 0 && backup.value().note().state)
      enter(*description, kBackupDescription, 0);
  }
  std::erase_if(files, [&](const stores::TreeEntry& it) { return entered.contains(it.path); });
  return files;
}

}  // namespace atrest::audit::jetstream
