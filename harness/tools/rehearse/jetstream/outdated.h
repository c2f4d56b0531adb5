// What a node of a cluster still has only because it is behind. The cluster has deleted or removed
// it, so a rehearsal must not expect it. The merge of `rescue` decides what that is.
// Errors: those of reading files. Threads: none shared.
#pragma once

#include <map>
#include <memory>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "harness/stores/format.h"
#include "harness/stores/jetstream/sequences.h"

namespace atrest::rehearse {

// A stream is named as within the store of its node.
struct Outdated {
  std::set<std::string> streams = {};
  std::set<std::pair<std::string, std::string>> consumers = {};  // With the name of the consumer.
  std::map<std::string, stores::jetstream::Sequences> messages = {};
  // The messages of a queue that another node has removed as acknowledged. Each node does that at
  // its own pace, so these may be served or not.
  std::map<std::string, stores::jetstream::Sequences> acknowledged = {};
};

// Returns what is outdated in each of the STORES of a cluster's nodes.
Result<std::map<std::string, Outdated>> FindOutdated(const std::vector<std::string>& stores,
                                                     const stores::NamedKeys& keys,
                                                     const stores::Workers& workers);

// Returns a view of STORE without what is OUTDATED. Both are borrowed.
std::unique_ptr<stores::Store> WithoutOutdated(stores::Store& store, const Outdated& outdated);

}  // namespace atrest::rehearse
