// Ends the waits that libnats does not limit. The library never hands out its sockets, so they are
// looked up by their ports among the descriptors of this process.
// Threads: any.
#pragma once

#include <nats/nats.h>

#include <chrono>
#include <cstdint>
#include <functional>

namespace atrest::client {

struct ConnectLimits {
  std::chrono::milliseconds handshake;           // The value of natsOptions_SetTimeout.
  std::chrono::milliseconds after_handshake{0};  // What the call may spend on requests of its own.
};

// Calls `connect`, which opens a connection to `server_port`, and returns NATS_TIMEOUT if the
// server greets the client but does not answer its first PING in time. Before release 3.8, libnats
// spins and allocates memory until the socket ends, so the socket is shut down after the limits.
// To tell their sockets apart, the calls for one port take turns until each has opened its own.
natsStatus ConnectWithin(uint16_t server_port, const ConnectLimits& limits,
                         const std::function<natsStatus()>& connect);

// Makes the connection break if the server accepts no bytes for `limit`. The library's own write
// deadline covers a whole message, so it would also end a large one on a slow link.
// Returns false if the system refuses the limit.
[[nodiscard]] bool LimitStalledWrites(natsConnection* connection, uint16_t server_port,
                                      std::chrono::milliseconds limit);

// Ends the connection without a word to the server. Returns false if it had already ended.
bool CutConnection(natsConnection* connection, uint16_t server_port);

}  // namespace atrest::client
