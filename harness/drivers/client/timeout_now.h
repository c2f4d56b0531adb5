// Raft's request TimeoutNow, as nodes of NATS Streaming send it to each other: the node begins an
// election, which the others grant although they have a leader.
// Errors: false where it could not be sent. Threads: one.
#pragma once

#include <chrono>
#include <cstdint>
#include <string>

namespace atrest::driver {

// NATS_PORT: of the server between the nodes, on this machine. LIMIT: for each answer.
bool SendTimeoutNow(uint16_t nats_port, const std::string& cluster, const std::string& node,
                    std::chrono::milliseconds limit);

}  // namespace atrest::driver
