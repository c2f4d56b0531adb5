// The connection to an outside NATS server (`-ns`) as a pure state machine: the client side of the
// NATS protocol, with a Link for the streaming server. Not for sockets: the shell dials, reads and
// writes for it. One connection does what four do in the real server; its log lines name
// `_NSS-<cluster>-general`. A node has another one for what nodes say to each other.
// Specification: wire.md 2.2, options.md (-ns), wire.md 3.2.
// Ownership: the Logger outlives it. Time is the caller's monotonic clock in nanoseconds.
// While the server is away nothing is buffered: publishing fails; subscriptions are made again on
// the next connection, every 250 ms a try, for ever.
// Errors: before the first connection stands, failure() (the text behind "Failed to start: ");
// later ones are log lines. Threads: one.
#pragma once

#include <cstddef>
#include <cstdint>
#include <memory>
#include <optional>
#include <string>

#include "reference/base/logger.h"
#include "reference/base/status.h"
#include "reference/broker/nats_side.h"
#include "reference/broker/secrets.h"

namespace atrest::broker {

struct ExternalOptions {
  std::string urls;  // the value of -ns: one URL, or several separated by commas
  std::string cluster_id;
  std::string use = "general";  // as log lines name the connection
  // Used where a URL has no credentials; "" for none.
  std::string user;
  std::string password;
  std::string token;
  Secrets* key = nullptr;  // This is borrowed. It is set if the login uses an NKey or a JWT.
  bool requires_tls = false;
  bool debug = false;  // whether debug lines are made at all
  int64_t dial_timeout_ns = 2'000'000'000;
  int64_t reconnect_wait_ns = 250'000'000;
  int64_t ping_interval_ns = 120'000'000'000;
  int64_t max_pings = 2;
  size_t local_queue_bytes = 1'073'741'824;
};

struct DialRequest {
  std::string host;  // a name or an address without brackets
  uint16_t port = 0;
  friend bool operator==(const DialRequest&, const DialRequest&) = default;
};

struct TlsRequest {
  ConnectionId id = 0;
  std::string host;
};

class ExternalNats : public NatsSide {
 public:
  static std::unique_ptr<ExternalNats> Make(const ExternalOptions& options, Logger& logger,
                                            uint64_t seed);

  // Asks for the first dial. An error is about the URLs: the text behind "Failed to start: ".
  virtual Status Start(int64_t now) = 0;

  enum class Phase { kConnecting, kConnected, kReconnecting, kFailed, kClosed };
  virtual Phase phase() const = 0;
  // REQUIRES: kFailed. The text behind "Failed to start: ".
  virtual const Status& failure() const = 0;
  // Counts the addresses that have been added to `connect_urls` in the server's INFO so far.
  virtual uint64_t discovered_servers() const = 0;

  // After Watch, was_denied tells whether the server has denied an operation on SUBJECT.
  virtual void Watch(const std::string& subject) = 0;
  virtual bool was_denied() const = 0;

  // What is to be dialed now, if anything; asked again after every event and Tick. One of Dialed
  // and DialFailed must follow, within dial_timeout_ns of the options.
  virtual std::optional<DialRequest> TakeDial() = 0;
  virtual void Dialed(int64_t now, ConnectionId id) = 0;
  virtual void DialFailed(int64_t now, const std::string& text) = 0;
  // Returns the connection that must now start TLS, if any. OnHandshake reports the outcome.
  virtual std::optional<TlsRequest> TakeTlsRequest() = 0;
};

}  // namespace atrest::broker
