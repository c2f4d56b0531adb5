#include "reference/wire/stan_protocol.h"

#include "reference/wire/proto_schema.h"

namespace atrest::wire {
namespace {

template <typename M>
constexpr int kSchema = 0;  // of each message below

template <typename Text, typename Blob>
constexpr auto kSchema<StanPubMsgOf<Text, Blob>> = [] {
  using M = StanPubMsgOf<Text, Blob>;
  return ProtoSchema("PubMsg", Field(1, "ClientID", &M::client_id), Field(2, "Guid", &M::guid),
                     Field(3, "Subject", &M::subject), Field(4, "Reply", &M::reply),
                     Field(5, "Data", &M::data), Field(6, "ConnID", &M::conn_id),
                     Field(10, "Sha256", &M::sha256));
}();

template <typename Text>
constexpr auto kSchema<StanPubAckOf<Text>> =
    ProtoSchema("PubAck", Field(1, "Guid", &StanPubAckOf<Text>::guid),
                Field(2, "Error", &StanPubAckOf<Text>::error));

template <typename Text>
constexpr auto kSchema<StanAckOf<Text>> =
    ProtoSchema("Ack", Field(1, "Subject", &StanAckOf<Text>::subject),
                Field(2, "Sequence", &StanAckOf<Text>::sequence));

template <>
constexpr auto kSchema<StanConnectRequest> =
    ProtoSchema("ConnectRequest", Field(1, "ClientID", &StanConnectRequest::client_id),
                Field(2, "HeartbeatInbox", &StanConnectRequest::heartbeat_inbox),
                Field(3, "Protocol", &StanConnectRequest::protocol),
                Field(4, "ConnID", &StanConnectRequest::conn_id),
                Field(5, "PingInterval", &StanConnectRequest::ping_interval),
                Field(6, "PingMaxOut", &StanConnectRequest::ping_max_out));

template <>
constexpr auto kSchema<StanConnectResponse> =
    ProtoSchema("ConnectResponse", Field(1, "PubPrefix", &StanConnectResponse::pub_prefix),
                Field(2, "SubRequests", &StanConnectResponse::sub_requests),
                Field(3, "UnsubRequests", &StanConnectResponse::unsub_requests),
                Field(4, "CloseRequests", &StanConnectResponse::close_requests),
                Field(5, "Error", &StanConnectResponse::error),
                Field(6, "SubCloseRequests", &StanConnectResponse::sub_close_requests),
                Field(7, "PingRequests", &StanConnectResponse::ping_requests),
                Field(8, "PingInterval", &StanConnectResponse::ping_interval),
                Field(9, "PingMaxOut", &StanConnectResponse::ping_max_out),
                Field(10, "Protocol", &StanConnectResponse::protocol),
                Field(100, "PublicKey", &StanConnectResponse::public_key));

template <>
constexpr auto kSchema<StanPing> = ProtoSchema("Ping", Field(1, "ConnID", &StanPing::conn_id));

template <>
constexpr auto kSchema<StanPingResponse> = ProtoSchema("PingResponse",
                                                       Field(1, "Error", &StanPingResponse::error));

template <>
constexpr auto kSchema<StanSubscriptionRequest> =
    ProtoSchema("SubscriptionRequest", Field(1, "ClientID", &StanSubscriptionRequest::client_id),
                Field(2, "Subject", &StanSubscriptionRequest::subject),
                Field(3, "QGroup", &StanSubscriptionRequest::queue_group),
                Field(4, "Inbox", &StanSubscriptionRequest::inbox),
                Field(5, "MaxInFlight", &StanSubscriptionRequest::max_in_flight),
                Field(6, "AckWaitInSecs", &StanSubscriptionRequest::ack_wait_s),
                Field(7, "DurableName", &StanSubscriptionRequest::durable_name),
                Field(10, "StartPosition", &StanSubscriptionRequest::start_position),
                Field(11, "StartSequence", &StanSubscriptionRequest::start_sequence),
                Field(12, "StartTimeDelta", &StanSubscriptionRequest::start_time_delta_ns));

template <>
constexpr auto kSchema<StanSubscriptionResponse> =
    ProtoSchema("SubscriptionResponse", Field(2, "AckInbox", &StanSubscriptionResponse::ack_inbox),
                Field(3, "Error", &StanSubscriptionResponse::error));

template <>
constexpr auto kSchema<StanUnsubscribeRequest> =
    ProtoSchema("UnsubscribeRequest", Field(1, "ClientID", &StanUnsubscribeRequest::client_id),
                Field(2, "Subject", &StanUnsubscribeRequest::subject),
                Field(3, "Inbox", &StanUnsubscribeRequest::inbox),
                Field(4, "DurableName", &StanUnsubscribeRequest::durable_name));

template <>
constexpr auto kSchema<StanCloseRequest> =
    ProtoSchema("CloseRequest", Field(1, "ClientID", &StanCloseRequest::client_id));

template <>
constexpr auto kSchema<StanCloseResponse> =
    ProtoSchema("CloseResponse", Field(1, "Error", &StanCloseResponse::error));

template <>
constexpr auto kSchema<StanCtrlMsg> = ProtoSchema("CtrlMsg",
                                                  Field(1, "MsgType", &StanCtrlMsg::type),
                                                  Field(2, "ServerID", &StanCtrlMsg::server_id),
                                                  Field(3, "Data", &StanCtrlMsg::data),
                                                  Field(4, "RefID", &StanCtrlMsg::ref_id));

}  // namespace

template <typename M>
[[gnu::flatten]] void EncodeStan(const M& message, Bytes& to) {
  kSchema<M>.Encode(message, to);
}

template <typename M>
[[gnu::flatten]] Status DecodeStanInto(ByteView encoded, M& message) {
  return kSchema<M>.DecodeInto(encoded, message);
}

template <typename M>
Result<M> DecodeStan(ByteView encoded) {
  M message;
  ATREST_TRY(DecodeStanInto(encoded, message));
  return message;
}

#define ATREST_STAN_MESSAGE(M)                  \
  template void EncodeStan(const M&, Bytes&);   \
  template Status DecodeStanInto(ByteView, M&); \
  template Result<M> DecodeStan(ByteView)

ATREST_STAN_MESSAGE(StanPubMsg);
ATREST_STAN_MESSAGE(StanPubMsgView);
ATREST_STAN_MESSAGE(StanPubAck);
ATREST_STAN_MESSAGE(StanPubAckView);
ATREST_STAN_MESSAGE(StanAck);
ATREST_STAN_MESSAGE(StanAckView);
ATREST_STAN_MESSAGE(StanConnectRequest);
ATREST_STAN_MESSAGE(StanConnectResponse);
ATREST_STAN_MESSAGE(StanPing);
ATREST_STAN_MESSAGE(StanPingResponse);
ATREST_STAN_MESSAGE(StanSubscriptionRequest);
ATREST_STAN_MESSAGE(StanSubscriptionResponse);
ATREST_STAN_MESSAGE(StanUnsubscribeRequest);
ATREST_STAN_MESSAGE(StanCloseRequest);
ATREST_STAN_MESSAGE(StanCloseResponse);
ATREST_STAN_MESSAGE(StanCtrlMsg);

#undef ATREST_STAN_MESSAGE

}  // namespace atrest::wire
