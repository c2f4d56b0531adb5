// A connected socket that can be upgraded to TLS, as a client.
// Ownership: a Transport closes its socket.
// Errors: kInvalid if a certificate or a file is refused; kTimeout if the handshake takes too
// long; kIo if the connection merely breaks.
// Threads: one at a time for a Transport. A TlsContext may be shared.
#pragma once

#include <sys/types.h>

#include <chrono>
#include <memory>
#include <string>

#include "reference/base/status.h"

struct ssl_ctx_st;
struct ssl_st;

namespace atrest::client {

struct ServerAddress;

// The trusted authorities and the client's certificate.
using TlsContext = std::shared_ptr<ssl_ctx_st>;
Result<TlsContext> LoadTlsContext(const ServerAddress& address);

class Transport {
 public:
  explicit Transport(int fd) : fd_(fd) {}
  ~Transport();
  Transport(const Transport&) = delete;
  Transport& operator=(const Transport&) = delete;

  // Performs the handshake, and checks that the server's certificate has `host` among its
  // alternative names. As in Go, its common name never counts.
  Status StartTls(const TlsContext& context, std::string host, std::chrono::milliseconds limit);

  // These two behave like recv and send on a non-blocking socket. After EAGAIN, a write must be
  // repeated with at least the same bytes.
  ssize_t Read(void* buffer, size_t size);
  ssize_t Write(const void* bytes, size_t size);
  // Waits for poll events, and returns false if the time is over first.
  bool Await(int events, std::chrono::steady_clock::time_point until) const;

  int fd() const { return fd_; }
  // Whether Read may have bytes even if the socket is not readable.
  bool HasBufferedInput() const;
  // Whether the handshake has failed because of the server's certificate.
  bool DistrustsServer() const;
  // Why TLS has failed. With TLS 1.3, a refused client certificate shows only in the first Read.
  const Status& tls_failure() const { return tls_failure_; }

 private:
  ssize_t AsSocketResult(int count);

  const int fd_;
  ssl_st* session_ = nullptr;
  Status tls_failure_;
};

}  // namespace atrest::client
