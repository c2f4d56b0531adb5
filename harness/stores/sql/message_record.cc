#include "harness/stores/sql/message_record.h"

#include <algorithm>
#include <utility>

#include "harness/stores/encode.h"
#include "harness/stores/field_walk.h"
#include "harness/stores/stan/contents.h"

namespace atrest::stores::sql {
namespace {

constexpr uint64_t kSubjectField = 2;
constexpr uint64_t kPayloadField = 4;
constexpr size_t kOpenerNamesMax = 16;

// The fields before the place at which BLOB stops being a valid message.
ByteView ValidFieldsOf(ByteView blob) {
  size_t end = 0;
  FieldWalk walk(blob);
  while (const auto field = walk.Next()) end = field->end;
  return blob.first(end);
}

// Whether all that is missing from a blob of SIZE bytes is the field that holds TIMESTAMP.
bool LacksOnlyTimestamp(ByteView blob, size_t valid_bytes, uint64_t size, int64_t timestamp_ns) {
  Bytes field;
  AppendVarintField(field, 5, static_cast<uint64_t>(timestamp_ns));
  const ByteView rest = blob.subspan(valid_bytes);
  return valid_bytes + field.size() == size && rest.size() < field.size() &&
         std::equal(rest.begin(), rest.end(), field.begin());
}

// A decoder skips a field that it does not know, so damage to the payload's tag hides the payload.
bool HasUnknownField(ByteView blob) {
  constexpr uint64_t kTimestampField = 5;
  FieldWalk walk(blob);
  while (const auto field = walk.Next()) {
    if (field->number > kTimestampField && !field->is_varint()) return true;
  }
  return false;
}

// The last eight bytes of a server's nonce count messages, so their first five are zero or nearly
// so. Damage to one or two bytes does not make a real envelope fail this test.
bool HasPlausibleNonce(ByteView stored) {
  constexpr size_t kCounterOffset = 1 + 4;
  const ByteView high = stored.subspan(kCounterOffset, 5);
  return std::ranges::count(high, uint8_t{0}) >= 2;
}

}  // namespace

MessageRecord DecodeRecord(const MessageRow& row) {
  MessageRecord record;
  record.timestamp_ns = row.timestamp_ns.value_or(0);
  record.sequence = row.sequence;
  if (!row.data) return record;
  const ByteView blob = *row.data;
  const bool is_short = std::cmp_less(blob.size(), row.size.value_or(0));
  const ByteView valid = is_short ? ValidFieldsOf(blob) : blob;
  auto decoded = DecodeMessage(valid);
  if (!decoded.ok()) return record;
  Message& message = decoded.value();
  if (message.sequence == 0 || message.subject.empty()) return record;
  if (!message.data && HasUnknownField(valid)) return record;
  record.subject = std::move(message.subject);
  record.reply = std::move(message.reply);
  // The timestamp is the last field that a server writes.
  if (message.timestamp_ns != 0 && valid.size() == blob.size()) {
    record.state = RecordState::kIntact;
    record.timestamp_ns = message.timestamp_ns;
  } else if (is_short) {
    const bool is_whole = LacksOnlyTimestamp(blob, valid.size(), static_cast<uint64_t>(*row.size),
                                             record.timestamp_ns);
    record.state = is_whole ? RecordState::kTimestampCut : RecordState::kPayloadCut;
  } else if (record.timestamp_ns == 0) {
    record.state = RecordState::kIntact;
  }
  if (!record.is_whole()) return record;
  record.stored = message.data.value_or(ByteView());
  if (message.sequence != row.sequence) record.state = RecordState::kOtherSequence;
  return record;
}

bool ContradictsColumns(const MessageRow& row, const MessageRecord& record) {
  if (record.state != RecordState::kIntact) return false;
  const auto size = static_cast<int64_t>(row.data.value_or(ByteView()).size());
  return row.timestamp_ns.value_or(record.timestamp_ns) != record.timestamp_ns ||
         row.size.value_or(size) != size;
}

Bytes EncodeRecord(uint64_t sequence, const MessageRecord& record) {
  Bytes blob;
  AppendVarintField(blob, 1, sequence);
  AppendBytesField(blob, kSubjectField, AsBytes(record.subject));
  if (!record.reply.empty()) AppendBytesField(blob, 3, AsBytes(record.reply));
  if (!record.stored.empty()) AppendBytesField(blob, kPayloadField, record.stored);
  if (record.timestamp_ns != 0)
    AppendVarintField(blob, 5, static_cast<uint64_t>(record.timestamp_ns));
  return blob;
}

const char* DamageOf(RecordState state) {
  if (state == RecordState::kPayloadCut) return "its row is cut short, and the payload with it";
  return state == RecordState::kOtherSequence ? "its row holds a message with another sequence"
                                              : "its row does not hold a message";
}

const NamedKey* RecordOpener::TryKeys(const std::string& name, ByteView stored) {
  if (openers_.size() > kOpenerNamesMax) openers_.clear();
  std::vector<Opener>& openers = openers_[name];
  while (openers.size() < keys_.size())
    openers.emplace_back(
        Derive(Derivation::kChannel, AsText(keys_[openers.size()].key.view()), name));
  for (size_t i = 0; i < openers.size(); ++i) {
    const size_t tried = (last_key_ + i) % openers.size();
    if (!openers[tried].OpenInto(stored, plaintext_)) continue;
    last_key_ = tried;
    return &keys_[tried];
  }
  return nullptr;
}

OpenedPayload RecordOpener::Open(const MessageRecord& record) {
  OpenedPayload opened;
  opened.plaintext = record.stored;
  if (!LooksSealed(record.stored)) return opened;
  opened.key = TryKeys(channel_, record.stored);
  if (opened.key == nullptr && record.subject != channel_) {
    opened.key = TryKeys(record.subject, record.stored);
    opened.needs_subject = opened.key != nullptr;
  }
  opened.is_encrypted = opened.key != nullptr || HasPlausibleNonce(record.stored);
  if (opened.key != nullptr && is_of_node_) {
    opened.inner_layer = RemoveInnerLayers(
        openers_[opened.needs_subject ? record.subject : channel_], record.sequence, plaintext_);
  }
  if (opened.key != nullptr) opened.plaintext = plaintext_;
  return opened;
}

}  // namespace atrest::stores::sql
