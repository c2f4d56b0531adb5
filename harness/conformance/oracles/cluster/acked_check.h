// The checker "acked": no acknowledged message is lost. Lost means that no node holds its bytes, in
// its store or in its Raft log, in clear or under keys that the node was ever given
// (cluster.md 3h). Everything is looked through where something was removed; else what was newly
// acknowledged. Payloads that were acknowledged several times have to be there as often.
// Threads: none shared.
#pragma once

#include <set>
#include <vector>

#include "harness/conformance/oracles/cluster/shared_check.h"

namespace atrest::cluster {

class AckedCheck : public SharedCheck {
 public:
  explicit AckedCheck(ClusterView& view) : SharedCheck("acked", view) {}

 private:
  void OnEntry(size_t node, const LogRecord& record) override;
  void OnStored(size_t node, const std::string& channel, const MessageNow& message) override;
  void JudgeNode(const History& history, size_t node) override;
  void JudgeRest(const History& history) override;
  // Whether something can be missing that was not, or was not acknowledged, when this was asked
  // last: an answer without looking at everything again.
  bool MayMiss();
  bool IsForgotten(const Published& published) const;
  void SayLost(const Published& published);

  // Payloads, by id, that were acknowledged oftener than they are held, and what is missing.
  std::vector<uint64_t> Missing();
  // Without those that a forgotten channel had.
  std::vector<uint64_t> MissingBut(const History& history);

  // Published numbers of what was lost where a node has forgotten the channel. Its snapshot may
  // take the channel from others before it is made again: that is known only when all is quiet.
  std::set<size_t> lost_early_;
  std::vector<bool> is_held_;  // by payload: by a node, if nothing was removed since
  size_t acked_seen_ = 0;
  uint64_t removals_seen_ = 0;
};

}  // namespace atrest::cluster
