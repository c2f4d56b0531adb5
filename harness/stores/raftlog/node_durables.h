// The durable subscriptions of a clustered node, from the folder with its raft.log.
// Errors: kCorrupt where log or snapshots are damaged, kInvalid where no key opens some entries.
// Threads: none shared.
#pragma once

#include <map>
#include <string>
#include <vector>

#include "harness/stores/raftlog/node_subscriptions.h"
#include "reference/env/env.h"

namespace atrest::inspect {

using DurablesByChannel = std::map<std::string, std::vector<stores::Subscription>>;

// The node may be running.
Result<DurablesByChannel> ReadNodeDurables(env::FileSystem& files, const std::string& directory,
                                           const std::vector<stores::Secret>& keys);

}  // namespace atrest::inspect
