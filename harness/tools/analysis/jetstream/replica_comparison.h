// Collects the replicas of streams from the analyses of several nodes, and reports those that have
// diverged. No single node shows that.
// Memory: two bits for each message. Threads: several may call Add at once.
#pragma once

#include <map>
#include <mutex>
#include <string>
#include <vector>

#include "harness/stores/jetstream/divergence.h"
#include "harness/stores/jetstream/stream_scan.h"
#include "harness/tools/analysis/finding.h"

namespace atrest::analysis::jetstream {

class ReplicaComparison {
 public:
  void Add(const stores::jetstream::StreamFolder& folder,
           const stores::jetstream::StreamFiles& files, const stores::jetstream::StreamScan& scan);
  void Report(Findings& findings) const;

 private:
  std::mutex mutex_;
  std::map<std::string, std::vector<stores::jetstream::Replica>> replicas_;  // By ACCOUNT/STREAM.
};

}  // namespace atrest::analysis::jetstream
