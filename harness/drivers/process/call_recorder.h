// Follows the filtered system calls of one process group from their beginning to their end, and
// lets only one call that changes files run at a time. Private to the tracer, which tells it of
// every stop and end of a thread.
// Threads: the one that traces.
#pragma once

#include <sys/types.h>

#include <cstdint>
#include <deque>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <utility>

#include "harness/drivers/process/call_decoder.h"
#include "harness/drivers/process/call_log.h"

namespace atrest::driver {

class CallRecorder {
 public:
  // What an interrupt does to a call that is about to begin.
  enum class Fault { kNone, kDiskFull, kKilled };
  using Inject = std::function<Fault(const SystemCall&)>;

  CallRecorder(std::shared_ptr<CallLog> log, Inject inject)
      : log_(std::move(log)), inject_(std::move(inject)) {}

  // The filter has stopped a thread at CALL. The thread is resumed when its turn has come.
  void Begin(const SystemCall& call);
  // THREAD has returned RESULT from its call, or has died if there is none. It is not resumed.
  void End(pid_t thread, std::optional<int64_t> result);
  // The process group has ended.
  void EndAll();

  CallLog& log() { return *log_; }

 private:
  const std::shared_ptr<CallLog> log_;
  const Inject inject_;
  std::map<pid_t, BegunCall> running_;
  pid_t exclusive_ = 0;  // The thread that is in an exclusive call, if there is one.
  std::deque<SystemCall> waiting_;
};

}  // namespace atrest::driver
