// The inside of the embedded NATS server (broker.h): its clients and what happens to them. Three
// files share it: broker.cc has events, timers and output, broker_commands.cc what clients ask for,
// broker_route.cc how messages get to subscribers. Not for anybody else.
// Ownership: clients are here until their output was taken or their socket closed; a subscription
// that ends while a message is on its way lives on in `retired_` until that is over.
// Threads: one.
#pragma once

#include <array>
#include <cstdint>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <span>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "reference/base/random.h"
#include "reference/broker/broker.h"
#include "reference/broker/connect_options.h"
#include "reference/broker/local_queue.h"
#include "reference/broker/login.h"
#include "reference/broker/subject_index.h"
#include "reference/wire/nats_parser.h"

namespace atrest::broker {

struct Client {
  enum Timer : uint8_t { kPing, kAuth, kWrite, kHandshake };

  ConnectionId id = 0;
  uint64_t cid = 0;
  std::string ip;
  std::string label;  // what its log lines begin with
  wire::NatsParser parser;
  ConnectOptions options;
  LoginEvidence evidence;
  const wire::Permissions* permissions = nullptr;  // Null allows everything.
  ResponseGrants grants;
  bool is_filtered = false;  // See Permissions::StartsFilter.
  bool headers = false;  // both sides want them
  bool closed = false;   // nothing is read any more
  std::map<std::string, std::unique_ptr<Subscription>, std::less<>> subscriptions;  // by sid

  size_t last_taken = 0;  // bytes of output: room for as many is made at once
  Bytes output;           // not taken yet
  size_t unwritten = 0;   // taken, and not known to be written
  bool dirty = false;

  std::array<std::optional<int64_t>, 4> timers;  // by Timer
  int64_t last_progress_ns = 0;                  // of writing
  int64_t pings_out = 0;
  std::optional<int64_t> ping_sent_ns;
  bool has_rtt = false;
  std::optional<int64_t> last_input_ns;  // of messages, subscriptions and pings
  bool active = false;                   // such input in what is being read
};

class BrokerImpl : public Broker, public Link, private RouteUser {
 public:
  BrokerImpl(const BrokerOptions& options, Logger& logger, uint64_t seed);

  const std::string& server_id() const override { return server_id_; }
  const std::string& server_name() const override { return options_.server_name; }
  bool has_plain_password() const override;
  void set_address(std::string host, uint32_t port) override;
  void set_local_user(wire::User user) override { local_user_ = std::move(user); }
  void Accepted(int64_t now, ConnectionId id, std::string ip, uint16_t port) override;
  RouteMesh* routes() override { return routes_.get(); }
  size_t connections() const override { return connections_; }
  size_t subscriptions() const override { return index_.size(); }
  const BrokerCounters& counters() const override { return counters_; }

  void Received(int64_t now, ConnectionId id, ByteView bytes) override;
  void Written(int64_t now, ConnectionId id, size_t size) override;
  void Closed(int64_t now, ConnectionId id) override;
  void OnHandshake(int64_t now, ConnectionId id, const Handshake& handshake) override;
  void Tick(int64_t now) override;
  std::optional<int64_t> NextDeadlineNs() const override;
  std::vector<ConnectionId> TakeDirty() override;
  Bytes TakeOutput(ConnectionId id) override;
  bool closing(ConnectionId id) const override;
  Link& local() override { return *this; }
  bool DeliverLocal(LinkHandler& handler, size_t max_messages) override;
  size_t waiting() const override { return queue_.size(); }
  bool HasWaitingRequest() const override { return queue_.HasRequest(); }
  void Shutdown(int64_t now) override;

  Status Publish(std::string_view subject, std::string_view reply, ByteView payload) override;
  bool IsCongested(std::string_view subject) override;
  Status Subscribe(uint64_t handle, const std::string& subject) override;
  void Unsubscribe(uint64_t handle) override;

 private:
  Client* Find(ConnectionId id);

