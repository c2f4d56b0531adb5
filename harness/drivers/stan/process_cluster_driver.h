// Several server programs as the nodes of one cluster, started from a target file with a member
// "cluster", and spoken to over the NATS server that stands between them (wire_clients.h).
// Who leads is read from the nodes' logs. A node has applied what the leader has when the indexes
// of its message files (store/CHANNEL/msgs.N.idx) are as long, and its Raft log goes as far. What
// comes to rest in time is waited for, within bounds. A node that ends by itself outside of its
// start is a crash.
// Files: of node "a" in a/store and a/raft, which texts name as they are called in a.
// Errors: as driver.h; kIo where the NATS server does not start.
// Threads: one, which lives as long as the driver (child_process.h).
#pragma once

#include <map>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <tuple>
#include <vector>

#include "harness/drivers/client/endpoint.h"
#include "harness/drivers/database/target_store.h"
#include "harness/drivers/process/temporary_folder.h"
#include "harness/drivers/server/server_nodes.h"
#include "harness/drivers/stan/hub.h"
#include "harness/drivers/stan/wire_clients.h"

namespace atrest::driver {

class ProcessClusterDriver : public ServerNodes {
 public:
  // DIRECTORY: of the nodes; "" for one of our own, removed with the driver. `older` is the program
  // for starts that ask for an older server, or "" if there is none.
  static Result<std::unique_ptr<Driver>> Make(TargetFile target, const std::string& directory,
                                              uint64_t seed, int patience,
                                              const std::string& older = "");
  ~ProcessClusterDriver() override { members_.clear(); }  // before what they use
  ProcessClusterDriver(const ProcessClusterDriver&) = delete;
  ProcessClusterDriver& operator=(const ProcessClusterDriver&) = delete;

  TargetInfo Info() const override;
  bool LostLeaderUnasked() const override { return leaders_lost_ > takeovers_asked_; }
  Result<verdict::Observation> Start(const scenario::Settings& settings,
                                     const std::map<std::string, std::string>& keys) override;
  Result<verdict::Observation> Publish(const scenario::Publish& publish) override;
  Result<verdict::Observation> Overlap(const scenario::Overlap& step) override;
  Result<verdict::Observation> Read(const scenario::Read& read) override;
  Result<verdict::Observation> Act(const scenario::ClientStep& step) override;
  void PrepareFor(const scenario::Scenario& scenario) override;
  Status ShowRows(bool with_files) override;
  Status ChangeRows(const std::string& node, const scenario::Tamper& tamper) override;
  std::string barrier_channel() const override { return WireClients::kBarrierChannel; }

 private:
  ProcessClusterDriver(TargetFile target, TemporaryFolder scratch, const std::string& directory,
                       uint64_t seed, int patience, std::string older);

  Status Make(const scenario::Cluster& cluster) override;
  bool HasAllOf(size_t leader, size_t node) override;
  std::string Progress() override;
  Duration StuckAfter() override;
  void NoteStuck() override { given_up_ = LogsBehind(); }
  bool AskToLead(size_t node) override;
  bool LostBootstrapRace(size_t node) override;
  Status Begin(const Numbers& nodes, const scenario::Settings& settings,
               const std::map<std::string, std::string>& keys) override;
  void Learn(Member& member, verdict::LogLine& line) override;
  verdict::Outcome Told(const Member& member, verdict::Outcome outcome) override;

  // These are in process_cluster_replicas.cc. The last returns nothing if a request fails.
  Readings ReadThrough(size_t node) override;
  bool LeadsAlone(size_t node);
  std::optional<Readings> ReadFromLeader(const std::string& node);

  // Who leads, and how far each log is that is not as far as the leader's; "" where there is none.
  std::string LogsBehind();
  // How far each channel of a node's store has got, in a unit that all nodes share.
  std::map<std::string, uint64_t> StoredIn(size_t node);
  // Waits for a leader, or tells the clients which partitions run.
  void PrepareClients();
  std::string BarrierOf(size_t node) const;
  std::unique_ptr<Member> MakeNode(size_t node, const scenario::Cluster& cluster);
  // What a client's step came to, when the cluster is at rest again.
  verdict::Observation AtRest(WireClients::Answer answer);

  const TargetFile target_;
  const std::string older_;
  const TemporaryFolder scratch_;
  const uint64_t seed_;
  std::vector<std::unique_ptr<SqlStore>> sql_;  // Each node has one, or none has.
  WireClients clients_;
  std::string given_up_;     // the LogsBehind that were waited for in vain since the last start
  size_t leaders_lost_ = 0;  // while they, and most nodes, ran
  size_t takeovers_asked_ = 0;
  std::set<std::string> channels_;  // Those that steps have published or subscribed to.
  std::set<std::tuple<std::string, std::string, std::string>> durables_;  // Channel, client, name.
  Hub hub_;
};

}  // namespace atrest::driver
