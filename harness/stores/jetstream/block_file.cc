#include "harness/stores/jetstream/block_file.h"

#include <algorithm>
#include <utility>
#include <vector>

#include "harness/stores/jetstream/cursor.h"
#include "harness/stores/jetstream/stream_files.h"
#include "reference/base/assign.h"

namespace atrest::stores::jetstream {
namespace {

constexpr char kCompressedBlock[] = "cmp\x01";
constexpr size_t kHeadMax = 4 + 10 + 10;  // with a size and the beginning of an S2 stream
// A server begins a new block at 8 MiB, and takes no message above 64 MiB.
constexpr uint64_t kCompressedMax = 128 << 20;

class BlockSource : public PieceSource {
 public:
  BlockSource(Tree& tree, TreeEntry entry, const Seed* seed)
      : tree_(tree), entry_(std::move(entry)), seed_(seed) {
    Open(entry_.size);
  }

 private:
  Status Read(uint64_t offset, uint64_t size, Bytes& piece) override {
    TreeEntry part = entry_;
    part.size = offset + size;
    ATREST_ASSIGN(piece, tree_.Read(part, offset));
    // Decrypted zeros are noise, and searching a huge file of noise for records takes minutes.
    const bool is_hole = entry_.size > kCompressedMax &&
                         std::ranges::all_of(piece, [](uint8_t byte) { return byte == 0; });
    if (seed_ != nullptr && !is_hole) Decrypt(*seed_, offset, piece);
    return {};
  }

