#include "harness/embedded/server_thread.h"

#include <pthread.h>

#include <boost/asio/io_context.hpp>
#include <boost/asio/post.hpp>
#include <chrono>
#include <csignal>
#include <exception>
#include <system_error>
#include <utility>

namespace atrest::embedded {
namespace {

constexpr std::chrono::nanoseconds kStartStep = std::chrono::milliseconds(2);
constexpr auto kStartSteps = std::chrono::minutes(1) / kStartStep;

// The host program's signals go to its own threads, and a write to a closed database connection
// raises no SIGPIPE. Signals of program faults stay enabled for crash handlers.
void BlockSignals() {
  sigset_t signals;
  sigfillset(&signals);
  for (const int fault : {SIGSEGV, SIGBUS, SIGFPE, SIGILL, SIGABRT}) sigdelset(&signals, fault);
  ::pthread_sigmask(SIG_BLOCK, &signals, nullptr);
}

// Some starts wait for a timeout, such as the check for conflicting partitions. A virtual clock
// then follows the real one, so that other servers have time to answer.
Status CompleteStart(server::EventLoop& loop, bool has_virtual_clock) {
  loop.Start();
  for (int step = 0; step < kStartSteps; ++step) {
    (void)loop.Barrier();  // A busy server can still have started.
    loop.Work();
    if (loop.ending()) {
      const Status& failure = loop.ending()->failure;
      return failure.ok() ? Status(Code::kIo, "the server shut down during its start") : failure;
    }
    if (loop.has_started()) return Status();
    std::this_thread::sleep_for(kStartStep);
    if (has_virtual_clock) (void)loop.Advance(kStartStep.count());
  }
  return Status(Code::kIo, "the server did not start within a minute");
}

}  // namespace

Status ServerThread::Start(Result<server::EventLoop::Setup> setup) {
  Kill();
  std::unique_lock lock(mutex_);
  is_killed_ = false;
  failure_ = setup.status();
  if (!failure_.ok()) return failure_;
  try {
    thread_ = std::thread(&ServerThread::Main, this, std::move(setup).value());
  } catch (const std::system_error& error) {
    failure_ = Status(Code::kIo, error.what()).WithPrefix("cannot start a thread: ");
    return failure_;
  }
  phase_ = Phase::kStarting;
  changed_.wait(lock, [this] { return phase_ != Phase::kStarting; });
  return failure_;
}

void ServerThread::Main(server::EventLoop::Setup setup) {
  BlockSignals();
  const bool has_virtual_clock = setup.clock->is_virtual();
  std::unique_ptr<server::EventLoop> loop;
  Status outcome;
  try {
    auto opened = server::EventLoop::Open(std::move(setup));
    outcome = opened.status();
    if (outcome.ok()) {
      loop = std::move(opened).value();
      outcome = CompleteStart(*loop, has_virtual_clock);
    }
    if (outcome.ok()) outcome = Serve(*loop);
  } catch (const std::exception& error) {
    // Asio throws when the process has no file descriptors left.
    outcome = Status(Code::kIo, error.what());
  }
  // Whoever learns of the end finds the ports and the store released.
  const std::lock_guard lock(mutex_);
  loop_ = nullptr;
  loop.reset();
  failure_ = outcome;
  phase_ = Phase::kEnded;
  changed_.notify_all();
}

Status ServerThread::Serve(server::EventLoop& loop) {
  std::unique_lock lock(mutex_);
  loop_ = &loop;
  phase_ = Phase::kRunning;
  changed_.notify_all();
  while (!is_killed_) {
    const Task* const task = std::exchange(task_, nullptr);
    lock.unlock();
    Status result;
    if (task != nullptr) {
      result = (*task)(loop);
    } else {
      loop.Wait();
    }
    loop.Work();
    if (loop.ending()) return loop.ending()->failure;
    lock.lock();
    if (task != nullptr) {
      task_result_ = result;
      changed_.notify_all();
    }
  }
  return Status();
}

// REQUIRES: the mutex is held.
void ServerThread::Wake() {
  if (loop_ != nullptr) boost::asio::post(loop_->io_context(), [] {});
}

Status ServerThread::Call(const Task& task) {
  std::unique_lock lock(mutex_);
  task_ = &task;
  task_result_.reset();
  Wake();
  changed_.wait(lock, [this] { return task_result_ || phase_ == Phase::kEnded; });
  task_ = nullptr;
  if (task_result_) return *task_result_;
  if (failure_.ok()) return Status(Code::kInvalid, "the server is not running");
  return failure_.WithPrefix("the server is not running: ");
}

void ServerThread::Kill() {
  if (!thread_.joinable()) return;
  {
    const std::lock_guard lock(mutex_);
    is_killed_ = true;
    Wake();
  }
  thread_.join();
}

bool ServerThread::running() const {
  const std::lock_guard lock(mutex_);
  return phase_ == Phase::kRunning;
}

Status ServerThread::failure() const {
  const std::lock_guard lock(mutex_);
  return failure_;
}

}  // namespace atrest::embedded
