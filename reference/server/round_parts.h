// Into which parts the messages of a round are cut. A client that has sent all that it may waits
// for answers; when those to a first part go out early, it works while the server does the rest.
// But each part with publishes is synced, so the slower the disk, the larger the parts.
// Threads: a value.
#pragma once

#include <cstddef>
#include <cstdint>

namespace atrest::server {

class RoundParts {
 public:
  // With fewer, the calls to the system for a part cost more than it gains.
  static constexpr size_t kMessagesMin = 192;
  // A part has so many messages that each bears no more than this of its sync.
  static constexpr int64_t kSyncNsPerMessage = 100;

  // How many of WAITING messages are the next part. 0: they are the last, the round itself.
  size_t Next(size_t waiting) const;
  // A part or a round has waited so long for syncs.
  void Synced(int64_t duration_ns);

 private:
  int64_t sync_ns_ = 0;  // the longest of late
};

}  // namespace atrest::server
