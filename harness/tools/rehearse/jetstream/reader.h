// All that clients can get from a JetStream server: each stream of each account message by message,
// those that should be there and those that should not, and where its consumers are. Nothing is
// changed by it: no consumer is made, and a work queue keeps what it has.
// Errors: kIo where the server ends or falls silent; what it refuses is data.
// Threads: one.
#pragma once

#include <cstdint>
#include <set>
#include <string>

#include "harness/tools/rehearse/jetstream/config.h"
#include "harness/tools/rehearse/store_contents.h"
#include "reference/base/status.h"

namespace atrest::rehearse {

// PORT: of a server on this machine. STORED: what should be there. PATIENCE: a factor on how long
// its answers are waited for. SILENT: streams about which no answer would come.
Result<Contents> ReadServer(uint16_t port, const Logins& logins, const Contents& stored,
                            const std::set<std::string>& silent, int patience);

}  // namespace atrest::rehearse
