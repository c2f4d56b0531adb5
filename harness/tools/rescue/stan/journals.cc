#include "harness/tools/rescue/stan/journals.h"

#include "harness/stores/encode.h"

namespace atrest::rescue {
namespace {

constexpr uint32_t kAddClient = 1;
constexpr uint32_t kNewSubscription = 1;
constexpr uint32_t kPendingMessage = 5;

Bytes BeginFile() { return {1, 0, 0, 0}; }  // the version

// What has its default value is left out.
void Add(Bytes& to, unsigned number, const std::string& text) {
  if (!text.empty()) stores::AppendBytesField(to, number, AsBytes(text));
}
void Add(Bytes& to, unsigned number, uint64_t value) {
  if (value != 0) stores::AppendVarintField(to, number, value);
}
void AddSigned(Bytes& to, unsigned number, int64_t value) {
  Add(to, number, static_cast<uint64_t>(value));
}

}  // namespace

Bytes ServerFile(const stores::ServerInfo& server, const stores::Checksum& checksum) {
  Bytes record;
  unsigned number = 0;
  for (const std::string* const text :
       {&server.cluster_id, &server.discovery, &server.publish, &server.subscribe,
        &server.unsubscribe, &server.close, &server.sub_close, &server.acks_subs, &server.node_id})
    Add(record, ++number, *text);
  Bytes file = BeginFile();
  Append(file, stores::Framed(record, 0, checksum));
  return file;
}

Bytes ClientsFile(const std::vector<stores::ClientInfo>& clients,
                  const stores::Checksum& checksum) {
  Bytes file = BeginFile();
  for (const stores::ClientInfo& client : clients) {
    Bytes record;
    Add(record, 1, client.id);
    Add(record, 2, client.heartbeat_inbox);
    if (!client.connection_id.empty()) stores::AppendBytesField(record, 3, client.connection_id);
    AddSigned(record, 4, client.protocol);
    AddSigned(record, 5, client.ping_interval_s);
    AddSigned(record, 6, client.ping_max_out);
    Append(file, stores::Framed(record, kAddClient, checksum));
  }
  return file;
}

Bytes SubscriptionsFile(const std::vector<stores::Subscription>& subscriptions,
                        const stores::Checksum& checksum) {
  Bytes file = BeginFile();
  for (const stores::Subscription& subscription : subscriptions) {
    const stores::SubscriptionState& state = subscription.state;
    Bytes record;
    Add(record, 1, state.id);
    Add(record, 2, state.client_id);
    Add(record, 3, state.queue_group);
    Add(record, 4, state.inbox);
    Add(record, 5, state.ack_inbox);
    AddSigned(record, 6, state.max_in_flight);
    AddSigned(record, 7, state.ack_wait_s);
    Add(record, 8, state.durable_name);
    Add(record, 9, state.last_sent);
    Add(record, 10, uint64_t{state.is_durable});
    Add(record, 11, uint64_t{state.is_closed});
    Append(file, stores::Framed(record, kNewSubscription, checksum));
    for (const uint64_t sequence : subscription.pending) {
      Bytes pending;
      Add(pending, 1, state.id);
      Add(pending, 2, sequence);
      Append(file, stores::Framed(pending, kPendingMessage, checksum));
    }
  }
  return file;
}

}  // namespace atrest::rescue
