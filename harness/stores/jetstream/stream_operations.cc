#include "harness/stores/jetstream/stream_operations.h"

#include <algorithm>
#include <utility>
#include <vector>

#include "harness/nats/json_members.h"
#include "harness/stores/jetstream/cursor.h"
#include "harness/stores/jetstream/s2.h"

namespace atrest::stores::jetstream {
namespace {

// The first byte of a normal entry.
constexpr uint8_t kMessageOperation = 4;
constexpr uint8_t kPurgeOperation = 5;
constexpr uint8_t kDeleteOperation = 6;
constexpr uint8_t kCompressedMessageOperation = 14;
constexpr uint8_t kSkipRangeOperation = 15;
constexpr uint8_t kBatchOperation = 16;
constexpr uint8_t kBatchCommitOperation = 17;

// A server accepts no message above 64 MiB.
constexpr uint64_t kProposalBytesMax = 65 << 20;

// Before 2.10, and in a cluster that has such a node, the state of a stream is JSON.
std::optional<StreamSnapshot> ReadJsonStreamSnapshot(ByteView data) {
  const nlohmann::json json = nats::JsonOf(AsText(data));
  if (!nats::PartOf(json, "last_seq").is_number_unsigned()) return std::nullopt;
  StreamSnapshot state;
  state.messages = nats::NumberOf(json, "messages");
  state.bytes = nats::NumberOf(json, "bytes");
  state.first = nats::NumberOf(json, "first_seq");
  state.last = nats::NumberOf(json, "last_seq");
  state.failed = nats::NumberOf(json, "clfs");
  for (const nlohmann::json& sequence : nats::PartOf(json, "deleted")) {
    if (sequence.is_number_unsigned()) state.deleted_runs.emplace_back(sequence.get<uint64_t>(), 1);
  }
  return state;
}

}  // namespace

bool StreamOperations::Next() {
  const auto& snapshot = log_.snapshot();
  if (operation_.number++ == 0 && snapshot) {
    if (DecodeSnapshot(snapshot->data)) return true;
    log_.NoteUnknownSnapshot();
  }
  while (next_part_ >= log_.entry().parts.types.size()) {
    if (!log_.Next()) return false;
    next_part_ = 0;
  }
  const AppendEntry& parts = log_.entry().parts;
  const size_t part = next_part_++;
  operation_.kind = StreamOperation::Kind::kOther;
  if (!Decode(parts.types[part], parts.data[part])) log_.NoteUnknownEntry();
  return true;
}

bool StreamOperations::Decode(uint8_t type, ByteView data) {
  if (type == kSnapshotEntry || type == kOldSnapshotEntry) return DecodeSnapshot(data);
  if (type != kNormalEntry) return true;
  Cursor from(data);
  uint64_t code = from.Le(1);
  if (code == kPurgeOperation || code == kDeleteOperation || code == kSkipRangeOperation)
    return DecodeRemoval(code, from.rest());
  ProposedMessage& message = operation_.message;
  message = {};
  if (code == kBatchOperation || code == kBatchCommitOperation) {
    message.ends_batch = code == kBatchCommitOperation;
    message.batch = AsText(from.Take(from.Le(2)));
    message.batch_position = from.Uvarint();
    code = from.Le(1);
  }
  return !from.failed() && DecodeMessage(code, from.rest());
}

bool StreamOperations::DecodeSnapshot(ByteView data) {
  auto state = ReadStreamSnapshot(data);
  if (!state) state = ReadJsonStreamSnapshot(data);
  if (!state) return false;
  std::ranges::sort(state->deleted_runs);
  operation_.kind = StreamOperation::Kind::kSnapshot;
  operation_.snapshot = std::move(*state);
  return true;
}

bool StreamOperations::DecodeMessage(uint64_t code, ByteView body) {
  if (code == kCompressedMessageOperation) {
    auto block = ReadS2Block(body, kProposalBytesMax);
    if (!block) return false;
    decompressed_ = std::move(*block);
    body = decompressed_;
  } else if (code != kMessageOperation) {
    return false;
  }
  Cursor from(body);
  ProposedMessage& message = operation_.message;
  message.counter = from.Le(8);
  message.timestamp_ns = static_cast<int64_t>(from.Le(8));
  message.subject = AsText(from.Take(from.Le(2)));
  const ByteView reply = from.Take(from.Le(2));
  message.header = from.Take(from.Le(2));
  message.payload = from.Take(from.Le(4));
  message.has_flags = from.left() > 0;
  message.is_sourced = message.has_flags && (from.Uvarint() & 1) != 0;
  if (from.failed()) return false;
  // The flow control of a source or a mirror passes through the log, but is not stored.
  const bool is_flow_control = message.payload.empty() && !reply.empty() &&
                               AsText(message.header).starts_with("NATS/1.0 100 ");
  if (!is_flow_control) operation_.kind = StreamOperation::Kind::kMessage;
  return true;
}

bool StreamOperations::DecodeRemoval(uint64_t code, ByteView body) {
  const nlohmann::json json = nats::JsonOf(AsText(body));
  if (!json.is_object()) return false;
  if (code == kDeleteOperation) {
    operation_.kind = StreamOperation::Kind::kDelete;
    operation_.sequence = nats::NumberOf(json, "seq");
  } else if (code == kSkipRangeOperation) {
    const uint64_t count = nats::NumberOf(json, "Num");
    if (count == 0) return json.contains("Num");
    operation_.kind = StreamOperation::Kind::kSkipRange;
    operation_.sequence = nats::NumberOf(json, "First") + count - 1;
  } else {
    const nlohmann::json& request = nats::PartOf(json, "request");
    Purge& purge = operation_.purge;
    purge = {nats::TextOf(request, "filter"), nats::NumberOf(request, "seq"),
             nats::NumberOf(request, "keep")};
    if (purge.filter == ">") purge.filter.clear();
    purge.is_partial = !purge.filter.empty() || purge.before > 0 || purge.keep > 0;
    purge.last = nats::NumberOf(json, "last_seq");
    if (purge.before == 0 && purge.keep == 0) purge.before = purge.last + 1;
    operation_.kind = StreamOperation::Kind::kPurge;
  }
  return true;
}

}  // namespace atrest::stores::jetstream