  // broker.cc
  void SetTimer(Client& client, Client::Timer timer, std::optional<int64_t> at);
  void AwaitHandshake(Client& client);
  void FailHandshake(Client& client, const std::string& reason);
  void AwaitConnect(Client& client);
  void OnTimer(Client& client, Client::Timer timer);
  void OnPingTimer(Client& client);
  void OnWriteTimer(Client& client);
  void MarkDirty(Client& client);
  void Close(Client& client, std::string_view reason, bool flush = true);
  void SlowConsumer(Client& client, const std::string& text, std::string_view reason);
  void SendInfo(Client& client);
  void SendErr(Client& client, const std::string& text);
  void Log(LogLevel level, const Client& client, const std::string& text);
  void Debug(const Client& client, const std::string& text);
  void TraceIn(const Client& client, std::string_view verb, std::string_view arguments);
  void TraceOut(const Client& client, std::string_view operation);

  // broker_commands.cc
  void Handle(Client& client, const wire::NatsConnect& connect);
  void Handle(Client& client, const wire::NatsPublish& publish) { Handle(client, publish.View()); }
  void Handle(Client& client, const wire::NatsMessageView& publish);
  void Handle(Client& client, const wire::NatsSubscribe& subscribe);
  void Handle(Client& client, const wire::NatsUnsubscribe& unsubscribe);
  void Handle(Client& client, const wire::NatsPing&);
  void Handle(Client& client, const wire::NatsPong&);
  bool LogIn(Client& client);
  void RefuseAuthorization(Client& client);
  void RefuseConnect(Client& client, const char* text, std::string_view reason);
  // The subject that a message to SUBJECT goes to; STORAGE holds it if it is another.
  std::string_view Mapped(std::string_view subject, std::string& storage);
  bool MayPublish(Client& client, std::string_view subject, std::string_view reply);
  bool MaySubscribe(Client& client, const wire::NatsSubscribe& subscribe);
  void OnParserError(Client& client, const wire::NatsError& error);
  void SendOk(Client& client);
  void TracePayload(const Client& client, ByteView payload);

  // broker_route.cc
  // True if somebody got it. FROM is nullptr for the local side.
  bool Route(Client* from, const wire::NatsMessageView& message);
  bool Deliver(const Client* from, Subscription& subscription,
               const wire::NatsMessageView& message);
  void DeliverToClient(const Subscription& subscription, const wire::NatsMessageView& message);
  bool DeliverToLocal(const Subscription& subscription, const wire::NatsMessageView& message);
  bool DeliverToGroup(const Client* from, std::span<Subscription* const> members,
                      const wire::NatsMessageView& message);
  void OnRouted(const wire::NatsMessageView& message,
                const std::vector<std::string>& queues) override;
  // Logs that the local side lacks a permission. ACTION is "Publish" or "Subscription".
  Status DenyLocal(const std::string& action, std::string_view subject);
  void NoResponders(Client* to, std::string_view reply);
  // Into the index, and out of it.
  void Insert(Subscription& subscription);
  void TakeOut(Subscription& subscription);
  void QueueLocal(const LinkMessage& message);
  void CheckPending(Client& client);
  bool IsFarBehind(const Client& client) const;
  void Remove(Subscription& subscription);

  BrokerOptions options_;
  Logger& logger_;
  Random random_;
  bool auth_required_ = false;
  wire::User local_user_;
  bool local_is_filtered_ = false;
  bool shut_down_ = false;
  int64_t now_ = 0;
  std::string server_id_;
  BrokerCounters counters_;
  size_t connections_ = 0;
  uint64_t next_cid_ = 0;
  std::map<ConnectionId, std::unique_ptr<Client>> clients_;
  std::set<std::pair<int64_t, std::pair<ConnectionId, Client::Timer>>> timers_;
  std::vector<ConnectionId> dirty_;
  SubjectIndex index_;
  std::unique_ptr<RouteMesh> routes_;
  std::vector<std::unique_ptr<Subscription>> retired_;
  std::map<uint64_t, std::unique_ptr<Subscription>> local_;  // by handle
  int64_t ack_subscriptions_ = 0;                            // of them, on the connection for acks
  LocalQueue queue_;
  bool queue_is_full_ = false;
  std::set<ConnectionId> congested_;               // clients with half of max_pending_bytes waiting
  std::optional<int64_t> subscriptions_error_ns_;  // when it was logged
};

}  // namespace atrest::broker
