#include "harness/tools/analysis/stan/cluster_findings.h"

#include <algorithm>

#include "harness/base/text.h"

namespace atrest::analysis {
namespace {

bool IsLocked(const stores::NodeState& node) {
  return node.locked > 0 && node.locked == node.encrypted;
}

// Every acknowledged entry is in the logs of a majority, so any half of the logs includes one.
void CheckQuorum(const stores::ClusterHistory& history, Findings& findings) {
  const auto intact = static_cast<size_t>(std::ranges::count_if(
      history.nodes, [](const stores::NodeState& it) { return WhatIsWrongWithLog(it).empty(); }));
  const size_t members = history.members.size();
  if (intact > 0 && 2 * intact >= members) return;
  const std::string share = intact == 0 ? "No Raft directory is intact"
                                        : "Only " + std::to_string(intact) + " of the " +
                                              std::to_string(members) +
                                              " nodes' Raft directories are given and intact";
  findings.push_back(
      {.id = "too-few-raft-logs",
       .cause = share + ", so the newest messages and subscription positions may be missing. A "
                        "durable subscription may receive messages again.",
       .advice = "If other nodes still have their stores or Raft directories, name them too."});
}

}  // namespace

std::string WhatIsWrongWithLog(const stores::NodeState& node) {
  if (!node.damage.empty()) return "is damaged (" + node.damage.front() + ")";
  if (node.is_empty) return "is missing or empty";
  if (node.has_only_snapshot) return "has a snapshot, but its raft.log is missing or empty";
  // A wiped node that is started with -cluster_peers writes this entry itself (cluster.md 1.4).
  if (node.last_index <= 1) return "has nothing from the cluster yet";
  if (IsLocked(node)) return "is encrypted, and no given key decrypts it";
  if (node.locked + node.invalid == 0) return "";
  return "has " + Counted(node.locked + node.invalid, "entry", "entries") +
         " that cannot be decrypted or decoded";
}

Findings StanClusterFindings(const stores::ClusterHistory& history,
                             const std::map<std::string, uint64_t>& stored) {
  if (history.last_index == 0) {
    return {{.id = "raft-logs-lost",
             .effect = Effect::kMissing,
             .cause = "No Raft log is left, so the durable subscriptions are lost, and so is any "
                      "message that had not reached the given stores. Each subscription starts "
                      "again at the position that its client asks for.",
             .advice = "If any node still has its store or Raft directory, name it too."}};
  }
  Findings findings;
  if (history.missing_entries > 0) {
    findings.push_back(
        {.id = "raft-entries-lost",
         .effect = Effect::kMissing,
         .cause = "No log has " + Counted(history.missing_entries, "Raft entry", "Raft entries") +
                  " in a readable form. Durable subscriptions may be missing, or may receive "
                  "acknowledged messages again.",
         .advice = std::ranges::any_of(history.nodes, IsLocked)
                       ? "Add each node's key with --key-file."
                       : ""});
  }
  CheckQuorum(history, findings);
  for (const auto& [name, last] : stored) {
    const auto logged = history.channels.find(name);
    if (last <= (logged == history.channels.end() ? 0 : logged->second.last)) continue;
    findings.push_back({.id = "raft-log-behind-store",
                        .effect = Effect::kMissing,
                        .stream = name,
                        .cause = "A store has messages that no Raft log knows. They are kept, but "
                                 "durable subscriptions may be missing or have older positions."});
  }
  return findings;
}

}  // namespace atrest::analysis
