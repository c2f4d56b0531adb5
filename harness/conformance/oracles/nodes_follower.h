// Follows a scenario on the nodes of a cluster, and has the checkers of clusters
// (harness/conformance/oracles/cluster) look at the files of all nodes behind the last step:
// whether every node's Raft log and store are sealed, under its own key and with nonces of their
// own, and whether the logs agree. They speak only of what was started with settings that are read
// here, on files that the harness itself did not change.
// Ownership: the driver is borrowed.
// Threads: none shared.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "harness/conformance/execute/run_history.h"
#include "harness/conformance/oracles/model/finding.h"
#include "harness/drivers/server/driver.h"
#include "harness/scenario/known_store.h"
#include "harness/scenario/scenario.h"
#include "harness/scenario/verdict/observation.h"

namespace atrest::judge {

class NodesFollower {
 public:
  NodesFollower(const scenario::Scenario& scenario, driver::Driver& driver);

  // The nodes begin with a golden cluster, which was written with one key and cipher.
  void Adopt(const std::vector<scenario::KnownMessage>& messages);

  // Behind step number INDEX. Nothing before the last one.
  std::vector<oracle::Finding> Observe(size_t index, const std::vector<verdict::Observation>& seen);

 private:
  void Follow(const scenario::Step& step, const std::vector<verdict::Observation>& seen);
  void Start(cluster::NodeHistory& node, const cluster::NodeSettings& settings);
  std::optional<cluster::NodeSettings> SettingsOf(const scenario::Settings& settings) const;
  std::vector<cluster::NodeHistory*> NodesOf(const std::vector<verdict::Observation>& seen);
  std::vector<oracle::Finding> Look();

  const scenario::Scenario& scenario_;
  driver::Driver& driver_;
  cluster::History history_;
  bool is_silent_ = false;
};

}  // namespace atrest::judge
