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

// A second thread for WorkAhead. It starts with the first work, and sleeps while there is none.
// REQUIRES: it outlives its work, all of which comes from one thread.
class Helper {
 public:
  Helper();
  ~Helper();

  // Whether there is a processor for it.
  bool has_processor() const { return has_processor_; }

 private:
  friend class WorkAhead;
  struct Jobs;
  struct Thread;

  const bool has_processor_;
  std::unique_ptr<Thread> thread_;
};

// Jobs whose results the caller needs one after the other, between work of its own. The helper runs
// ahead through them; where the system gives no thread, the caller does them all.
class WorkAhead {
 public:
  enum class Worker { kCaller, kHelper };

  // WORK is called at most once with each number below COUNT.
  WorkAhead(Helper& helper, size_t count, std::function<void(size_t, Worker)> work);
  // Waits for the job that the helper is at. Those that are not begun are dropped.
  ~WorkAhead();
  WorkAhead(const WorkAhead&) = delete;
  WorkAhead& operator=(const WorkAhead&) = delete;

  // Returns when JOB is done. Meanwhile the caller takes jobs too. REQUIRES: JOB < COUNT.
  void Await(size_t job);

 private:
  std::shared_ptr<Helper::Jobs> jobs_;
};

}  // namespace atrest::env
