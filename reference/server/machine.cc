#include "reference/server/machine.h"

#include <algorithm>
#include <span>
#include <utility>

#include "reference/base/assign.h"
#include "reference/base/go_quote.h"
#include "reference/base/host_port.h"
#include "reference/options/channel_limits.h"
#include "reference/options/go_values.h"
#include "reference/server/part_options.h"
#include "reference/server/route_setup.h"
#include "reference/stan/nuid.h"

namespace atrest::server {
namespace {

// Of one round. What is left waits for the next, which is due at once.
constexpr int kPassesMax = 64;
constexpr size_t kDeliveriesMax = 65'536;

// The machine's own subscriptions, beside those of the streaming server, which count from 1.
constexpr uint64_t kEchoHandle = UINT64_MAX;
constexpr uint64_t kFtHandle = UINT64_MAX - 1;
constexpr PartitionCheck::Handles kPartitionHandles{UINT64_MAX - 2, UINT64_MAX - 3};

constexpr int kPanicExitCode = 2;
constexpr int64_t kLargePayload = 8 << 20;

uint64_t DrawSeed(env::Entropy& entropy) {
  uint8_t bytes[8];
  entropy.Fill(bytes);
  return LoadLe64(bytes);
}

broker::Handshake HandshakeIn(const Event& event) {
  return {static_cast<broker::Handshake::Stage>(event.number), std::string(AsText(event.bytes))};
}

// Where clients are told that the server is: ADVERTISED, whose port may be missing, or else where
// it listens.
Result<std::pair<std::string, uint32_t>> AdvertisedAddress(const std::string& advertised,
                                                           const std::string& host, uint32_t port) {
  if (advertised.empty()) return std::pair(host, port);
  auto parts = SplitHostPort(advertised);
  if (!parts.ok() && parts.status().message().find("missing port") != std::string::npos) {
    parts = SplitHostPort(advertised + ":" + std::to_string(port));
  }
  const auto failure = [&advertised](const std::string& why) {
    return Status(Code::kInvalid, "Error setting server INFO with ClientAdvertise value of " +
                                      advertised + ", err=" + why);
  };
  if (!parts.ok()) return failure(parts.status().message());
  const std::string& text = parts.value().port;
  const auto number = ParseDecimal(text);
  if (!number) return failure("strconv.Atoi: parsing " + GoQuote(text) + ": invalid syntax");
  // Any port goes that can be shown; 0 and -1 stand for the one that it listens on.
  if (*number < -1 || *number > UINT32_MAX) return failure("invalid port " + text);
  return std::pair(parts.value().host, *number <= 0 ? port : static_cast<uint32_t>(*number));
}

}  // namespace

Machine::Machine(const Options& options, std::string_view environment_key, env::FileSystem& files,
                 env::Entropy& entropy, Logger& nats_log, Logger& log, broker::Secrets* secrets)
    : options_(options),
      environment_key_(AsBytes(environment_key)),
      files_(files),
      entropy_(entropy),
      nats_log_(nats_log),
      log_(log),
      secrets_(secrets) {}

Machine::~Machine() = default;

Status Machine::Apply(const Event& event) {
  now_ns_ = std::max(event.now_ns, now_ns_);
  clock_.Set(now_ns_);
  const int64_t now = now_ns_;
  if (!CanBe(event.kind)) {
    return Status(Code::kInvalid, "an event that cannot be here: other options?");
  }
  switch (event.kind) {
    case Event::Kind::kOpen:
      return OpenStore();
    case Event::Kind::kStartNats:
      return StartNats();
    case Event::Kind::kListening:
      return Listening(static_cast<uint16_t>(event.number));
    case Event::Kind::kStart:
      return Start();
    case Event::Kind::kAccepted:
      broker_->Accepted(now, event.connection, std::string(AsText(event.bytes)),
                        static_cast<uint16_t>(event.number));
      return Status();
    case Event::Kind::kReceived:
      OnEachNats([&](auto& side) { side.Received(now, event.connection, event.bytes); });
      return Status();
    case Event::Kind::kWritten:
      OnEachNats([&](auto& side) { side.Written(now, event.connection, event.number); });
      return Status();
    case Event::Kind::kClosed:
      OnEachNats([&](auto& side) { side.Closed(now, event.connection); });
      return Status();
    case Event::Kind::kHandshake:
      OnEachNats([&](auto& side) { side.OnHandshake(now, event.connection, HandshakeIn(event)); });
      return Status();
    case Event::Kind::kDialed:
    case Event::Kind::kDialFailed:
      Dialed(event);
      return Status();
    case Event::Kind::kRoutesListening:
      return StartRoutes(static_cast<uint16_t>(event.number));
    case Event::Kind::kRouteAccepted:
      broker_->routes()->Accepted(now, event.connection, AsText(event.bytes));
      return Status();
    case Event::Kind::kPart:
      Part(event.number);
      return Status();
    case Event::Kind::kRound:
      Round();
      return Status();
    case Event::Kind::kStop:
      Stop();
      return Status();
    case Event::Kind::kEntropy:
    case Event::Kind::kSecretsAnswer:
    case Event::Kind::kOutput:
    case Event::Kind::kCloseOutput:
      break;
  }
  return Status(Code::kInvalid, "not an event for a server");
}

void Machine::Dialed(const Event& event) {
  const bool stands = event.kind == Event::Kind::kDialed;
  if (!external_) {
    broker::RouteMesh& routes = *broker_->routes();
    if (stands) return routes.Dialed(now_ns_, event.connection, AsText(event.bytes));
    return routes.DialFailed(now_ns_);
  }
  broker::ExternalNats* const asked = std::exchange(dialing_, nullptr);
  broker::ExternalNats& side = asked == nullptr ? *external_ : *asked;
  if (stands) return side.Dialed(now_ns_, event.connection);
  side.DialFailed(now_ns_, std::string(AsText(event.bytes)));
}

bool Machine::CanBe(Event::Kind kind) const {
  switch (kind) {
    case Event::Kind::kOpen:
      return !is_open_;
    case Event::Kind::kStartNats:
      return is_open_ && broker_ == nullptr;
    case Event::Kind::kListening:
    case Event::Kind::kAccepted:
      return broker_ != nullptr;
    case Event::Kind::kStart:
      return is_open_ && (broker_ != nullptr || external()) && streaming_ == nullptr &&
             cluster_ == nullptr && external_ == nullptr;
    case Event::Kind::kReceived:
    case Event::Kind::kWritten:
    case Event::Kind::kClosed:
    case Event::Kind::kHandshake:
      return has_nats();
    case Event::Kind::kDialed:
    case Event::Kind::kDialFailed:
      return external_ != nullptr || (broker_ != nullptr && broker_->routes() != nullptr);
    case Event::Kind::kRoutesListening:
    case Event::Kind::kRouteAccepted:
      return broker_ != nullptr && broker_->routes() != nullptr;
    default:
      return true;
  }
}

Status Machine::StartNats() {
  if (external()) return Status();
  ATREST_TRY(CheckEmbeddedServer(options_));
  broker_ =
      broker::Broker::Make(BrokerOptionsOf(options_, secrets_), nats_log_, DrawSeed(entropy_));
  const auto note = [this](const std::string& text) { nats_log_.Log(LogLevel::kInfo, text); };
  note("Starting nats-server");
  note(std::string("  Version:  ") + kNatsVersion);
  note("  Git:      [not set]");
  nats_log_.Log(LogLevel::kDebug, std::string("  Go build: ") + kGoVersion);
  note("  Name:     " + broker_->server_name());
  note("  ID:       " + broker_->server_id());
  if (broker_->has_plain_password()) {
    nats_log_.Log(LogLevel::kWarning, "Plaintext passwords detected, use nkeys or bcrypt");
  }
  const std::string& file =
      options_.config_file.empty() ? options_.stan_config_file : options_.config_file;
  if (!file.empty()) note("Using configuration file: " + file);
  if (options_.max_payload_bytes > kLargePayload) {
    nats_log_.Log(LogLevel::kWarning,
                  "Maximum payloads over 8.00 MB are generally discouraged and could lead to poor "
                  "performance");
  }
  if (!options_.no_system_account && options_.system_account.empty()) {
    nats_log_.Log(LogLevel::kDebug, "Created system account: \"$SYS\"");
  }
  return Status();
}

std::string Machine::ListenHost() const {
  return options_.host.empty() ? "0.0.0.0" : options_.host;
}

Status Machine::Listening(uint16_t port) {
  nats_log_.Log(LogLevel::kInfo,
                "Listening for client connections on " + JoinHostPort(ListenHost(), port));
  if (ServerTlsOf(options_)) nats_log_.Log(LogLevel::kInfo, "TLS required for client connections");
  const auto shown = AdvertisedAddress(options_.client_advertise, ListenHost(), port);
  if (!shown.ok()) return shown.status();
  broker_->set_address(shown.value().first, shown.value().second);
  nats_log_.Log(LogLevel::kInfo, "Server is ready");
  return Status();
}

Status Machine::StartRoutes(uint16_t port) {
  broker::RouteMesh& routes = *broker_->routes();
  nats_log_.Log(LogLevel::kInfo, "Cluster name is " + routes.cluster_name());
  if (options_.cluster_name.empty()) {
    nats_log_.Log(LogLevel::kWarning,
                  "Cluster name was dynamically generated, consider setting one");
  }
  const std::string host = RouteHostOf(options_);
  nats_log_.Log(LogLevel::kInfo, "Listening for route connections on " + JoinHostPort(host, port));
  if (options_.cluster_tls && options_.cluster_tls->insecure) {
    nats_log_.Log(LogLevel::kWarning,
                  "TLS certificate chain and hostname of solicited routes will not be verified. "
                  "DO NOT USE IN PRODUCTION!");
  }
  routes.Start(now_ns_, host, port);
  return Status();
}

Status Machine::Start() {
  ATREST_ASSIGN(wire::User user, LogInStreaming(options_, secrets_));
  if (options_.tls_skip_verify) {
    log_.Log(LogLevel::kWarning,
             "TLS certificate chain and hostname will not be verified. DO NOT USE IN PRODUCTION!");
  }
  if (!external()) {
    broker_->set_local_user(std::move(user));
    return StartStreaming();
  }
  broker::ExternalOptions there = ExternalOptionsOf(options_, secrets_);
  external_ = broker::ExternalNats::Make(there, log_, DrawSeed(entropy_));
  if (!options_.clustered) return external_->Start(now_ns_);
  there.use = "raft";
  between_nodes_ = broker::ExternalNats::Make(there, log_, DrawSeed(entropy_));
  ATREST_TRY(external_->Start(now_ns_));
  return between_nodes_->Start(now_ns_);
}

bool Machine::IsConnected() const {
  const auto stands = [](const auto& side) {
    return !side || side->phase() == broker::ExternalNats::Phase::kConnected;
  };
  return stands(external_) && stands(between_nodes_);
}

// Whoever becomes active goes on with StartStreaming.
Status Machine::StandBy() {
  if (options_.store_type == "MEMORY") {
    return Status(Code::kInvalid, "ft: only FILE or SQL stores supported in FT mode");
  }
  stan::Bus& bus = *this;
  const auto fill = [this](std::span<uint8_t> into) { entropy_.Fill(into); };
  FaultTolerance::Member member{options_.cluster_id, options_.ft_group, server_id_,
                                options_.directory};
  if (sql_) member.database_lock = &sql_->MakeLock(stan::Nuid(fill).Next());
  ft_ = std::make_unique<FaultTolerance>(member, kFtHandle, files_, bus, log_, fill);
  return ft_->Start(now_ns_);
}

void Machine::CheckFt() {
  if (!ft_->failure().ok()) failure_ = ft_->failure();
  if (failure_.ok() && ft_->is_active() && !streaming_) failure_ = StartStreaming();
}

Status Machine::StartStreaming() {
  if (!options_.ft_group.empty() && !ft_) return StandBy();
  if (options_.partitioning && !partition_) return StartPartition(kPartitionHandles);
  if (partition_ && !partition_->has_passed()) return Status();
  stan::StreamingOptions streaming = StreamingOptionsOf(options_);
  streaming.server_id = server_id_;
  streaming.limits = limits_;
  if (options_.clustered) return StartNode(streaming);
  const auto fill = [this](std::span<uint8_t> into) { entropy_.Fill(into); };
  stan::Bus& bus = *this;
  streaming_ = std::make_unique<stan::StreamingServer>(streaming, *store_, bus, log_, fill);
  return streaming_->Start(now_ns_);
}

Status Machine::StartNode(const stan::StreamingOptions& streaming) {
  stan::Bus& bus = *this;
  if (between_nodes_) node_bus_.emplace(between_nodes_->local());
  stan::Bus& between_nodes = node_bus_ ? *node_bus_ : bus;
  cluster_ =
      std::make_unique<ClusterHost>(options_, environment_key_, streaming, files_, entropy_,
                                    ClusterHost::Buses{bus, between_nodes}, log_, sql_.get());
  was_connected_ = true;
  cluster_->Start(now_ns_);
  CheckNode();
  return failure_;
}

// What has ended it.
void Machine::CheckNode() {
  if (!ready_ && cluster_->has_started()) LogReady();
  if (!cluster_->end() || exit_code_) return;
  exit_code_ = cluster_->end()->exit_code;
  if (*exit_code_ != 0) failure_ = Status(Code::kInvalid, cluster_->end()->text);
}

size_t Machine::waiting() const {
  return streaming_ && ready_ && !stopped_ && failure_.ok() ? nats().waiting() : 0;
}

// No timer fires: what it waits for may be among the messages that are left.
void Machine::Part(size_t messages) {
  if (waiting() == 0) return;
  nats().DeliverLocal(*this, messages);
  if (HasQueued()) Flush();
  work_left_ = true;
  CheckPhases();
}

void Machine::Round() {
  if (stopped_ || !failure_.ok()) return;
  // These come first, so that a server that has lost its lock stores nothing more.
  if (sql_) failure_ = sql_->RunTimers();
  if (!failure_.ok()) {
    exit_code_ = kPanicExitCode;
    return;
  }
  CheckPhases();
  Deliver();
  Tick();
  CheckPhases();
}

bool Machine::HasQueued() const {
  if (!streaming_ && !cluster_) return false;
  return cluster_ ? cluster_->HasQueued() : streaming_->HasQueued();
}

void Machine::Flush() {
  if (cluster_) {
    cluster_->Flush(now_ns_);
  } else {
    streaming_->Flush(now_ns_);
  }
}

void Machine::Deliver() {
  if (!streaming_ && !cluster_) {
    work_left_ = (ft_ || partition_) && DeliverLocal();
    return;
  }
  work_left_ = true;
  for (int pass = 0; pass < kPassesMax; ++pass) {
    const bool left = DeliverLocal();
    // Before the first redelivery of what was recovered, as the real server's lines stand.
    if (!ready_) CheckPhases();
    if (HasQueued()) Flush();
    if (left || DeliverLocal()) continue;
    // Long stretches of messages go on in the next round, when what was sent is on its way.
    work_left_ = HasQueued();
    return;
  }
}

void Machine::Tick() {
  if (has_nats()) OnEachNats([this](auto& side) { side.Tick(now_ns_); });
  if (ft_) ft_->Tick(now_ns_);
  if (partition_) TickPartition();
  if (!streaming_ && !cluster_) return;
  if (cluster_) {
    cluster_->Tick(now_ns_);
  } else {
    streaming_->Tick(now_ns_);
  }
  // What its timers say to itself, and publishes that came while it slept.
  if (DeliverLocal() || HasQueued()) work_left_ = true;
}

bool Machine::DeliverLocal() {
  bool has_more = false;
  OnEachNats([&](auto& side) { has_more |= side.DeliverLocal(*this, kDeliveriesMax); });
  return has_more;
}

// Moves the start on, and notes what ends it or the server.
void Machine::CheckPhases() {
  if (cluster_) {
    const bool is_connected = IsConnected();
    if (is_connected && !std::exchange(was_connected_, is_connected)) {
      cluster_->OnReconnected(now_ns_);
    }
    was_connected_ = is_connected;
    return CheckNode();
  }
  if (ft_) {
    CheckFt();
  } else if (partition_ && !streaming_) {
    if (failure_.ok()) failure_ = StartStreaming();
  } else if (external_ && !streaming_) {
    for (const auto* side : {external_.get(), between_nodes_.get()}) {
      if (side == nullptr || side->phase() != broker::ExternalNats::Phase::kFailed) continue;
      failure_ = side->failure();
    }
    if (failure_.ok() && IsConnected()) failure_ = StartStreaming();
  }
  if (!streaming_) return;
  // Also of a server that serves: its store may fail.
  if (streaming_->phase() == stan::StreamingServer::Phase::kFailed) {
    failure_ = streaming_->failure();
  }
  if (ready_ || streaming_->phase() != stan::StreamingServer::Phase::kReady) return;
  if (!external() || external_->was_denied()) {
    LogReady();
  } else if (!echo_sent_) {
    SendEcho();
  }
}

// Nothing is ready before an outside server knows our subscriptions: it does when a message that
// was sent behind them comes back, or is denied.
void Machine::SendEcho() {
  const std::string inbox = "_INBOX." + server_id_ + ".ready";
  external_->Watch(inbox);
  nats().local().Unsubscribe(kEchoHandle);
  failure_ = nats().local().Subscribe(kEchoHandle, inbox);
  // Where the connection is away, a later round tries again.
  if (failure_.ok()) echo_sent_ = nats().local().Publish(inbox, "", {}).ok();
}

void Machine::LogReady() {
  ready_ = true;
  const auto note = [this](const std::string& text) { log_.Log(LogLevel::kInfo, text); };
  note("Message store is " + (cluster_ ? "RAFT_" + options_.store_type : store_->Name()));
  if (!options_.directory.empty()) note("Store location: " + options_.directory);
  for (const std::string& line : DescribeLimits(limits_)) note(line);
  if (!cluster_) note("Streaming Server is ready");  // a node says so when it leads
}

void Machine::Stop() {
  if (stopped_) return;
  stopped_ = true;
  log_.Log(LogLevel::kInfo, "Shutting down.");
  SaveOptions();
  if (broker_) nats_log_.Log(LogLevel::kInfo, "Initiating Shutdown...");
  if (cluster_) cluster_->Stop(now_ns_);
  if (streaming_) {
    const Status closed = streaming_->Stop(now_ns_);
    if (!closed.ok()) log_.Log(LogLevel::kError, "Error closing store: " + closed.message());
  }
  for (const char* name : {"send", "general", "acks", "hb"}) {
    log_.Log(LogLevel::kDebug,
             "connection \"_NSS-" + options_.cluster_id + "-" + name + "\" has been closed");
  }
  if (has_nats()) OnEachNats([this](auto& side) { side.Shutdown(now_ns_); });
  if (broker_) nats_log_.Log(LogLevel::kInfo, "Server Exiting..");
}

std::optional<int64_t> Machine::NextDeadlineNs() const {
  if (work_left_) return now_ns_;
  std::optional<int64_t> next;
  const auto take = [&next](std::optional<int64_t> deadline) {
    if (deadline && (!next || *deadline < *next)) next = deadline;
  };
  if (has_nats()) OnEachNats([&](auto& side) { take(side.NextDeadlineNs()); });
  if (streaming_) take(streaming_->NextDeadlineNs());
  if (sql_) take(sql_->NextDeadlineNs());
  if (ft_) take(ft_->NextDeadlineNs());
  if (partition_) take(partition_->NextDeadlineNs());
  if (cluster_) take(cluster_->NextDeadlineNs());
  return next;
}

monitor::State Machine::Monitored() const {
  monitor::State state;
  state.server = streaming_.get();
  state.limits = &limits_;
  state.cluster_id = options_.cluster_id;
  state.server_id = server_id_;
  state.version = kServerVersion;
  state.go_version = kGoVersion;
  state.state = "STANDALONE";
  state.store_type = options_.store_type;
  if (cluster_) cluster_->Describe(state);
  if (!options_.ft_group.empty())
    state.state = ft_ && ft_->is_active() ? "FT_ACTIVE" : "FT_STANDBY";
  if (state.state == "FT_STANDBY") state.cluster_id.clear();
  return state;
}

std::vector<Output> Machine::TakeOutputs() {
  std::vector<Output> outputs;
  if (!has_nats()) return outputs;
  OnEachNats([&outputs](auto& side) {
    for (const broker::ConnectionId id : side.TakeDirty()) {
      const bool close = side.closing(id);
      outputs.push_back({id, side.TakeOutput(id), close});
    }
  });
  return outputs;
}

std::optional<broker::DialRequest> Machine::TakeDial() {
  for (broker::ExternalNats* side : {external_.get(), between_nodes_.get()}) {
    if (side == nullptr || dialing_ != nullptr) continue;
    auto dial = side->TakeDial();
    if (dial) dialing_ = side;
    if (dial) return dial;
  }
  if (!broker_ || !broker_->routes()) return std::nullopt;
  const auto url = broker_->routes()->TakeDial();
  return url ? std::optional(broker::DialRequest{url->host, url->port}) : std::nullopt;
}

std::optional<broker::TlsRequest> Machine::TakeTlsRequest() {
  auto request = external_ ? external_->TakeTlsRequest() : std::nullopt;
  return request || !between_nodes_ ? request : between_nodes_->TakeTlsRequest();
}

broker::NatsSide& Machine::nats() const {
  if (external_) return *external_;
  return *broker_;
}

Status Machine::Publish(std::string_view subject, std::string_view reply, ByteView payload) {
  const Status published = nats().local().Publish(subject, reply, payload);
  return published.ok() ? Status() : LogIfDenied(published);
}

bool Machine::IsCongested(std::string_view subject) { return nats().local().IsCongested(subject); }

Status Machine::Subscribe(uint64_t handle, const std::string& subject) {
  return LogIfDenied(nats().local().Subscribe(handle, subject));
}

// A real client learns of a denial only later, so its call succeeds.
Status Machine::LogIfDenied(const Status& status) {
  if (status.code() != Code::kUnsupported) return status;
  log_.Log(LogLevel::kError, "Asynchronous error on connection _NSS-" + options_.cluster_id +
                                 "-general: " + status.message());
  return Status();
}

void Machine::Unsubscribe(uint64_t handle) { nats().local().Unsubscribe(handle); }

void Machine::OnMessage(const broker::LinkMessage& message) {
  if (message.handle == kFtHandle) return ft_->OnMessage(now_ns_, message.payload);
  if (message.handle == kEchoHandle) {
    nats().local().Unsubscribe(kEchoHandle);
    if (!ready_) LogReady();
    return;
  }
  const stan::Incoming incoming{message.handle, message.subject, message.reply, message.payload,
                                message.no_responders};
  if (message.handle == kPartitionHandles.requests || message.handle == kPartitionHandles.replies) {
    partition_->OnMessage(now_ns_, incoming);
  } else if (cluster_) {
    cluster_->OnMessage(now_ns_, incoming);
  } else if (streaming_) {
    streaming_->OnMessage(now_ns_, incoming);
  }
}

}  // namespace atrest::server
