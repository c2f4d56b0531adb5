// Does the TLS for libnats, and offers the plaintext on a loopback port to one connection from this
// process. Other processes are refused. libnats 3.4 cannot itself reach a server that expects the
// handshake first (`handshake_first`), nor tell a refused certificate from a server that has died.
// Errors: kInvalid if a certificate or a file is refused; kIo if the server cannot be reached.
// Threads: the tunnel runs one thread, which its destructor ends.
#pragma once

#include <cstdint>
#include <memory>

#include "harness/drivers/client/connection.h"
#include "harness/drivers/client/raw_nats.h"
#include "harness/drivers/client/server_url.h"
#include "reference/base/status.h"

namespace atrest::client {

class TlsTunnel {
 public:
  // Connects to URL with the certificates of ADDRESS. WAIT_MAX limits each step.
  static Result<std::unique_ptr<TlsTunnel>> Open(const ServerUrl& url, const ServerAddress& address,
                                                 Duration wait_max);
  // Takes over a connection, with or without TLS, and adds its login to the client's CONNECT.
  static Result<std::unique_ptr<TlsTunnel>> Over(GreetedConnection server);
  virtual ~TlsTunnel() = default;

  virtual uint16_t port() const = 0;
};

}  // namespace atrest::client
