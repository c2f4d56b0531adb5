#include "harness/tools/common/jetstream/stream_writer.h"

#include <utility>

#include "harness/stores/jetstream/named_hash.h"
#include "reference/base/check.h"

namespace atrest::rescue {
namespace {

using stores::FoundMessage;
using stores::jetstream::NamedHash;

// As servers have it.
constexpr size_t kBlockBytes = 8 << 20;
// Each sequence that is missing in a block has a record, without which 2.9 does not find those
// behind it. A longer gap lies between two blocks.
constexpr uint64_t kGapMax = 10'000;
constexpr uint64_t kErased = uint64_t{1} << 63;
constexpr uint32_t kHasHeaders = uint32_t{1} << 31;
constexpr size_t kHashBytes = 8;

bool HasHeader(const FoundMessage& message, std::string_view name) {
  return AsText(message.header).find(name) != std::string_view::npos;
}

}  // namespace

StreamWriter::StreamWriter(OutFolder& out, Place place, JetstreamSealer* sealer,
                           stores::Cipher cipher, uint8_t index_version)
    : out_(out), place_(std::move(place)), sealer_(sealer), cipher_(cipher) {
  index_.version = index_version;
}

void StreamWriter::AppendRecord(const FoundMessage& message, uint64_t flags) {
  Bytes content;
  AppendLe(content, message.sequence | flags, 8);
  AppendLe(content, static_cast<uint64_t>(message.timestamp_ns), 8);
  const size_t head = content.size();
  Append(content, AsBytes(message.subject));
  Append(content, message.header);
  Append(content, message.payload);
  // All but the sizes.
  const uint64_t hash =
      NamedHash(place_.stream + "-" + std::to_string(index_.blocks.back().number))(content);
  const bool has_headers = !message.header.empty();
  const size_t size = 4 + head + 2 + (content.size() - head) + (has_headers ? 4 : 0) + kHashBytes;
  AppendLe(block_, size | (has_headers ? kHasHeaders : 0), 4);
  Append(block_, ByteView(content).first(head));
  AppendLe(block_, message.subject.size(), 2);
  Append(block_, AsBytes(message.subject));
  if (has_headers) AppendLe(block_, message.header.size(), 4);
  Append(block_, message.header);
  Append(block_, message.payload);
  index_.last_hash.clear();
  AppendLe(index_.last_hash, hash, kHashBytes);
  Append(block_, index_.last_hash);
}

void StreamWriter::AppendErased(const stores::jetstream::Place& at) {
  FoundMessage erased;
  erased.sequence = at.sequence;
  erased.timestamp_ns = at.timestamp_ns;
  AppendRecord(erased, kErased);
}

// Makes room for SEQUENCE: what is missing before it is deleted, or lies between two blocks.
Status StreamWriter::Begin(uint64_t sequence) {
  const bool is_far =
      !index_.blocks.empty() && sequence - index_.blocks.back().last.sequence > kGapMax;
  if (!block_.empty() && (is_far || block_.size() >= kBlockBytes)) ATREST_TRY(EndBlock());
  if (!block_.empty()) {
    IndexedBlock& block = index_.blocks.back();
    for (uint64_t missing = block.last.sequence + 1; missing < sequence; ++missing) {
      AppendErased({missing, block.last.timestamp_ns});
      block.deleted.push_back(missing);
    }
    return Status();
  }
  IndexedBlock& block = index_.blocks.emplace_back();
  block.number = index_.blocks.size();
  return Status();
}

Status StreamWriter::Add(const FoundMessage& message) {
  ATREST_CHECK(message.sequence > index_.last.sequence);
  ATREST_TRY(Begin(message.sequence));
  const size_t before = block_.size();
  AppendRecord(message, 0);
  IndexedBlock& block = index_.blocks.back();
  const stores::jetstream::Place at = {message.sequence, message.timestamp_ns};
  if (before == 0) block.first = at;
  if (index_.messages == 0) index_.first = at;
  block.last = index_.last = at;
  block.bytes += block_.size() - before;
  index_.bytes += block_.size() - before;
  ++index_.messages;
  if (HasHeader(message, "Nats-TTL:")) ++block.with_ttl;
  if (HasHeader(message, "Nats-Schedule:")) ++block.scheduled;
  if (message.subject.empty()) return Status();  // an entry of a Raft log
  IndexedSubject& subject = index_.subjects[message.subject];
  if (subject.messages++ == 0) subject.first_block = block.number;
  subject.last_block = block.number;
  return Status();
}

Status StreamWriter::EndBlock() {
  const std::string number = std::to_string(index_.blocks.back().number);
  if (sealer_ != nullptr) {
    const auto seed = sealer_->NewSeed(cipher_);
    ATREST_TRY(out_.Put(place_.folder + "msgs/" + number + ".key",
                        sealer_->KeyFile(seed, place_.account, place_.stream + ":" + number)));
    stores::jetstream::Decrypt(seed, 0, block_);
  }
  ATREST_TRY(out_.Put(place_.folder + "msgs/" + number + ".blk", block_));
  block_.clear();
  return Status();
}

Status StreamWriter::Finish(const stores::jetstream::Place& last,
                            const std::optional<stores::jetstream::Seed>& meta) {
  // The last sequence must not be given to another message, so it has a record, if only an erased
  // one.
  if (last.sequence > index_.last.sequence) {
    ATREST_TRY(Begin(last.sequence));
    const bool is_alone = block_.empty();
    AppendErased(last);
    IndexedBlock& block = index_.blocks.back();
    block.last = index_.last = last;
    if (is_alone) {
      block.first = {last.sequence + 1, 0};
    } else {
      block.deleted.push_back(last.sequence);
    }
    if (index_.messages == 0) index_.first = {last.sequence + 1, 0};
  }
  if (index_.blocks.empty()) {  // nothing was ever published
    IndexedBlock& block = index_.blocks.emplace_back();
    block.number = 1;
    block.first.sequence = 1;
    index_.last_hash.resize(kHashBytes);
  }
  ATREST_TRY(EndBlock());
  Bytes file = EncodeIndex(index_);
  if (meta) file = sealer_->Seal(*meta, file);
  const uint64_t hash = NamedHash(place_.stream)(file);
  AppendLe(file, hash, kHashBytes);
  return out_.Put(place_.folder + "msgs/index.db", file);
}

}  // namespace atrest::rescue
