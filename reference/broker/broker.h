// The embedded NATS server as a pure state machine: connections come in as events with bytes, and
// what is to be sent is taken out; clients of the local side (the streaming server) use a Link. Not
// for sockets (tcp_host.h), encryption (tls_layer.h) or accounts, and not for STAN.
// Specification: wire.md part 1 and 3.1, secured.md 2 and 3.
// Ownership: the Logger outlives the Broker. Time is the caller's monotonic clock in nanoseconds
// and never goes back. All choices come from the seed, so the same calls give the same bytes.
// Bounds: a connection's output by max_pending_bytes, its input by a control line and a payload,
// the queue of the local side by local_queue_bytes.
// Errors: a client's errors end its connection, with -ERR and a log line as specified, and concern
// nobody else. Threads: one.
#pragma once

#include <cstddef>
#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "reference/base/logger.h"
#include "reference/broker/nats_side.h"
#include "reference/broker/route_mesh.h"
#include "reference/broker/secrets.h"
#include "reference/wire/permissions.h"
#include "reference/wire/subject_mapping.h"

namespace atrest::broker {

enum class TlsMode { kOff, kAvailable, kRequired };

struct BrokerOptions {
  std::string host = "0.0.0.0";  // as INFO shows it
  uint32_t port = 4222;          // likewise
  std::string server_name;       // "" is the server's id
  // Credentials, "" for none. A password or token that begins with "$2a$" is a bcrypt hash.
  std::string user;
  std::string password;
  std::string token;
  std::vector<wire::User> users;
  std::string no_auth_user;
  Secrets* secrets = nullptr;  // This is borrowed, and is required if a user has an NKey.
  TlsMode tls = TlsMode::kOff;
  bool tls_verify = false;
  bool tls_maps_users = false;
  int64_t tls_timeout_ns = 2'000'000'000;
  int64_t auth_timeout_ns = 2'000'000'000;
  size_t max_control_line_bytes = 4096;
  size_t max_payload_bytes = 1'048'576;
  size_t max_pending_bytes = 67'108'864;
  int64_t max_connections = 65'536;  // 0 or less is unlimited
  int64_t max_subscriptions = 0;     // of a connection; 0 and -1 are unlimited
  int64_t max_subject_tokens = 0;    // of a subscription; 0 is unlimited
  wire::SubjectMappings mappings;
  int64_t ping_interval_ns = 120'000'000'000;
  int64_t max_pings = 2;
  int64_t write_deadline_ns = 10'000'000'000;
  // The streaming server's own connections in the real server: they count for max_connections and
  // have the client ids before the first outside one, from first_client_id.
  int64_t own_connections = 4;
  uint64_t first_client_id = 4;
  bool debug = false;           // whether debug lines are made at all
  bool trace = false;           // likewise trace lines
  bool trace_verbose = false;   // accepted; there are no system accounts to trace
  size_t max_traced_bytes = 0;  // of a payload in a trace line; 0 is all
  size_t local_queue_bytes = 1'073'741'824;
  std::optional<RouteOptions> routes;  // to other servers
};

// Since the start, for monitoring. Messages between the local side and outside clients count as
// those of clients do.
struct BrokerCounters {
  uint64_t total_connections = 0;
  uint64_t in_messages = 0;
  uint64_t in_bytes = 0;
  uint64_t out_messages = 0;
  uint64_t out_bytes = 0;
  uint64_t slow_consumers = 0;
};

class Broker : public NatsSide {
 public:
  static std::unique_ptr<Broker> Make(const BrokerOptions& options, Logger& logger, uint64_t seed);

  // 56 characters, a function of the seed. server_name() is the same unless the options name one.
  virtual const std::string& server_id() const = 0;
  virtual const std::string& server_name() const = 0;
  // True if the configured password or token stands in plain text, which the real server warns of.
  virtual bool has_plain_password() const = 0;
  // Where INFO says that the server is, when that is known only once it listens.
  virtual void set_address(std::string host, uint32_t port) = 0;
  // Gives the local side the permissions of USER. This must precede its first subscription.
  virtual void set_local_user(wire::User user) = 0;

  virtual void Accepted(int64_t now, ConnectionId id, std::string ip, uint16_t port) = 0;

  // Null without such options.
  virtual RouteMesh* routes() = 0;

  virtual size_t connections() const = 0;    // without own_connections
  virtual size_t subscriptions() const = 0;  // with the local ones
  virtual const BrokerCounters& counters() const = 0;
};

}  // namespace atrest::broker
