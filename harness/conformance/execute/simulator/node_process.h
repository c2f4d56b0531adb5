// A process of a simulated node (sim_node.h), from its start to its end: the production node
// (reference/node) on the simulation's disk, network, NATS and clock, with a note of all it does in
// the trace and in the history. For sim_node.cc.
// Ownership: borrows the node, which ends it. Errors: ended() and what follows it.
// Threads: one. An end is noted at once and carried out by the node, when no call is on the way.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>

#include "harness/conformance/execute/simulator/sim_node.h"
#include "reference/base/logger.h"
#include "reference/env/fixed_env.h"
#include "reference/node/cluster_node.h"

namespace atrest::sim {

struct SimNode::Process : node::NodeHost, stan::Bus, NatsReceiver, Logger {
 public:
  explicit Process(SimNode& node);
  ~Process() override;
  Process(const Process&) = delete;
  Process& operator=(const Process&) = delete;

  void Start();
  void Stop() { core_.Stop(); }
  void Receive(const raft::Message& message);
  void OnNats(const stan::Incoming& incoming) override;

  const node::ClusterNode& core() const { return core_; }
  bool ended() const { return core_.ended(); }

  // Bus
  Status Publish(std::string_view subject, std::string_view reply, ByteView payload) override;
  Status Subscribe(uint64_t handle, const std::string& subject) override;
  void Unsubscribe(uint64_t handle) override;

  void Log(LogLevel level, const std::string& text) override;

  // NodeHost
  void Send(const raft::Message& message) override;
  void WakeAt(int64_t at_ns) override;
  void FlushSoon() override;
  bool IsCutOff() const override { return node_.disk_.stopped(); }
  void BeforeRemoval() override { node_.Look(); }
  void OnWrite(const raft::Write& write) override;
  void OnRole(raft::Role role, uint64_t term) override;
  void OnElected(uint64_t term) override;
  void OnServing(uint64_t term) override { node_.Note("leader", term); }
  void OnApply(const raft::LogEntry& entry) override;
  void OnSnapshotMade(const raft::SnapshotMeta& meta, size_t size) override;
  void OnSnapshotStored() override { ++node_.world_.marks.snapshots_taken; }
  void BeforeRestore(ByteView state) override;
  void OnRestored(const raft::SnapshotMeta& meta) override;
  void OnVoter() override { node_.is_installing_ = false; }
  void OnSnapshotReceived(const raft::SnapshotMeta& meta) override;
  void OnInstall(const raft::SnapshotMeta& meta) override;
  void OnInstalled(const raft::SnapshotMeta& meta) override;

 private:
  int64_t now_ns() const { return node_.world_.queue.now_ns(); }
  static node::ClusterNodeOptions OptionsOf(const SimNode& node, uint64_t seed);
  // Calls ACT on the process at AT_NS, if it is still there, and ends the node if that ended it.
  template <typename Act>
  void Later(int64_t at_ns, Act act);
  // Others build on what this process says from now on.
  void NoteCounted();
  void NoteRestored(cluster::Restored::Step step, const raft::SnapshotMeta& meta);
  void UpdateHistory();

  SimNode& node_;
  const uint64_t seed_;
  const uint64_t number_;  // of this start, from 1
  env::SeededEntropy entropy_;
  NatsConnection connection_ = 0;
  node::ClusterNode core_;
};

}  // namespace atrest::sim
