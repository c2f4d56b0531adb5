// Judges a cluster as a whole. It collects the streams of several nodes, and reports replicas that
// have diverged and copies that the newest metadata makes a node delete. No single node shows that.
// Memory: a few bits for each message, and four bytes while two replicas are compared.
// Ownership: the stores and the nodes are borrowed. Threads: several may call Add at once.
#pragma once

#include <map>
#include <mutex>
#include <string>
#include <vector>

#include "harness/stores/jetstream/cluster_nodes.h"
#include "harness/stores/jetstream/stream_scan.h"
#include "harness/tools/analysis/analysis.h"
#include "harness/tools/analysis/jetstream/removal_evidence.h"
#include "harness/tools/analysis/jetstream/stream_contents.h"

namespace atrest::analysis::jetstream {

class ReplicaComparison {
 public:
  void AddNodes(const stores::jetstream::ClusterNodes& nodes);
  // NODES are those of STORE.
  void Add(const stores::StoreToRead& store, const stores::jetstream::ClusterNodes& nodes,
           const stores::jetstream::StreamFolder& folder,
           const stores::jetstream::StreamFiles& files, const stores::jetstream::StreamScan& scan);
  void Report(const Commands& commands, Analysis& analysis) const;

 private:
  struct Copy {
    const stores::StoreToRead* store = nullptr;
    const stores::jetstream::ClusterNode* node = nullptr;
    stores::jetstream::StreamFolder folder = {};
    stores::jetstream::StreamFiles files = {};  // Only the configuration and the consumers.
    StreamContents contents = {};
    uint64_t digest = 0;  // Of all records. Replicas with the same one need no comparison.
  };

  static CopyView ViewOf(const std::string& name, const Copy& copy);
  static void Read(const Copy& copy, const CopyView::Visitor& visit);

  std::vector<const stores::jetstream::ClusterNode::Metadata*> metadata_;  // The newest first.
  std::mutex mutex_;
  std::map<std::string, std::map<std::string, Copy>> streams_;  // By ACCOUNT/STREAM, then by path.
};

}  // namespace atrest::analysis::jetstream
