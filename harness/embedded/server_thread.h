// Runs an event loop of the reference on a thread of its own. The loop is created, used and
// destroyed on that thread alone, so the reference stays single-threaded.
//
// Errors: a Status. Threads: running() and failure() may be called from any thread, and the other
// methods from one thread at a time.
#pragma once

#include <condition_variable>
#include <functional>
#include <memory>
#include <mutex>
#include <optional>
#include <thread>

#include "reference/base/status.h"
#include "reference/server/event_loop.h"

namespace atrest::embedded {

class ServerThread {
 public:
  using Task = std::function<Status(server::EventLoop&)>;

  // NOLINTNEXTLINE(bugprone-exception-escape): waking the thread fails only without memory
  ~ServerThread() { Kill(); }

  // Opens and starts a loop, or records that SETUP is a failure. Returns once the server has
  // started or has failed to. REQUIRES: no server is running.
  Status Start(Result<server::EventLoop::Setup> setup);
  // Runs TASK on the server's thread and waits for it. Fails if the server has ended.
  Status Call(const Task& task);
  // Destroys the loop in its current state, and joins the thread.
  void Kill();

  bool running() const;
  // Returns why the latest server did not start or ended by itself.
  Status failure() const;

 private:
  enum class Phase { kStarting, kRunning, kEnded };

  void Main(server::EventLoop::Setup setup);
  Status Serve(server::EventLoop& loop);
  void Wake();

  mutable std::mutex mutex_;
  std::condition_variable changed_;
  Phase phase_ = Phase::kEnded;
  Status failure_;
  server::EventLoop* loop_ = nullptr;  // This is set while the loop can be woken.
  const Task* task_ = nullptr;
  std::optional<Status> task_result_;
  bool is_killed_ = false;
  std::thread thread_;
};

}  // namespace atrest::embedded
