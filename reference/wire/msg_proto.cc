#include "reference/wire/msg_proto.h"

#include "reference/wire/proto_schema.h"

namespace atrest::wire {
namespace {

constexpr auto kMessage = ProtoSchema(
    "MsgProto", Field(1, "Sequence", &Message::sequence), Field(2, "Subject", &Message::subject),
    Field(3, "Reply", &Message::reply), Field(4, "Data", &Message::data),
    Field(5, "Timestamp", &Message::timestamp_ns), Field(6, "Redelivered", &Message::redelivered),
    Field(7, "RedeliveryCount", &Message::redelivery_count), Field(10, "CRC32", &Message::crc32));

}  // namespace

size_t EncodedSize(const Message& message) {
  return Uint64FieldSize(1, message.sequence) + BlobFieldSize(2, message.subject.size()) +
         BlobFieldSize(3, message.reply.size()) + BlobFieldSize(4, message.payload().size()) +
         Uint64FieldSize(5, static_cast<uint64_t>(message.timestamp_ns)) +
         Uint64FieldSize(6, message.redelivered ? 1 : 0) +
         Uint64FieldSize(7, message.redelivery_count) + Uint64FieldSize(10, message.crc32);
}

size_t EncodeAroundPayload(const Message& message, Bytes& to) {
  ProtoWriter writer(to);
  writer.Uint64(1, message.sequence);
  writer.String(2, message.subject);
  writer.String(3, message.reply);
  if (!message.payload().empty()) writer.Head(4, message.payload().size());
  const size_t at = writer.size();
  writer.Int64(5, message.timestamp_ns);
  writer.Uint64(6, message.redelivered ? 1 : 0);
  writer.Uint64(7, message.redelivery_count);
  writer.Uint64(10, message.crc32);
  return at;
}

[[gnu::flatten]] void Encode(const Message& message, Bytes& to) { kMessage.Encode(message, to); }
[[gnu::flatten]] Result<Message> DecodeMessage(ByteView encoded) {
  return kMessage.Decode<Message>(encoded);
}

}  // namespace atrest::wire
