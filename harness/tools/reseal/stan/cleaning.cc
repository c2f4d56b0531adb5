#include "harness/tools/reseal/stan/cleaning.h"

#include <algorithm>
#include <memory>
#include <utility>

#include "harness/stores/encode.h"
#include "harness/stores/running_sha256.h"
#include "harness/stores/stan/record_walk.h"
#include "harness/stores/tree_source.h"
#include "reference/base/assign.h"

namespace atrest::reseal {
namespace {

constexpr uint64_t kCopyBufferBytes = 256 << 10;

// Writes a file of the copy in pieces, and reads it back.
class VerifiedFile {
 public:
  VerifiedFile(rescue::OutFolder& out, std::string path) : out_(out), entry_{std::move(path)} {}

  Status Add(ByteView bytes) {
    Append(buffer_, bytes);
    if (buffer_.size() < kCopyBufferBytes) return {};
    if (file_ == nullptr) {
      ATREST_ASSIGN(file_, out_.Create(entry_.path));
    }
    return Flush();
  }

  Status AddRange(stores::Source& source, uint64_t begin, uint64_t end) {
    for (; begin < end; begin += kCopyBufferBytes)
      ATREST_TRY(Add(source.At(begin, std::min(end - begin, kCopyBufferBytes))));
    return {};
  }

  Status Finish() {
    ATREST_TRY(Flush());
    if (file_ != nullptr) ATREST_TRY(file_->Sync());
    stores::PosixTree copy(out_.path());
    stores::TreeSource source(copy, entry_);
    stores::RunningSha256 read;
    for (uint64_t at = 0; at < entry_.size; at += kCopyBufferBytes)
      read.Add(source.At(at, std::min(entry_.size - at, kCopyBufferBytes)));
    ATREST_TRY(source.status());
    return read.Finish() == written_.Finish() ? Status() : NotAsWritten(entry_.path);
  }

 private:
  // A small file is written with Put, which syncs many files at once.
  Status Flush() {
    ATREST_TRY(file_ != nullptr ? file_->Append(buffer_) : out_.Put(entry_.path, buffer_));
    written_.Add(buffer_);
    entry_.size += buffer_.size();
    buffer_.clear();
    return {};
  }

  rescue::OutFolder& out_;
  stores::TreeEntry entry_;
  std::unique_ptr<env::File> file_;
  Bytes buffer_;
  stores::RunningSha256 written_;
};

}  // namespace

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
  VerifiedFile copy(work.out, file.path);
  ATREST_TRY(copy.Add(cleaned));
  return copy.Finish();
}

Status CopyJournal(Work& work, const stores::TreeEntry& file, stores::Journal journal) {
  const stores::Checksum checksum(work.request.crc_polynomial);
  const auto framing =
      journal == stores::Journal::kServer ? stores::Framing::kUntyped : stores::Framing::kTyped;
  stores::TreeSource source(work.request.store.tree, file);
  stores::DamageList damage;
  stores::RecordWalk walk(source, framing, checksum, damage);
  RecordCleaner cleaner;
  VerifiedFile copy(work.out, file.path);
  ATREST_TRY(copy.AddRange(source, 0, std::min<uint64_t>(source.size(), stores::kFirstOffset)));
  while (const auto frame = walk.Next()) {
    const stores::RecordSchema* schema = stores::SchemaOf(journal, frame->type);
    if (schema == nullptr) return Damaged(file.path, "a record has an unknown type");
    const ByteView cleaned = cleaner.Clean(frame->payload, *schema);
    ATREST_TRY(cleaner.has_removed() ? copy.Add(stores::Framed(cleaned, frame->type, checksum))
                                     : copy.AddRange(source, frame->offset, frame->end()));
  }
  if (cleaner.has_removed()) {
    NoteCleaned(work, file.path);
  } else {
    ATREST_TRY(copy.AddRange(source, source.size() - walk.padding(), source.size()));
  }
  ATREST_TRY(source.status());
  if (!damage.empty()) return Damaged(file.path, damage.front().why);
  work.known.insert(file.path);
  return copy.Finish();
}

}  // namespace atrest::reseal
