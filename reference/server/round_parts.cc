#include "reference/server/round_parts.h"

#include <algorithm>

namespace atrest::server {

size_t RoundParts::Next(size_t waiting) const {
  const size_t least = std::max(kMessagesMin, static_cast<size_t>(sync_ns_ / kSyncNsPerMessage));
  const size_t parts = waiting / least;
  return parts < 2 ? 0 : waiting / parts;
}

// Rounds without a sync lie between those with one, so a long one is forgotten slowly.
void RoundParts::Synced(int64_t duration_ns) {
  constexpr int64_t kForgottenShare = 8;
  sync_ns_ = std::max(duration_ns, sync_ns_ - sync_ns_ / kForgottenShare);
}

}  // namespace atrest::server
