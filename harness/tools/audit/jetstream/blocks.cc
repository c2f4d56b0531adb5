#include <algorithm>

#include "harness/stores/jetstream/block.h"
#include "harness/stores/jetstream/block_file.h"
#include "harness/stores/jetstream/meta_group.h"
#include "harness/tools/audit/jetstream/causes.h"
#include "harness/tools/audit/jetstream/file_audit.h"
#include "harness/tools/audit/jetstream/plaintext_search.h"
#include "harness/tools/audit/piece_search.h"

namespace atrest::audit::jetstream {
namespace {

// A message is plain, compressed, in a batch, or at the end of a batch. An operation of a later
// release may carry one too.
bool IsMessageOperation(ByteView operation) {
  constexpr std::array<uint8_t, 4> kCodes = {0x04, 0x0e, 0x10, 0x11};
  constexpr uint8_t kLastKnownCode = 0x12;
  return !operation.empty() &&
         (operation.front() > kLastKnownCode || std::ranges::contains(kCodes, operation.front()));
}

// Empty messages are not counted. A record of a Raft log that cannot be decoded counts as one.
uint64_t MessagesIn(const stores::FoundMessage& record, const js::StreamFolder& folder) {
  if (record.payload.empty() && record.header.empty()) return 0;
  if (record.kind == stores::FoundKind::kErased) return 0;
  if (!folder.is_raft) return 1;
  const auto entry = js::ReadAppendEntry(record.payload);
  if (!entry) return 1;
  uint64_t count = 0;
  for (size_t i = 0; i < entry->types.size(); ++i) {
    if (entry->types[i] == js::kNormalEntry && IsMessageOperation(entry->data[i])) ++count;
  }
  return count;
}

bool DecryptsBeginning(const FileAudit& audit, const js::Seed& seed) {
  constexpr uint64_t kBeginningBytes = 80;  // Of a record, even within a compressed chunk.
  stores::TreeEntry beginning = audit.file.entry;
  beginning.size = std::min(beginning.size, kBeginningBytes);
  js::BlockFile file(audit.tree, beginning, {"", 0, &seed}, false);
  return js::IsCompressed(audit.tree, beginning, &seed) || js::BeginsLikeRecord(file.records());
}

// Blocks have no authentication tag. A record counts as decrypted if its checksum is then right.
class BlockAuditor {
 public:
  // SEED is null for a plaintext block.
  BlockAuditor(FileAudit& audit, const FoundSeed* seed, uint64_t number)
      : audit_(audit),
        seed_(seed),
        number_(number),
        block_(audit.tree, audit.file.entry,
               {audit.owner.folder.stream, number, seed != nullptr ? &seed->seed : nullptr},
               false) {}

  void Run() {
    Walk();
    const uint64_t size = audit_.file.entry.size;
    if (block_.is_compressed()) {
      // Stored bytes cannot be attributed to records, so the block is judged as a whole.
      const bool is_whole =
          block_.trouble().why.empty() && intact_.bytes == block_.records().size();
      if (seed_ != nullptr && is_whole) return AddDecrypted({size, intact_.messages});
      if (payloads_.bytes > 0) return audit_.tally.Add(PayloadCause(), {size, payloads_.messages});
      return SearchStored(0, size);
    }
    if (seed_ != nullptr) return AddDecrypted(intact_);
    audit_.tally.Add(PayloadCause(), payloads_);
    audit_.tally.Add(kUnencryptedMetadata, {metadata_bytes_});
    audit_.tally.AddStructure(intact_.bytes - payloads_.bytes - metadata_bytes_);
  }

 private:
  void Walk() {
    js::BlockWalk walk(block_.records(), audit_.owner.folder.stream, number_);
    std::optional<stores::FoundMessage> record;
    std::optional<stores::Unread> unread;
    uint64_t end = 0;  // Of the last intact record.
    while (walk.Next(record, unread) && !block_.has_plaintext_tail()) {
      if (!record || !record->is_right) continue;
      Count(*record, walk.at() - record->offset);
      if (record->offset > end && !block_.is_compressed()) SearchStored(end, record->offset);
      end = walk.at();
      if (audit_.settings.depth == Depth::kFirstMessage && payloads_.bytes > 0) return;
    }
    if (!block_.is_compressed()) SearchStored(end, audit_.file.entry.size);
  }

  void Count(const stores::FoundMessage& record, uint64_t size) {
    const uint64_t messages = MessagesIn(record, audit_.owner.folder);
    const uint64_t contents = record.header.size() + record.payload.size();
    // A server overwrites an erased record with random bytes, but nothing shows that it has.
    if (seed_ == nullptr && record.kind == stores::FoundKind::kErased && contents > 0) {
      if (!block_.is_compressed()) audit_.tally.Add(kErasedRecord, {size});
      return;
    }
    intact_ += {size, messages};
    if (seed_ != nullptr) return;
    metadata_bytes_ += record.subject.size() + (messages == 0 ? contents : 0);
    if (messages > 0) payloads_ += {contents, messages};
  }

  void AddDecrypted(Amount amount) { audit_.AddDecrypted(*seed_, seed_->seed.nonce, amount); }

  const Cause& PayloadCause() const {
    if (!audit_.file.is_live) return kStrayPlaintext;
    if (!audit_.seeds.empty()) return kBlockBesideKey;
    return audit_.owner.has_key_file ? kUnconvertedBlock : kUnencryptedStream;
  }

  void SearchStored(uint64_t begin, uint64_t end) {
    SearchPieces(audit_.stored, begin, end, SearchPlaintext,
                 audit_.file.is_live ? kPlaintextInBlock : kStrayPlaintext, audit_.tally);
  }

  FileAudit& audit_;
  const FoundSeed* const seed_;
  const uint64_t number_;
  js::BlockFile block_;
  Amount intact_;
  // These two are parts of the intact records of a plaintext block.
  Amount payloads_;
  uint64_t metadata_bytes_ = 0;
};

}  // namespace

bool AuditBlock(FileAudit& audit) {
  const OwnedFile& file = audit.file;
  if (file.number &&
      js::IsPlaintextBlock(audit.tree, file.entry, audit.owner.folder.stream, *file.number)) {
    BlockAuditor(audit, nullptr, *file.number).Run();
    return true;
  }
  const auto fitting = std::ranges::find_if(audit.seeds, [&](const FoundSeed* seed) {
    return seed->block && DecryptsBeginning(audit, seed->seed);
  });
  const bool fits = fitting != audit.seeds.end();
  // The first record of a live block may be damaged.
  if (!fits && (!file.is_live || audit.seeds.empty())) return false;
  const FoundSeed& seed = fits ? **fitting : *audit.seeds.front();
  if (fits && file.is_live && !audit.owner.folder.is_raft &&
      audit.settings.depth == Depth::kFirstMessage) {
    audit.AddDecrypted(seed, seed.seed.nonce, {file.entry.size});
  } else {
    BlockAuditor(audit, &seed, seed.block.value_or(0)).Run();
  }
  return true;
}

}  // namespace atrest::audit::jetstream
