// The processors of this machine, for work whose result does not depend on their number.
#pragma once

#include <cstddef>
#include <functional>
#include <memory>

namespace atrest {

// Those that this process may run on.
size_t Processors();

// Calls WORK with each number below COUNT, on at most THREADS threads, the caller's among them.
// If WORK throws, as it does when memory runs out, the exception reaches the caller.
void ParallelFor(size_t count, size_t threads, const std::function<void(size_t)>& work);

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
