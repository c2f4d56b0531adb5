// A server that is a node of a cluster: the node that the simulator drives, too (reference/node),
// on a real disk and clock, with its peers behind NATS (reference/transport).
// Specification: cluster.md, raft-transport.md, options.md 1.2.
// Ownership: borrows files, entropy, buses and logger.
// Errors: end(). Threads: one. Time comes in with each call, as in machine.h.
#pragma once

#include <cstdint>
#include <memory>
#include <optional>
#include <string>

#include "reference/base/logger.h"
#include "reference/crypto/secret.h"
#include "reference/env/env.h"
#include "reference/env/fixed_env.h"
#include "reference/monitor/state.h"
#include "reference/node/cluster_node.h"
#include "reference/node/node_host.h"
#include "reference/options/options.h"
#include "reference/server/held_log.h"
#include "reference/sql/sql_store.h"
#include "reference/stan/bus.h"
#include "reference/stan/streaming_options.h"
#include "reference/transport/bootstrap_watch.h"
#include "reference/transport/raft_transport.h"

namespace atrest::server {

class ClusterHost : private node::NodeHost, private transport::Participant {
 public:
  // May be the same one.
  struct Buses {
    stan::Bus& clients;
    stan::Bus& nodes;
  };

  // STREAMING: how clients are served. SQL_STORE is borrowed; null means a file store.
  ClusterHost(const Options& options, crypto::Secret environment_key,
              const stan::StreamingOptions& streaming, env::FileSystem& files,
              env::Entropy& entropy, const Buses& buses, Logger& log, sql::SqlStore* sql_store);
  ~ClusterHost() override;

  void Start(int64_t now_ns);
  void OnMessage(int64_t now_ns, const stan::Incoming& incoming);
  // What was gathered is acted on.
  bool HasQueued() const { return wants_flush_ && !end_; }
  void Flush(int64_t now_ns);
  void Tick(int64_t now_ns);
  std::optional<int64_t> NextDeadlineNs() const;
  // The connection to the NATS server is new, and what was on its way is lost.
  void OnReconnected(int64_t now_ns);
  void Stop(int64_t now_ns);

  // How the node has ended by itself.
  struct End {
    int exit_code = 0;
    std::string text;
  };
  const std::optional<End>& end() const { return end_; }
  // Adds what monitoring shows of nodes.
  void Describe(monitor::State& state) const;
  // Whether it is up and in its cluster.
  bool has_started() const { return has_started_ && node_->is_member(); }
  // Null until Start.
  const node::ClusterNode* node() const { return node_.get(); }

 private:
  void Send(const raft::Message& message) override;
  void WakeAt(int64_t at_ns) override { wake_ns_ = at_ns; }
  void FlushSoon() override { wants_flush_ = true; }
  void OnRole(raft::Role role, uint64_t term) override;
  bool CanReceive() const override { return node_ != nullptr && node_->raft() != nullptr; }
  void Receive(const raft::Message& message) override;
  void CallElection() override;

  void SetTime(int64_t now_ns);
  std::string NodeId();
  node::ClusterNodeOptions NodeOptions(const std::string& id);
  void LogIdentity();
  // With -cluster_raft_logging. Of all that the real server's Raft library says, its roles.
  void LogRole(raft::Role role, uint64_t term);
  // After each call of the node.
  void Look();
  void AwaitSubscriptions();
  void ReleaseLog();

  const Options& options_;
  const crypto::Secret environment_key_;
  const stan::StreamingOptions streaming_;
  env::FileSystem& files_;
  env::Entropy& entropy_;
  const Buses buses_;
  HeldLog log_;
  sql::SqlStore* const sql_store_;
  int64_t now_ns_ = 0;
  env::FixedClock clock_;
  std::unique_ptr<transport::RaftTransport> transport_;
  std::unique_ptr<transport::BootstrapWatch> watch_;  // with -cluster_bootstrap
  std::unique_ptr<node::ClusterNode> node_;
  bool has_started_ = false;
  std::optional<int64_t> wake_ns_;
  std::unique_ptr<transport::Inboxes> echoes_;
  transport::Inboxes::Id echo_ = 0;  // of what is sent behind the subscriptions of a new leader
  int64_t echo_deadline_ns_ = INT64_MAX;
  bool wants_flush_ = false;
  std::optional<End> end_;
};

}  // namespace atrest::server
