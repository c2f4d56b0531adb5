#include "reference/raftlog/raft_operation.h"

#include <utility>

#include "reference/wire/proto_schema.h"

namespace atrest::raftlog {
namespace {

using wire::Field;
using wire::MessageForm;
using wire::ProtoReader;
using wire::ProtoSchema;
using wire::ProtoWriter;

// The messages of wire/, which have functions of their own.
struct WireCodec {
  template <typename M>
  static void Encode(const M& message, Bytes& to) {
    wire::EncodeStan(message, to);
  }
  static void Encode(const wire::Message& message, Bytes& to) { wire::Encode(message, to); }
  template <typename M>
  static Status DecodeInto(ByteView encoded, M& message) {
    return wire::DecodeStanInto(encoded, message);
  }
  static Status DecodeInto(ByteView encoded, wire::Message& message) {
    Result<wire::Message> decoded = wire::DecodeMessage(encoded);
    if (decoded.ok()) message = std::move(decoded).value();
    return decoded.status();
  }
};

constexpr MessageForm<WireCodec> kOfWire;

// All messages of a publish are in one message; it is not there where there are none.
struct BatchForm {
  static void Write(uint32_t field, const std::vector<wire::Message>& messages, ProtoWriter& to) {
    Bytes batch;
    {
      ProtoWriter writer(batch);
      kOfWire.Write(1, messages, writer);
    }
    to.Blob(field, batch);
  }
  static void Read(ProtoReader& from, std::string_view name, std::vector<wire::Message>& messages) {
    ProtoReader batch("Batch", from.Blob(name));
    while (batch.Next()) {
      if (batch.field() == 1) {
        kOfWire.Read(batch, "Messages", messages);
      } else {
        batch.Skip();
      }
    }
    from.Check(batch.status());
  }
};

constexpr auto kSubscription = ProtoSchema(
    "AddSubscription", Field(1, "Request", &AddSubscription::request, kOfWire),
    Field(2, "AckInbox", &AddSubscription::ack_inbox), Field(3, "ID", &AddSubscription::id));

constexpr auto kSentAndAcked =
    ProtoSchema("SubSentAndAck", Field(1, "Channel", &SubSentAndAck::channel),
                Field(2, "AckInbox", &SubSentAndAck::ack_inbox),
                Field(3, "Sent", &SubSentAndAck::sent), Field(4, "Ack", &SubSentAndAck::acked));

constexpr auto kConnect =
    ProtoSchema("AddClient", Field(1, "Request", &AddClient::request, kOfWire),
                Field(2, "Refresh", &AddClient::refresh));

constexpr auto kOperation =
    ProtoSchema("RaftOperation", Field(1, "OpType", &RaftOperation::type),
                Field(2, "PublishBatch", &RaftOperation::messages, BatchForm()),
                Field(3, "Sub", &RaftOperation::subscription, MessageForm(kSubscription)),
                Field(4, "Unsub", &RaftOperation::unsubscribe, kOfWire),
                Field(5, "SubSentAck", &RaftOperation::sent_and_acked, MessageForm(kSentAndAcked)),
                Field(7, "ClientConnect", &RaftOperation::connect, MessageForm(kConnect)),
                Field(8, "ClientDisconnect", &RaftOperation::disconnect, kOfWire),
                Field(9, "Channel", &RaftOperation::channel),
                Field(10, "ChannelID", &RaftOperation::channel_id));

}  // namespace

std::string RaftOperationTypeName(RaftOperationType type) {
  switch (type) {
    case RaftOperationType::kPublish:
      return "Publish";
    case RaftOperationType::kSubscribe:
      return "Subscribe";
    case RaftOperationType::kRemoveSubscription:
      return "RemoveSubscription";
    case RaftOperationType::kCloseSubscription:
      return "CloseSubscription";
    case RaftOperationType::kSendAndAck:
      return "SendAndAck";
    case RaftOperationType::kConnect:
      return "Connect";
    case RaftOperationType::kDisconnect:
      return "Disconnect";
    case RaftOperationType::kDeleteChannel:
      return "DeleteChannel";
  }
  return std::to_string(static_cast<int32_t>(type));
}

Bytes EncodeOperation(const RaftOperation& operation) {
  Bytes encoded;
  kOperation.Encode(operation, encoded);
  return encoded;
}

Result<RaftOperation> DecodeOperation(ByteView encoded) {
  return kOperation.Decode<RaftOperation>(encoded);
}

}  // namespace atrest::raftlog
