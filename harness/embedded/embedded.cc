#include "harness/embedded/include/atrest/embedded.h"

#include "harness/embedded/log_buffer.h"
#include "harness/embedded/reserved_port.h"
#include "harness/embedded/server_thread.h"
#include "reference/base/assign.h"
#include "reference/base/host_port.h"
#include "reference/server/read_options.h"

namespace atrest {
namespace {

using server::EventLoop;

constexpr char kLoopback[] = "127.0.0.1";

// Clients cannot answer a heartbeat or a ping while the clock jumps past its timeout. The server
// would then stop redelivering to them, and finally disconnect them.
server::Options EmbeddedDefaults() {
  constexpr std::chrono::nanoseconds kRarely = std::chrono::years(5);
  server::Options options;
  options.heartbeat_interval_ns = kRarely.count();
  options.ping_interval_ns = kRarely.count();
  return options;
}

Status CheckEmbeddable(const server::CommandLine& line, const server::Options& options) {
  if (!line.error.empty()) return Status(Code::kInvalid, line.error);
  if (line.action != server::CommandLine::Action::kRun || !options.signal.empty() ||
      !options.replay_events.empty()) {
    return Status(Code::kInvalid,
                  "an embedded server cannot print its help or version, send a signal, or replay");
  }
  ATREST_TRY(server::CheckRunnable(options));
  return server::CheckClusterMode(options);
}

std::string ClientUrl(const server::Options& options) {
  if (!options.nats_url.empty()) return options.nats_url;
  const bool is_wildcard = options.host == "0.0.0.0" || options.host == "::";
  return "nats://" + JoinHostPort(is_wildcard ? kLoopback : options.host, options.port);
}

}  // namespace

struct EmbeddedServer::State {
  void Change(const Options& changes);
  Result<EventLoop::Setup> NextSetup();
  crypto::Secret EffectiveKey() const;

  std::vector<std::string> arguments;
  crypto::Secret key;
  std::optional<int64_t> seed;
  bool read_environment = false;

  std::string url;
  std::string cluster_id;
  std::string clock_option;
  std::optional<server::ServerClock> clock;  // Only the server's thread uses it while it runs.
  embedded::ReservedPort port;
  embedded::LogBuffer log;
  embedded::ServerThread thread;
};

void EmbeddedServer::State::Change(const Options& changes) {
  if (!changes.arguments.empty()) arguments = changes.arguments;
  if (changes.key) key = crypto::Secret(AsBytes(*changes.key));
  if (changes.seed) seed = changes.seed;
  read_environment = changes.read_environment.value_or(read_environment);
}

crypto::Secret EmbeddedServer::State::EffectiveKey() const {
  const auto variable = read_environment ? server::GetVariable(server::kKeyVariable) : std::nullopt;
  return variable && !variable->empty() ? crypto::Secret(AsBytes(*variable)) : key;
}

Result<EventLoop::Setup> EmbeddedServer::State::NextSetup() {
  std::vector<std::string> flags = arguments;
  if (seed) {
    if (*seed < 0) return Status(Code::kInvalid, "the seed must not be negative");
    flags.insert(flags.begin(), "--seed=" + std::to_string(*seed));
    // The same seed again would repeat the nonces that are already in the store.
    seed = *seed == INT64_MAX ? 0 : *seed + 1;
  }
  server::Options options = EmbeddedDefaults();
  const server::CommandLine line = server::ReadOptions(flags, read_environment, options);
  ATREST_TRY(CheckEmbeddable(line, options));
  for (const std::string& notice : line.notices) log.Append(notice + "\n");
  if (!key.empty()) options.encrypt = true;
  if (options.host.empty()) options.host = kLoopback;
  if (options.nats_url.empty() && (options.port == 0 || options.port == -1)) {
    ATREST_ASSIGN(options.port, port.Get());
  }
  if (!clock || options.clock != clock_option) {
    ATREST_ASSIGN(clock, server::ServerClock::Parse(options.clock));
    clock_option = options.clock;
  }
  url = ClientUrl(options);
  cluster_id = options.cluster_id;
  server::LogSettings log_settings = server::LogSettingsOf(options);
  log_settings.sink = [this](const std::string& text) { log.Append(text); };
  return EventLoop::Setup{options, EffectiveKey(), "atrest-server", log_settings, &*clock};
}

EmbeddedServer::EmbeddedServer() : state_(std::make_unique<State>()) {}

// NOLINTNEXTLINE(bugprone-exception-escape): waking the thread fails only without memory
EmbeddedServer::~EmbeddedServer() { Stop(); }

EmbeddedServer::Started EmbeddedServer::Start(const Options& options) {
  std::unique_ptr<EmbeddedServer> server(new EmbeddedServer);
  Outcome outcome = server->Restart(options);
  return {std::move(outcome), std::move(server)};
}

EmbeddedServer::Started EmbeddedServer::Start() { return Start({}); }

void EmbeddedServer::Stop() {
  (void)state_->thread.Call([](EventLoop& loop) {
    loop.Stop(0);
    return Status();
  });
  state_->thread.Kill();
}

void EmbeddedServer::Kill() { state_->thread.Kill(); }

EmbeddedServer::Outcome EmbeddedServer::Restart(const Options& changes) {
  Stop();
  state_->Change(changes);
  state_->log.Mark();
  return Outcome(state_->thread.Start(state_->NextSetup()).message());
}

EmbeddedServer::Outcome EmbeddedServer::Restart() { return Restart({}); }

EmbeddedServer::Outcome EmbeddedServer::Barrier() {
  return Outcome(state_->thread.Call([](EventLoop& loop) { return loop.Barrier(); }).message());
}

EmbeddedServer::Outcome EmbeddedServer::Advance(std::chrono::nanoseconds duration) {
  const int64_t duration_ns = duration.count();
  if (running() || !failure().empty()) {
    const auto advance = [=](EventLoop& loop) { return loop.Advance(duration_ns); };
    return Outcome(state_->thread.Call(advance).message());
  }
  const auto target = state_->clock->After(duration_ns);
  if (target.ok()) state_->clock->MoveTo(target.value());
  return Outcome(target.status().message());
}

const std::string& EmbeddedServer::url() const { return state_->url; }

const std::string& EmbeddedServer::cluster_id() const { return state_->cluster_id; }

bool EmbeddedServer::running() const { return state_->thread.running(); }

std::string EmbeddedServer::failure() const { return state_->thread.failure().message(); }

std::string EmbeddedServer::log() const { return state_->log.text(); }

bool EmbeddedServer::WaitForLog(const std::string& text, std::chrono::milliseconds timeout) const {
  return state_->log.WaitFor(text, timeout);
}

}  // namespace atrest
