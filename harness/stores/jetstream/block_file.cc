#include "harness/stores/jetstream/block_file.h"

#include <algorithm>

#include "harness/stores/jetstream/block.h"
#include "harness/stores/jetstream/cursor.h"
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
  if (ReadHead(HeadOf(beginning))) return true;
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
    : file_(std::make_unique<BlockSource>(tree, entry, seed)) {
  Decompress();
}

Source& BlockFile::records() {
  return records_ ? static_cast<Source&>(*records_) : static_cast<Source&>(*file_);
}

Bytes BlockFile::LastHash() {
  if (file_->size() < kLastHashBytes) return Bytes(kLastHashBytes);
  const ByteView hash = file_->At(file_->size() - kLastHashBytes, kLastHashBytes);
  return Bytes(hash.begin(), hash.end());
}

bool BlockFile::ReadAhead() {
  constexpr uint64_t kUsualMax = 16 << 20;
  if (!is_compressed() && file_->size() > kUsualMax) return false;
  if (!is_compressed()) file_->At(0, static_cast<size_t>(file_->size()));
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
  records_ = std::make_unique<MemorySource>(s2_.bytes);
}

}  // namespace atrest::stores::jetstream
