#include "reference/broker/external_nats.h"

#include <algorithm>
#include <charconv>
#include <map>
#include <set>
#include <string_view>
#include <utility>

#include "reference/base/assign.h"
#include "reference/base/check.h"
#include "reference/base/go_quote.h"
#include "reference/base/json.h"
#include "reference/base/random.h"
#include "reference/base/utf8.h"
#include "reference/broker/local_queue.h"
#include "reference/broker/nats_url.h"
#include "reference/tls/session.h"
#include "reference/wire/json_text.h"
#include "reference/wire/nats_server_parser.h"
#include "reference/wire/nats_subject.h"
#include "reference/wire/nats_writer.h"

namespace atrest::broker {
namespace {

constexpr char kInvalidSubject[] = "nats: invalid subject";
constexpr char kMaximumPayload[] = "nats: maximum payload exceeded";
constexpr char kNoBuffer[] = "nats: outbound buffer limit exceeded";
constexpr char kClosed[] = "nats: connection closed";
constexpr char kNoServers[] = "nats: no servers available for connection";
constexpr char kNoInfo[] = "nats: protocol exception, INFO not received";
// More than this and the server is as good as gone.
constexpr size_t kPendingMax = 64 << 20;

struct ServerInfo {
  std::set<std::string> connect_urls;
  size_t max_payload = 0;
  bool headers = false;
  bool tls_required = false;
  bool tls_available = false;
  std::string nonce;
};

Result<ServerInfo> ReadInfo(std::string_view json) {
  ATREST_ASSIGN(const Json document, ReadJson(json));
  ServerInfo info;
  const auto text = [&](std::string_view name) {
    const Json* const member = document.Find(name);
    return member == nullptr ? "" : member->text;
  };
  info.headers = text("headers") == "true";
  info.tls_required = text("tls_required") == "true";
  info.tls_available = text("tls_available") == "true";
  info.nonce = text("nonce");
  const std::string max_payload = text("max_payload");
  std::from_chars(max_payload.data(), max_payload.data() + max_payload.size(), info.max_payload);
  if (const Json* const urls = document.Find("connect_urls")) {
    for (const Json& url : urls->items) info.connect_urls.insert(url.text);
  }
  return info;
}

// Everything of one connection; a new one begins with none of it.
struct Session {
  ConnectionId id = 0;
  wire::NatsServerParser parser;
  Bytes output;
  size_t unwritten = 0;
  bool has_info = false;
  bool awaits_tls = false;
  bool has_requested_tls = false;
  bool greeted = false;  // the first PONG came
  bool ended = false;    // nothing is read any more
  ServerInfo info;
  int64_t pings_out = 0;
};

}  // namespace

class ExternalImpl : public ExternalNats, public Link {
 public:
  ExternalImpl(const ExternalOptions& options, Logger& logger, uint64_t seed)
      : options_(options),
        logger_(logger),
        random_(seed),
        name_("_NSS-" + options.cluster_id + "-" + options.use),
        queue_(options.local_queue_bytes) {}

  Phase phase() const override { return phase_; }
  const Status& failure() const override { return failure_; }
  uint64_t discovered_servers() const override { return discovered_servers_; }
  void Watch(const std::string& subject) override { watched_ = subject; }
  bool was_denied() const override { return was_denied_; }
  Status Start(int64_t now) override;
  std::optional<DialRequest> TakeDial() override;
  void Dialed(int64_t now, ConnectionId id) override;
  void DialFailed(int64_t now, const std::string& text) override;
  std::optional<TlsRequest> TakeTlsRequest() override;
  void OnHandshake(int64_t now, ConnectionId id, const Handshake& handshake) override;
  void Received(int64_t now, ConnectionId id, ByteView bytes) override;
  void Written(int64_t now, ConnectionId id, size_t size) override;
  void Closed(int64_t now, ConnectionId id) override;
  void Tick(int64_t now) override;
  std::optional<int64_t> NextDeadlineNs() const override;
  std::vector<ConnectionId> TakeDirty() override;
  Bytes TakeOutput(ConnectionId id) override;
  bool closing(ConnectionId id) const override { return !session_ || session_->id != id; }
  void Shutdown(int64_t now) override;
  Link& local() override { return *this; }

