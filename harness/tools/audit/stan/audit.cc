#include "harness/tools/audit/stan/audit.h"

#include <utility>

#include "harness/stores/archive/mounts.h"
#include "harness/stores/mapped_source.h"
#include "harness/tools/audit/raftlog/pages.h"
#include "harness/tools/audit/raftlog/snapshots.h"
#include "harness/tools/audit/stan/file_roles.h"
#include "harness/tools/audit/stan/store_files.h"
#include "reference/base/assign.h"

namespace atrest::audit::stan {
namespace {

Status CheckListedSize(const ServerFile& file, uint64_t size) {
  return size == file.entry.size ? Status() : Status(Code::kIo, "the file has changed");
}

Status ReadServerFile(const Directory& directory, const ServerFile& file, RecordAudit& audit) {
  const std::string path = directory.PathOf(file.entry.path);
  stores::archive::SourceFileSystem files;
  if (file.role == Role::kRaftLog) {
    ATREST_ASSIGN(const auto log, stores::RaftLogFile::Open(files, path));
    MessageLookup messages(directory.all_paths, audit.settings());
    raftlog::AuditPages(*log, messages, audit);
    ATREST_TRY(log->status());
    return CheckListedSize(file, log->size());
  }
  inspect::MappedSource source(files, path);
  ATREST_TRY(source.status());
  const Cause& rest = file.is_leftover ? kStrayFile : kUnrecognized;
  if (file.role == Role::kMessages) {
    AuditMessageFile(source, rest, audit);
  } else if (file.role == Role::kIndex) {
    AuditIndexFile(source, rest, audit);
  } else if (file.role == Role::kSnapshotMeta) {
    raftlog::AuditSnapshotMeta(source, audit);
  } else if (file.role == Role::kSnapshotState) {
    raftlog::AuditSnapshotState(source, audit);
  } else {
    AuditJournal(file.role == Role::kServer    ? stores::Journal::kServer
                 : file.role == Role::kClients ? stores::Journal::kClients
                                               : stores::Journal::kSubscriptions,
                 source, rest, audit);
  }
  ATREST_TRY(source.status());
  return CheckListedSize(file, source.size());
}

void AuditServerFile(const Directory& directory, const ServerFile& file, Settings settings,
                     NonceLog& nonces) {
  if (file.is_leftover) settings.depth = Depth::kEveryByte;
  const PlaceCauses& in_use = file.part.kind == Part::Kind::kRaftLog ? kInLog : kInChannel;
  RecordAudit audit(settings, file.channel, file.is_leftover ? kInLeftover : in_use, nonces);
  const std::string path = directory.PathOf(file.entry.path);
  const Status read = ReadServerFile(directory, file, audit);
  // What was found in a file that a server is writing still counts, but the file cannot pass.
  const uint64_t size = std::max(file.entry.size, read.ok() ? 0 : audit.tally().bytes());
  if (!nonces.is_rereading()) {
    settings.ledger.Enter(file.part, path, size, std::move(audit.tally()),
                          read.ok() ? *audit.causes().foreign : kUnreadable);
  }
  if (!read.ok()) settings.ledger.EnterUnread(file.part, path, 0);
}

}  // namespace

Files AuditFiles(const Directory& directory, Files files, const Settings& settings) {
  const std::vector<ServerFile> own = TakeServerFiles(directory, files);
  if (own.empty()) return files;
  std::vector<uint64_t> sizes;
  sizes.reserve(own.size());
  for (const ServerFile& file : own) sizes.push_back(file.entry.size);
  std::vector<NonceLog> nonces(own.size());
  const auto read = [&](size_t i) { AuditServerFile(directory, own[i], settings, nonces[i]); };
  const Status done = settings.workers.ForEachFile(sizes, [&](size_t i) {
    read(i);
    return Status();
  });
  ATREST_CHECK(done.ok());
  if (settings.depth != Depth::kEveryByte) return files;
  const std::vector<uint64_t> repeated = NonceLog::CountReuse(nonces, read);
  for (size_t i = 0; i < own.size(); ++i) {
    settings.ledger.NoteReusedNonces(own[i].part, directory.PathOf(own[i].entry.path), repeated[i],
                                     kRepeatedNonce);
  }
  return files;
}

Amount SearchPlaintext(ByteView bytes, const Settings& settings) {
  NonceLog nonces;
  RecordAudit audit(settings, "", kInLeftover, nonces);
  audit.AddUnframed(bytes, kStrayFile);
  return audit.tally().classes()[ByteClass::kPlaintextPayload];
}

}  // namespace atrest::audit::stan
