#include "harness/conformance/tasks/bench/load/start_stop.h"

#include <chrono>
#include <csignal>

#include "harness/conformance/tasks/bench/load/event_loop.h"
#include "harness/drivers/process/child_process.h"
#include "harness/drivers/process/setup_error.h"
#include "reference/base/assign.h"

namespace atrest::load {
namespace {

constexpr int kSignalled = 256;
constexpr int64_t kRetryNs = 200'000;
constexpr int64_t kAnswerMs = 20;
constexpr int64_t kMillisecondNs = 1'000'000;
// The real server installs its signal handlers some moments after it serves.
constexpr int64_t kSettleNs = 100 * kMillisecondNs;

// One client that tries to connect; whatever goes wrong is tried again by another one.
class Attempt : private StanClientHandler {
 public:
  // Its id is new to the store: the server knows those of earlier starts, and would refuse them.
  Attempt(EventLoop& loop, const Target& target)
      : loop_(loop), client_(loop, *this, target, "starting-" + std::to_string(CalendarNs()), 0) {}

  bool Answered() {
    if (!client_.Open().ok()) return false;
    const int64_t begin = MonotonicNs();
    while (client_.open() && !ready_ && MonotonicNs() - begin < kAnswerMs * kMillisecondNs) {
      if (!loop_.Round(1).ok()) return false;
    }
    return ready_;
  }

 private:
  void OnReady(StanClient&) override { ready_ = true; }
  void OnSubscribed(StanClient&) override {}
  void OnAck(StanClient&, std::string_view, std::string_view) override {}
  void OnMessage(StanClient&, const Delivery&) override {}
  void OnLeft(StanClient&) override {}
  void OnTrouble(StanClient&, const std::string&) override {}

  EventLoop& loop_;
  StanClient client_;
  bool ready_ = false;
};

}  // namespace

Result<StartStop> MeasureStartStop(const std::vector<std::string>& command, const Target& target) {
  StartStop seen;
  driver::ChildProcess::Command server;
  server.program = command[0];
  server.arguments.assign(command.begin() + 1, command.end());
  server.environment = driver::EnvironmentWithout({});
  server.output_max = 0;
  EventLoop loop;
  const int64_t begin = MonotonicNs();
  ATREST_ASSIGN(const auto child, driver::ChildProcess::Start(server));
  while (!Attempt(loop, target).Answered()) {
    ATREST_TRY(driver::SetupError());
    if (MonotonicNs() - begin > kPatienceMs * kMillisecondNs) {
      return Status(Code::kIo, command[0] + " did not answer");
    }
    SleepNs(kRetryNs);
  }
  seen.ready_ns = MonotonicNs() - begin;
  SleepNs(kSettleNs);
  const int64_t asked = MonotonicNs();
  child->Signal(SIGTERM);
  const auto end = child->WaitFor(std::chrono::milliseconds(kPatienceMs));
  if (!end) return Status(Code::kIo, "the program did not end");
  seen.gone_ns = MonotonicNs() - asked;
  seen.exit_code = end->code.value_or(kSignalled + end->signal.value_or(0));
  return seen;
}

}  // namespace atrest::load
