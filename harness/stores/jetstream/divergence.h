// Compares the replicas of a stream. A cluster never does: when a defect has removed messages on
// only some nodes, clients get them or not, depending on which node leads.
// Threads: values and pure functions.
#pragma once

#include <cstdint>
#include <optional>
#include <string>

#include "harness/stores/jetstream/sequences.h"
#include "harness/stores/jetstream/stream_log.h"
#include "harness/stores/jetstream/stream_rules.h"

namespace atrest::stores::jetstream {

struct Replica {
  std::string group = {};
  uint64_t last_index = 0;   // Of its Raft log.
  uint64_t last_change = 0;  // As LogTail::last_change.
  uint64_t committed_last = 0;
  Sequences held = {};
};

// HELD are the messages that a node with intact blocks has once it has applied its log. The result
// is empty if the log is incomplete, or if each node removes messages at its own pace.
std::optional<Replica> ReplicaOf(const LogTail& tail, const StreamRules& rules, Sequences held);

// Returns the messages that OTHER lacks, although HOLDER has them after all of OTHER's changes.
Sequences DivergedMessages(const Replica& holder, const Replica& other);

}  // namespace atrest::stores::jetstream
