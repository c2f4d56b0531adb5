#include "harness/base/threads.h"

#include <sched.h>

#include <algorithm>
#include <atomic>
#include <exception>
#include <system_error>
#include <thread>
#include <vector>

namespace atrest {

size_t Processors() {
  cpu_set_t allowed;
  if (::sched_getaffinity(0, sizeof allowed, &allowed) != 0) return 1;
  return static_cast<size_t>(CPU_COUNT(&allowed));
}

void ParallelFor(size_t count, size_t threads, const std::function<void(size_t)>& work) {
  std::atomic<size_t> next = 0;
  std::atomic<bool> has_failed = false;
  std::exception_ptr failure;
  const auto take_all = [&] {
    try {
      for (size_t i = next++; i < count; i = next++) work(i);
    } catch (...) {
      next = count;
      if (!has_failed.exchange(true)) failure = std::current_exception();
    }
  };
  std::vector<std::jthread> helpers;
  try {
    while (helpers.size() + 1 < std::min(count, threads)) helpers.emplace_back(take_all);
  } catch (const std::system_error&) {  // NOLINT(bugprone-empty-catch)
    // The system gives no more threads: those that there are do all of it.
  }
  take_all();
  helpers.clear();
  if (failure) std::rethrow_exception(failure);
}

struct BackgroundWork::Thread {
  std::jthread running;
};

BackgroundWork::BackgroundWork() = default;
BackgroundWork::~BackgroundWork() = default;

void BackgroundWork::Start(const std::function<void()>& work) {
  Wait();
  try {
    thread_ = std::make_unique<Thread>(Thread{std::jthread(work)});
  } catch (const std::system_error&) {  // NOLINT(bugprone-empty-catch)
    work();
  }
}

void BackgroundWork::Wait() { thread_.reset(); }

}  // namespace atrest