  Tree& tree_;
  const TreeEntry entry_;
  const Seed* const seed_;
};

struct CompressedHead {
  size_t begin = 0;   // of the S2 stream
  uint64_t size = 0;  // of what was compressed
};

// nullopt if HEAD is that of another block. A record can begin with the same bytes.
std::optional<CompressedHead> ReadHead(ByteView head) {
  Cursor from(head);
  if (AsText(from.Take(4)) != kCompressedBlock) return std::nullopt;
  const uint64_t size = from.Uvarint();
  if (!BeginsS2Stream(from.rest())) return std::nullopt;
  return CompressedHead{from.at(), size};
}

ByteView HeadOf(PieceSource& file) {
  return file.At(0, static_cast<size_t>(std::min<uint64_t>(file.size(), kHeadMax)));
}

ByteView WholeOf(PieceSource& file) { return file.At(0, static_cast<size_t>(file.size())); }

// Like ReadHead, but the header may be missing. The size is then 0.
std::optional<CompressedHead> ReadAnyHead(ByteView head) {
  return BeginsS2Stream(head) ? CompressedHead{} : ReadHead(head);
}

bool HasIntactRecord(Source& records, const std::string& stream, uint64_t number) {
  BlockWalk walk(records, stream, number);
  std::optional<FoundMessage> message;
  std::optional<Unread> unread;
  while (walk.Next(message, unread)) {
    if (message && message->is_right) return true;
  }
  return false;
}

BlockIdentity IdentityOf(const StreamFolder& folder, const StreamFiles& files, uint64_t number) {
  const KeyFile* key = files.KeyOfBlock(number);
  const auto beside = files.plaintext_block_keys.find(number);
  if (beside != files.plaintext_block_keys.end()) key = &beside->second;
  return {folder.stream, number, key != nullptr && key->opened ? &key->opened->seed : nullptr};
}

}  // namespace

bool IsCompressed(Tree& tree, const TreeEntry& entry, const Seed* seed) {
  TreeEntry head = entry;
  head.size = std::min<uint64_t>(entry.size, kHeadMax);
  BlockSource file(tree, head, seed);
  return ReadHead(HeadOf(file)).has_value();
}

bool IsPlaintextBlock(Tree& tree, const TreeEntry& entry, const std::string& stream,
                      uint64_t number) {
  TreeEntry head = entry;
  head.size = std::min<uint64_t>(entry.size, kHeadMax);
  BlockSource beginning(tree, head, nullptr);
  if (const auto compressed = ReadAnyHead(HeadOf(beginning))) {
    // What was compressed may be ciphertext.
    BlockFile file(tree, entry, {stream, number}, true);
    return BeginsLikeRecord(file.records()) ||
           (compressed->begin > 0 && !file.trouble().why.empty()) ||
           HasIntactRecord(file.records(), stream, number);
  }
  // Almost every encrypted block is told by its first bytes.
  const bool may_be =
      head.size == kHeadMax && (LoadLe32(HeadOf(beginning).data()) << 1 >> 1) <= entry.size;
  if (!may_be) return false;
  BlockSource file(tree, entry, nullptr);
  BlockWalk walk(file, stream, number);
  std::optional<FoundMessage> message;
  std::optional<Unread> unread;
  return walk.Next(message, unread) && message && message->is_right;
}

bool BeginsLikePlaintextBlock(Tree& tree, const TreeEntry& entry) {
  constexpr size_t kTimeAt = 12;
  constexpr uint64_t kYear2020Ns = 1'577'836'800'000'000'000;
  constexpr uint64_t kYear2100Ns = 4'102'444'800'000'000'000;
  constexpr uint64_t kSequenceMax = uint64_t{1} << 48;
  if (entry.kind != TreeEntry::Kind::kStored || entry.size < kHeadMax) return false;
  TreeEntry head = entry;
  head.size = kHeadMax;
  BlockSource beginning(tree, head, nullptr);
  const ByteView bytes = HeadOf(beginning);
  if (!beginning.status().ok() || bytes.size() < kHeadMax) return false;
  const uint64_t time_ns = LoadLe64(bytes.data() + kTimeAt);
  return ReadHead(bytes) || ((LoadLe32(bytes.data()) << 1 >> 1) <= kCompressedMax &&
                             LoadLe64(bytes.data() + 4) < kSequenceMax && time_ns > kYear2020Ns &&
                             time_ns < kYear2100Ns);
}

BlockFile::BlockFile(Tree& tree, const TreeEntry& entry, const Seed* seed)
    : seed_(seed),
      file_(std::make_unique<BlockSource>(tree, entry, seed)),
      stored_(std::make_unique<BlockSource>(tree, entry, nullptr)) {
  Decompress();
}

BlockFile::BlockFile(Tree& tree, const TreeEntry& entry, BlockIdentity identity, bool is_plaintext)
    : BlockFile(tree, entry, is_plaintext ? nullptr : identity.seed) {
  if (entry.size > kCompressedMax || !status().ok()) return;
  identity_ = std::move(identity);
  TryOtherForms();
}

BlockFile::BlockFile(Tree& tree, const StreamFolder& folder, const StreamFiles& files,
                     uint64_t number)
    : BlockFile(tree, folder.BlockEntry(number), IdentityOf(folder, files, number),
                files.KeyOfBlock(number) == nullptr) {
  // A Raft log is replayed as a server would replay it.
  if (folder.is_raft) decodings_left_ = 0;
}

uint64_t BlockFile::size() const { return is_in_memory_ ? s2_.bytes.size() : file_->size(); }

ByteView BlockFile::At(uint64_t offset, size_t size) {
  if (!is_in_memory_) return file_->At(offset, size);
  return ByteView(s2_.bytes).subspan(static_cast<size_t>(offset), size);
}

Bytes BlockFile::LastHash() {
  if (file_->size() < kLastHashBytes) return Bytes(kLastHashBytes);
  const ByteView hash = file_->At(file_->size() - kLastHashBytes, kLastHashBytes);
  return Bytes(hash.begin(), hash.end());
}

bool BlockFile::ReadAhead() {
  constexpr uint64_t kUsualMax = 16 << 20;
  if (!is_in_memory_ && file_->size() > kUsualMax) return false;
  if (!is_in_memory_) WholeOf(*file_);
  return status().ok();
}

void BlockFile::Decompress() {
  const uint64_t size = file_->size();
  const auto compressed = ReadHead(HeadOf(*file_));
  if (!compressed || !file_->status().ok()) return;
  const size_t begin = compressed->begin;
  if (size > kCompressedMax) {
    s2_.why = "a compressed block cannot be this large";
  } else {
    const ByteView whole = file_->At(0, static_cast<size_t>(size));
    const size_t end = whole.size() - std::min(whole.size() - begin, kLastHashBytes);
    s2_ = ReadS2Stream(whole.subspan(begin, end - begin), kCompressedMax);
    s2_.at += begin;
    // The last record's hash stands behind the stream.
    Append(s2_.bytes, whole.subspan(end));
    // Some releases of 2.11 and 2.12 store the compressed size in the header.
    const bool is_compressed_size = compressed->size == whole.size() - begin;
    if (s2_.why.empty() && s2_.bytes.size() != compressed->size && !is_compressed_size) {
      s2_.why = "the decompressed size does not match the size in the block header";
    }
  }
  is_in_memory_ = is_compressed_ = true;
}

void BlockFile::TryOtherForms() {
  if (is_compressed_ && s2_.why.empty()) return;
  if (const auto head = ReadAnyHead(HeadOf(*file_))) {
    if (head->begin == 0) form_ = BlockForm::kWrongLayers;
    return Salvage(*file_, head->begin, head->begin > 0 ? std::optional(head->size) : std::nullopt);
  }
  if (RecordSizeOf(HeadOf(*file_)) > 0) {
    if (AsText(HeadOf(*file_)).starts_with("cmp")) form_ = BlockForm::kFalseHeader;
    if (seed_ == nullptr) TryOverwrittenHeader();
  } else if (const auto head = seed_ != nullptr ? ReadAnyHead(HeadOf(*stored_)) : std::nullopt) {
    form_ = BlockForm::kWrongLayers;
    Salvage(*stored_, head->begin, std::nullopt);
    Decrypt(*seed_, 0, s2_.bytes);
  }
}

void BlockFile::Salvage(PieceSource& file, size_t begin, std::optional<uint64_t> size) {
  SalvagedS2 salvaged = SalvageS2(WholeOf(file), begin, size, kCompressedMax);
  s2_ = std::move(salvaged.stream);
  is_in_memory_ = is_compressed_ = true;
  if (salvaged.end < file.size() || !s2_.why.empty()) AddAppendedRecords(salvaged.end);
}

// A server writes where the record would belong if the block were not compressed. That is after a
// hole or, if compression has made the block larger, over the end of the compressed data.
void BlockFile::AddAppendedRecords(size_t end_of_stream) {
  constexpr size_t kLeadingZerosMax = 3;  // Of the record's size.
  const ByteView stored = WholeOf(*stored_);
  size_t end_of_hole = end_of_stream;
  while (end_of_hole < stored.size() && stored[end_of_hole] == 0) ++end_of_hole;
  std::vector<size_t> places;
  if (s2_.bytes.size() <= end_of_hole) places.push_back(s2_.bytes.size());
  for (size_t i = 0; i <= std::min(kLeadingZerosMax, end_of_hole - end_of_stream); ++i)
    places.push_back(end_of_hole - i);
  for (const size_t place : places) {
    const auto tail = DecodeTail(stored.subspan(place), place, *identity_);
    if (!tail) continue;
    Append(s2_.bytes, tail->records);
    has_plaintext_tail_ = tail->is_plaintext && seed_ != nullptr;
    form_ = BlockForm::kAppended;
    return;
  }
  if (!s2_.why.empty()) return;
  s2_.why = "bytes that are no record follow the compressed data";
  s2_.at = end_of_stream;
}

// A server that erases the first message of a compressed block writes over the header.
void BlockFile::TryOverwrittenHeader() {
  constexpr size_t kFlagsAt = 11;
  const uint64_t first = RecordSizeOf(HeadOf(*file_));
  const bool is_erased = HeadOf(*file_)[kFlagsAt] >> 7 != 0;
  if (!is_erased || first + kRecordBytesMin > file_->size() ||
      RecordSizeOf(file_->At(first, kRecordBytesMin)) > 0) {
    return;
  }
  SalvagedS2 salvaged =
      SalvageS2(WholeOf(*file_), static_cast<size_t>(first), std::nullopt, kCompressedMax);
  if (salvaged.chunks == 0) return;
  s2_ = std::move(salvaged.stream);
  is_in_memory_ = is_compressed_ = true;
}

bool BlockFile::DecodeAgainFrom(uint64_t offset) {
  if (!identity_ || identity_->seed == nullptr || is_compressed_ || decodings_left_ == 0 ||
      size() - offset < kRecordBytesMin || RecordSizeOf(At(offset, kRecordBytesMin)) > 0) {
    return false;
  }
  --decodings_left_;
  const auto tail =
      DecodeTail(stored_->At(offset, static_cast<size_t>(size() - offset)), offset, *identity_);
  if (!tail || !status().ok()) return false;
  if (!is_in_memory_) Append(s2_.bytes, WholeOf(*file_));
  std::ranges::copy(tail->records, s2_.bytes.begin() + static_cast<std::ptrdiff_t>(offset));
  is_in_memory_ = true;
  has_plaintext_tail_ = has_plaintext_tail_ || (tail->is_plaintext && seed_ != nullptr);
  form_ = BlockForm::kWrongKeystream;
  return true;
}

}  // namespace atrest::stores::jetstream
