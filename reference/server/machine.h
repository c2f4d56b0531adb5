// A whole server without its operating system: the NATS part, the streaming part and the store, as
// one state machine. Events in (event.h), bytes for connections out. The same events and the same
// entropy give the same bytes, in the store and on the wire, which is what recording and replaying
// rest on. Not for sockets, signals, files of the process (program.h), nor for options' syntax.
// Specification: wire.md; the order of its log lines, wire.md 3.1 and 3.2.
// Ownership: borrows files, entropy and loggers, which must outlive it.
// Errors: Status with the text that follows "Failed to start: "; later ones, see failure().
// Threads: one. Time never goes back: an event whose time is before the last one's happens then.
#pragma once

#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "reference/base/logger.h"
#include "reference/base/status.h"
#include "reference/broker/broker.h"
#include "reference/broker/external_nats.h"
#include "reference/crypto/secret.h"
#include "reference/env/env.h"
#include "reference/env/fixed_env.h"
#include "reference/monitor/state.h"
#include "reference/options/options.h"
#include "reference/server/cluster_host.h"
#include "reference/server/event.h"
#include "reference/server/fault_tolerance.h"
#include "reference/server/link_bus.h"
#include "reference/server/partition_check.h"
#include "reference/sql/sql_store.h"
#include "reference/stan/bus.h"
#include "reference/stan/streaming_server.h"
#include "reference/store/store.h"

namespace atrest::server {

// What the server calls itself, as the real one does.
inline constexpr char kServerVersion[] = "0.25.6";
inline constexpr char kNatsVersion[] = "2.9.24";
inline constexpr char kGoVersion[] = "go1.23.5";

// For one connection.
struct Output {
  uint64_t connection = 0;
  Bytes bytes;
  bool close = false;  // once the bytes are written
};

class Machine : private stan::Bus, private broker::LinkHandler {
 public:
  // OPTIONS as Configure made them. ENVIRONMENT_KEY: the value of the key's variable, or "".
  // SECRETS is required if the options call for TLS or NKeys.
  Machine(const Options& options, std::string_view environment_key, env::FileSystem& files,
          env::Entropy& entropy, Logger& nats_log, Logger& log, broker::Secrets* secrets = nullptr);
  ~Machine() override;
  Machine(const Machine&) = delete;
  Machine& operator=(const Machine&) = delete;

  // An error ends the start. kInvalid also where the event cannot be, as in a record of a server
  // with other options.
  Status Apply(const Event& event);

  // Whether clients are served. Logs "Streaming Server is ready" when it begins.
  bool ready() const { return ready_; }
  // Waits for its turn in a fault-tolerance group.
  bool stands_by() const { return ft_ != nullptr && !ft_->is_active(); }
  // A failure after kStart: of the connection to an outside server, that another server has this
  // cluster id, or, while it serves, of a store that cannot be written.
  const Status& failure() const { return failure_; }
  // With which code the process ends after it, where that is not a matter of when it happened.
  std::optional<int> exit_code() const { return exit_code_; }
  // Whether a node of a cluster, or a partition, ends after its start.
  bool has_started() const { return cluster_ ? cluster_->has_started() : partition_ && ready_; }
  // When the next kRound is due; now or before if there is work left.
  std::optional<int64_t> NextDeadlineNs() const;

  // What monitoring shows, but for times and the process. REQUIRES: kOpen was applied.
  monitor::State Monitored() const;

  // How many messages kPart could act on: none but in a single server that is ready.
  size_t waiting() const;
  // Whether one of them asks for a reply. A publish does; a subscriber's acknowledgement does not.
  bool HasWaitingRequest() const { return waiting() > 0 && nats().HasWaitingRequest(); }

  // To be asked after kPart, kRound and kStop, and nowhere else.
  std::vector<Output> TakeOutputs();
  std::optional<broker::DialRequest> TakeDial();
  std::optional<broker::TlsRequest> TakeTlsRequest();

 private:
  Status Publish(std::string_view subject, std::string_view reply, ByteView payload) override;
  bool IsCongested(std::string_view subject) override;
  Status Subscribe(uint64_t handle, const std::string& subject) override;
  void Unsubscribe(uint64_t handle) override;
  void OnMessage(const broker::LinkMessage& message) override;

  Status LogIfDenied(const Status& status);
  bool CanBe(Event::Kind kind) const;
  Status OpenStore();
  void SayHowSealed();
  std::string GivenKey() const;
  std::string_view environment_key() const { return AsText(environment_key_.view()); }
  void SaveOptions();
  Status StartNats();
  Status Listening(uint16_t port);
  std::string ListenHost() const;
  Status StartRoutes(uint16_t port);
  Status Start();
  Status StartStreaming();
  Status StandBy();
  void CheckFt();
  Status StartPartition(PartitionCheck::Handles handles);
  void TickPartition();
  uint64_t DiscoveredServers() const;
  Status StartNode(const stan::StreamingOptions& streaming);
  void Part(size_t messages);
  void Round();
  void Deliver();
  bool HasQueued() const;
  void Flush();
  void Tick();
  void CheckPhases();
  void CheckNode();
  void SendEcho();
  void LogReady();
  void Stop();

  bool external() const { return !options_.nats_url.empty(); }
  bool IsConnected() const;
  void Dialed(const Event& event);
  template <typename Act>
  void OnEachNats(Act act) const {
    if (between_nodes_) act(*between_nodes_);
    act(nats());
  }
  bool has_nats() const { return broker_ != nullptr || external_ != nullptr; }
  broker::NatsSide& nats() const;
  bool DeliverLocal();

  const Options options_;
  const crypto::Secret environment_key_;
  env::FileSystem& files_;
  env::Entropy& entropy_;
  Logger& nats_log_;
  Logger& log_;
  broker::Secrets* const secrets_;
  int64_t now_ns_ = 0;
  env::FixedClock clock_;  // shows the same, to the store
  store::StoreLimits limits_;
  std::string server_id_;
  std::unique_ptr<sql::SqlStore> sql_;  // With -store SQL; `store_` or `cluster_` borrows it.
  std::unique_ptr<store::Store> store_;
  std::unique_ptr<broker::Broker> broker_;          // or
  std::unique_ptr<broker::ExternalNats> external_;  // with -ns
  // Of a node with -ns: heartbeats do not wait behind what clients send.
  std::unique_ptr<broker::ExternalNats> between_nodes_;
  std::optional<LinkBus> node_bus_;
  broker::ExternalNats* dialing_ = nullptr;
  std::unique_ptr<stan::StreamingServer> streaming_;  // or
  std::unique_ptr<ClusterHost> cluster_;              // with -clustered
  std::unique_ptr<FaultTolerance> ft_;                // with -ft_group
  std::unique_ptr<PartitionCheck> partition_;         // with partitioning
  bool is_open_ = false;
  bool was_connected_ = false;
  bool work_left_ = false;
  bool echo_sent_ = false;
  bool ready_ = false;
  bool stopped_ = false;
  Status failure_;
  std::optional<int> exit_code_;
};

}  // namespace atrest::server
