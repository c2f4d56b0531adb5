#include "reference/server/program.h"

#include <sys/resource.h>

#include <algorithm>
#include <boost/asio/signal_set.hpp>
#include <csignal>
#include <cstdio>
#include <optional>
#include <string_view>
#include <utility>
#include <vector>

#include "reference/base/fault.h"
#include "reference/base/go_quote.h"
#include "reference/base/host_port.h"
#include "reference/broker/tcp_host.h"
#include "reference/env/posix_env.h"
#include "reference/options/go_values.h"
#include "reference/server/control_socket.h"
#include "reference/server/heap.h"
#include "reference/server/machine.h"
#include "reference/server/monitoring.h"
#include "reference/server/process_files.h"
#include "reference/server/process_log.h"
#include "reference/server/recording.h"
#include "reference/server/round_parts.h"
#include "reference/server/route_setup.h"
#include "reference/server/server_clock.h"

namespace atrest::server {
namespace {

using Kind = Event::Kind;

constexpr int kDefaultPort = 4222;
constexpr int64_t kNsPerMs = 1'000'000;
constexpr int64_t kIdleWaitNs = 3600 * int64_t{1'000'000'000};
// A busy port is retried for about a second: clients' tests start a server as they stop the last.
constexpr int kListenTries = 50;
constexpr int64_t kListenWaitNs = 20 * kNsPerMs;
constexpr int kSettlePollsMax = 100'000;
constexpr int kLastPollsMax = 20;
constexpr int kExitTerminated = 143;
constexpr int kExitPanic = 2;

// Descriptors: as many as the system lets this process have.
void RaiseDescriptorLimit() {
  rlimit limit = {};
  if (::getrlimit(RLIMIT_NOFILE, &limit) != 0) return;
  limit.rlim_cur = limit.rlim_max;
  ::setrlimit(RLIMIT_NOFILE, &limit);
}

// What is read in one round is synced once. It must not make a slow consumer of a subscriber.
broker::TcpLimits LimitsFor(const Options& options) {
  constexpr int64_t kBurstBytes = 4 << 20;
  constexpr int64_t kShareOfPending = 16;
  broker::TcpLimits limits;
  limits.burst_bytes_max = static_cast<size_t>(
      std::clamp<int64_t>(options.max_pending_bytes / kShareOfPending, 0, kBurstBytes));
  return limits;
}

class Server : private broker::TcpEvents {
 public:
  Server(const Options& options, const std::string& environment_key,
         const std::string& program_name)
      : options_(options),
        environment_key_(environment_key),
        program_name_(program_name),
        host_(*this, LimitsFor(options)),
        signals_(host_.io_context()) {}

  int Run();

 private:
  void OnAccepted(broker::ConnectionId id, const std::string& ip, uint16_t port) override {
    Happen({.kind = Kind::kAccepted, .connection = id, .number = port, .bytes = AsBytes(ip)});
  }
  void OnRouteAccepted(broker::ConnectionId id) override {
    const std::string ip = host_.PeerAddress(id);
    Happen({.kind = Kind::kRouteAccepted, .connection = id, .bytes = AsBytes(ip)});
  }
  void OnReceived(broker::ConnectionId id, ByteView bytes) override {
    Happen({.kind = Kind::kReceived, .connection = id, .bytes = bytes});
  }
  void OnWritten(broker::ConnectionId id, size_t size) override {
    Happen({.kind = Kind::kWritten, .connection = id, .number = size});
  }
  void OnClosed(broker::ConnectionId id) override {
    Happen({.kind = Kind::kClosed, .connection = id});
  }
  void OnDialed(broker::ConnectionId id) override {
    const std::string ip = host_.PeerAddress(id);
    Happen({.kind = Kind::kDialed, .connection = id, .bytes = AsBytes(ip)});
  }
  void OnDialFailed(broker::ConnectionId id, const std::string& text) override {
    Happen({.kind = Kind::kDialFailed, .connection = id, .bytes = AsBytes(text)});
  }
  void OnAcceptFailed(const std::string& text, int64_t retry_ns) override {
    log_->nats().Log(LogLevel::kError, "Temporary Client Accept Error(" + text + "), sleeping " +
                                           std::to_string(retry_ns / kNsPerMs) + "ms");
  }

  Status Prepare();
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
  int Fail(const Status& status);
  int Panic(const Status& status);
  int Die(const Status& status);
  int Serve();

  // EVENT happens now.
  Status Apply(Event event);
  // Once the start is behind it the machine refuses nothing.
  void Happen(const Event& event) { ATREST_CHECK(Apply(event).ok()); }
  bool RoundIsDue();
  void Round();
  void Act(const Event& event);
  void FlushRecord();
  void Write(std::vector<Output> outputs);
  void WatchSignals();
  void AwaitSignal();
  void OnSignal(int signal);
  bool Settle();
  void AnswerControl();
  std::string Answer(const std::string& command);
  std::string Advance(const std::string& duration);
  int Stop();

  const Options& options_;
  const std::string environment_key_;
  const std::string program_name_;
  Heap heap_;
  env::PosixFileSystem files_;
  std::optional<ServerClock> clock_;
  std::unique_ptr<env::Entropy> source_;
  std::unique_ptr<ProcessLog> log_;
  std::unique_ptr<EventWriter> recorder_;
  std::unique_ptr<RecordingEntropy> entropy_;
  broker::TcpHost host_;
  boost::asio::signal_set signals_;
  std::unique_ptr<ControlSocket> control_;
  std::unique_ptr<Machine> machine_;
  std::unique_ptr<monitor::HttpServer> monitoring_;
  int64_t started_ns_ = 0;
  PortsFile ports_file_;
  bool nats_starts_ = false;  // a failure is the NATS part's
  bool happened_ = false;     // something for the next round
  bool watching_ = false;
  bool syncs_to_disk_ = false;
  bool recording_failed_ = false;
  std::optional<int> exit_code_;
};

int Server::Run() {
  const Status prepared = Prepare();
  if (!prepared.ok()) {
    std::fprintf(stderr, "%s\n", prepared.message().c_str());
    return 1;
  }
  const Status started = StartMachine();
  const bool is_panic = machine_ && machine_->exit_code() == kExitPanic;
  const int code = started.ok() ? Serve() : is_panic ? Panic(started) : Fail(started);
  control_.reset();
  ports_file_.Remove();
  return code;
}

Status Server::Prepare() {
  std::signal(SIGPIPE, SIG_IGN);
  RaiseDescriptorLimit();
  auto clock = ServerClock::Parse(options_.clock);
  if (!clock.ok()) return clock.status();
  clock_.emplace(std::move(clock).value());
  started_ns_ = clock_->NowNs();
  if (options_.seed < 0) {
    source_ = std::make_unique<env::SystemEntropy>();
  } else {
    source_ = std::make_unique<env::SeededEntropy>(static_cast<uint64_t>(options_.seed));
  }
  auto log = ProcessLog::Open(LogSettingsOf(options_), *clock_);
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
  entropy_ = std::make_unique<RecordingEntropy>(*source_, recorder_.get());
  return Status();
}

Status Server::StartMachine() {
  machine_ = std::make_unique<Machine>(options_, environment_key_, files_, *entropy_, log_->nats(),
                                       log_->streaming());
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
  std::vector<PortsFile::Listener> listeners = {{"nats", "nats", host, port}};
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
int Server::Panic(const Status& status) {
  const bool says_so = status.message().starts_with("panic: ");
  std::fprintf(stderr, "%s%s\n", says_so ? "" : "panic: ", status.message().c_str());
  if (recorder_) (void)recorder_->Flush();
  return kExitPanic;
}

// What ends a node of a cluster that has started.
int Server::Die(const Status& status) {
  log_->streaming().Log(LogLevel::kFatal, status.message());
  if (recorder_) (void)recorder_->Flush();
  return 1;
}

int Server::Fail(const Status& status) {
  if (!nats_starts_) {
    log_->streaming().Log(LogLevel::kFatal, "Failed to start: " + status.message());
  } else {
    log_->nats().Log(LogLevel::kFatal, status.message());
  }
  if (recorder_) (void)recorder_->Flush();
  if (fault::On(Fault::kExitCodeTwo)) return kExitPanic;
  const bool is_choice = status.message().starts_with("encryption ");
  return is_choice && fault::On(Fault::kRefusalExitsZero) ? 0 : 1;
}

int Server::Serve() {
  syncs_to_disk_ =
      options_.store_type == "SQL" ||
      (options_.store_type == "FILE" && options_.file_sync && !IsInMemory(options_.directory));
  happened_ = true;
  while (!exit_code_) {
    if (happened_ || RoundIsDue()) Round();
    if (!machine_->failure().ok()) {
      const bool is_panic = machine_->exit_code() ? *machine_->exit_code() == kExitPanic
                                                  : watching_ && machine_->ready();
      if (is_panic) return Panic(machine_->failure());
      return machine_->has_started() ? Die(machine_->failure()) : Fail(machine_->failure());
    }
    if (machine_->exit_code()) exit_code_ = machine_->exit_code();
    if ((machine_->ready() || machine_->stands_by()) && !watching_) WatchSignals();
    AnswerControl();
    if (exit_code_) break;
    host_.Poll(happened_ ? 0 : clock_->WaitNs(machine_->NextDeadlineNs(), kIdleWaitNs));
  }
  return Stop();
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
  heap_.FollowGrowth();
  // What the parts make the server send to itself is left to the round.
  size_t left = machine_->waiting();
  if (syncs_to_disk_ && NextPart(left) > 0 && machine_->HasWaitingRequest()) left = 0;
  for (size_t part = NextPart(left); part > 0; part = NextPart(left)) {
    Act({.kind = Kind::kPart, .number = part});
    left -= part;
  }
  Act({.kind = Kind::kRound});
  happened_ = false;
  if (const auto dial = machine_->TakeDial()) host_.Dial(dial->host, dial->port);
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
      host_.Write(output.connection, std::move(output.bytes));
    }
    if (output.close) {
      if (recorder_) {
        recorder_->Write({.kind = Kind::kCloseOutput, .connection = output.connection});
      }
      host_.CloseWhenWritten(output.connection);
    }
  }
}

void Server::WatchSignals() {
  watching_ = true;
  boost::system::error_code ignored;
  for (const int signal : {SIGINT, SIGTERM, SIGUSR1, SIGUSR2, SIGHUP})
    signals_.add(signal, ignored);
  AwaitSignal();
}

void Server::AwaitSignal() {
  signals_.async_wait([this](const boost::system::error_code& error, int signal) {
    if (error) return;
    OnSignal(signal);
    AwaitSignal();
  });
}

void Server::OnSignal(int signal) {
  if (signal == SIGINT) exit_code_ = 0;
  if (signal == SIGTERM) exit_code_ = kExitTerminated;
  if (signal == SIGUSR1) log_->Reopen();
  if (signal == SIGHUP) {
    if (!options_.nats_url.empty()) {
      log_->streaming().Log(LogLevel::kWarning,
                            "Reload supported only for embedded NATS Server's configuration");
    } else {
      log_->streaming().Log(LogLevel::kError,
                            "Reload: can only reload config when a file is provided using -c or "
                            "--config");
    }
  }
}

// Rounds until nothing comes and nothing is due. False if it does not come to an end.
bool Server::Settle() {
  for (int i = 0; i < kSettlePollsMax; ++i) {
    host_.Poll(0);
    if (!happened_ && !RoundIsDue()) return true;
    Round();
  }
  return false;
}

void Server::AnswerControl() {
  if (!control_) return;
  for (const ControlSocket::Request& request : control_->TakeRequests()) {
    control_->Reply(request.session, Answer(request.line));
  }
}

std::string Server::Answer(const std::string& command) {
  if (command == "now") return "ok " + std::to_string(clock_->NowNs());
  if (command == "barrier") return Settle() ? "ok" : "err busy";
  constexpr std::string_view kAdvance = "advance ";
  if (command.starts_with(kAdvance)) return Advance(command.substr(kAdvance.size()));
  return "err unknown command; there are: now, barrier, advance DURATION";
}

std::string Server::Advance(const std::string& text) {
  if (!clock_->is_virtual()) return "err the clock is not virtual";
  const auto duration = ParseGoDuration(text);
  if (!duration.ok()) return "err " + duration.status().message();
  if (duration.value() < 0) return "err time does not go back";
  if (!Settle()) return "err busy";
  const int64_t target = clock_->NowNs() + duration.value();
  // Deadline by deadline, so that each timer fires at its own time.
  for (auto next = machine_->NextDeadlineNs(); next && *next <= target;
       next = machine_->NextDeadlineNs()) {
    clock_->MoveTo(*next);
    if (!Settle()) return "err busy";
  }
  clock_->MoveTo(target);
  return Settle() ? "ok" : "err busy";
}

int Server::Stop() {
  host_.StopListening();
  Happen({.kind = Kind::kStop});
  Write(machine_->TakeOutputs());
  if (recorder_) (void)recorder_->Flush();
  // What clients were sent last is mostly gone already.
  for (int i = 0; i < kLastPollsMax && host_.connections() > 0; ++i) host_.Poll(kNsPerMs / 2);
  return *exit_code_;
}

}  // namespace

int RunServer(const Options& options, const std::string& environment_key,
              const std::string& program_name) {
  // Never destroyed: the process ends now, and freeing all that a server holds would delay it.
  static Server* const server = new Server(options, environment_key, program_name);
  return server->Run();
}

}  // namespace atrest::server
