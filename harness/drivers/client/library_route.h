// How a connection of libnats reaches a server under test: directly, or through a tunnel that adds
// the TLS and the login that are entered under the server's port (access.h).
// Ownership: the route must outlive the connection.
// Errors: refusals as in access.h. libnats reports all other failures in its own words.
// Threads: one.
#pragma once

#include <nats/nats.h>

#include <memory>
#include <string>

#include "harness/drivers/client/tls_tunnel.h"

namespace atrest::client {

class LibraryRoute {
 public:
  // Also makes `options` report the permissions that the server denies.
  Status Open(const std::string& host, uint16_t port, Duration wait_max, natsOptions* options);
  // Where libnats must connect.
  std::string url() const;
  uint16_t port() const { return tunnel_ ? tunnel_->port() : port_; }
  // Names the cause if the result of connecting suggests a refusal.
  void Diagnose(natsStatus connected) const;
  // Returns once the tunnel has closed its connection to the server.
  void Close() { tunnel_.reset(); }

 private:
  std::string host_;
  uint16_t port_ = 0;
  std::unique_ptr<TlsTunnel> tunnel_;
};

}  // namespace atrest::client
