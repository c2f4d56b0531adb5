#include "harness/tools/reseal/stan/cleaning.h"

#include "harness/stores/encode.h"
#include "harness/stores/stan/record_walk.h"
#include "reference/base/assign.h"

namespace atrest::reseal {

ByteView RecordCleaner::Clean(ByteView record, const stores::RecordSchema& schema) {
  stores::SplitRecord(record, schema, parts_);
  if (parts_.foreign.empty()) return record;
  has_removed_ = true;
  cleaned_ = stores::WithoutForeignFields(record, schema);
  return cleaned_;
}

void NoteCleaned(Work& work, const std::string& path) {
  work.summary.notes.push_back(path + " has data that no server reads, which was not copied.");
}

Status PutCleaned(Work& work, const stores::TreeEntry& file, ByteView original,
                  const Bytes& cleaned) {
  work.known.insert(file.path);
  if (!Equal(original, cleaned)) NoteCleaned(work, file.path);
  ATREST_TRY(work.out.Put(file.path, cleaned));
  ATREST_ASSIGN(
      const Bytes written,
      stores::PosixTree(work.out.path()).Read({.path = file.path, .size = cleaned.size()}, 0));
  return written == cleaned ? Status() : NotAsWritten(file.path);
}

Status CopyJournal(Work& work, const stores::TreeEntry& file, stores::Journal journal) {
  ATREST_ASSIGN(const Bytes original, work.request.store.tree.Read(file, 0));
  const stores::Checksum checksum(work.request.crc_polynomial);
  const auto framing =
      journal == stores::Journal::kServer ? stores::Framing::kUntyped : stores::Framing::kTyped;
  stores::MemorySource source(original);
  stores::DamageList damage;
  stores::RecordWalk walk(source, framing, checksum, damage);
  RecordCleaner cleaner;
  Bytes cleaned = ToBytes(AsText(original).substr(0, stores::kFirstOffset));
  while (const auto frame = walk.Next()) {
    const stores::RecordSchema* schema = stores::SchemaOf(journal, frame->type);
    if (schema == nullptr) return Damaged(file.path, "a record has an unknown type");
    Append(cleaned, stores::Framed(cleaner.Clean(frame->payload, *schema), frame->type, checksum));
  }
  if (!damage.empty()) return Damaged(file.path, damage.front().why);
  return PutCleaned(work, file, original, cleaner.has_removed() ? cleaned : original);
}

}  // namespace atrest::reseal
