// What the records of a file store say: who the server is (server.dat), which clients are connected
// (clients.dat), which subscriptions a channel has (subs.dat), and its messages. Specification:
// standalone.md 1.3 to 1.6; numbers of fields are those on disk.
// Errors: kCorrupt (fields.h).
// Threads: values and pure functions.
#pragma once

#include <cstdint>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "harness/stores/stan/record_walk.h"
#include "reference/base/status.h"

namespace atrest::stores {

struct ServerInfo {
  std::string cluster_id;
  std::string discovery;
  std::string publish;
  std::string subscribe;
  std::string unsubscribe;
  std::string close;
  std::string sub_close;
  std::string acks_subs;
  std::string node_id;
};
Result<ServerInfo> DecodeServer(ByteView record);

struct ClientInfo {
  std::string id;
  std::string heartbeat_inbox;
  Bytes connection_id;
  int32_t protocol = 0;
  int32_t ping_interval_s = 0;
  int32_t ping_max_out = 0;
};
Result<ClientInfo> DecodeClient(ByteView record);

struct SubscriptionState {
  uint64_t id = 0;
  std::string client_id;
  std::string queue_group;
  std::string inbox;
  std::string ack_inbox;
  int32_t max_in_flight = 0;
  int32_t ack_wait_s = 0;
  std::string durable_name;
  uint64_t last_sent = 0;
  bool is_durable = false;
  bool is_closed = false;
};
Result<SubscriptionState> DecodeSubscription(ByteView record);

struct Subscription {
  SubscriptionState state;
  std::set<uint64_t> pending;  // sequences sent and not acknowledged
};

struct Message {
  uint64_t sequence = 0;
  std::string subject;  // the channel
  std::string reply;
  std::optional<ByteView> data;  // of the record; absent and empty are different
  int64_t timestamp_ns = 0;
  uint64_t of_deliveries = 0;  // fields that a message has on its way to a client
};
Result<Message> DecodeMessage(ByteView record);

// What is left after the undamaged records of a journal have been replayed in order. Each adds the
// damage of the file to DAMAGE, in any order.
std::optional<ServerInfo> ReadServer(Source& file, const Checksum& checksum, DamageList& damage);
// By id.
std::vector<ClientInfo> ReadClients(Source& file, const Checksum& checksum, DamageList& damage);
std::vector<Subscription> ReadSubscriptions(Source& file, const Checksum& checksum,
                                            DamageList& damage);

}  // namespace atrest::stores
