// Several nats-servers with JetStream as the nodes of one cluster, with routes between them.
// The node that leads is the one that leads the cluster's metadata, by the nodes' logs or, as
// long as these show no election, by asking the cluster (leader_probe.h). The cluster
// is at rest when each stream and each consumer of every account has a leader and the replicas on
// nodes that run have what it has (cluster_state.h). What never settles is waited for only once.
// A cluster at rest that does not answer a client in time has timed out. In any other cluster, the
// missing answer is what the client observes, and it counts as a disturbance (driver.h).
// To elect a node makes it the leader of the metadata and of each stream and consumer of which it
// has a replica, so that clients read what it has stored.
// Files: of node "a" in a/, as of a single server.
// Errors: as driver.h.
// Threads: one, which lives as long as the driver (child_process.h).
#pragma once

#include <chrono>
#include <functional>
#include <map>
#include <memory>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "harness/drivers/jetstream/clients.h"
#include "harness/drivers/jetstream/cluster_state.h"
#include "harness/drivers/jetstream/leader_probe.h"
#include "harness/drivers/process/reserved_port.h"
#include "harness/drivers/process/temporary_folder.h"
#include "harness/drivers/jetstream/quota.h"
#include "harness/drivers/jetstream/side_clients.h"
#include "harness/drivers/server/server_nodes.h"
#include "harness/scenario/verdict/server_state.h"

namespace atrest::driver {

class JetstreamClusterDriver : public ServerNodes {
 public:
  // As JetstreamDriver::Make.
  static Result<std::unique_ptr<Driver>> Make(TargetFile target, const std::string& older,
                                              const std::string& directory, int patience);
  ~JetstreamClusterDriver() override { members_.clear(); }  // before what they use
  JetstreamClusterDriver(const JetstreamClusterDriver&) = delete;
  JetstreamClusterDriver& operator=(const JetstreamClusterDriver&) = delete;

  TargetInfo Info() const override;
  Result<verdict::Observation> Publish(const scenario::Publish& publish) override;
  Result<verdict::Observation> Overlap(const scenario::Overlap& step) override;
  Result<verdict::Observation> Read(const scenario::Read& read) override;
  Result<verdict::Observation> ActOnStream(const scenario::JetstreamStep& step) override;
  bool CanActSideBySide() const override { return true; }
  // It is in cluster_side_by_side.cc.
  Result<std::vector<verdict::Observation>> ActSideBySide(
      std::span<const ClientAction> steps) override;
  void WatchState() override { is_watching_ = true; }
  // The client port of a node that runs; 0 if none does.
  uint16_t port();
  // Suspends all nodes at once, so that none writes anything more. The next step must be Kill.
  void Freeze();

 private:
  JetstreamClusterDriver(TargetFile target, const std::string& older, TemporaryFolder scratch,
                         const std::string& directory, int patience);

  Status Make(const scenario::Cluster& cluster) override;
  bool Leads(size_t node) override;
  bool HasAllOf(size_t leader, size_t node) override;
  void Refresh() override;
  std::string Progress() override;
  void NoteStuck() override;
  bool Await(Duration bound, const std::function<bool()>& done) override;
  bool AskToLead(size_t node) override;
  verdict::Outcome Elect(size_t node) override;
  Status BeginAgain(size_t node) override;
  Status Begin(const Numbers& nodes, const scenario::Settings& settings,
               const std::map<std::string, std::string>& keys) override;
  void Learn(Member& member, verdict::LogLine& line) override;
  verdict::Outcome Told(const Member& member, verdict::Outcome outcome) override;

  // These are in cluster_replicas.cc.
  Readings ReadThrough(size_t node) override;
  // Asks the leaders of all groups to hand over to the node, and waits briefly for that.
  void HandGroupsTo(const std::string& node);
  // Fills in the reading or its error, if the last poll shows that its node leads.
  void ReadReplica(verdict::ReplicaReading& reading);
  // Adds what each replica reports, after a bounded wait for them to agree.
  void AddReplicaNumbers(verdict::StreamReading& reading);

  // These are in cluster_topology.cc.
  verdict::Observation ChangeTopology(const std::string& stream, std::string peer, bool is_move);
  Status AskForChange(const std::string& stream, const std::string& peer, bool is_move);
  // Says which group that `before` had on the peer is not complete without it yet; "" if none.
  std::string WhyNotReplaced(const ClusterState& before, const std::string& stream,
                             const std::string& peer);

  // What makes NODE one of the cluster, in its configuration.
  std::string RoutesOf(size_t node);
  std::string MonitoringOf(size_t node);
  // The number of nodes that run and have room on their disks.
  size_t NodesAtWork();
  bool AllRun() { return NodesAtWork() == size(); }
  void ProbeLeader();
  // The node that clients and polls connect to; null if none runs.
  Member* FirstRunning();
  // What keeps the running ones among NODES from being at rest, by the last poll.
  std::set<std::string> Unsettled(const Numbers& nodes);
  std::set<std::string> Unsettled();
  // Waits until the cluster is at rest, but not again for what was given up. Returns whether it is.
  bool Settle();
  // Waits briefly for a leader of a stream or a consumer to hand over.
  void AwaitOtherLeadersThan(const ClusterState& before);
  // Repeats a request while a new leader has not heard of all nodes.
  void AwaitPlacement(const std::function<bool()>& is_placed);
  void NoteAnswer(const JetstreamClients::Answer& answer);
  void RestartFollowers();
  void RestartUnlessOneLeads();
  verdict::Observation MoveMetadataLeader();
  // Reloads every node that runs, or for null fetches its monitoring data.
  Result<verdict::Observation> ActOnEachServer(const scenario::Reload* reload);
  // A client's step when somebody leads, and what it came to when the cluster is at rest again.
  template <typename Step>
  verdict::Observation AtRest(const Step& step);
  template <typename Step>
  verdict::Observation AtRestOfAccount(const Step& step);
  std::vector<verdict::Observation> AllAtRest(std::span<const ClientAction> steps);

  const TargetFile target_;
  const TargetFile older_;
  const TemporaryFolder scratch_;
  JetstreamClients clients_;
  SideClients side_clients_;
  ClusterPoller poller_;
  LeaderProbe leader_probe_;
  QuotaDemand demand_;
  bool is_watching_ = false;
  bool logs_elections_ = false;
  bool is_in_client_step_ = false;  // Only the account of that step is then polled.
  std::chrono::steady_clock::time_point next_probe_ = std::chrono::steady_clock::time_point::max();
  ClusterState state_;              // by the last poll
  std::set<std::string> given_up_;  // what did not settle in time since the last start
  // The streams and consumers that steps have created. For a stream, the second name is empty.
  std::set<std::pair<std::string, std::string>> created_;
  std::set<std::pair<std::string, std::string>> leaderless_;  // Those that no node could read.
  std::chrono::steady_clock::time_point polled_at_;
  std::map<size_t, std::chrono::steady_clock::time_point> started_at_;
  std::vector<ReservedPort> routes_;  // of each node the port that others connect to
  std::map<size_t, ReservedPort> monitors_;  // The monitoring ports that RoutesOf has opened.
  const std::string route_password_;  // keeps the nodes of other clusters out
};

}  // namespace atrest::driver
