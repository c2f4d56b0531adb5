#include "harness/tools/copies/jetstream/stream_writer.h"

#include <algorithm>
#include <array>
#include <string_view>
#include <utility>

#include "harness/nats/headers.h"
#include "harness/stores/jetstream/named_hash.h"
#include "reference/base/check.h"

namespace atrest::rescue {
namespace {

using stores::FoundMessage;
using stores::jetstream::NamedHash;

// The sizes that servers use. They decrypt a whole block to read one message.
constexpr size_t kPlaintextBlockBytes = 8 << 20;
constexpr size_t kEncryptedBlockBytes = 2 << 20;
constexpr size_t kBlocksAtOnce = 4;
// A longer gap between sequences lies between two blocks.
constexpr uint64_t kGapMax = 10'000;
// A server that loads a block takes memory for each sequence in it, including deleted ones.
constexpr uint64_t kBlockSpanMax = 1 << 20;
constexpr uint64_t kBytesPerSubject = 128;  // In the table, besides the subject itself.
constexpr uint64_t kErased = uint64_t{1} << 63;
constexpr uint32_t kHasHeaders = uint32_t{1} << 31;
constexpr size_t kHeadBytes = 22;  // Size, sequence, time and the length of the subject.
constexpr size_t kHeaderSizeBytes = 4;
constexpr size_t kHashBytes = 8;

size_t RecordSize(const FoundMessage& message) {
  const size_t header = message.header.empty() ? 0 : kHeaderSizeBytes + message.header.size();
  return kHeadBytes + message.subject.size() + header + message.payload.size() + kHashBytes;
}

// Servers take a block for compressed if the size of its first record spells "cmp".
bool LooksCompressed(const FoundMessage& message) {
  constexpr size_t kLettersAsSize = 'c' | 'm' << 8 | 'p' << 16;
  return (RecordSize(message) & 0xffffff) == kLettersAsSize;
}

// The checksum of a record covers everything but its sizes.
void FillInChecksums(const NamedHash& hash, Bytes& records) {
  Bytes covered;
  for (size_t at = 0; at < records.size();) {
    const uint32_t word = LoadLe32(&records[at]);
    const ByteView record = ByteView(records).subspan(at, (word & ~kHasHeaders) - kHashBytes);
    const auto subject = static_cast<size_t>(record[kHeadBytes - 2] | record[kHeadBytes - 1] << 8);
    const size_t header_size = (word & kHasHeaders) != 0 ? kHeaderSizeBytes : 0;
    covered.assign(record.begin() + 4, record.begin() + kHeadBytes - 2);
    Append(covered, record.subspan(kHeadBytes, subject));
    Append(covered, record.subspan(kHeadBytes + subject + header_size));
    StoreLe64(&records[at + record.size()], hash(covered));
    at += record.size() + kHashBytes;
  }
}

}  // namespace

StreamWriter::StreamWriter(FileSink& out, Place place, JetstreamSealer* sealer,
                           stores::Cipher cipher, uint8_t index_version, WriterTuning tuning)
    : out_(out),
      place_(std::move(place)),
      sealer_(sealer),
      cipher_(cipher),
      tuning_(std::move(tuning)) {
  index_.version = index_version;
}

void StreamWriter::AppendRecord(const FoundMessage& message, uint64_t flags) {
  const bool has_headers = !message.header.empty();
  std::array<uint8_t, kHeadBytes> head{};
  StoreLe32(head.data(),
            static_cast<uint32_t>(RecordSize(message)) | (has_headers ? kHasHeaders : 0));
  StoreLe64(&head[4], message.sequence | flags);
  StoreLe64(&head[12], static_cast<uint64_t>(message.timestamp_ns));
  head[kHeadBytes - 2] = static_cast<uint8_t>(message.subject.size());
  head[kHeadBytes - 1] = static_cast<uint8_t>(message.subject.size() >> 8);
  Append(block_, head);
  Append(block_, AsBytes(message.subject));
  if (has_headers) AppendLe(block_, message.header.size(), kHeaderSizeBytes);
  Append(block_, message.header);
  Append(block_, message.payload);
  block_.resize(block_.size() + kHashBytes);
}

void StreamWriter::AppendErased(const stores::jetstream::Place& at) {
  FoundMessage erased;
  erased.sequence = at.sequence;
  erased.timestamp_ns = at.timestamp_ns;
  AppendRecord(erased, kErased);
}

// The sequences that are missing before SEQUENCE become deleted ones, or lie between two blocks.
Status StreamWriter::MakeRoomFor(uint64_t sequence, bool may_end_full_block) {
  if (!block_.empty()) {
    IndexedBlock& block = index_.blocks.back();
    const size_t capacity = sealer_ != nullptr ? kEncryptedBlockBytes : kPlaintextBlockBytes;
    const bool is_full =
        block_.size() >= capacity || sequence - block.first.sequence > kBlockSpanMax;
    if (sequence - block.last.sequence <= kGapMax && !(is_full && may_end_full_block)) {
      for (uint64_t missing = block.last.sequence + 1; missing < sequence; ++missing) {
        if (tuning_.fills_gaps) AppendErased({missing, block.last.timestamp_ns});
        block.deleted.Add(missing);
      }
      return {};
    }
    EndBlock();
    if (full_.size() >= std::min(tuning_.workers.threads, kBlocksAtOnce))
      ATREST_TRY(WriteFullBlocks());
    // The next block is probably full too, and its last record exceeds the capacity.
    if (is_full) block_.reserve(2 * capacity);
  }
  IndexedBlock& block = index_.blocks.emplace_back();
  block.number = index_.blocks.size();
  return {};
}

void StreamWriter::IndexSubject(const std::string& subject, uint64_t block) {
  // The entries of a Raft log have no subject.
  if (subject.empty() || subject_bytes_ > tuning_.subject_bytes_max) return;
  IndexedSubject& indexed = index_.subjects[subject];
  indexed.last_block = block;
  if (indexed.messages++ > 0) return;
  indexed.first_block = block;
  subject_bytes_ += kBytesPerSubject + subject.size();
  if (subject_bytes_ > tuning_.subject_bytes_max) index_.subjects.clear();
}

Status StreamWriter::Add(const FoundMessage& message) {
  ATREST_CHECK(message.sequence > index_.last.sequence);
  ATREST_TRY(MakeRoomFor(message.sequence, !LooksCompressed(message)));
  IndexedBlock& block = index_.blocks.back();
  const stores::jetstream::Place at = {message.sequence, message.timestamp_ns};
  if (block_.empty()) {
    block.first = at;
    if (LooksCompressed(message)) AppendErased({at.sequence - 1, at.timestamp_ns});
  }
  AppendRecord(message, 0);
  if (index_.messages == 0) index_.first = at;
  block.last = index_.last = at;
  block.bytes += RecordSize(message);
  index_.bytes += RecordSize(message);
  ++index_.messages;
  if (!nats::HeaderValue(message.header, "Nats-TTL").empty()) ++block.with_ttl;
  if (!nats::HeaderValue(message.header, "Nats-Schedule").empty()) ++block.scheduled;
  IndexSubject(message.subject, block.number);
  return {};
}

void StreamWriter::EndBlock() {
  FullBlock& block = full_.emplace_back();
  block.number = index_.blocks.back().number;
  block.records = std::exchange(block_, {});
  if (sealer_ != nullptr) block.seed = sealer_->NewSeed(cipher_);
}

Status StreamWriter::WriteBlock(FullBlock& block) const {
  const std::string number = std::to_string(block.number);
  FillInChecksums(NamedHash(place_.stream + "-" + number), block.records);
  block.last_hash.resize(kHashBytes);
  if (!block.records.empty())
    block.last_hash.assign(block.records.end() - kHashBytes, block.records.end());
  if (block.seed) {
    ATREST_TRY(
        out_.Put(place_.folder + "msgs/" + number + ".key",
                 sealer_->KeyFile(*block.seed, place_.account, place_.stream + ":" + number)));
    stores::jetstream::Decrypt(*block.seed, 0, block.records);
  }
  const IndexedBlock& indexed = index_.blocks.at(block.number - 1);
  const bool needs_index = tuning_.indexes == IndexForm::kBlocks ||
                           (tuning_.indexes == IndexForm::kEither && indexed.bytes == 0);
  if (needs_index && indexed.last.sequence > 0) {
    const Bytes index = EncodeBlockIndex(indexed, block.last_hash);
    ATREST_TRY(out_.Put(place_.folder + "msgs/" + number + ".idx",
                        block.seed ? EncryptBlockIndex(*block.seed, index) : index));
  }
  return out_.Put(place_.folder + "msgs/" + number + ".blk", block.records);
}

Status StreamWriter::WriteFullBlocks() {
  std::vector<Status> written(full_.size());
  tuning_.workers.ForEach(full_.size(), [&](size_t i) { written[i] = WriteBlock(full_[i]); });
  index_.last_hash = full_.back().last_hash;
  full_.clear();
  for (const Status& status : written) ATREST_TRY(status);
  return {};
}

Status StreamWriter::Finish(const stores::jetstream::Place& last,
                            const std::optional<stores::jetstream::Seed>& meta) {
  // An erased record keeps a server from giving the last sequence to another message.
  if (last.sequence > index_.last.sequence) {
    ATREST_TRY(MakeRoomFor(last.sequence, false));
    const bool is_alone = block_.empty();
    const stores::jetstream::Place at = {last.sequence,
                                         std::max(last.timestamp_ns, index_.last.timestamp_ns)};
    if (tuning_.marks_end || !is_alone) AppendErased(at);
    IndexedBlock& block = index_.blocks.back();
    block.last = index_.last = at;
    if (is_alone) {
      block.first = {last.sequence + 1, 0};
    } else {
      block.deleted.Add(last.sequence);
    }
    if (index_.messages == 0) index_.first = {last.sequence + 1, 0};
  }
  if (index_.blocks.empty()) {  // Nothing was ever published.
    IndexedBlock& block = index_.blocks.emplace_back();
    block.number = 1;
    block.first.sequence = 1;
    if (tuning_.avoids_empty_block) AppendErased({});
  }
  // Releases before 2.11.6 load the key of an empty block only if they rebuild the index.
  const bool is_key_at_risk = block_.empty() && sealer_ != nullptr;
  EndBlock();
  ATREST_TRY(WriteFullBlocks());
  // A server rebuilds an index that does not end with the checksum of the last record.
  if (is_key_at_risk || subject_bytes_ > tuning_.subject_bytes_max) index_.last_hash.front() ^= 1;
  const bool has_block_indexes = tuning_.indexes == IndexForm::kBlocks;
  if (has_block_indexes && !meta) return {};
  Bytes file = has_block_indexes ? PlaceholderIndex() : EncodeIndex(index_);
  if (meta) file = sealer_->Seal(*meta, file);
  const uint64_t hash = NamedHash(place_.stream)(file);
  AppendLe(file, hash, kHashBytes);
  return out_.Put(place_.folder + "msgs/index.db", file);
}

}  // namespace atrest::rescue
