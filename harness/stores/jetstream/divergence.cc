#include "harness/stores/jetstream/divergence.h"

#include <algorithm>
#include <utility>

namespace atrest::stores::jetstream {

std::optional<Replica> ReplicaOf(const LogTail& tail, const StreamRules& rules, Sequences held) {
  const bool is_complete = tail.group != nullptr && tail.log.loss.empty() &&
                           tail.log.unknown.empty() && !tail.log.is_locked && !tail.missing;
  if (!is_complete || rules.retention != Retention::kLimits || rules.max_age_ns > 0 ||
      rules.allows_ttl) {
    return std::nullopt;
  }
  return Replica{tail.group->folder.name, tail.log.last_index, tail.last_change,
                 tail.committed_last, std::move(held)};
}

Sequences DivergedMessages(const Replica& holder, const Replica& other) {
  if (holder.group != other.group || holder.last_index < other.last_change) return {};
  const uint64_t last = std::min(holder.committed_last, other.committed_last);
  return holder.held.Within({0, last}).Without(other.held);
}

}  // namespace atrest::stores::jetstream
