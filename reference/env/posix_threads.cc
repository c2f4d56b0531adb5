#include "reference/env/posix_threads.h"

#include <sched.h>

#include <algorithm>
#include <atomic>
#include <condition_variable>
#include <deque>
#include <mutex>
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

struct Helper::Jobs {
  using Worker = WorkAhead::Worker;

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
};

struct Helper::Thread {
  void Add(std::shared_ptr<Jobs> jobs) {
    try {
      if (!thread.joinable())
        thread = std::jthread([this](const std::stop_token& stop) { Run(stop); });
    } catch (const std::system_error&) {
      return;  // Await does each job then
    }
    {
      const std::lock_guard lock(mutex);
      std::erase_if(waiting, [](const auto& old) { return old->next >= old->done.size(); });
      waiting.push_back(std::move(jobs));
    }
    has_work.notify_one();
  }

  // Null at the end.
  std::shared_ptr<Jobs> Take(const std::stop_token& stop) {
    std::unique_lock lock(mutex);
    if (!has_work.wait(lock, stop, [this] { return !waiting.empty(); })) return nullptr;
    std::shared_ptr<Jobs> jobs = std::move(waiting.front());
    waiting.pop_front();
    return jobs;
  }

  void Run(const std::stop_token& stop) {
    while (const std::shared_ptr<Jobs> jobs = Take(stop)) {
      while (jobs->DoNext(WorkAhead::Worker::kHelper)) continue;
    }
  }

  std::mutex mutex;
  std::condition_variable_any has_work;
  std::deque<std::shared_ptr<Jobs>> waiting;
  std::jthread thread;  // the last member: it ends first
};

Helper::Helper() : has_processor_(Processors() > 1) {}

Helper::~Helper() = default;

WorkAhead::WorkAhead(Helper& helper, size_t count, std::function<void(size_t, Worker)> work)
    : jobs_(std::make_shared<Helper::Jobs>()) {
  jobs_->work = std::move(work);
  jobs_->done = std::vector<std::atomic<int>>(count);
  if (helper.thread_ == nullptr) helper.thread_ = std::make_unique<Helper::Thread>();
  helper.thread_->Add(jobs_);
}

WorkAhead::~WorkAhead() {
  const size_t count = jobs_->done.size();
  const size_t begun = std::min(jobs_->next.exchange(count), count);
  for (size_t job = 0; job < begun; ++job) jobs_->done[job].wait(0);
}

void WorkAhead::Await(size_t job) {
  while (jobs_->done[job] == 0 && jobs_->DoNext(Worker::kCaller)) continue;
  jobs_->done[job].wait(0);
}

}  // namespace atrest::env
