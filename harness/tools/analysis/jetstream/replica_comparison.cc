#include "harness/tools/analysis/jetstream/replica_comparison.h"

#include <utility>

#include "harness/stores/jetstream/cluster_nodes.h"
#include "harness/stores/jetstream/recovery.h"
#include "harness/tools/analysis/jetstream/cluster_findings.h"
#include "harness/tools/analysis/releases.h"

namespace atrest::analysis::jetstream {

namespace js = stores::jetstream;

void ReplicaComparison::Add(const js::StreamFolder& folder, const js::StreamFiles& files,
                            const js::StreamScan& scan) {
  // Damage has its own findings.
  if (scan.log.tail.group == nullptr || !scan.damage.empty() || !scan.missing.empty()) return;
  const bool is_of_2_9 = !files.block_indexes.empty() && !files.has_index_file;
  const Release release = is_of_2_9 ? release::Series(9).last : release::kKnownReleases.last;
  const js::Recovery recovery = Recover(files, scan, {release});
  // Removed messages that return have their own finding too.
  auto replica = ReplicaOf(scan.log.tail, scan.rules, recovery.Held().Without(recovery.returned));
  if (!replica) return;
  const std::lock_guard lock(mutex_);
  replicas_[js::QualifiedName(folder.account, folder.stream)].push_back(std::move(*replica));
}

void ReplicaComparison::Report(Findings& findings) const {
  for (const auto& [name, replicas] : replicas_) {
    js::Sequences diverged;
    for (const js::Replica& holder : replicas) {
      for (const js::Replica& other : replicas) {
        const js::Sequences more = DivergedMessages(holder, other);
        diverged = js::Sequences::UnionOf({&diverged, &more});
      }
    }
    if (diverged.empty()) continue;
    Finding& finding = findings.emplace_back(Finding{"replicas-differ", Effect::kUnpredictable});
    finding.stream = name;
    finding.messages = diverged.size();
    finding.cause = "Only some replicas have the messages from sequence " +
                    std::to_string(diverged.first()) + " to " + std::to_string(diverged.last()) +
                    ", and not because one is behind. A cluster does not repair that, so what "
                    "clients get depends on which node leads. " +
                    kGapSpreads;
    finding.advice =
        "Back up all nodes, and export the stream from each to see which one is right. Make that "
        "node the leader before you stop or replace any node. Then reduce the stream to one "
        "replica and raise the number again.";
  }
}

}  // namespace atrest::analysis::jetstream
