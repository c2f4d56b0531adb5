#include "reference/store/journal.h"

#include "reference/wire/proto_schema.h"

namespace atrest::store {
namespace {

using wire::Field;
using wire::ProtoSchema;

constexpr auto kServerInfo = ProtoSchema(
    "ServerInfo", Field(1, "ClusterID", &ServerInfo::cluster_id),
    Field(2, "Discovery", &ServerInfo::discovery), Field(3, "Publish", &ServerInfo::publish),
    Field(4, "Subscribe", &ServerInfo::subscribe),
    Field(5, "Unsubscribe", &ServerInfo::unsubscribe), Field(6, "Close", &ServerInfo::close),
    Field(7, "SubClose", &ServerInfo::sub_close), Field(8, "AcksSubs", &ServerInfo::acks_subs),
    Field(9, "NodeID", &ServerInfo::node_id));

constexpr auto kClientInfo = ProtoSchema("ClientInfo", Field(1, "ID", &ClientInfo::id),
                                         Field(2, "HbInbox", &ClientInfo::heartbeat_inbox),
                                         Field(3, "ConnID", &ClientInfo::connection_id),
                                         Field(4, "Protocol", &ClientInfo::protocol),
                                         Field(5, "PingInterval", &ClientInfo::ping_interval_s),
                                         Field(6, "PingMaxOut", &ClientInfo::ping_max_out));

constexpr auto kClientDelete = ProtoSchema("ClientDelete", Field(1, "ID", &ClientInfo::id));

constexpr auto kSubscription =
    ProtoSchema("SubState", Field(1, "ID", &SubscriptionState::id),
                Field(2, "ClientID", &SubscriptionState::client_id),
                Field(3, "QGroup", &SubscriptionState::queue_group),
                Field(4, "Inbox", &SubscriptionState::inbox),
                Field(5, "AckInbox", &SubscriptionState::ack_inbox),
                Field(6, "MaxInFlight", &SubscriptionState::max_in_flight),
                Field(7, "AckWaitInSecs", &SubscriptionState::ack_wait_s),
                Field(8, "DurableName", &SubscriptionState::durable_name),
                Field(9, "LastSent", &SubscriptionState::last_sent),
                Field(10, "IsDurable", &SubscriptionState::is_durable),
                Field(11, "IsClosed", &SubscriptionState::is_closed));

constexpr auto kUpdate = ProtoSchema("SubStateUpdate", Field(1, "ID", &SubscriptionUpdate::id),
                                     Field(2, "Seqno", &SubscriptionUpdate::sequence));

constexpr auto kSubscriptionDelete =
    ProtoSchema("SubStateDelete", Field(1, "ID", &SubscriptionUpdate::id));

}  // namespace

ServerInfo MakeServerInfo(const std::string& cluster_id) {
  ServerInfo server;
  server.cluster_id = cluster_id;
  server.discovery = "_STAN.discover." + cluster_id;
  server.publish = "_STAN.pub." + cluster_id;
  server.subscribe = "_STAN.sub." + cluster_id;
  server.unsubscribe = "_STAN.unsub." + cluster_id;
  server.close = "_STAN.close." + cluster_id;
  server.sub_close = "_STAN.subclose." + cluster_id;
  server.acks_subs = "_STAN.ack." + cluster_id;
  return server;
}

void Encode(const ServerInfo& server, Bytes& to) { kServerInfo.Encode(server, to); }
void Encode(const ClientInfo& client, Bytes& to) { kClientInfo.Encode(client, to); }
void Encode(const SubscriptionState& subscription, Bytes& to) {
  kSubscription.Encode(subscription, to);
}
size_t EncodedSize(const SubscriptionUpdate& update) {
  return wire::Uint64FieldSize(1, update.id) + wire::Uint64FieldSize(2, update.sequence);
}
[[gnu::flatten]] void Encode(const SubscriptionUpdate& update, Bytes& to) {
  kUpdate.Encode(update, to);
}
void EncodeClientDelete(const std::string& id, Bytes& to) { wire::ProtoWriter(to).String(1, id); }

Result<ServerInfo> DecodeServerInfo(ByteView encoded) {
  return kServerInfo.Decode<ServerInfo>(encoded);
}
Result<ClientInfo> DecodeClientInfo(ByteView encoded) {
  return kClientInfo.Decode<ClientInfo>(encoded);
}
Result<SubscriptionState> DecodeSubscriptionState(ByteView encoded) {
  return kSubscription.Decode<SubscriptionState>(encoded);
}
Result<SubscriptionUpdate> DecodeSubscriptionUpdate(ByteView encoded) {
  return kUpdate.Decode<SubscriptionUpdate>(encoded);
}
Result<SubscriptionUpdate> DecodeSubscriptionDelete(ByteView encoded) {
  return kSubscriptionDelete.Decode<SubscriptionUpdate>(encoded);
}

Result<std::string> DecodeClientDelete(ByteView encoded) {
  ClientInfo client;
  ATREST_TRY(kClientDelete.DecodeInto(encoded, client));
  return client.id;
}

}  // namespace atrest::store
