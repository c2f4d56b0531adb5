// The processors of this machine, for work whose result does not depend on their number.
#pragma once

#include <cstddef>
#include <functional>
#include <memory>

#include "harness/base/machine.h"

namespace atrest {

// Threads that are kept from one loop to the next. A process must not fork while it has them.
class ThreadTeam {
 public:
  ThreadTeam();
  ~ThreadTeam();

  // Calls WORK with each number below COUNT, on at most THREADS threads, the caller's among them.
  // If WORK throws, as it does when memory runs out, the exception reaches the caller.
  void For(size_t count, size_t threads, const std::function<void(size_t)>& work);

 private:
  struct Helpers;
  std::unique_ptr<Helpers> helpers_;
};

inline void ParallelFor(size_t count, size_t threads, const std::function<void(size_t)>& work) {
  ThreadTeam().For(count, threads, work);
}

// One piece of work at a time that runs beside its owner, or at once if the system gives no thread.
class BackgroundWork {
 public:
  BackgroundWork();
  ~BackgroundWork();  // Waits.

  // Waits for the previous work first.
  void Start(const std::function<void()>& work);
  void Wait();

 private:
  struct Thread;
  std::unique_ptr<Thread> thread_;
};

}  // namespace atrest
