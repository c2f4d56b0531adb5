#include "reference/server/event_loop.h"

#include <algorithm>
#include <optional>
#include <string_view>
#include <utility>
#include <vector>

#include "reference/base/assign.h"
#include "reference/base/fault.h"
#include "reference/base/go_quote.h"
#include "reference/base/host_port.h"
#include "reference/broker/tcp_host.h"
#include "reference/broker/tls_layer.h"
#include "reference/env/posix_env.h"
#include "reference/options/go_values.h"
#include "reference/server/control_socket.h"
#include "reference/server/machine.h"
#include "reference/server/monitoring.h"
#include "reference/server/process_files.h"
#include "reference/server/process_log.h"
#include "reference/server/read_options.h"
#include "reference/server/recording.h"
#include "reference/server/round_parts.h"
#include "reference/server/route_setup.h"
#include "reference/server/security.h"
#include "reference/server/server_clock.h"

namespace atrest::server {
namespace {

using Kind = Event::Kind;
using TlsStart = broker::TlsLayer::Start;

constexpr int kDefaultPort = 4222;
constexpr int64_t kNsPerMs = 1'000'000;
constexpr int64_t kIdleWaitNs = 3600 * int64_t{1'000'000'000};
// A busy port is retried for about a second: clients' tests start a server as they stop the last.
constexpr int kListenTries = 50;
constexpr int64_t kListenWaitNs = 20 * kNsPerMs;
constexpr int kSettlePollsMax = 100'000;
constexpr int kLastPollsMax = 20;
constexpr int kExitPanic = 2;

// What is read in one round is synced once. It must not make a slow consumer of a subscriber.
broker::TcpLimits LimitsFor(const Options& options) {
  constexpr int64_t kBurstBytes = 4 << 20;
  constexpr int64_t kShareOfPending = 16;
  broker::TcpLimits limits;
  limits.burst_bytes_max = static_cast<size_t>(
      std::clamp<int64_t>(options.max_pending_bytes / kShareOfPending, 0, kBurstBytes));
  return limits;
}

class Server : public EventLoop, private broker::TcpEvents, private broker::TlsLayerUser {
 public:
  explicit Server(Setup setup)
      : options_(std::move(setup.options)),
        environment_key_(std::move(setup.environment_key)),
        program_name_(std::move(setup.program_name)),
        clock_(setup.clock),
        host_(*this, LimitsFor(options_)) {}

  Status Prepare(const LogSettings& log_settings);
  void Start() override;
  void Work() override;
  void Wait() override;
  void Stop(int exit_code) override;
  Status Barrier() override;
  Status Advance(int64_t duration_ns) override;

  bool has_started() const override { return has_started_; }
  const std::optional<Ending>& ending() const override { return ending_; }
  ProcessLog& log() override { return *log_; }
  boost::asio::io_context& io_context() override { return host_.io_context(); }

 private:
  void OnAccepted(broker::ConnectionId id, const std::string& ip, uint16_t port) override {
    if (const auto& context = security_.for_clients()) {
      tls_.Secure(id, context->Accept(),
                  options_.allow_non_tls ? TlsStart::kIfPeerWants : TlsStart::kAfterGreeting);
    }
    Happen({.kind = Kind::kAccepted, .connection = id, .number = port, .bytes = AsBytes(ip)});
  }
  void OnRouteAccepted(broker::ConnectionId id) override {
    const std::string ip = host_.PeerAddress(id);
    if (const auto& context = security_.for_routes()) {
      tls_.Secure(id, context->Accept(), TlsStart::kAtOnce);
    }
    Happen({.kind = Kind::kRouteAccepted, .connection = id, .bytes = AsBytes(ip)});
  }
  void OnReceived(broker::ConnectionId id, ByteView bytes) override { tls_.Received(id, bytes); }
  void WriteToSocket(broker::ConnectionId id, Bytes bytes) override {
    host_.Write(id, std::move(bytes));
  }
  void CloseSocket(broker::ConnectionId id) override { host_.CloseWhenWritten(id); }
  void OnHandshake(broker::ConnectionId id, const broker::Handshake& handshake) override {
    Happen({.kind = Kind::kHandshake,
            .connection = id,
            .number = static_cast<uint64_t>(handshake.stage),
            .bytes = AsBytes(handshake.text)});
  }
  void OnPlaintext(broker::ConnectionId id, ByteView bytes) override {
    Happen({.kind = Kind::kReceived, .connection = id, .bytes = bytes});
  }
  void OnWritten(broker::ConnectionId id, size_t size) override {
    Happen({.kind = Kind::kWritten, .connection = id, .number = tls_.Written(id, size)});
  }
  void OnClosed(broker::ConnectionId id) override {
    tls_.Closed(id);
    Happen({.kind = Kind::kClosed, .connection = id});
  }
  void OnDialed(broker::ConnectionId id) override {
    const std::string ip = host_.PeerAddress(id);
    if (options_.nats_url.empty() && security_.for_routes()) {
      tls_.Secure(id, security_.for_routes()->Connect(dialed_host_), TlsStart::kAtOnce);
    }
    Happen({.kind = Kind::kDialed, .connection = id, .bytes = AsBytes(ip)});
  }
  void OnDialFailed(broker::ConnectionId id, const std::string& text) override {
    Happen({.kind = Kind::kDialFailed, .connection = id, .bytes = AsBytes(text)});
  }
  void OnAcceptFailed(const std::string& text, int64_t retry_ns) override {
    log_->nats().Log(LogLevel::kError, "Temporary Client Accept Error(" + text + "), sleeping " +
                                           std::to_string(retry_ns / kNsPerMs) + "ms");
  }

  Status Record();
  Status StartMachine();
  Status ListenForClients();
  Status ListenForRoutes();
  Status ListenForMonitoring();
  Result<uint16_t> Bind(const std::string& host);
  bool AwaitPort(const Status& status, int tries);
  monitor::State Monitored();
  void WritePortsFile(const std::string& host, uint16_t port);
  Status OpenControl();
  void Fail(const Status& status);
  void Panic(const Status& status);
  void Die(const Status& status);
  void End(Ending ending);

  // EVENT happens now.
  Status Apply(Event event);
  // Once the start is behind it the machine refuses nothing.
  void Happen(const Event& event) { ATREST_CHECK(Apply(event).ok()); }
  bool RoundIsDue();
  void Round();
  void Act(const Event& event);
  void FlushRecord();
  void Write(std::vector<Output> outputs);
  bool AnswerControl();
  std::string Answer(const std::string& command);

  const Options options_;
  const crypto::Secret environment_key_;
  const std::string program_name_;
  env::PosixFileSystem files_;
  ServerClock* const clock_;
  std::unique_ptr<env::Entropy> source_;
  std::unique_ptr<ProcessLog> log_;
  std::unique_ptr<EventWriter> recorder_;
  std::unique_ptr<RecordingEntropy> entropy_;
  Security security_{options_, ProcessConfigSource(/*read_environment=*/true)};
  std::optional<RecordingSecrets> secrets_;
  broker::TlsLayer tls_{*this};
  std::string dialed_host_;  // The machine dials one host at a time.
  broker::TcpHost host_;
  std::unique_ptr<ControlSocket> control_;
  std::unique_ptr<Machine> machine_;
  std::unique_ptr<monitor::HttpServer> monitoring_;
  int64_t started_ns_ = 0;
  PortsFile ports_file_;
  bool nats_starts_ = false;  // a failure is the NATS part's
  bool happened_ = false;     // something for the next round
  bool has_started_ = false;
  bool syncs_to_disk_ = false;
  bool recording_failed_ = false;
  std::optional<Ending> ending_;
};

void Server::Start() {
  const Status started = StartMachine();
  if (!started.ok()) return machine_->exit_code() == kExitPanic ? Panic(started) : Fail(started);
  syncs_to_disk_ =
      options_.store_type == "SQL" ||
      (options_.store_type == "FILE" && options_.file_sync && !IsInMemory(options_.directory));
}

Status Server::Prepare(const LogSettings& log_settings) {
  ATREST_TRY(security_.Load());
  started_ns_ = clock_->NowNs();
  if (options_.seed < 0) {
    source_ = std::make_unique<env::SystemEntropy>();
  } else {
    source_ = std::make_unique<env::SeededEntropy>(static_cast<uint64_t>(options_.seed));
  }
  auto log = ProcessLog::Open(log_settings, *clock_);
  if (!log.ok()) return Status(Code::kIo, clock_->PlainDate() + " " + log.status().message());
  log_ = std::move(log).value();
  return Record();
}

Status Server::Record() {
  std::string path = options_.record_events;
  if (path.empty() && options_.store_type == "FILE" && !options_.directory.empty() &&
      fault::On(Fault::kRecordingLeftOn)) {
    (void)files_.MakeDirectories(options_.directory);
    path = options_.directory + "/session.events";
  }
  if (!path.empty()) {
    auto recorder = EventWriter::Create(files_, path);
    if (!recorder.ok()) return recorder.status();
    recorder_ = std::move(recorder).value();
  }
  secrets_.emplace(security_, recorder_.get());
  entropy_ = std::make_unique<RecordingEntropy>(*source_, recorder_.get());
  return Status();
}

Status Server::StartMachine() {
  machine_ = std::make_unique<Machine>(options_, AsText(environment_key_.view()), files_, *entropy_,
                                       log_->nats(), log_->streaming(), &*secrets_);
  ATREST_TRY(Apply({.kind = Kind::kOpen}));
  ATREST_TRY(Apply({.kind = Kind::kStartNats}));
  ATREST_TRY(options_.nats_url.empty() ? ListenForClients() : ListenForMonitoring());
  ATREST_TRY(OpenControl());
  return Apply({.kind = Kind::kStart});
}

Status Server::ListenForClients() {
  const std::string host = options_.host.empty() ? "0.0.0.0" : options_.host;
  nats_starts_ = true;
  if (!options_.pid_file.empty()) ATREST_TRY(WritePidFile(options_.pid_file));
  const Status monitored = ListenForMonitoring();
  if (!monitored.ok()) return monitored.WithPrefix("Can't start monitoring: ");
  if (monitoring_) {
    log_->nats().Log(
        LogLevel::kInfo,
        "Starting http monitor on " + JoinHostPort(MonitoringHost(options_), monitoring_->port()));
  }
  const auto port = Bind(host);
  if (!port.ok()) {
    const int64_t asked = options_.port == 0 ? kDefaultPort : options_.port;
    return Status(Code::kIo,
                  "Error listening on port: " + JoinHostPort(host, std::max<int64_t>(asked, 0)) +
                      ", " + GoQuote(port.status().message()));
  }
  ATREST_TRY(Apply({.kind = Kind::kListening, .number = port.value()}));
  if (!options_.cluster_url.empty()) ATREST_TRY(ListenForRoutes());
  nats_starts_ = false;
  if (!options_.ports_directory.empty()) WritePortsFile(host, port.value());
  return Status();
}

Status Server::ListenForRoutes() {
  const std::string host = RouteHostOf(options_);
  const int64_t port = RoutePortOf(options_);
  auto bound = host_.ListenForRoutes(host, port);
  for (int tries = 1; AwaitPort(bound.status(), tries); ++tries) {
    bound = host_.ListenForRoutes(host, port);
  }
  if (!bound.ok()) {
    return Status(Code::kIo, "Error listening on router port: " + std::to_string(port) + " - " +
                                 bound.status().message());
  }
  return Apply({.kind = Kind::kRoutesListening, .number = bound.value()});
}

void Server::WritePortsFile(const std::string& host, uint16_t port) {
  const char* const scheme = security_.for_clients() ? "tls" : "nats";
  std::vector<PortsFile::Listener> listeners = {{"nats", scheme, host, port}};
  if (monitoring_) {
    listeners.push_back({"monitoring", "http", MonitoringHost(options_), monitoring_->port()});
  }
  const Status written = ports_file_.Write(options_.ports_directory, program_name_, listeners);
  if (!written.ok()) log_->nats().Log(LogLevel::kError, written.message());
}

Status Server::ListenForMonitoring() {
  if (!HasMonitoring(options_)) return Status();
  const auto open = [this] {
    return OpenMonitoring(options_, host_.io_context(), [this](std::string_view target) {
      return monitor::AnswerTo(target, Monitored());
    });
  };
  auto opened = open();
  for (int tries = 1; AwaitPort(opened.status(), tries); ++tries) opened = open();
  if (!opened.ok()) return opened.status();
  monitoring_ = std::move(opened).value();
  return Status();
}

monitor::State Server::Monitored() {
  monitor::State state = machine_->Monitored();
  state.now_ns = clock_->NowNs();
  state.start_ns = started_ns_;
  const FileCounts files = CountFiles();
  state.open_files = files.open;
  state.max_files = files.max;
  return state;
}

Result<uint16_t> Server::Bind(const std::string& host) {
  const int64_t port = options_.port == 0 ? kDefaultPort : options_.port;
  auto bound = host_.Listen(host, port);
  for (int tries = 1; AwaitPort(bound.status(), tries); ++tries) bound = host_.Listen(host, port);
  return bound;
}

// Whether STATUS is of a port in use that may be free now, after a wait.
bool Server::AwaitPort(const Status& status, int tries) {
  if (tries == kListenTries || !status.message().ends_with("address already in use")) return false;
  host_.Poll(kListenWaitNs);
  return true;
}

Status Server::OpenControl() {
  if (options_.control.empty()) return Status();
  auto control = ControlSocket::Listen(host_.io_context(), options_.control);
  if (!control.ok()) return control.status();
  control_ = std::move(control).value();
  return Status();
}

// What makes the real server panic once it serves: same first line and exit code, no trace.
void Server::Panic(const Status& status) {
  const bool says_so = status.message().starts_with("panic: ");
  End({kExitPanic, says_so ? status : status.WithPrefix("panic: "), /*is_panic=*/true});
}

// What ends a node of a cluster that has started.
void Server::Die(const Status& status) {
  log_->streaming().Log(LogLevel::kFatal, status.message());
  End({1, status});
}

void Server::Fail(const Status& status) {
  if (!nats_starts_) {
    log_->streaming().Log(LogLevel::kFatal, "Failed to start: " + status.message());
  } else {
    log_->nats().Log(LogLevel::kFatal, status.message());
  }
  if (fault::On(Fault::kExitCodeTwo)) return End({kExitPanic, status});
  const bool is_choice = status.message().starts_with("encryption ");
  End({is_choice && fault::On(Fault::kRefusalExitsZero) ? 0 : 1, status});
}

void Server::End(Ending ending) {
  if (recorder_) (void)recorder_->Flush();
  control_.reset();
  ports_file_.Remove();
  ending_ = std::move(ending);
}

void Server::Work() {
  if (ending_) return;
  if (happened_ || RoundIsDue()) Round();
  if (!machine_->failure().ok()) {
    const bool is_panic = machine_->exit_code() ? *machine_->exit_code() == kExitPanic
                                                : has_started_ && machine_->ready();
    if (is_panic) return Panic(machine_->failure());
    return machine_->has_started() ? Die(machine_->failure()) : Fail(machine_->failure());
  }
  if (machine_->ready() || machine_->stands_by()) has_started_ = true;
  if (machine_->exit_code()) Stop(*machine_->exit_code());
}

void Server::Wait() {
  if (ending_) return;
  // A command may have ended the server or consumed a signal, which the owner must see first.
  const bool has_answered = AnswerControl();
  const bool is_busy = has_answered || happened_;
  host_.Poll(is_busy ? 0 : clock_->WaitNs(machine_->NextDeadlineNs(), kIdleWaitNs));
}

Status Server::Apply(Event event) {
  event.now_ns = clock_->NowNs();
  happened_ = true;
  if (recorder_) recorder_->Write(event);
  // These change the store: the record is to have what a killed process left behind.
  for (const Kind kind : {Kind::kStart, Kind::kPart, Kind::kRound, Kind::kStop}) {
    if (event.kind == kind) FlushRecord();
  }
  return machine_->Apply(event);
}

bool Server::RoundIsDue() {
  const auto deadline = machine_->NextDeadlineNs();
  return deadline && *deadline <= clock_->NowNs();
}

void Server::Round() {
  // What the parts make the server send to itself is left to the round.
  size_t left = machine_->waiting();
  if (syncs_to_disk_ && NextPart(left) > 0 && machine_->HasWaitingRequest()) left = 0;
  for (size_t part = NextPart(left); part > 0; part = NextPart(left)) {
    Act({.kind = Kind::kPart, .number = part});
    left -= part;
  }
  Act({.kind = Kind::kRound});
  happened_ = false;
  if (const auto dial = machine_->TakeDial()) {
    dialed_host_ = dial->host;
    host_.Dial(dial->host, dial->port);
  }
  while (const auto request = machine_->TakeTlsRequest()) {
    tls_.Secure(request->id, security_.as_client().Connect(request->host), TlsStart::kAtOnce);
  }
  FlushRecord();
}

void Server::Act(const Event& event) {
  Happen(event);
  Write(machine_->TakeOutputs());
}

void Server::FlushRecord() {
  if (!recorder_ || recording_failed_) return;
  const Status flushed = recorder_->Flush();
  if (flushed.ok()) return;
  recording_failed_ = true;
  log_->streaming().Log(LogLevel::kError, "Recording ends: " + flushed.message());
}

void Server::Write(std::vector<Output> outputs) {
  for (Output& output : outputs) {
    if (!output.bytes.empty()) {
      if (recorder_) {
        recorder_->Write(
            {.kind = Kind::kOutput, .connection = output.connection, .bytes = output.bytes});
      }
      tls_.Write(output.connection, std::move(output.bytes));
    }
    if (output.close) {
      if (recorder_) {
        recorder_->Write({.kind = Kind::kCloseOutput, .connection = output.connection});
      }
      tls_.Close(output.connection);
    }
  }
}

Status Server::Barrier() {
  for (int i = 0; i < kSettlePollsMax; ++i) {
    if (ending_ || !machine_->failure().ok()) return Status(Code::kIo, "the server has ended");
    host_.Poll(0);
    if (!happened_ && !RoundIsDue()) return Status();
    Round();
  }
  return Status(Code::kIo, "busy");
}

// Returns whether there was a command.
bool Server::AnswerControl() {
  if (!control_) return false;
  const std::vector<ControlSocket::Request> requests = control_->TakeRequests();
  for (const auto& request : requests) control_->Reply(request.session, Answer(request.line));
  return !requests.empty();
}

std::string Server::Answer(const std::string& command) {
  const auto answer = [](const Status& status) {
    return status.ok() ? "ok" : "err " + status.message();
  };
  if (command == "now") return "ok " + std::to_string(clock_->NowNs());
  if (command == "barrier") return answer(Barrier());
  constexpr std::string_view kAdvance = "advance ";
  if (!command.starts_with(kAdvance)) {
    return "err unknown command; there are: now, barrier, advance DURATION";
  }
  if (!clock_->is_virtual()) return "err the clock is not virtual";
  const auto duration = ParseGoDuration(command.substr(kAdvance.size()));
  return answer(duration.ok() ? Advance(duration.value()) : duration.status());
}

Status Server::Advance(int64_t duration_ns) {
  ATREST_ASSIGN(const int64_t target, clock_->After(duration_ns));
  ATREST_TRY(Barrier());
  for (auto next = machine_->NextDeadlineNs(); next && *next <= target;
       next = machine_->NextDeadlineNs()) {
    clock_->MoveTo(*next);
    ATREST_TRY(Barrier());
  }
  clock_->MoveTo(target);
  return Barrier();
}

void Server::Stop(int exit_code) {
  if (ending_) return;
  host_.StopListening();
  Happen({.kind = Kind::kStop});
  Write(machine_->TakeOutputs());
  if (recorder_) (void)recorder_->Flush();
  // What clients were sent last is mostly gone already.
  for (int i = 0; i < kLastPollsMax && host_.connections() > 0; ++i) host_.Poll(kNsPerMs / 2);
  End({exit_code, Status()});
}

}  // namespace

Result<std::unique_ptr<EventLoop>> EventLoop::Open(Setup setup) {
  const LogSettings log_settings = setup.log;
  auto server = std::make_unique<Server>(std::move(setup));
  ATREST_TRY(server->Prepare(log_settings));
  return std::unique_ptr<EventLoop>(std::move(server));
}

}  // namespace atrest::server
