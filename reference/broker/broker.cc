#include "reference/broker/broker.h"

#include <algorithm>
#include <utility>

#include "reference/broker/broker_impl.h"
#include "reference/broker/password.h"
#include "reference/tls/session.h"
#include "reference/wire/nats_writer.h"

namespace atrest::broker {
namespace {

constexpr char kVersion[] = "2.9.24";
constexpr char kGo[] = "go1.23.5";
constexpr int64_t kSecondNs = 1'000'000'000;
constexpr int64_t kRttIntervalNs = 3600 * kSecondNs;
constexpr size_t kChunkBytes = 65'536;

std::string MakeServerId(Random& random) {
  constexpr char kAlphabet[] = "ABCDEFGHIJKLMNOPQRSTUVWXYZ234567";
  constexpr size_t kLength = 56;
  std::string id = "N";
  while (id.size() < kLength) id += kAlphabet[random.Below(32)];
  return id;
}

// As Go prints a duration of whole milliseconds below an hour.
std::string DurationText(int64_t ns) {
  const int64_t ms = ns / 1'000'000;
  if (ms < 1000) return std::to_string(ms) + "ms";
  std::string fraction = ms % 1000 == 0 ? "" : "." + std::to_string(1000 + ms % 1000).substr(1);
  while (fraction.ends_with('0')) fraction.pop_back();
  const int64_t minutes = ms / 60'000;
  const std::string seconds = std::to_string(ms / 1000 % 60) + fraction + "s";
  return minutes == 0 ? seconds : std::to_string(minutes) + "m" + seconds;
}

}  // namespace

BrokerImpl::BrokerImpl(const BrokerOptions& given, Logger& logger, uint64_t seed)
    : options_(given),
      logger_(logger),
      random_(seed),
      auth_required_(RequiresLogin(given)),
      next_cid_(given.first_client_id +
                static_cast<uint64_t>(std::max<int64_t>(given.own_connections, 0))),
      index_(random_.Next()),
      queue_(given.local_queue_bytes) {
  server_id_ = MakeServerId(random_);
  if (options_.server_name.empty()) options_.server_name = server_id_;
  if (!options_.routes) return;
  RouteUser& user = *this;
  const RouteServer self{server_id_, options_.server_name, "", 0, options_.max_payload_bytes};
  routes_ = std::make_unique<RouteMesh>(*options_.routes, self, user, logger_, random_.Next());
}

Client* BrokerImpl::Find(ConnectionId id) {
  const auto found = clients_.find(id);
  return found == clients_.end() ? nullptr : found->second.get();
}

void BrokerImpl::Accepted(int64_t now, ConnectionId id, std::string ip, uint16_t port) {
  now_ = now;
  if (Find(id) != nullptr) return;
  auto owned = std::make_unique<Client>();
  Client& client = *owned;
  clients_[id] = std::move(owned);
  client.id = id;
  client.cid = next_cid_++;
  const bool is_v6 = ip.find(':') != std::string::npos;
  client.label = (is_v6 ? "[" + ip + "]" : ip) + ":" + std::to_string(port) +
                 " - cid:" + std::to_string(client.cid) + " - ";
  client.ip = std::move(ip);
  client.parser = wire::NatsParser(
      {.control_line = options_.max_control_line_bytes, .payload = options_.max_payload_bytes});
  client.parser.set_connect_required(auth_required_);
  ++counters_.total_connections;
  const auto others = static_cast<int64_t>(connections_++);
  if (shut_down_) return Close(client, "Server Shutdown", false);
  Debug(client, "Client connection created");
  if (HasNkeyUsers(options_)) client.evidence.nonce = options_.secrets->NewNonce();
  SendInfo(client);
  if (options_.max_connections > 0 &&
      others + options_.own_connections >= options_.max_connections) {
    SendErr(client, wire::kMaximumConnectionsExceeded);
    Log(LogLevel::kError, client, wire::kMaximumConnectionsExceeded);
    return Close(client, "Maximum Connections Exceeded");
  }
  if (options_.tls == TlsMode::kRequired) return AwaitHandshake(client);
  AwaitConnect(client);
}

void BrokerImpl::AwaitHandshake(Client& client) {
  Debug(client, "Starting TLS client connection handshake");
  SetTimer(client, Client::kAuth, std::nullopt);
  SetTimer(client, Client::kPing, std::nullopt);
  SetTimer(client, Client::kHandshake, now_ + options_.tls_timeout_ns);
}

void BrokerImpl::FailHandshake(Client& client, const std::string& reason) {
  Log(LogLevel::kError, client, "TLS handshake error: " + reason);
  Close(client, "TLS Handshake Failure");
}

void BrokerImpl::OnHandshake(int64_t now, ConnectionId id, const Handshake& handshake) {
  now_ = now;
  Client* const client = Find(id);
  if (client == nullptr && routes_) routes_->OnHandshake(now, id, handshake);
  if (client == nullptr || client->closed) return;
  if (handshake.stage == Handshake::Stage::kBegun) return AwaitHandshake(*client);
  if (handshake.stage != Handshake::Stage::kComplete) return FailHandshake(*client, handshake.text);
  Debug(*client, "TLS handshake complete");
  client->evidence.certified_user = handshake.text;
  SetTimer(*client, Client::kHandshake, std::nullopt);
  AwaitConnect(*client);
}

void BrokerImpl::AwaitConnect(Client& client) {
  if (auth_required_) SetTimer(client, Client::kAuth, now_ + options_.auth_timeout_ns);
  if (options_.ping_interval_ns > 0)
    SetTimer(client, Client::kPing, now_ + options_.ping_interval_ns);
}

void BrokerImpl::Received(int64_t now, ConnectionId id, ByteView bytes) {
  now_ = now;
  Client* const client = Find(id);
  if (client == nullptr && routes_) {
    routes_->Received(now, id, bytes);
    retired_.clear();
  }
  if (client == nullptr || client->closed) return;
  if (client->timers[Client::kHandshake]) return FailHandshake(*client, tls::kNotAHandshake);
  client->active = false;
  while (!client->closed) {
    if (const auto publish = client->parser.NextWholePublish(&bytes)) {
      Handle(*client, *publish);
    } else if (const auto command = client->parser.Next(&bytes)) {
      std::visit([this, client](const auto& known) { Handle(*client, known); }, *command);
    } else {
      break;
    }
    retired_.clear();
  }
  if (!client->closed && client->parser.error()) OnParserError(*client, *client->parser.error());
  if (client->active) client->last_input_ns = now_;
  retired_.clear();
}

void BrokerImpl::Written(int64_t now, ConnectionId id, size_t size) {
  now_ = now;
  Client* const client = Find(id);
  if (client == nullptr && routes_) routes_->Written(id, size);
  if (client == nullptr) return;
  client->unwritten -= std::min(size, client->unwritten);
  client->last_progress_ns = now_;
  if (!IsFarBehind(*client)) congested_.erase(id);
}

void BrokerImpl::Closed(int64_t now, ConnectionId id) {
  now_ = now;
  Client* const client = Find(id);
  if (client == nullptr && routes_) routes_->Closed(now, id);
  if (client == nullptr) return;
  if (client->timers[Client::kHandshake]) FailHandshake(*client, "EOF");
  Close(*client, "Client Closed", false);
  retired_.clear();
  clients_.erase(id);
}

void BrokerImpl::SetTimer(Client& client, Client::Timer timer, std::optional<int64_t> at) {
  std::optional<int64_t>& current = client.timers[timer];
  if (current) timers_.erase({*current, {client.id, timer}});
  current = at;
  if (current) timers_.insert({*current, {client.id, timer}});
}

void BrokerImpl::Tick(int64_t now) {
  now_ = now;
  if (routes_) routes_->Tick(now);
  // What a timer sets anew is due in a later call, also where an interval is 0.
  for (size_t left = timers_.size(); left > 0 && !timers_.empty(); --left) {
    const auto [at, what] = *timers_.begin();
    if (at > now_) break;
    Client& client = *Find(what.first);
    SetTimer(client, what.second, std::nullopt);
    OnTimer(client, what.second);
  }
  retired_.clear();
}

std::optional<int64_t> BrokerImpl::NextDeadlineNs() const {
  const int64_t next = std::min(timers_.empty() ? INT64_MAX : timers_.begin()->first,
                                routes_ ? routes_->deadline_ns() : INT64_MAX);
  return next == INT64_MAX ? std::nullopt : std::optional(next);
}

void BrokerImpl::OnTimer(Client& client, Client::Timer timer) {
  switch (timer) {
    case Client::kPing:
      return OnPingTimer(client);
    case Client::kWrite:
      return OnWriteTimer(client);
    case Client::kHandshake:
      return FailHandshake(client, kHandshakeTimeout);
    case Client::kAuth:
      SendErr(client, wire::kAuthenticationTimeout);
      Debug(client, wire::kAuthenticationTimeout);
      return Close(client, "Authentication Timeout");
  }
}

void BrokerImpl::OnPingTimer(Client& client) {
  Debug(client, "Client Ping Timer");
  const bool needs_rtt =
      !client.has_rtt || !client.ping_sent_ns || now_ - *client.ping_sent_ns > kRttIntervalNs;
  const bool was_active =
      client.last_input_ns && now_ - *client.last_input_ns < options_.ping_interval_ns;
  if (was_active && !needs_rtt) {
    const int64_t seconds = (now_ - *client.last_input_ns + kSecondNs / 2) / kSecondNs;
    Debug(client, "Delaying PING due to remote client data or ping " +
                      DurationText(seconds * kSecondNs) + " ago");
  } else if (client.pings_out + 1 > options_.max_pings) {
    Debug(client, "Stale Client Connection - Closing");
    wire::WriteErr(wire::kStaleConnection, client.output);
    MarkDirty(client);
    return Close(client, "Stale Connection");
  } else {
    client.ping_sent_ns = now_;
    ++client.pings_out;
    TraceOut(client, "PING");
    wire::WritePing(client.output);
    MarkDirty(client);
    CheckPending(client);
  }
  if (!client.closed) SetTimer(client, Client::kPing, now_ + options_.ping_interval_ns);
}

void BrokerImpl::OnWriteTimer(Client& client) {
  if (client.unwritten == 0) return;
  const int64_t due = client.last_progress_ns + options_.write_deadline_ns;
  if (due > now_) return SetTimer(client, Client::kWrite, due);
  const size_t bytes = client.unwritten + client.output.size();
  SlowConsumer(client,
               "WriteDeadline of " + DurationText(options_.write_deadline_ns) + " exceeded with " +
                   std::to_string((bytes + kChunkBytes - 1) / kChunkBytes) + " chunks of " +
                   std::to_string(bytes) + " total bytes.",
               "Slow Consumer (Write Deadline)");
}

void BrokerImpl::SlowConsumer(Client& client, const std::string& text, std::string_view reason) {
  ++counters_.slow_consumers;
  Log(LogLevel::kInfo, client, "Slow Consumer Detected: " + text);
  Close(client, reason, false);
}

void BrokerImpl::MarkDirty(Client& client) {
  if (client.dirty) return;
  client.dirty = true;
  dirty_.push_back(client.id);
}

std::vector<ConnectionId> BrokerImpl::TakeDirty() {
  std::vector<ConnectionId> ids = std::exchange(dirty_, {});
  std::erase_if(ids, [this](ConnectionId id) { return Find(id) == nullptr; });
  for (const ConnectionId id : ids) Find(id)->dirty = false;
  if (routes_) routes_->AddDirty(ids);
  std::sort(ids.begin(), ids.end());
  return ids;
}

Bytes BrokerImpl::TakeOutput(ConnectionId id) {
  if (routes_ && routes_->Has(id)) return routes_->TakeOutput(id);
  Client* const client = Find(id);
  if (client == nullptr) return {};
  Bytes output = std::exchange(client->output, {});
  if (client->closed) {
    clients_.erase(id);
    return output;
  }
  client->last_taken = output.size();
  if (client->unwritten == 0) client->last_progress_ns = now_;
  client->unwritten += output.size();
  if (client->unwritten > 0 && !client->timers[Client::kWrite] && options_.write_deadline_ns > 0) {
    SetTimer(*client, Client::kWrite, now_ + options_.write_deadline_ns);
  }
  return output;
}

bool BrokerImpl::closing(ConnectionId id) const {
  if (routes_ && routes_->Has(id)) return routes_->closing(id);
  const auto found = clients_.find(id);
  return found == clients_.end() || found->second->closed;
}

void BrokerImpl::Close(Client& client, std::string_view reason, bool flush) {
  if (!flush) client.output = {};
  if (client.closed) return;
  client.closed = true;
  congested_.erase(client.id);
  Debug(client, "Client connection closed: " + std::string(reason));
  for (const auto timer : {Client::kPing, Client::kAuth, Client::kWrite, Client::kHandshake}) {
    SetTimer(client, timer, std::nullopt);
  }
  while (!client.subscriptions.empty()) Remove(*client.subscriptions.begin()->second);
  --connections_;
  MarkDirty(client);
}

void BrokerImpl::Shutdown(int64_t now) {
  now_ = now;
  shut_down_ = true;
  if (routes_) routes_->Shutdown();
  for (const auto& [id, client] : clients_) Close(*client, "Server Shutdown");
  retired_.clear();
}

void BrokerImpl::SendInfo(Client& client) {
  wire::NatsInfo info;
  info.server_id = server_id_;
  info.server_name = options_.server_name;
  info.version = kVersion;
  info.go = kGo;
  info.host = options_.host;
  info.port = options_.port;
  info.auth_required = auth_required_ && options_.no_auth_user.empty();
  info.tls_required = options_.tls == TlsMode::kRequired;
  info.tls_available = options_.tls == TlsMode::kAvailable;
  info.tls_verify = options_.tls_verify;
  info.nonce = client.evidence.nonce;
  info.max_payload = options_.max_payload_bytes;
  info.client_id = client.cid;
  info.client_ip = client.ip;
  wire::WriteInfo(info, client.output);
  MarkDirty(client);
}

void BrokerImpl::SendErr(Client& client, const std::string& text) {
  TraceOut(client, "-ERR " + text);
  wire::WriteErr(text, client.output);
  MarkDirty(client);
  CheckPending(client);
}

void BrokerImpl::Log(LogLevel level, const Client& client, const std::string& text) {
  logger_.Log(level, client.label + text);
}

void BrokerImpl::Debug(const Client& client, const std::string& text) {
  if (options_.debug) Log(LogLevel::kDebug, client, text);
}

void BrokerImpl::TraceIn(const Client& client, std::string_view verb, std::string_view arguments) {
  if (!options_.trace) return;
  const std::string blank = arguments.empty() ? "" : " ";
  Log(LogLevel::kTrace, client, "<<- [" + std::string(verb) + blank + std::string(arguments) + "]");
}

void BrokerImpl::TraceOut(const Client& client, std::string_view operation) {
  if (options_.trace) Log(LogLevel::kTrace, client, "->> [" + std::string(operation) + "]");
}

std::unique_ptr<Broker> Broker::Make(const BrokerOptions& options, Logger& logger, uint64_t seed) {
  return std::make_unique<BrokerImpl>(options, logger, seed);
}

bool BrokerImpl::has_plain_password() const {
  for (const wire::User& user : options_.users) {
    const bool needs_none =
        !user.nkey.empty() || (options_.tls_maps_users && user.password.empty());
    if (!needs_none && !IsBcrypt(user.password)) return true;
  }
  return !options_.password.empty() && !IsBcrypt(options_.password);
}

void BrokerImpl::set_address(std::string host, uint32_t port) {
  options_.host = std::move(host);
  options_.port = port;
}

}  // namespace atrest::broker
