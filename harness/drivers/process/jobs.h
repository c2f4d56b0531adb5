// Work shared by several processes, forked from this one: a driver's clients and timers stay within
// its own, and one that crashes takes only what it was doing with it. The pieces begin in their
// order, each when it gets its turn (admission.h), so the order of the answers is nobody's. This is
// the only pool of the harness: campaigns, comparisons and reductions are pieces of work like any
// other, and a piece may have a pool of its own.
// Errors: a set-up error (setup_error.h) of any worker, which ends all work early, and
// kIo where the system gives no processes. A worker that ends by itself is news, not an
// error: another takes its place. A worker ends when this process does, and what it started ends
// with it.
// Threads: REQUIRES that the process has one, since only that one is in a fork.
#pragma once

#include <sys/types.h>

#include <cstddef>
#include <cstdint>
#include <functional>
#include <optional>
#include <string>

#include "harness/drivers/process/shared_memory.h"
#include "reference/base/status.h"

namespace atrest::runner {

inline constexpr uint64_t kJobsMax = 64;
// How a worker ended that was given too little time, and one that nobody caught: its text follows.
inline constexpr char kTookTooLong[] = "took too long";
inline constexpr char kThrew[] = "exception: ";
inline constexpr char kSignalled[] = "signal ";  // The signal's number follows.

struct Jobs {
  uint64_t jobs = 1;  // at most kJobsMax; a small disk gets fewer (disk_watch.h)
  size_t pieces = 0;
  // Does a piece, in a worker: its answer.
  std::function<std::string(size_t piece)> work;
  // Told here of each piece, once: its answer, or how the worker that did it ended ("signal 11").
  std::function<void(size_t piece, std::optional<std::string> answer, const std::string& how)> done;
  // Asked again and again, here and in workers: whether to end early. No piece is begun then, and
  // DONE is told of none that was not done. Workers are sent SIGTERM and have a while to come to an
  // end, unless IS_URGENT, before they are killed. Both may be empty.
  std::function<bool()> is_stopped = {};
  std::function<bool()> is_urgent = {};
  // Asked before a piece is begun: whether no more are. What has begun is finished, and DONE is
  // told of no other. Once true it stays so. May be empty.
  std::function<bool()> is_over = {};
  // If it is set, it takes the place of PIECES and IS_OVER. It is asked whenever there is room for
  // another piece, which then gets a new worker, and so sees what DONE has changed here. The work
  // ends when it says no and nothing is being done.
  std::function<bool()> has_next = {};
  int64_t piece_ms = 0;  // what a piece may take; 0 for no limit
  // Called once in each worker, before anything else: what limits it. May be empty.
  std::function<void()> hired = {};
  // Called here about once a second, or more often, while workers are busy. May be empty.
  std::function<void()> waiting = {};
  // How many pieces may run at once, counting the parts into which they divide, if that is more
  // than JOBS. Only the outermost pool sets this limit.
  uint64_t jobs_with_parts = 0;
};
Status DoInJobs(const Jobs& wanted);

// Does one piece of work in a process of its own, within `limit_ms`. If there is no answer, the
// error says how the process has ended. A worker that calls this is not timed meanwhile.
Result<std::string> DoApart(int64_t limit_ms, const std::function<std::string()>& work);

// Has `end_threads` called before each worker is forked. It is for the client library, whose
// threads outlive its connections. Its error ends the work.
void BeforeForkingWorkers(Status (*end_threads)());

// Gives the current piece its whole time again. Does nothing outside a worker with a limit.
void RenewPieceTime();

// In a fork of the process PARENT: the fork ends when that does, however it does.
void EndWith(pid_t parent);

}  // namespace atrest::runner
