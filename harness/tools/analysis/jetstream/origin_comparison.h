// Compares each mirror and source with its origin, if the store has both. One that has copied more
// than its origin has now skips the origin's next messages. The finding is placed at the origin.
// Also reports the sourcing streams that copy messages a second time.
// Ownership: everything is borrowed. Threads: several may call Add at once.
#pragma once

#include <cstdint>
#include <map>
#include <mutex>
#include <set>
#include <string>
#include <vector>

#include "harness/stores/jetstream/cluster_nodes.h"
#include "harness/stores/jetstream/origins.h"
#include "harness/tools/analysis/analysis.h"
#include "harness/tools/analysis/jetstream/node_servers.h"
#include "harness/tools/analysis/jetstream/repeated_copies.h"
#include "harness/tools/analysis/jetstream/stream_case.h"

namespace atrest::analysis::jetstream {

// What the comparison keeps of one stream's folder.
struct LinkedCopy {
  const stores::jetstream::StreamFolder* folder = nullptr;
  std::string created = {};
  uint64_t last = 0;
  int64_t first_ns = 0;  // The time of its first message; 0 if it has none.
  uint64_t replicas = 1;
  bool is_sealed = false;
  bool is_readable = false;   // Its configuration and all its blocks were decrypted.
  bool is_converted = false;  // A single server encrypts it, or changes its key or cipher.
  std::vector<stores::jetstream::Origin> origins = {};
  std::vector<ForgetfulSource> forgetful_sources = {};
};

class OriginComparison {
 public:
  OriginComparison(const stores::StoreToRead& store,
                   const std::vector<stores::jetstream::StreamFolder>& folders,
                   const stores::jetstream::ClusterNodes& nodes, const NodeServers& servers);

  // FOLDER is one of the constructor's folders.
  void Add(const stores::jetstream::StreamFolder& folder,
           const stores::jetstream::StreamFiles& files, const stores::jetstream::StreamScan& scan);
  // Adds the findings to ANALYSIS, which must have the outcomes of the streams.
  void Report(const Question& question, const std::vector<Releases>& ranges, Analysis& analysis);

 private:
  const stores::StoreToRead& store_;
  const stores::jetstream::ClusterNodes& nodes_;
  const NodeServers& servers_;
  std::set<std::string> names_;  // Of all streams, without their accounts.
  std::mutex mutex_;
  std::map<std::string, LinkedCopy> copies_;  // By StreamFolder::shown.
};

}  // namespace atrest::analysis::jetstream
