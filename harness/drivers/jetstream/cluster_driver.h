// Several nats-servers with JetStream as the nodes of one cluster, with routes between them.
// The node that leads is the one that leads the cluster's metadata, by the nodes' logs. The cluster
// is at rest when each stream and each consumer has a leader and the replicas on nodes that run
// have what it has. That is asked of the servers; what never comes to it is waited for once.
// Files: of node "a" in a/, as of a single server.
// Errors: as driver.h.
// Threads: one, which lives as long as the driver (child_process.h).
#pragma once

#include <map>
#include <memory>
#include <set>
#include <string>
#include <vector>

#include "harness/drivers/jetstream/clients.h"
#include "harness/drivers/process/reserved_port.h"
#include "harness/drivers/process/temporary_folder.h"
#include "harness/drivers/server/server_nodes.h"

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
  Result<verdict::Observation> Read(const scenario::Read& read) override;
  Result<verdict::Observation> ActOnStream(const scenario::JetstreamStep& step) override;

 private:
  // Where the replicas of streams and consumers are.
  struct Look {
    bool is_answered = false;          // somebody knows of them
    std::set<std::string> leaderless;  // streams, and STREAM.CONSUMER
    std::set<std::string> behind;      // nodes that have not all of it
    std::string text;
  };

  JetstreamClusterDriver(TargetFile target, const std::string& older, TemporaryFolder scratch,
                         const std::string& directory, int patience);

  Status Make(const scenario::Cluster& cluster) override;
  bool HasAllOf(size_t leader, size_t node) override;
  std::string Progress() override;
  Status Begin(const Numbers& nodes, const scenario::Settings& settings,
               const std::map<std::string, std::string>& keys) override;
  void Learn(Member& member, verdict::LogLine& line) override;
  verdict::Outcome Told(const Member& member, verdict::Outcome outcome) override;

  // What makes NODE one of the cluster, in its configuration.
  std::string RoutesOf(size_t node);
  bool AllRun();
  // Has CLIENTS speak to a node that runs; false if there is none.
  bool Reach(JetstreamClients& clients);
  Look LookAround();
  // Adds GROUP, the "cluster" of a stream's or consumer's description, called NAME.
  static void Add(const std::string& name, const nlohmann::json& group, Look& look);
  // Waits until the cluster is at rest, but not again for what got no leader.
  void Settle();
  // A client's step when somebody leads, and what it came to when the cluster is at rest again.
  template <typename Step>
  verdict::Observation AtRest(const Step& step);

  const TargetFile target_;
  const TargetFile older_;
  const TemporaryFolder scratch_;
  JetstreamClients clients_;
  JetstreamClients looker_;           // waits for no answer long
  std::set<std::string> given_up_;    // what got no leader in time since the last start
  std::vector<ReservedPort> routes_;  // of each node the port that others connect to
  const std::string route_password_;  // keeps the nodes of other clusters out
};

}  // namespace atrest::driver
