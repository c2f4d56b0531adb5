#include "reference/env/posix_threads.h"

#include <sched.h>

#include <algorithm>
#include <atomic>
#include <system_error>
#include <thread>
#include <utility>
#include <vector>

namespace atrest::env {

size_t Processors() {
  cpu_set_t allowed;
  if (::sched_getaffinity(0, sizeof allowed, &allowed) != 0) return 1;
  return static_cast<size_t>(CPU_COUNT(&allowed));
}

void ParallelFor(size_t count, size_t threads, const std::function<void(size_t)>& work) {
  std::atomic<size_t> next = 0;
  const auto take_all = [&] {
    for (size_t i = next++; i < count; i = next++) work(i);
  };
  std::vector<std::jthread> helpers;
  try {
    while (helpers.size() + 1 < std::min(count, threads)) helpers.emplace_back(take_all);
  } catch (const std::system_error&) {
    // The system gives no more threads: those that there are do all of it.
  }
  take_all();
}

struct WorkAhead::Shared {
  // False if none is left.
  bool DoNext(Worker worker) {
    const size_t job = next++;
    if (job >= done.size()) return false;
    work(job, worker);
    done[job] = 1;
    done[job].notify_one();
    return true;
  }

  std::function<void(size_t, Worker)> work;
  std::vector<std::atomic<int>> done;  // an int is what the system can wait for
  std::atomic<size_t> next = 0;
  std::jthread helper;  // the last member: it ends first
};

WorkAhead::WorkAhead(size_t count, std::function<void(size_t, Worker)> work)
    : shared_(std::make_unique<Shared>()) {
  shared_->work = std::move(work);
  shared_->done = std::vector<std::atomic<int>>(count);
  try {
    shared_->helper = std::jthread([shared = shared_.get()] {
      while (shared->DoNext(Worker::kHelper)) continue;
    });
  } catch (const std::system_error&) {
    // Await does each job then.
  }
}

WorkAhead::~WorkAhead() { shared_->next = shared_->done.size(); }

void WorkAhead::Await(size_t job) {
  while (shared_->done[job] == 0 && shared_->DoNext(Worker::kCaller)) continue;
  shared_->done[job].wait(0);
}

}  // namespace atrest::env
