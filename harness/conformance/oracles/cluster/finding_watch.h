// Looks for what named_finding.h names, once for each name and node. A Checker only in that it
// looks when checkers do: it has no violations.
// Threads: none shared.
#pragma once

#include <set>
#include <string>
#include <utility>
#include <vector>

#include "harness/conformance/oracles/cluster/named_finding.h"
#include "harness/conformance/oracles/cluster/shared_check.h"

namespace atrest::cluster {

class FindingWatch : public SharedCheck {
 public:
  explicit FindingWatch(ClusterView& view) : SharedCheck("findings", view) {}

  const std::vector<NamedFinding>& findings() const { return findings_; }

 private:
  void JudgeNode(const History& history, size_t node) override;
  void JudgeRest(const History& history) override;

  void Find(const char* name, size_t node, std::string evidence);
  bool IsFound(const char* name, size_t node) const { return found_.contains({name, node}); }
  void FindPlainLog(const History& history, size_t node);
  void FindUnencrypted(const History& history, size_t node);
  void FindForged(const History& history, size_t node);
  void FindResidue(const History& history, size_t node);
  void FindDoubled(size_t node);
  void FindMixedKeys(size_t node);
  void FindForgotten(const History& history, size_t node);
  // Where PAYLOAD was taken for a message; "" if nowhere.
  std::string AcceptedWhere(const History& history, const std::string& channel,
                            const MessageNow& message);

  std::set<std::pair<std::string, size_t>> found_;
  std::vector<NamedFinding> findings_;
};

}  // namespace atrest::cluster
