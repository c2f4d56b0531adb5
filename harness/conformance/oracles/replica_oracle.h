// Judges the step check_replicas. Through every node and at every start, a cluster must serve each
// acknowledged message unchanged and in order, nothing that was not published, and each consumer's
// position. All nodes must also agree on the messages whose publish got no answer.
// In the hardening suite, a node with damaged files may be unavailable instead.
// Ownership: the scenario is borrowed.
// Errors: what cannot be judged is named by WhyUndecided().
// Threads: one.
#pragma once

#include <optional>
#include <set>
#include <string>
#include <vector>

#include "harness/conformance/oracles/model/finding.h"
#include "harness/conformance/oracles/replica_ledger.h"

namespace atrest::judge {

// The symptom of the one kind of finding that rests on a time limit begins with this.
inline constexpr char kReplicaUnavailable[] = "unavailable";

bool ChecksReplicas(const scenario::Scenario& scenario);

class ReplicaOracle {
 public:
  explicit ReplicaOracle(const scenario::Scenario& scenario);

  // Takes every step that was completed.
  std::optional<oracle::Finding> Observe(const scenario::Step& step,
                                         const std::vector<verdict::Observation>& seen);
  // Why the scenario must not pass if it ends now; empty if it may.
  std::string WhyUndecided() const;

 private:
  // Returns the gravest failure among the readings of one start.
  std::optional<oracle::Finding> JudgeStart(const std::vector<verdict::ReplicaReading>& readings,
                                            size_t start) const;
  bool IsComplete(const std::vector<verdict::ReplicaReading>& readings) const;

  const scenario::Scenario& scenario_;
  const uint64_t nodes_;
  ReplicaLedger ledger_;
  std::set<std::string> armed_;    // The nodes with an interrupt that no step has ended.
  std::set<std::string> damaged_;  // The nodes that may be unavailable.
  std::string why_inconclusive_;
};

}  // namespace atrest::judge
