#include "reference/server/program.h"

#include <poll.h>
#include <sys/resource.h>

#include <boost/asio/io_context.hpp>
#include <boost/asio/signal_set.hpp>
#include <csignal>
#include <cstdio>
#include <memory>
#include <optional>
#include <utility>

#include "reference/server/event_loop.h"
#include "reference/server/heap.h"

namespace atrest::server {
namespace {

constexpr int kExitTerminated = 143;

// Descriptors: as many as the system lets this process have.
void RaiseDescriptorLimit() {
  rlimit limit = {};
  if (::getrlimit(RLIMIT_NOFILE, &limit) != 0) return;
  limit.rlim_cur = limit.rlim_max;
  ::setrlimit(RLIMIT_NOFILE, &limit);
}

class ServerProcess {
 public:
  ServerProcess(std::unique_ptr<EventLoop> loop, bool has_external_nats)
      : loop_(std::move(loop)),
        has_external_nats_(has_external_nats),
        signals_(loop_->io_context()) {}

  int Run(Heap& heap);

 private:
  void WatchSignals();
  void AwaitSignal();
  void OnSignal(int signal);

  const std::unique_ptr<EventLoop> loop_;
  const bool has_external_nats_;
  boost::asio::signal_set signals_;
  bool watching_ = false;
  std::optional<int> exit_code_;
};

int ServerProcess::Run(Heap& heap) {
  loop_->Start();
  while (!loop_->ending()) {
    heap.FollowGrowth();
    loop_->Work();
    if (loop_->has_started() && !watching_) WatchSignals();
    loop_->Wait();
    if (exit_code_) loop_->Stop(*exit_code_);
  }
  const EventLoop::Ending& ending = *loop_->ending();
  if (ending.is_panic) std::fprintf(stderr, "%s\n", ending.failure.message().c_str());
  return ending.exit_code;
}

void ServerProcess::WatchSignals() {
  watching_ = true;
  // The thread sanitizer allocates its queue of signals in the first call that may block,
  // and loses a signal that arrives meanwhile. That call must therefore precede the handlers.
  ::poll(nullptr, 0, 0);
  boost::system::error_code ignored;
  for (const int signal : {SIGINT, SIGTERM, SIGUSR1, SIGUSR2, SIGHUP})
    signals_.add(signal, ignored);
  AwaitSignal();
}

void ServerProcess::AwaitSignal() {
  signals_.async_wait([this](const boost::system::error_code& error, int signal) {
    if (error) return;
    OnSignal(signal);
    AwaitSignal();
  });
}

void ServerProcess::OnSignal(int signal) {
  if (signal == SIGINT) exit_code_ = 0;
  if (signal == SIGTERM) exit_code_ = kExitTerminated;
  if (signal == SIGUSR1) loop_->log().Reopen();
  if (signal == SIGHUP) {
    if (has_external_nats_) {
      loop_->log().streaming().Log(
          LogLevel::kWarning, "Reload supported only for embedded NATS Server's configuration");
    } else {
      loop_->log().streaming().Log(
          LogLevel::kError,
          "Reload: can only reload config when a file is provided using -c or "
          "--config");
    }
  }
}

}  // namespace

int RunServer(const Options& options, const std::string& environment_key,
              const std::string& program_name) {
  Heap heap;
  std::signal(SIGPIPE, SIG_IGN);
  RaiseDescriptorLimit();
  const auto fail = [](const Status& status) {
    std::fprintf(stderr, "%s\n", status.message().c_str());
    return 1;
  };
  auto clock = ServerClock::Parse(options.clock);
  if (!clock.ok()) return fail(clock.status());
  auto loop = EventLoop::Open({options, crypto::Secret(AsBytes(environment_key)), program_name,
                               LogSettingsOf(options), &clock.value()});
  if (!loop.ok()) return fail(loop.status());
  // Never destroyed: the process ends now, and freeing all that a server holds would delay it.
  static auto* const process =
      new ServerProcess(std::move(loop).value(), !options.nats_url.empty());
  return process->Run(heap);
}

}  // namespace atrest::server
