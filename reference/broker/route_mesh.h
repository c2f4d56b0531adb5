// The connections of an embedded NATS server to others of its cluster (-cluster, -routes): each
// tells the others what its own clients want to hear, and sends them what they want. What came by a
// route never goes on to another one, so that every server has a route to every other.
// Specification: raft-transport.md 3.4. Not for clients, nor for deciding who of them gets what:
// the broker is RouteUser.
// What it does otherwise than the real server: accounts and permissions are missing, and of
// the system account nothing is said or heeded.
// Ownership: borrows its user and the logger. Time is as in nats_side.h.
// Errors: what is wrong with a route ends it, with a log line; whoever dialed it tries again, after
// pauses that grow.
// Threads: one.
#pragma once

#include <cstdint>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "reference/base/logger.h"
#include "reference/base/random.h"
#include "reference/broker/connection_id.h"
#include "reference/broker/handshake.h"
#include "reference/broker/nats_url.h"
#include "reference/broker/route_parser.h"
#include "reference/broker/subject_index.h"
#include "reference/wire/nats_writer.h"

namespace atrest::broker {

struct RouteOptions {
  std::string name;           // of the cluster of NATS servers; "" makes one
  std::vector<NatsUrl> urls;  // of other servers
  // Which they have to present; "" for none.
  std::string user;
  std::string password;
  int64_t auth_timeout_ns = 2'000'000'000;
  bool tls = false;
  bool certificate_is_login = false;  // The name in a certificate replaces the password.
  int64_t tls_timeout_ns = 2'000'000'000;
};

// A server as others are told of it.
struct RouteServer {
  std::string id;
  std::string name;
  std::string host;
  uint32_t port = 0;  // for routes
  size_t max_payload = 0;
  bool needs_login = false;  // of who opens a route to it
};

class RouteUser {
 public:
  virtual ~RouteUser() = default;
  // MESSAGE came from another server, for all own subscribers outside of groups, and for one of
  // each of the groups in QUEUES.
  virtual void OnRouted(const wire::NatsMessageView& message,
                        const std::vector<std::string>& queues) = 0;
};

class RouteMesh {
 public:
  RouteMesh(const RouteOptions& options, RouteServer self, RouteUser& user, Logger& logger,
            uint64_t seed);
  ~RouteMesh();

  // Others reach this server on PORT of HOST from now on.
  void Start(int64_t now, const std::string& host, uint32_t port);
  const std::string& cluster_name() const { return name_; }
  // Counts the routes that have been established so far.
  uint64_t discovered_servers() const { return discovered_servers_; }

  // PEER_IP is the address at the other end of the connection, or empty if it is not known.
  void Accepted(int64_t now, ConnectionId id, std::string_view peer_ip = {});
  std::optional<NatsUrl> TakeDial();
  void Dialed(int64_t now, ConnectionId id, std::string_view peer_ip = {});
  void DialFailed(int64_t now);
  void OnHandshake(int64_t now, ConnectionId id, const Handshake& handshake);

  // As in nats_side.h. False of an id that is no route.
  bool Received(int64_t now, ConnectionId id, ByteView bytes);
  bool Written(ConnectionId id, size_t size);
  bool Closed(int64_t now, ConnectionId id);
  void Tick(int64_t now);
  int64_t deadline_ns() const;
  void AddDirty(std::vector<ConnectionId>& ids) const;
  bool Has(ConnectionId id) const { return routes_.contains(id); }
  Bytes TakeOutput(ConnectionId id);
  bool closing(ConnectionId id) const;
  void Shutdown();

  // An own client subscribes, or does no more.
  void Subscribed(const std::string& subject, const std::string& queue);
  void Unsubscribed(const std::string& subject, const std::string& queue);
  // Sends what an own client published to those who want it, but not to the groups in SERVED, which
  // have had it. True if there was somebody.
  bool Forward(const wire::NatsMessageView& message, const std::set<std::string_view>& served);

 private:
  struct Route;
  struct Target;
  using Interest = std::pair<std::string, std::string>;  // subject, queue

  Route* Find(ConnectionId id) const;
  Route* FindServer(const std::string& server_id) const;
  void Open(ConnectionId id, Target* target, std::string_view peer_ip);
  void Greet(Route& route);
  void FailHandshake(Route& route, const std::string& reason);
  void Handle(Route& route, const RouteLine& line);
  void OnConnect(Route& route, const std::string& json);
  void OnInfo(Route& route, const std::string& json);
  // ADVERTISED is the URL under which SERVER wants to be dialed, or empty.
  void Register(Route& route, const RouteServer& server, const std::string& advertised);
  void OnInterest(Route& route, const RouteLine& line);
  void Close(Route& route, const std::string& why);
  // The pause grows with each try in a row, up to PAUSE_MAX_NS.
  void DialLater(Target& target, int64_t pause_max_ns);
  // The other side is told why.
  void Refuse(Route& route, const std::string& why);
  bool Adopts(const std::string& name, bool is_dynamic);
  std::string InfoText(const RouteServer& server, const std::string& url) const;
  void Put(Route& route, std::string_view text);
  static std::string InterestLine(const char* verb, const Interest& interest);

  const RouteOptions options_;
  RouteServer self_;
  RouteUser& user_;
  Logger& logger_;
  Random random_;
  std::string name_;
  bool is_dynamic_ = false;  // nobody has chosen the name
  bool is_started_ = false;
  int64_t now_ = 0;
  uint64_t discovered_servers_ = 0;
  std::map<ConnectionId, std::unique_ptr<Route>> routes_;
  std::vector<std::unique_ptr<Target>> targets_;
  Target* dialing_ = nullptr;
  std::map<Interest, size_t> own_;  // how many subscriptions
  SubjectIndex others_;             // `handle` is the route's id
};

}  // namespace atrest::broker
