// Collects the removals that can be undone, while `inspect` analyses a JetStream store. Of the
// replicas of a stream, it takes the one that has the most to give back.
// Threads: several may call Observe at once.
#pragma once

#include <map>
#include <mutex>
#include <optional>
#include <string>
#include <vector>

#include "harness/stores/format.h"
#include "harness/stores/jetstream/recovery.h"
#include "harness/tools/analysis/commands.h"
#include "harness/tools/common/removal.h"

namespace atrest::tasks {

class RemovalList {
 public:
  // Unless it LISTS_ALL, it leaves out what acknowledgements and rollups have removed.
  explicit RemovalList(bool lists_all) : lists_all_(lists_all) {}

  void Observe(const stores::StoreToRead& store, const stores::jetstream::StreamFolder& folder,
               const stores::jetstream::StreamFiles& files,
               const stores::jetstream::StreamScan& scan);
  std::vector<rescue::ListedRemoval> Take(const analysis::Commands& commands);

 private:
  const bool lists_all_;
  std::mutex mutex_;
  // By the name of the stream, and then by its folder.
  std::map<std::string, std::map<std::string, std::vector<rescue::Removal>>> streams_;
  std::optional<bool> has_raft_groups_;
};

}  // namespace atrest::tasks
