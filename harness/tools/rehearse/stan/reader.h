// All that new subscribers can get from a streaming server, channel by channel. Where one waits for
// good at a message, the next begins behind it.
// Memory: the payloads of one channel.
// Errors: kIo where the server ends or falls silent; what it refuses is data.
// Threads: one.
#pragma once

#include <cstdint>

#include "harness/drivers/stan/wire_clients.h"
#include "harness/tools/rehearse/store_contents.h"
#include "reference/base/status.h"

namespace atrest::rehearse {

// STORED: what should be there.
Result<Contents> ReadStanServer(driver::WireClients& clients, const Contents& stored);

}  // namespace atrest::rehearse
