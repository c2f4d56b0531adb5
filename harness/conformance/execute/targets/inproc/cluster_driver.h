// The target "sim": a cluster of the reference's nodes in this process, on the disks, network and
// clock of harness/conformance/execute/simulator; of one node where nobody asks for more, and then
// a server like any other. What a client does is done by one that is made for the step, or that the
// scenario names; it goes on trying as a client does whose library connects again. What comes to
// rest in time is waited for in virtual time, within bounds, so that a step finds what the one
// before it has brought about on all nodes. A node that ends by itself outside of its start is a
// crash. Texts name a node's files as the node does, relative to its directory. Not for whole runs
// under faults: harness/conformance/execute/simulator/simulation.h. Time and entropy are functions
// of the seed, so a run can be repeated byte for byte.
// Threads: one.
#pragma once

#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "harness/conformance/execute/simulator/event_queue.h"
#include "harness/conformance/execute/simulator/sim_client.h"
#include "harness/conformance/execute/simulator/sim_node.h"
#include "harness/conformance/execute/targets/inproc/node_files.h"
#include "harness/drivers/server/cluster_driver.h"

namespace atrest::driver {

class InprocClusterDriver : public ClusterDriver {
 public:
  explicit InprocClusterDriver(uint64_t seed);
  ~InprocClusterDriver() override;

  TargetInfo Info() const override;
  Result<verdict::Observation> Start(const scenario::Settings& settings,
                                     const std::map<std::string, std::string>& keys) override;
  Result<verdict::Observation> Publish(const scenario::Publish& publish) override;
  Result<verdict::Observation> Read(const scenario::Read& read) override;
  Result<verdict::Observation> Wait(const scenario::Wait& wait) override;
  Result<verdict::Observation> Act(const scenario::ClientStep& step) override;

  env::FileSystem& files() override { return files_; }

 private:
  struct Named {
    std::string client;
    std::string channel;
    size_t seen = 0;  // of History::delivered
  };

  Status Make(const scenario::Cluster& cluster) override;
  std::string root() const override { return kNodesRoot; }
  size_t size() const override { return nodes_.size(); }
  bool IsUp(size_t node) override { return nodes_[node]->is_up(); }
  bool Leads(size_t node) override { return nodes_[node]->IsLeader(); }
  bool HasAllOf(size_t leader, size_t node) override {
    return nodes_[node]->AppliedIndex() == nodes_[leader]->LastIndex();
  }
  bool Await(Duration bound, const std::function<bool()>& done) override;
  Status Begin(const Numbers& nodes, const scenario::Settings& settings,
               const std::map<std::string, std::string>& keys) override;
  Status BeginAgain(size_t node) override;
  Status End(size_t node, const scenario::Kill* kill) override;
  verdict::Outcome StartOf(size_t node) override;
  verdict::Observation SeenOf(size_t node, verdict::Outcome outcome) override;
  bool HasCrashed() override { return !crashes_.empty(); }
  verdict::Observation Seen(verdict::Outcome outcome) override;

  void Post(sim::Site from, const raft::Message& message);
  sim::SimClient& NewClient(const std::string& id);
  bool Connects(const sim::SimClient& client);
  void Leave(sim::SimClient& client);
  bool IsAcked(sim::SimClient& client, const std::string& channel, const std::string& payload);
  verdict::Outcome ActAs(const scenario::Connect& step);
  verdict::Outcome ActAs(const scenario::Disconnect& step);
  verdict::Outcome ActAs(const scenario::Subscribe& step);
  verdict::Outcome ActAs(const scenario::Receive& step);
  template <typename Other>
  verdict::Outcome ActAs(const Other& step);
  std::vector<verdict::Delivery> Since(const Named& subscription, uint64_t max) const;

  uint64_t seed_;
  sim::EventQueue queue_;
  sim::SimTrace trace_;
  sim::SimNetwork network_;
  sim::SimNats nats_;
  cluster::History history_;
  sim::World world_;
  std::vector<std::unique_ptr<sim::SimNode>> nodes_;
  InprocNodeFiles files_;
  std::vector<std::vector<verdict::LogLine>> logs_;  // of each node since the last step
  std::vector<verdict::LogLine> log_;                // of all, in order
  std::map<size_t, std::string> crashes_;            // by node, since the last step
  std::vector<std::unique_ptr<sim::SimClient>> clients_;
  std::map<std::string, sim::SimClient*> named_;
  std::map<std::string, Named> subscriptions_;  // by name
};

}  // namespace atrest::driver
