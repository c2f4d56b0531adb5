// Follows a scenario on a JetStream server with the disk oracle of its format
// (harness/conformance/oracles/disk/jetstream/truth.h): tells it what each step did, and has it
// look at the files behind every step. Silent from the start of a single node of a cluster on that
// does not encrypt: that node has in clear what the others encrypt.
// Ownership: scenario and driver are borrowed.
// Threads: none shared.
#pragma once

#include <optional>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "harness/conformance/oracles/disk/jetstream/truth.h"
#include "harness/conformance/oracles/disk_tree.h"
#include "harness/conformance/oracles/jetstream/history_follower.h"
#include "harness/drivers/server/driver.h"
#include "harness/scenario/scenario.h"
#include "harness/scenario/verdict/observation.h"
#include "reference/base/status.h"

namespace atrest::judge {

class JetstreamFollower {
 public:
  JetstreamFollower(const scenario::Scenario& scenario, driver::Driver& driver);

  // What is wrong on disk after this step, and was not said before.
  Result<disktruth::Findings> Observe(const scenario::Step& step, const verdict::Observation& seen);

  // Knows the secrets so far, for the search of recorded writes. It is null once this is silent.
  const disktruth::ClearWatch* watch() const { return truth_ ? &truth_->watch() : nullptr; }

 private:
  disktruth::JetstreamMode ModeOf(const scenario::Settings& settings) const;
  void FollowStart(const scenario::Step& step, const scenario::Settings& settings,
                   const verdict::Observation& seen);
  void Follow(const scenario::Step& step, const verdict::Observation& seen);
  void FollowTexts(const scenario::Action& action);
  void FollowConsumers(const scenario::JetstreamStep& step, const verdict::Outcome& outcome);
  bool IsExempt(const disktruth::Finding& finding) const;

  const scenario::Scenario& scenario_;
  const bool knows_layout_;
  std::optional<disktruth::JetstreamTruth> truth_;  // none once it has to be silent
  DiskTree tree_;
  HistoryFollower history_follower_;
  std::string account_ = scenario::kGlobalAccount;
  std::set<std::pair<std::string, std::string>> memory_streams_;  // By account and name.
  // While a cluster without a key is restarted node by node with one, the nodes that have it.
  std::optional<std::set<std::string>> nodes_with_key_;
  bool is_interrupted_ = false;  // An interrupt is armed, or has come in this run.
  bool is_running_ = false;
  bool knows_consumers_ = true;
};

}  // namespace atrest::judge
