#include "reference/sql/message_reader.h"

#include <algorithm>
#include <memory>
#include <utility>

#include "reference/sql/statements.h"

namespace atrest::sql {
namespace {

constexpr size_t kBatchesMax = 32;
constexpr uint64_t kBatchGrowth = 8;
constexpr size_t kBatchBytesMax = 4 << 20;

// Advances `at` past a varint. Returns nullopt if the bytes end inside it.
std::optional<uint64_t> TakeVarint(ByteView bytes, size_t& at) {
  uint64_t value = 0;
  for (int shift = 0; shift < 64 && at < bytes.size(); shift += 7) {
    const uint8_t byte = bytes[at++];
    value |= uint64_t{byte & 0x7fU} << shift;
    if (byte < 0x80) return value;
  }
  return std::nullopt;
}

}  // namespace

wire::Message DecodeLeniently(ByteView encoded) {
  constexpr uint64_t kVarint = 0, kLengthDelimited = 2;
  constexpr int kFieldsMax = 64;
  if (auto whole = wire::DecodeMessage(encoded); whole.ok()) return std::move(whole).value();
  wire::Message message;
  size_t at = 0;
  for (int field = 0; field < kFieldsMax; ++field) {
    const auto key = TakeVarint(encoded, at);
    if (!key || ((*key & 7) != kVarint && (*key & 7) != kLengthDelimited)) break;
    const auto number = TakeVarint(encoded, at);
    if ((*key & 7) == kLengthDelimited) {
      if (!number || *number > encoded.size() - at) break;
      at += *number;
    }
    Bytes prefix(encoded.begin(), encoded.begin() + static_cast<ptrdiff_t>(at));
    // A number that is cut short keeps the bits that are there.
    if (!number) prefix.push_back(0);
    auto decoded = wire::DecodeMessage(prefix);
    if (!decoded.ok()) break;
    message = std::move(decoded).value();
  }
  return message;
}

Result<StoredMessage> MessageReader::Read(uint64_t sequence, uint64_t rows_max) {
  const auto found = std::ranges::find(batches_, sequence, &Batch::next);
  if (found != batches_.end()) {
    batches_.splice(batches_.begin(), batches_, found);
  } else {
    if (batches_.size() == kBatchesMax) batches_.pop_back();
    batches_.push_front({.next = sequence, .end = sequence});
  }
  Batch& batch = batches_.front();
  if (batch.next == batch.end) {
    const Status fetched =
        Fetch(batch, std::max<uint64_t>(std::min(batch.fetched * kBatchGrowth, rows_max), 1));
    if (!fetched.ok()) {
      batches_.pop_front();
      return fetched;
    }
  }
  ++batch.next;
  if (batch.rows.empty() || batch.rows.front().sequence != sequence) return StoredMessage();
  StoredMessage row = std::move(batch.rows.front());
  batch.rows.pop_front();
  return row;
}

Status MessageReader::Fetch(Batch& batch, uint64_t count) {
  batch.fetched = count;
  batch.end = batch.next + count;
  size_t bytes = 0;
  const auto keep = [&](const Row& row) {
    const uint64_t sequence = count == 1 ? batch.next : row.Uint(2).value_or(0);
    if (bytes > kBatchBytesMax) {
      batch.end = std::min(batch.end, sequence);
      return;
    }
    bytes += row.Blob(1).size();
    batch.rows.push_back({sequence, row.Int(0).value_or(0),
                          std::make_shared<const wire::Message>(DecodeLeniently(row.Blob(1)))});
  };
  if (count == 1) return session_.Query(kSelectMessage, {channel_id_, batch.next}, keep);
  return session_.Query(
      "SELECT timestamp, data, seq FROM Messages WHERE id=? AND seq BETWEEN ? AND ? ORDER BY seq",
      {channel_id_, batch.next, batch.end - 1}, keep);
}

}  // namespace atrest::sql