  Status Publish(std::string_view subject, std::string_view reply, ByteView payload) override;
  bool IsCongested(std::string_view subject) override;
  Status Subscribe(uint64_t handle, const std::string& subject) override;
  void Unsubscribe(uint64_t handle) override;
  bool DeliverLocal(LinkHandler& handler, size_t max) override {
    return queue_.Deliver(handler, max,
                          [this](uint64_t handle) { return subscriptions_.contains(handle); });
  }
  size_t waiting() const override { return queue_.size(); }
  bool HasWaitingRequest() const override { return queue_.HasRequest(); }

 private:
  Session* Find(ConnectionId id) { return session_ && session_->id == id ? &*session_ : nullptr; }
  const NatsUrl& current() const { return pool_.front(); }
  void Put(std::string_view text);
  void Handle(const wire::NatsServerInfo& info);
  void Handle(wire::NatsDelivery& delivery);
  void Handle(const wire::NatsPing&);
  void Handle(const wire::NatsPong&);
  void Handle(const wire::NatsServerErr& error);
  void SendConnect();
  void PutSubscribe(uint64_t handle, const std::string& subject);
  void Greeted();
  void Drop(const std::string& why);
  void NextServer(const std::string& why);
  void EndForGood(const std::string& why);
  void EndSession();
  bool IsSameAuthError(const std::string& text);
  void LogAsync(const std::string& text);
  void CheckPending();

