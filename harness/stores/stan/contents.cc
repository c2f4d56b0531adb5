#include "harness/stores/stan/contents.h"

#include <algorithm>
#include <map>
#include <utility>

#include "harness/stores/fields.h"

namespace atrest::stores {
namespace {

constexpr Slot<ServerInfo> kServerSlots[] = {
    {1, "ClusterID", &ServerInfo::cluster_id},    {2, "Discovery", &ServerInfo::discovery},
    {3, "Publish", &ServerInfo::publish},         {4, "Subscribe", &ServerInfo::subscribe},
    {5, "Unsubscribe", &ServerInfo::unsubscribe}, {6, "Close", &ServerInfo::close},
    {7, "SubClose", &ServerInfo::sub_close},      {8, "AcksSubs", &ServerInfo::acks_subs},
    {9, "NodeID", &ServerInfo::node_id}};

constexpr Slot<ClientInfo> kClientSlots[] = {{1, "ID", &ClientInfo::id},
                                             {2, "HbInbox", &ClientInfo::heartbeat_inbox},
                                             {3, "ConnID", &ClientInfo::connection_id},
                                             {4, "Protocol", &ClientInfo::protocol},
                                             {5, "PingInterval", &ClientInfo::ping_interval_s},
                                             {6, "PingMaxOut", &ClientInfo::ping_max_out}};
// Of the record that deletes a client.
constexpr Slot<ClientInfo> kClientIdSlots[] = {{1, "ID", &ClientInfo::id}};

constexpr Slot<SubscriptionState> kSubscriptionSlots[] = {
    {1, "ID", &SubscriptionState::id},
    {2, "ClientID", &SubscriptionState::client_id},
    {3, "QGroup", &SubscriptionState::queue_group},
    {4, "Inbox", &SubscriptionState::inbox},
    {5, "AckInbox", &SubscriptionState::ack_inbox},
    {6, "MaxInFlight", &SubscriptionState::max_in_flight},
    {7, "AckWaitInSecs", &SubscriptionState::ack_wait_s},
    {8, "DurableName", &SubscriptionState::durable_name},
    {9, "LastSent", &SubscriptionState::last_sent},
    {10, "IsDurable", &SubscriptionState::is_durable},
    {11, "IsClosed", &SubscriptionState::is_closed}};

// What the other records of subs.dat say; one that deletes a subscription has no sequence.
struct Update {
  uint64_t id = 0;
  uint64_t sequence = 0;
};
constexpr Slot<Update> kUpdateSlots[] = {{1, "ID", &Update::id}, {2, "Seqno", &Update::sequence}};
constexpr Slot<Update> kDeleteSlots[] = {{1, "ID", &Update::id}};

constexpr Slot<Message> kMessageSlots[] = {{1, "Sequence", &Message::sequence},
                                           {2, "Subject", &Message::subject},
                                           {3, "Reply", &Message::reply},
                                           {4, "Data", &Message::data},
                                           {5, "Timestamp", &Message::timestamp_ns},
                                           {6, "Redelivered", &Message::of_deliveries},
                                           {7, "RedeliveryCount", &Message::of_deliveries},
                                           {10, "CRC32", &Message::of_deliveries}};

// Persisted, do not renumber.
enum class ClientRecord : uint8_t { kAdd = 1, kDelete = 2 };
enum class SubscriptionRecord : uint8_t { kNew = 1, kUpdate = 2, kDelete = 3, kAck = 4, kPend = 5 };

// RECORD decoded by SLOTS; nullopt, and damage, if it cannot be.
template <typename T, size_t N>
std::optional<T> DecodeOr(const Frame& record, const Slot<T> (&slots)[N], DamageList& damage) {
  Result<T> decoded = Decode<T>(record.payload, slots);
  if (decoded.ok()) return std::move(decoded).value();
  damage.push_back(DamageOf(record, DamageKind::kUndecodable, decoded.status().message()));
  return std::nullopt;
}

DamagedBytes UnknownType(const Frame& record) {
  return DamageOf(record, DamageKind::kType,
                  "the record type " + std::to_string(record.type) + " is unknown");
}

using Subscriptions = std::map<uint64_t, Subscription>;

void Replay(const Frame& record, Subscriptions& live, DamageList& damage) {
  const auto type = static_cast<SubscriptionRecord>(record.type);
  if (type == SubscriptionRecord::kNew || type == SubscriptionRecord::kUpdate) {
    auto state = DecodeOr(record, kSubscriptionSlots, damage);
    if (!state) return;
    Subscription& subscription = live[state->id];
    subscription.state = *std::move(state);
    if (type == SubscriptionRecord::kNew) subscription.pending.clear();
    return;
  }
  if (type == SubscriptionRecord::kDelete) {
    const auto gone = DecodeOr(record, kDeleteSlots, damage);
    if (gone) live.erase(gone->id);
    return;
  }
  if (type != SubscriptionRecord::kAck && type != SubscriptionRecord::kPend) {
    return damage.push_back(UnknownType(record));
  }
  const auto update = DecodeOr(record, kUpdateSlots, damage);
  const auto found = update ? live.find(update->id) : live.end();
  if (found == live.end()) return;
  Subscription& subscription = found->second;
  if (type == SubscriptionRecord::kAck) {
    subscription.pending.erase(update->sequence);
  } else {
    subscription.pending.insert(update->sequence);
    subscription.state.last_sent = std::max(subscription.state.last_sent, update->sequence);
  }
}

}  // namespace

Result<ClientInfo> DecodeClient(ByteView record) {
  return Decode<ClientInfo>(record, kClientSlots);
}
Result<ServerInfo> DecodeServer(ByteView record) {
  return Decode<ServerInfo>(record, kServerSlots);
}
Result<SubscriptionState> DecodeSubscription(ByteView record) {
  return Decode<SubscriptionState>(record, kSubscriptionSlots);
}
Result<Message> DecodeMessage(ByteView record) { return Decode<Message>(record, kMessageSlots); }

// The file is one record; whatever else is behind it is one damage.
std::optional<ServerInfo> ReadServer(Source& file, const Checksum& checksum, DamageList& damage) {
  RecordWalk walk(file, Framing::kUntyped, checksum, damage);
  const auto record = walk.Next();
  if (!record) return std::nullopt;
  const uint64_t end = record->end();
  auto server = record->is_right() ? DecodeOr(*record, kServerSlots, damage) : std::nullopt;
  if (end < file.size()) {
    damage.push_back(
        {end, file.size() - end, DamageKind::kTrailing, "the file goes on behind its record"});
  }
  return server;
}

std::vector<ClientInfo> ReadClients(Source& file, const Checksum& checksum, DamageList& damage) {
  std::map<std::string, ClientInfo> live;
  RecordWalk walk(file, Framing::kTyped, checksum, damage);
  while (const auto record = walk.Next()) {
    if (!record->is_right()) continue;
    const auto type = static_cast<ClientRecord>(record->type);
    if (type == ClientRecord::kAdd) {
      auto client = DecodeOr(*record, kClientSlots, damage);
      if (client) live[client->id] = *client;
    } else if (type == ClientRecord::kDelete) {
      const auto gone = DecodeOr(*record, kClientIdSlots, damage);
      if (gone) live.erase(gone->id);
    } else {
      damage.push_back(UnknownType(*record));
    }
  }
  std::vector<ClientInfo> clients;
  for (auto& [id, client] : live) clients.push_back(std::move(client));
  return clients;
}

std::vector<Subscription> ReadSubscriptions(Source& file, const Checksum& checksum,
                                            DamageList& damage) {
  Subscriptions live;
  RecordWalk walk(file, Framing::kTyped, checksum, damage);
  while (const auto record = walk.Next()) {
    if (record->is_right()) Replay(*record, live, damage);
  }
  std::vector<Subscription> subscriptions;
  for (auto& [id, subscription] : live) subscriptions.push_back(std::move(subscription));
  return subscriptions;
}

}  // namespace atrest::stores
