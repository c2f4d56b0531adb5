// How a connection of libnats reaches a server: through a tunnel that adds the TLS and the login of
// the endpoint (access.h), or directly if it is a server under test that needs neither.
// Ownership: the route must outlive the connection. If no route exists when a worker is forked
// (jobs.h), libnats is closed first, and opens again with its next use.
// Errors: refusals as in access.h. Other failures of a server under test have the words of libnats.
// Threads: one.
#pragma once

#include <nats/nats.h>

#include <memory>
#include <string>

#include "harness/drivers/client/tls_tunnel.h"

namespace atrest::client {

class LibraryRoute {
 public:
  LibraryRoute();
  ~LibraryRoute();
  LibraryRoute(const LibraryRoute&) = delete;
  LibraryRoute& operator=(const LibraryRoute&) = delete;

  // Also makes `options` close the connection if the server denies a permission.
  Status Open(const Endpoint& server, Duration wait_max, natsOptions* options);
  // Where libnats must connect.
  std::string url() const;
  uint16_t port() const { return tunnel_ ? tunnel_->port() : server_.port; }
  // Fails if the result of connecting is due to a refusal, and names the cause.
  Status Diagnose(natsStatus connected) const;
  // Returns once the tunnel has closed its connection to the server.
  void Close() { tunnel_.reset(); }

 private:
  Endpoint server_;
  std::unique_ptr<TlsTunnel> tunnel_;
};

}  // namespace atrest::client
