#include "reference/broker/route_mesh.h"

#include <algorithm>
#include <charconv>
#include <utility>

#include "reference/base/go_quote.h"
#include "reference/base/host_port.h"
#include "reference/base/json.h"
#include "reference/broker/password.h"
#include "reference/tls/session.h"
#include "reference/wire/json_text.h"
#include "reference/wire/nats_subject.h"

namespace atrest::broker {
namespace {

constexpr char kAccount[] = "$G";
constexpr char kVersion[] = "2.9.24";
constexpr char kNotAuthorized[] = "Authorization Violation";
constexpr int64_t kSecondNs = 1'000'000'000;
constexpr int64_t kRetryNs = kSecondNs;
constexpr int kDoublingsMax = 6;
// A server that is away may be back at any moment; one that ends each route will hardly change its
// mind.
constexpr int64_t kAwayPauseMaxNs = 4 * kSecondNs;
constexpr int64_t kRefusedPauseMaxNs = 60 * kSecondNs;
constexpr int64_t kLastingNs = 10 * kSecondNs;  // a route that was accepted
constexpr int64_t kPingNs = 120 * kSecondNs;
constexpr int kPingsMax = 2;
// A server that others have told of is given up where it is not there or wants no route.
constexpr int kHearsayTriesMax = 3;
constexpr size_t kTargetsMax = 256;
constexpr size_t kPendingMax = 256 << 20;

std::string Text(const Json& json, std::string_view name) {
  const Json* const member = json.Find(name);
  return member == nullptr ? "" : member->text;
}

std::string Member(const char* name, const std::string& value) {
  return "\"" + std::string(name) + "\":" + wire::JsonString(value) + ",";
}

}  // namespace

// Another server that is to be dialed.
struct RouteMesh::Target {
  NatsUrl url;
  std::string server_id;  // once it is known
  bool is_hearsay = false;
  int tries = 0;  // in a row that came to nothing
  int64_t dial_at = 0;
  bool has_route = false;
};

struct RouteMesh::Route {
  ConnectionId id = 0;
  Target* target = nullptr;  // null if the other side dialed
  std::string peer_ip;
  int64_t opened_at = 0;
  RouteParser parser;
  Bytes output;
  size_t unwritten = 0;
  bool closed = false;
  bool is_welcome = false;  // it need not present credentials any more
  RouteServer server;       // the id is "" until its INFO came
  bool awaits_tls = false;
  bool is_certified = false;       // Its certificate has a name that may log in.
  int64_t give_up_at = INT64_MAX;  // The handshake or the login must be complete by then.
  int64_t ping_at = 0;
  int pings_out = 0;
  std::map<Interest, std::unique_ptr<Subscription>> interests;
};

RouteMesh::RouteMesh(const RouteOptions& options, RouteServer self, RouteUser& user, Logger& logger,
                     uint64_t seed)
    : options_(options),
      self_(std::move(self)),
      user_(user),
      logger_(logger),
      random_(seed),
      name_(options.name),
      is_dynamic_(options.name.empty()),
      others_(random_.Next()) {
  self_.needs_login = !options.user.empty();
  constexpr char kDigits[] = "0123456789ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz";
  while (is_dynamic_ && name_.size() < 22) name_ += kDigits[random_.Below(62)];
}

RouteMesh::~RouteMesh() = default;

void RouteMesh::Start(int64_t now, const std::string& host, uint32_t port) {
  now_ = now;
  is_started_ = true;
  self_.host = host;
  self_.port = port;
  for (const NatsUrl& url : options_.urls) {
    targets_.push_back(std::make_unique<Target>());
    targets_.back()->url = url;
    targets_.back()->dial_at = now;
  }
}

RouteMesh::Route* RouteMesh::Find(ConnectionId id) const {
  const auto found = routes_.find(id);
  return found == routes_.end() ? nullptr : found->second.get();
}

RouteMesh::Route* RouteMesh::FindServer(const std::string& server_id) const {
  for (const auto& [id, route] : routes_) {
    if (!route->closed && route->server.id == server_id) return route.get();
  }
  return nullptr;
}

// Connections

std::optional<NatsUrl> RouteMesh::TakeDial() {
  if (dialing_ != nullptr) return std::nullopt;
  std::erase_if(targets_, [this](const auto& target) {
    return target->is_hearsay && !target->has_route && target->dial_at <= now_ &&
           target->tries >= kHearsayTriesMax && FindServer(target->server_id) == nullptr;
  });
  for (const auto& target : targets_) {
    if (target->has_route || target->dial_at > now_) continue;
    if (!target->server_id.empty() && FindServer(target->server_id) != nullptr) {
      target->tries = 0;
      target->dial_at = now_ + kRetryNs;
      continue;
    }
    dialing_ = target.get();
    return target->url;
  }
  return std::nullopt;
}

void RouteMesh::Dialed(int64_t now, ConnectionId id, std::string_view peer_ip) {
  now_ = now;
  if (Target* const target = std::exchange(dialing_, nullptr)) Open(id, target, peer_ip);
}

void RouteMesh::DialFailed(int64_t now) {
  now_ = now;
  Target* const target = std::exchange(dialing_, nullptr);
  if (target == nullptr) return;
  DialLater(*target, kAwayPauseMaxNs);
}

void RouteMesh::DialLater(Target& target, int64_t pause_max_ns) {
  const int64_t pause = std::min(kRetryNs << std::min(target.tries, kDoublingsMax), pause_max_ns);
  ++target.tries;
  target.dial_at =
      now_ + pause + static_cast<int64_t>(random_.Below(static_cast<uint64_t>(pause) / 2));
}

void RouteMesh::Accepted(int64_t now, ConnectionId id, std::string_view peer_ip) {
  now_ = now;
  Open(id, nullptr, peer_ip);
}

void RouteMesh::Open(ConnectionId id, Target* target, std::string_view peer_ip) {
  auto owned = std::make_unique<Route>();
  Route& route = *owned;
  routes_[id] = std::move(owned);
  route.id = id;
  route.target = target;
  route.peer_ip = peer_ip;
  route.is_welcome = target != nullptr || (options_.user.empty() && !options_.certificate_is_login);
  route.opened_at = now_;
  if (target != nullptr) target->has_route = true;
  if (!options_.tls) return Greet(route);
  route.awaits_tls = true;
  route.ping_at = INT64_MAX;
  route.give_up_at = now_ + options_.tls_timeout_ns;
}

void RouteMesh::OnHandshake(int64_t now, ConnectionId id, const Handshake& handshake) {
  now_ = now;
  Route* const route = Find(id);
  if (route == nullptr || route->closed) return;
  if (handshake.stage != Handshake::Stage::kComplete) return FailHandshake(*route, handshake.text);
  route->awaits_tls = false;
  route->is_certified = !handshake.text.empty();
  Greet(*route);
}

void RouteMesh::FailHandshake(Route& route, const std::string& reason) {
  if (!route.closed) logger_.Log(LogLevel::kError, "TLS route handshake error: " + reason);
  Close(route, "");
}

void RouteMesh::Greet(Route& route) {
  route.ping_at = now_ + kPingNs;
  route.give_up_at = route.is_welcome ? INT64_MAX : now_ + options_.auth_timeout_ns;
  if (route.target != nullptr) {
    const NatsUrl& url = route.target->url;
    const std::string login = url.has_credentials && url.token.empty()
                                  ? Member("user", url.user) + Member("pass", url.password)
                                  : "";
    Put(route, "CONNECT {\"echo\":true,\"verbose\":false,\"pedantic\":false," + login +
                   "\"tls_required\":" + (options_.tls ? "true" : "false") +
                   ",\"headers\":true," + Member("name", self_.id) +
                   Member("cluster", name_) + (is_dynamic_ ? "\"cluster_dynamic\":true," : "") +
                   "\"lnoc\":true}\r\n");
  }
  Put(route, InfoText(self_, ""));
}

std::string RouteMesh::InfoText(const RouteServer& server, const std::string& url) const {
  return "INFO {" + Member("server_id", server.id) + Member("server_name", server.name) +
         Member("version", kVersion) + "\"proto\":2,\"go\":\"go1.23.5\"," +
         Member("host", server.host) + "\"port\":" + std::to_string(server.port) +
         ",\"headers\":true,\"max_payload\":" + std::to_string(server.max_payload) + "," +
         (server.needs_login ? "\"auth_required\":true," : "") +
         (options_.tls ? "\"tls_required\":true,\"tls_verify\":true," : "") +
         (url.empty() ? "" : Member("ip", url)) + Member("cluster", name_) +
         (is_dynamic_ ? "\"cluster_dynamic\":true," : "") + "\"lnoc\":true}\r\n";
}

void RouteMesh::Put(Route& route, std::string_view text) {
  if (!route.closed) Append(route.output, AsBytes(text));
}

void RouteMesh::Close(Route& route, const std::string& why) {
  if (std::exchange(route.closed, true)) return;
  if (!why.empty()) logger_.Log(LogLevel::kError, "Route closed: " + why);
  for (const auto& [key, subscription] : route.interests) others_.Remove(subscription.get());
  route.interests.clear();
  Target* const target = std::exchange(route.target, nullptr);
  if (target == nullptr) return;
  target->has_route = false;
  if (now_ - route.opened_at >= kLastingNs) target->tries = 0;
  DialLater(*target, kRefusedPauseMaxNs);
}

bool RouteMesh::Received(int64_t now, ConnectionId id, ByteView bytes) {
  now_ = now;
  Route* const route = Find(id);
  if (route == nullptr) return false;
  if (route->awaits_tls) FailHandshake(*route, tls::kNotAHandshake);
  route->parser.Add(bytes);
  while (!route->closed) {
    const auto line = route->parser.Next();
    if (!line) break;
    Handle(*route, *line);
  }
  if (!route->parser.error().empty()) Close(*route, route->parser.error());
  return true;
}

bool RouteMesh::Written(ConnectionId id, size_t size) {
  Route* const route = Find(id);
  if (route != nullptr) route->unwritten -= std::min(size, route->unwritten);
  return route != nullptr;
}

bool RouteMesh::Closed(int64_t now, ConnectionId id) {
  now_ = now;
  Route* const route = Find(id);
  if (route == nullptr) return false;
  if (route->awaits_tls) FailHandshake(*route, "EOF");
  Close(*route, "");
  routes_.erase(id);
  return true;
}

void RouteMesh::Tick(int64_t now) {
  now_ = now;
  for (const auto& [id, route] : routes_) {
    if (route->give_up_at <= now && route->awaits_tls) {
      FailHandshake(*route, kHandshakeTimeout);
    } else if (route->give_up_at <= now) {
      Refuse(*route, wire::kAuthenticationTimeout);
    }
    if (route->closed || route->ping_at > now) continue;
    if (++route->pings_out > kPingsMax) {
      Close(*route, "it does not answer");
    } else {
      Put(*route, "PING\r\n");
      route->ping_at = now + kPingNs;
    }
  }
}

int64_t RouteMesh::deadline_ns() const {
  int64_t next = INT64_MAX;
  for (const auto& [id, route] : routes_) {
    if (!route->closed) next = std::min({next, route->ping_at, route->give_up_at});
  }
  if (dialing_ != nullptr) return next;
  for (const auto& target : targets_) {
    if (!target->has_route) next = std::min(next, target->dial_at);
  }
  return next;
}

void RouteMesh::AddDirty(std::vector<ConnectionId>& ids) const {
  for (const auto& [id, route] : routes_) {
    if (route->closed || !route->output.empty()) ids.push_back(id);
  }
}

Bytes RouteMesh::TakeOutput(ConnectionId id) {
  Route* const route = Find(id);
  if (route == nullptr) return {};
  Bytes output = std::exchange(route->output, {});
  route->unwritten += output.size();
  if (route->closed) routes_.erase(id);
  return output;
}

bool RouteMesh::closing(ConnectionId id) const {
  const Route* const route = Find(id);
  return route == nullptr || route->closed;
}

void RouteMesh::Shutdown() {
  for (const auto& [id, route] : routes_) Close(*route, "");
  targets_.clear();
  dialing_ = nullptr;
}

// What the other servers say

void RouteMesh::Handle(Route& route, const RouteLine& line) {
  using Kind = RouteLine::Kind;
  if (!route.is_welcome && line.kind != Kind::kConnect) return Refuse(route, kNotAuthorized);
  switch (line.kind) {
    case Kind::kConnect:
      return OnConnect(route, line.text);
    case Kind::kInfo:
      return OnInfo(route, line.text);
    case Kind::kPing:
      return Put(route, "PONG\r\n");
    case Kind::kPong:
      route.pings_out = 0;
      return;
    case Kind::kErr:
      return Close(route, line.text);
    case Kind::kSubscribe:
    case Kind::kUnsubscribe:
      return OnInterest(route, line);
    case Kind::kMessage: {
      if (line.account != kAccount) return;
      wire::NatsMessageView message;
      message.subject = line.subject;
      message.reply = line.reply;
      message.body = line.body;
      message.has_header = line.has_header;
      message.header_size = line.header_size;
      return user_.OnRouted(message, line.queues);
    }
    case Kind::kOther:
      return;
  }
}

// Whether this server takes the name of the other one's cluster: a chosen name beats one that was
// made up, and of two such the greater one wins.
bool RouteMesh::Adopts(const std::string& name, bool is_dynamic) {
  if (name.empty() || name == name_ || !is_dynamic_ || (is_dynamic && name < name_)) return false;
  name_ = name;
  is_dynamic_ = is_dynamic;
  return true;
}

void RouteMesh::Refuse(Route& route, const std::string& why) {
  Put(route, "-ERR '" + why + "'\r\n");
  Close(route, why);
}

void RouteMesh::OnConnect(Route& route, const std::string& text) {
  const auto json = ReadJson(text);
  if (!json.ok()) return Close(route, json.status().message());
  const Credentials given{Text(json.value(), "user"), Text(json.value(), "pass"), ""};
  route.is_welcome = options_.certificate_is_login
                         ? route.is_certified
                         : MayEnter({options_.user, options_.password, ""}, given);
  route.give_up_at = INT64_MAX;
  if (!route.is_welcome) return Refuse(route, kNotAuthorized);
  const std::string name = Text(json.value(), "cluster");
  const bool is_dynamic = Text(json.value(), "cluster_dynamic") == "true";
  if (name == name_ || Adopts(name, is_dynamic)) return;
  Refuse(route, "Rejecting connection, cluster name " + GoQuote(name) + " does not match " +
                    GoQuote(name_));
}

void RouteMesh::OnInfo(Route& route, const std::string& text) {
  const auto json = ReadJson(text);
  if (!json.ok()) return Close(route, json.status().message());
  RouteServer server;
  server.id = Text(json.value(), "server_id");
  server.name = Text(json.value(), "server_name");
  server.host = Text(json.value(), "host");
  const std::string port = Text(json.value(), "port");
  std::from_chars(port.data(), port.data() + port.size(), server.port);
  server.needs_login = Text(json.value(), "auth_required") == "true";
  const std::string url = Text(json.value(), "ip");
  Adopts(Text(json.value(), "cluster"), Text(json.value(), "cluster_dynamic") == "true");
  // The first INFO describes the sender, and has a URL if the sender advertises one.
  if (route.server.id.empty()) return Register(route, server, url);
  if (url.empty()) return;
  // The other server has told of a third one.
  if (server.id == self_.id || FindServer(server.id) != nullptr) return;
  const auto urls = ParseNatsUrls(url.substr(0, url.find_last_not_of('/') + 1));
  if (!urls.ok() || urls.value().empty() || targets_.size() >= kTargetsMax) return;
  // All the others tell of it, and again when it was restarted.
  const auto is_there = [&there = urls.value()[0]](const auto& target) {
    return target->url.host == there.host && target->url.port == there.port;
  };
  if (std::ranges::any_of(targets_, is_there)) return;
  targets_.push_back(std::make_unique<Target>());
  NatsUrl& there = targets_.back()->url;
  there = urls.value()[0];
  if (server.needs_login) {
    there.has_credentials = true;
    there.user = options_.user;
    there.password = options_.password;
  }
  targets_.back()->server_id = server.id;
  targets_.back()->is_hearsay = true;
  targets_.back()->dial_at = now_;
}

void RouteMesh::Register(Route& route, const RouteServer& server, const std::string& advertised) {
  if (route.target != nullptr) route.target->server_id = server.id;
  if (server.id == self_.id) {
    // Its own address is among those that it was given.
    Target* const own = route.target;
    Close(route, "");
    std::erase_if(targets_, [own](const auto& target) { return target.get() == own; });
    return;
  }
  if (FindServer(server.id) != nullptr) return Close(route, "");  // there is one already
  route.server = server;
  ++discovered_servers_;
  for (const auto& [interest, count] : own_) Put(route, InterestLine("RS+ ", interest));
  // A server that listens on all addresses names its host 0.0.0.0, which others cannot dial.
  const std::string& host = route.peer_ip.empty() ? server.host : route.peer_ip;
  const std::string url =
      advertised.empty() ? "nats-route://" + JoinHostPort(host, server.port) + "/" : advertised;
  for (const auto& [id, other] : routes_) {
    if (other.get() == &route || other->closed || other->server.id.empty()) continue;
    Put(*other, InfoText(server, url));
  }
}

void RouteMesh::OnInterest(Route& route, const RouteLine& line) {
  if (line.account != kAccount || !wire::IsValidSubscription(line.subject)) return;
  const Interest interest{line.subject, line.queues.empty() ? "" : line.queues[0]};
  std::unique_ptr<Subscription>& known = route.interests[interest];
  const bool is_new = known == nullptr;
  if (line.kind == RouteLine::Kind::kSubscribe) {
    if (!is_new) return;
    known = std::make_unique<Subscription>();
    known->subject = interest.first;
    known->queue = interest.second;
    known->handle = route.id;
    others_.Insert(known.get());
  } else {
    if (!is_new) others_.Remove(known.get());
    route.interests.erase(interest);
  }
}

// What own clients do

std::string RouteMesh::InterestLine(const char* verb, const Interest& interest) {
  const auto& [subject, queue] = interest;
  const std::string weight = verb[2] == '+' ? " 1" : "";
  return std::string(verb) + kAccount + " " + subject +
         (queue.empty() ? "" : " " + queue + weight) + "\r\n";
}

void RouteMesh::Subscribed(const std::string& subject, const std::string& queue) {
  if (++own_[{subject, queue}] > 1) return;
  for (const auto& [id, route] : routes_) {
    if (!route->server.id.empty()) Put(*route, InterestLine("RS+ ", {subject, queue}));
  }
}

void RouteMesh::Unsubscribed(const std::string& subject, const std::string& queue) {
  const auto found = own_.find({subject, queue});
  if (found == own_.end() || --found->second > 0) return;
  own_.erase(found);
  for (const auto& [id, route] : routes_) {
    if (!route->server.id.empty()) Put(*route, InterestLine("RS- ", {subject, queue}));
  }
}

bool RouteMesh::Forward(const wire::NatsMessageView& message,
                        const std::set<std::string_view>& served) {
  const Matches& matches = others_.Match(message.subject);
  if (matches.empty()) return false;
  std::map<ConnectionId, std::string> groups;  // by route, of those that get it
  for (const Subscription* subscription : matches.plain) groups[subscription->handle];
  size_t begin = 0;
  for (const size_t end : matches.group_ends) {
    const Subscription& chosen = *matches.members[begin + random_.Below(end - begin)];
    begin = end;
    if (!served.contains(chosen.queue)) groups[chosen.handle] += chosen.queue + " ";
  }
  for (const auto& [id, queues] : groups) {
    Route& route = *Find(id);
    std::string line = message.has_header ? "HMSG " : "RMSG ";
    line.append(kAccount).append(" ").append(message.subject).append(" ");
    if (!queues.empty()) line += message.reply.empty() ? "| " : "+ ";
    if (!message.reply.empty()) line.append(message.reply).append(" ");
    line += queues;
    if (message.has_header) line += std::to_string(message.header_size) + " ";
    line += std::to_string(message.body.size()) + "\r\n";
    Put(route, line);
    if (!route.closed) Append(route.output, message.body);
    Put(route, "\r\n");
    if (route.output.size() + route.unwritten > kPendingMax) Close(route, "it is too slow");
  }
  return !groups.empty();
}

}  // namespace atrest::broker
