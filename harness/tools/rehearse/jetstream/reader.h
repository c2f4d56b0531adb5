// Reads all that clients can get from a JetStream server: the messages of each stream, those that
// should be there and those that should not, and the positions of its consumers. No message is
// acknowledged, so work queues and interest streams keep what they have.
// Errors: kIo if the connection ends. What the server refuses or leaves unanswered is data.
// Threads: an account with many streams is read by several workers, each with its own connections.
#pragma once

#include <cstdint>
#include <set>
#include <string>

#include "harness/tools/rehearse/jetstream/config.h"
#include "harness/tools/rehearse/jetstream/sources.h"
#include "harness/tools/rehearse/plan.h"
#include "reference/base/status.h"

namespace atrest::rehearse {

struct JetstreamServer {
  uint16_t port = 0;  // On the loopback interface.
  const Logins& logins;
  const CopyingStreams& copying;
  int patience = 1;  // A factor on how long its answers are waited for.
  stores::Workers workers = {};
};

// STORED is what should be there. LEADERLESS names streams about which no answer would come.
Result<Contents> ReadServer(const JetstreamServer& server, const Contents& stored,
                            const std::set<std::string>& leaderless, const Progress& progress);

}  // namespace atrest::rehearse
