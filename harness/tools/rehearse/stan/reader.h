// Reads all that new subscribers can get from a NATS Streaming server, several channels at a time.
// If a subscription stalls at a message, the next one begins after that message.
// Memory: the digests only, and a bounded number of bytes on their way.
// Errors: kIo if the server ends or falls silent; what it refuses is data.
// Threads: one.
#pragma once

#include <cstdint>
#include <string>

#include "harness/tools/rehearse/login.h"
#include "harness/tools/rehearse/plan.h"
#include "reference/base/status.h"

namespace atrest::rehearse {

struct StanServer {
  uint16_t port = 0;  // On the loopback interface.
  Login login;
  std::string cluster_id;
  int patience = 1;  // A factor on how long its answers are waited for.
  // How many messages may be on their way at once, so that they stay within its max_pending.
  uint64_t in_flight_max = 1;
};

// STORED is what should be there.
Result<Contents> ReadStanServer(const StanServer& server, const Contents& stored,
                                const Progress& progress);

}  // namespace atrest::rehearse
