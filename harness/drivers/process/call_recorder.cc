#include "harness/drivers/process/call_recorder.h"

#include <linux/ptrace.h>

#include <cerrno>

#include "harness/drivers/process/disk_watch.h"
#include "harness/drivers/process/syscall_refusal.h"

namespace atrest::driver {

void CallRecorder::Begin(const SystemCall& call) {
  std::optional<BegunCall> begun = BeginCall(call, *log_);
  // It is decoded again when its turn comes, because offsets and names may change until then.
  if (begun && begun->is_exclusive && exclusive_ != 0) return waiting_.push_back(call);
  const Fault fault = inject_(call);
  if (fault == Fault::kKilled) return;
  if (begun && begun->is_logged_at_once) {
    log_->Add(std::move(begun->call));
    Ptrace(PTRACE_CONT, call.thread);
    return;
  }
  if (begun && fault == Fault::kNone) {
    if (Ptrace(PTRACE_SYSCALL, call.thread) != 0) return;  // It has been killed.
    if (begun->is_exclusive) exclusive_ = call.thread;
    running_[call.thread] = *std::move(begun);
    return;
  }
  if (begun) EndCall(call.thread, *std::move(begun), -ENOSPC, *log_);
  Ptrace(PTRACE_CONT, call.thread);
}

void CallRecorder::End(pid_t thread, std::optional<int64_t> result) {
  std::erase_if(waiting_, [&](const SystemCall& call) { return call.thread == thread; });
  if (auto found = running_.extract(thread)) {
    // A call with an injected failure never runs, so this error is the system's.
    if (result && *result < 0) NoteFileError(found.mapped().call.path, static_cast<int>(-*result));
    EndCall(thread, std::move(found.mapped()), result, *log_);
  }
  if (exclusive_ == thread) exclusive_ = 0;
  while (exclusive_ == 0 && !waiting_.empty()) {
    const SystemCall next = waiting_.front();
    waiting_.pop_front();
    Begin(next);
  }
}

void CallRecorder::EndAll() {
  waiting_.clear();
  while (!running_.empty()) End(running_.begin()->first, std::nullopt);
}

}  // namespace atrest::driver
