// The processors of this machine, for work whose result does not depend on their number.
#pragma once

#include <cstddef>
#include <functional>
#include <memory>

namespace atrest::env {

// Those that this process may run on.
size_t Processors();

// Calls WORK with each number below COUNT, on at most THREADS threads, the caller's among them.
void ParallelFor(size_t count, size_t threads, const std::function<void(size_t)>& work);

// Jobs whose results the caller needs one after the other, between work of its own. A helping
// thread runs ahead through them; where the system gives none, the caller does them all.
class WorkAhead {
 public:
  enum class Worker { kCaller, kHelper };

  // WORK is called at most once with each number below COUNT.
  WorkAhead(size_t count, std::function<void(size_t, Worker)> work);
  // Waits for the job that the helper is at. Those that are not begun are dropped.
  ~WorkAhead();

  // Returns when JOB is done. Meanwhile the caller takes jobs too. REQUIRES: JOB < COUNT.
  void Await(size_t job);

 private:
  struct Shared;
  std::unique_ptr<Shared> shared_;
};

}  // namespace atrest::env
