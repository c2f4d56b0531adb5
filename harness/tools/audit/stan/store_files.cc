#include "harness/tools/audit/stan/store_files.h"

#include <algorithm>

namespace atrest::audit::stan {
namespace {

constexpr uint64_t kSearchWindowBytes = 64 << 20;

// Returns the offset of the first record, or 0 if the file has no valid version.
uint64_t AddVersion(stores::Source& file, RecordAudit& audit) {
  if (!stores::WrongVersion(file).empty()) return 0;
  audit.tally().AddStructure(stores::kFirstOffset);
  return stores::kFirstOffset;
}

void AddRemainder(stores::Source& file, uint64_t from, const Cause& rest, RecordAudit& audit) {
  for (uint64_t at = from; at < file.size(); at += kSearchWindowBytes)
    audit.AddUnframed(file.At(at, std::min(kSearchWindowBytes, file.size() - at)), rest);
}

// Anything can be given a valid checksum, so the numbers must also be possible.
bool IsIndexEntry(ByteView entry, const stores::Checksum& checksum) {
  const uint8_t* bytes = entry.data();
  const uint64_t offset = LoadLe64(bytes + 8);
  return offset >= stores::kFirstOffset && offset >> 40 == 0 &&
         checksum(entry.first(entry.size() - 4)) == LoadLe32(entry.last(4).data());
}

bool HasPayload(const Tally& tally) { return tally.classes().Sum().messages > 0; }

}  // namespace

void AuditMessageFile(stores::Source& file, const Cause& rest, RecordAudit& audit) {
  const bool is_sampled = audit.settings().depth == Depth::kFirstMessage;
  uint64_t at = AddVersion(file, audit);
  while (at > 0) {
    const auto frame = stores::FrameAt(file, at, stores::Framing::kUntyped, audit.checksum());
    if (!frame || !frame->is_right()) break;
    audit.tally().AddStructure(stores::kFrameHeaderBytes);
    audit.AddRecord(frame->payload, stores::kMessageSchema);
    at = frame->end();
    if (is_sampled && HasPayload(audit.tally()))
      return audit.tally().AddStructure(file.size() - at);
  }
  AddRemainder(file, at, rest, audit);
}

void AuditIndexFile(stores::Source& file, const Cause& rest, RecordAudit& audit) {
  if (audit.settings().depth == Depth::kFirstMessage)
    return audit.tally().AddStructure(file.size());
  uint64_t at = AddVersion(file, audit);
  while (at > 0 && file.size() - at >= stores::kIndexRecordBytes &&
         IsIndexEntry(file.At(at, stores::kIndexRecordBytes), audit.checksum())) {
    audit.tally().AddStructure(stores::kIndexRecordBytes);
    at += stores::kIndexRecordBytes;
  }
  AddRemainder(file, at, rest, audit);
}

void AuditJournal(stores::Journal journal, stores::Source& file, const Cause& rest,
                  RecordAudit& audit) {
  const bool is_server = journal == stores::Journal::kServer;
  const auto framing = is_server ? stores::Framing::kUntyped : stores::Framing::kTyped;
  uint64_t at = AddVersion(file, audit);
  while (at > 0) {
    const auto frame = stores::FrameAt(file, at, framing, audit.checksum());
    if (!frame || !frame->is_right()) break;
    const stores::RecordSchema* schema = stores::SchemaOf(journal, frame->type);
    if (schema == nullptr) break;
    audit.tally().AddStructure(stores::kFrameHeaderBytes);
    audit.AddRecord(frame->payload, *schema);
    at = frame->end();
    if (is_server) break;
  }
  AddRemainder(file, at, rest, audit);
}

}  // namespace atrest::audit::stan
