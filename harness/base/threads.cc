#include "harness/base/threads.h"

#include <algorithm>
#include <atomic>
#include <condition_variable>
#include <exception>
#include <mutex>
#include <system_error>
#include <thread>
#include <vector>

namespace atrest {

struct ThreadTeam::Helpers {
  ~Helpers() {
    {
      const std::scoped_lock lock(mutex);
      has_ended = true;
    }
    is_wanted.notify_all();
  }

  void Serve() {
    std::unique_lock lock(mutex);
    while (true) {
      is_wanted.wait(lock, [this] { return has_ended || wanted > 0; });
      if (has_ended) return;
      --wanted;
      ++working;
      lock.unlock();
      task();
      lock.lock();
      if (--working == 0) is_done.notify_one();
    }
  }

  std::mutex mutex;
  std::condition_variable is_wanted;
  std::condition_variable is_done;
  std::function<void()> task;
  size_t wanted = 0;  // So many more threads are to join the task.
  size_t working = 0;
  bool has_ended = false;
  std::vector<std::jthread> threads;
};

ThreadTeam::ThreadTeam() : helpers_(std::make_unique<Helpers>()) {}
ThreadTeam::~ThreadTeam() = default;

void ThreadTeam::For(size_t count, size_t threads, const std::function<void(size_t)>& work) {
  std::atomic<size_t> next = 0;
  std::atomic<bool> has_failed = false;
  std::exception_ptr failure;
  Helpers& helpers = *helpers_;
  const size_t wanted = std::max<size_t>(std::min(count, threads), 1) - 1;
  std::unique_lock lock(helpers.mutex);
  helpers.task = [&] {
    try {
      for (size_t i = next++; i < count; i = next++) work(i);
    } catch (...) {
      next = count;
      if (!has_failed.exchange(true)) failure = std::current_exception();
    }
  };
  helpers.wanted = wanted;
  lock.unlock();
  for (size_t i = 0; i < wanted; ++i) helpers.is_wanted.notify_one();
  try {
    while (helpers.threads.size() < wanted)
      helpers.threads.emplace_back([&helpers] { helpers.Serve(); });
  } catch (const std::system_error&) {  // NOLINT(bugprone-empty-catch)
    // The system gives no more threads: those that there are do all of it.
  }
  helpers.task();
  lock.lock();
  helpers.wanted = 0;
  helpers.is_done.wait(lock, [&] { return helpers.working == 0; });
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