  const ExternalOptions options_;
  Logger& logger_;
  Random random_;
  const std::string name_;
  std::vector<NatsUrl> pool_;  // the current one in front
  size_t tried_ = 0;           // of the pool, since the last wait or the start
  // Once a server has asked for TLS, no later connection goes without it.
  bool requires_tls_ = options_.requires_tls;
  bool dial_wanted_ = false;
  bool dialing_ = false;
  Phase phase_ = Phase::kConnecting;
  Status failure_;
  std::string watched_;
  bool was_denied_ = false;
  std::optional<Session> session_;
  std::map<ConnectionId, Bytes> leftovers_;  // what sessions that ended have to say
  std::optional<int64_t> deadline_ns_;       // of the handshake, the next dial or the next ping
  int64_t now_ = 0;
  std::map<std::string, std::string> auth_errors_;  // the last one, by URL
  std::map<uint64_t, std::string> subscriptions_;   // subject by handle
  std::set<std::string> connect_urls_;
  uint64_t discovered_servers_ = 0;
  LocalQueue queue_;
  bool queue_is_full_ = false;
};

Status ExternalImpl::Start(int64_t now) {
  now_ = now;
  Result<std::vector<NatsUrl>> urls = ParseNatsUrls(options_.urls);
  const auto has_scheme = [&](std::string_view scheme) {
    return urls.ok() && std::ranges::count(urls.value(), scheme, &NatsUrl::scheme) > 0;
  };
  if (has_scheme("tls")) requires_tls_ = true;
  if (has_scheme("wss")) urls = Status(Code::kUnsupported, "wss:// is not supported here");
  if (!urls.ok()) {
    phase_ = Phase::kFailed;
    failure_ = urls.status();
    return failure_;
  }
  pool_ = urls.value();
  for (size_t i = pool_.size(); i > 1; --i) std::swap(pool_[i - 1], pool_[random_.Below(i)]);
  dial_wanted_ = true;
  return Status();
}

std::optional<DialRequest> ExternalImpl::TakeDial() {
  if (!std::exchange(dial_wanted_, false)) return std::nullopt;
  dialing_ = true;
  return DialRequest{current().host, current().port};
}

void ExternalImpl::Dialed(int64_t now, ConnectionId id) {
  now_ = now;
  if (!std::exchange(dialing_, false)) {
    leftovers_[id] = {};  // closed meanwhile
    return;
  }
  session_.emplace();
  session_->id = id;
  deadline_ns_ = now_ + options_.dial_timeout_ns;
}

void ExternalImpl::DialFailed(int64_t now, const std::string& text) {
  now_ = now;
  if (!std::exchange(dialing_, false)) return;
  NextServer(text.find("connection refused") == std::string::npos ? text : "");
}

// The current server did not do. WHY is "" if that is nothing to speak of.
void ExternalImpl::NextServer(const std::string& why) {
  EndSession();
  std::rotate(pool_.begin(), pool_.begin() + 1, pool_.end());
  const bool was_last = ++tried_ >= pool_.size();
  if (!was_last) {
    dial_wanted_ = true;
    return;
  }
  tried_ = 0;
  if (phase_ == Phase::kConnecting) {
    phase_ = Phase::kFailed;
    failure_ = Status(Code::kIo, why.empty() ? kNoServers : why);
    return;
  }
  deadline_ns_ = now_ + options_.reconnect_wait_ns;
}

void ExternalImpl::EndSession() {
  deadline_ns_.reset();
  if (!session_) return;
  leftovers_[session_->id] = std::move(session_->output);
  session_.reset();
}

// A connection that stood is gone: it is made again, at once if there are other servers.
void ExternalImpl::Drop(const std::string& why) {
  const bool stood = session_->greeted;
  if (stood) {
    phase_ = Phase::kReconnecting;
    tried_ = 0;
    queue_is_full_ = false;
  }
  NextServer(why);
}

void ExternalImpl::EndForGood(const std::string& why) {
  if (phase_ == Phase::kClosed) return;
  EndSession();
  dial_wanted_ = dialing_ = false;
  phase_ = Phase::kClosed;
  if (!why.empty()) {
    logger_.Log(LogLevel::kError,
                "connection " + GoQuote(name_) + " has been disconnected: " + why);
  }
  if (options_.debug) {
    logger_.Log(LogLevel::kDebug, "connection " + GoQuote(name_) + " has been closed");
  }
}

void ExternalImpl::Shutdown(int64_t now) {
  now_ = now;
  if (phase_ != Phase::kFailed) EndForGood("");
}

void ExternalImpl::LogAsync(const std::string& text) {
  logger_.Log(LogLevel::kError, "Asynchronous error on connection " + name_ + ": " + text);
}

void ExternalImpl::Received(int64_t now, ConnectionId id, ByteView bytes) {
  now_ = now;
  while (Find(id) != nullptr) {
    // Whatever follows INFO in plaintext could have been inserted by anybody.
    if (session_->awaits_tls && !bytes.empty()) return Drop(tls::kNotAHandshake);
    auto event = session_->parser.Next(&bytes);
    if (!event) break;
    const bool is_info = std::holds_alternative<wire::NatsServerInfo>(*event);
    if (!session_->has_info && !is_info) return Drop(kNoInfo);
    std::visit([this](auto& known) { Handle(known); }, *event);
  }
  const Session* const session = Find(id);
  if (session == nullptr || !session->parser.error()) return;
  const std::string why = *session->parser.error();  // the session ends before it is used
  Drop(why);
}

void ExternalImpl::Handle(const wire::NatsServerInfo& info) {
  const Result<ServerInfo> read = ReadInfo(info.json);
  if (!read.ok()) return Drop(read.status().message());
  for (const std::string& url : read.value().connect_urls)
    discovered_servers_ += connect_urls_.contains(url) ? 0 : 1;
  connect_urls_ = read.value().connect_urls;
  session_->info = read.value();
  if (std::exchange(session_->has_info, true)) return;
  if (session_->info.tls_required) requires_tls_ = true;
  if (!requires_tls_) return SendConnect();
  if (!session_->info.tls_required && !session_->info.tls_available) return Drop(kTlsUnavailable);
  session_->awaits_tls = true;
}

std::optional<TlsRequest> ExternalImpl::TakeTlsRequest() {
  if (!session_ || !session_->awaits_tls || std::exchange(session_->has_requested_tls, true)) {
    return std::nullopt;
  }
  return TlsRequest{session_->id, current().host};
}

void ExternalImpl::OnHandshake(int64_t now, ConnectionId id, const Handshake& handshake) {
  now_ = now;
  if (Find(id) == nullptr) return;
  if (handshake.stage != Handshake::Stage::kComplete) return Drop(handshake.text);
  session_->awaits_tls = false;
  SendConnect();
}

void ExternalImpl::SendConnect() {
  const NatsUrl& url = current();
  const std::string& user = url.has_credentials ? url.user : options_.user;
  const std::string& password = url.has_credentials ? url.password : options_.password;
  const std::string& token = url.has_credentials ? url.token : options_.token;
  const auto text = [](const char* name, const std::string& value) {
    return value.empty() ? "" : "\"" + std::string(name) + "\":" + wire::JsonString(value) + ",";
  };
  Result<std::string> proof = std::string();
  if (options_.key != nullptr) proof = options_.key->ProveKey(session_->info.nonce);
  if (!proof.ok()) return Drop(proof.status().message());
  // A login in the URL replaces an NKey, but not a JWT.
  if (url.has_credentials && proof.value().starts_with("\"nkey\"")) proof.value().clear();
  const std::string headers = session_->info.headers ? "true" : "false";
  Put("CONNECT {\"verbose\":false,\"pedantic\":false," + proof.value() + text("user", user) +
      text("pass", password) + text("auth_token", token) + "\"tls_required\":" +
      (requires_tls_ ? "true," : "false,") + text("name", name_) +
      "\"lang\":\"c++\",\"version\":\"0.25.6\",\"protocol\":1,\"echo\":true,\"headers\":" +
      headers + ",\"no_responders\":" + headers + "}\r\nPING\r\n");
}

void ExternalImpl::Put(std::string_view text) { Append(session_->output, AsBytes(text)); }

void ExternalImpl::PutSubscribe(uint64_t handle, const std::string& subject) {
  Put("SUB " + subject + "  " + std::to_string(handle) + "\r\n");
}

void ExternalImpl::Greeted() {
  session_->greeted = true;
  tried_ = 0;
  auth_errors_.erase(current().text);
  deadline_ns_ = now_ + options_.ping_interval_ns;
  for (const auto& [handle, subject] : subscriptions_) PutSubscribe(handle, subject);
  if (phase_ == Phase::kReconnecting) {
    logger_.Log(LogLevel::kInfo, "connection " + GoQuote(name_) +
                                     " reconnected to NATS Server at " +
                                     GoQuote(RedactUrl(current().text)));
  }
  phase_ = Phase::kConnected;
}

void ExternalImpl::Handle(const wire::NatsPong&) {
  session_->pings_out = 0;
  if (!session_->greeted) Greeted();
}

void ExternalImpl::Handle(const wire::NatsPing&) {
  wire::WritePong(session_->output);
  CheckPending();
}

void ExternalImpl::Handle(wire::NatsDelivery& delivery) {
  uint64_t handle = 0;
  const char* const end = delivery.sid.data() + delivery.sid.size();
  const auto [stop, error] = std::from_chars(delivery.sid.data(), end, handle);
  if (error != std::errc() || stop != end || !subscriptions_.contains(handle)) return;
  if (queue_.Push({handle, delivery.subject, delivery.reply, delivery.payload(),
                   delivery.no_responders()})) {
    queue_is_full_ = false;
  } else if (!std::exchange(queue_is_full_, true)) {
    LogAsync("nats: slow consumer, messages dropped");
  }
}

// True if the current server has refused in the same way before.
bool ExternalImpl::IsSameAuthError(const std::string& text) {
  std::string& last = auth_errors_[current().text];
  return std::exchange(last, text) == text;
}

void ExternalImpl::Handle(const wire::NatsServerErr& error) {
  const std::string lower = ToLower(error.text);
  const std::string text = "nats: " + error.text;
  const bool is_auth = lower.starts_with("authorization violation") ||
                       lower.starts_with("user authentication expired") ||
                       lower.starts_with("user authentication revoked") ||
                       lower.starts_with("account authentication expired");
  if (phase_ == Phase::kConnecting) {
    if (!session_->greeted) return Drop(text);
  }
  if (is_auth) {
    const std::string known =
        lower.starts_with("authorization") ? "nats: Authorization Violation" : "nats: " + lower;
    LogAsync(known);
    if (IsSameAuthError(known)) return EndForGood(known);
    if (!session_->greeted) Drop(known);
    return;
  }
  if (!session_->greeted || lower == "stale connection" ||
      lower == "maximum connections exceeded") {
    return Drop(text);
  }
  if (!lower.starts_with("permissions violation")) return EndForGood(text);
  if (text.ends_with(GoQuote(watched_))) was_denied_ = true;
  LogAsync(text);
}

void ExternalImpl::Written(int64_t, ConnectionId id, size_t size) {
  Session* const session = Find(id);
  if (session != nullptr) session->unwritten -= std::min(size, session->unwritten);
}

void ExternalImpl::Closed(int64_t now, ConnectionId id) {
  now_ = now;
  leftovers_.erase(id);
  if (Find(id) == nullptr) return;
  Drop("EOF");
  leftovers_.erase(id);
}

void ExternalImpl::Tick(int64_t now) {
  now_ = now;
  if (!deadline_ns_ || *deadline_ns_ > now_) return;
  deadline_ns_.reset();
  if (!session_) {
    dial_wanted_ = true;
  } else if (!session_->greeted) {
    Drop("read tcp: i/o timeout");
  } else if (++session_->pings_out > options_.max_pings) {
    Drop("nats: stale connection");
  } else {
    wire::WritePing(session_->output);
    deadline_ns_ = now_ + options_.ping_interval_ns;
    CheckPending();
  }
}

std::optional<int64_t> ExternalImpl::NextDeadlineNs() const { return deadline_ns_; }

std::vector<ConnectionId> ExternalImpl::TakeDirty() {
  std::vector<ConnectionId> ids;
  for (const auto& [id, output] : leftovers_) ids.push_back(id);
  if (session_ && !session_->output.empty()) ids.push_back(session_->id);
  std::sort(ids.begin(), ids.end());
  return ids;
}

Bytes ExternalImpl::TakeOutput(ConnectionId id) {
  if (Session* const session = Find(id)) {
    session->unwritten += session->output.size();
    return std::exchange(session->output, {});
  }
  const auto left = leftovers_.find(id);
  if (left == leftovers_.end()) return {};
  Bytes output = std::move(left->second);
  leftovers_.erase(left);
  return output;
}

void ExternalImpl::CheckPending() {
  if (session_->output.size() + session_->unwritten <= kPendingMax) return;
  session_->output = {};
  Drop("nats: write timeout");
}

Status ExternalImpl::Publish(std::string_view subject, std::string_view reply, ByteView payload) {
  if (subject.empty() || !FitsInALine(subject) || !FitsInALine(reply)) {
    return Status(Code::kInvalid, kInvalidSubject);
  }
  if (phase_ == Phase::kClosed) return Status(Code::kIo, kClosed);
  if (phase_ != Phase::kConnected) return Status(Code::kIo, kNoBuffer);
  if (session_->info.max_payload > 0 && payload.size() > session_->info.max_payload) {
    return Status(Code::kInvalid, kMaximumPayload);
  }
  Put("PUB ");
  Put(subject);
  Put(" ");
  if (!reply.empty()) {
    Put(reply);
    Put(" ");
  }
  Put(std::to_string(payload.size()));
  Put("\r\n");
  Append(session_->output, payload);
  Put("\r\n");
  CheckPending();
  return Status();
}

bool ExternalImpl::IsCongested(std::string_view) {
  return session_ && session_->output.size() + session_->unwritten > kPendingMax / 2;
}

Status ExternalImpl::Subscribe(uint64_t handle, const std::string& subject) {
  if (!FitsInALine(subject) || !wire::IsValidSubscription(subject)) {
    return Status(Code::kInvalid, kInvalidSubject);
  }
  ATREST_CHECK(subscriptions_.emplace(handle, subject).second);
  if (phase_ == Phase::kConnected) PutSubscribe(handle, subject);
  return Status();
}

void ExternalImpl::Unsubscribe(uint64_t handle) {
  if (subscriptions_.erase(handle) == 0 || phase_ != Phase::kConnected) return;
  Put("UNSUB " + std::to_string(handle) + "\r\n");
}

std::unique_ptr<ExternalNats> ExternalNats::Make(const ExternalOptions& options, Logger& logger,
                                                 uint64_t seed) {
  return std::make_unique<ExternalImpl>(options, logger, seed);
}

}  // namespace atrest::broker
