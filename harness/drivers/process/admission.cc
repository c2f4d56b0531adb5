#include "harness/drivers/process/admission.h"

#include <unistd.h>

#include <algorithm>
#include <atomic>
#include <cerrno>
#include <chrono>
#include <condition_variable>
#include <csignal>
#include <future>
#include <mutex>
#include <new>
#include <system_error>

#include "harness/drivers/process/scheduler.h"
#include "harness/drivers/process/shared_memory.h"

namespace atrest::runner {
namespace {

constexpr uint64_t kLastRank = UINT64_MAX;

Scheduler* command_scheduler = nullptr;
uint64_t own_rank = kLastRank;  // The outermost piece of which this process does a part.

bool IsAlive(pid_t process) { return ::kill(process, 0) == 0 || errno != ESRCH; }

class SideBySide {
 public:
  SideBySide(size_t count, const std::function<void(size_t)>& work) : count_(count), work_(work) {}

  // Works on the caller's turn, with at most so many further threads.
  void Run(size_t helpers) {
    std::future<void> helper = Hire(helpers);
    while (DoNext()) {
    }
    if (helper.valid()) helper.get();
  }

 private:
  // Only one thread waits for its first turn. It starts the next one when it gets that.
  std::future<void> Hire(size_t helpers) {
    if (helpers == 0 || next_ >= count_) return {};
    try {
      return std::async(std::launch::async, [this, helpers] { Help(helpers - 1); });
    } catch (const std::system_error&) {
      return {};  // The system gives no more threads, so those that exist do all the work.
    }
  }

  void Help(size_t helpers) {
    std::future<void> helper;
    for (bool is_first = true;; is_first = false) {
      Turn turn;
      if (!Await(turn)) break;
      if (is_first) helper = Hire(helpers);
      DoNext();
    }
    if (helper.valid()) helper.get();
  }

  // Returns false if no work is left.
  bool Await(Turn& turn) {
    const auto is_over = [this] { return next_ >= count_; };
    while (!is_over()) {
      if (turn.Ask()) return true;
      std::unique_lock lock(mutex_);
      over_.wait_for(lock, std::chrono::milliseconds(Turn::kPauseMs), is_over);
    }
    return false;
  }

  bool DoNext() {
    const size_t index = next_++;
    if (index + 1 >= count_) over_.notify_all();
    if (index < count_) work_(index);
    return index < count_;
  }

  const size_t count_;
  const std::function<void(size_t)>& work_;
  std::atomic<size_t> next_ = 0;
  std::mutex mutex_;
  std::condition_variable over_;
};

}  // namespace

Schedule::Schedule(uint64_t most) {
  if (command_scheduler != nullptr) return;
  // Without such memory, one piece runs at a time.
  if (void* const memory = MapShared(sizeof(Scheduler)))
    command_scheduler = own_ = new (memory) Scheduler(Processors(), most);
}

Schedule::~Schedule() {
  if (own_ == nullptr) return;
  command_scheduler = nullptr;
  UnmapShared(own_, sizeof(Scheduler));
}

uint64_t PiecesAtOnce() { return command_scheduler == nullptr ? 1 : command_scheduler->most(); }

OwnPiece::OwnPiece(uint64_t piece) : rank_before_(own_rank) {
  if (own_rank == kLastRank) own_rank = piece;
}

OwnPiece::~OwnPiece() { own_rank = rank_before_; }

Turn::~Turn() {
  if (place_) command_scheduler->Leave(*place_);
}

bool Turn::Ask() {
  if (PiecesAtOnce() == 1) return false;
  const auto now = std::chrono::steady_clock::now().time_since_epoch();
  const int64_t now_ns = std::chrono::nanoseconds(now).count();
  if (command_scheduler->ClaimSample(now_ns)) {
    command_scheduler->Observe(Machine::Own().LoadAt(now_ns));
    command_scheduler->Sweep(IsAlive);
  }
  if (!place_) place_ = command_scheduler->Enqueue(::getpid(), own_rank);
  return place_ && command_scheduler->TryBegin(*place_);
}

void DoSideBySide(size_t count, size_t most, const std::function<void(size_t)>& work) {
  if (count == 0) return;
  SideBySide(count, work).Run(std::min<uint64_t>({count, most, PiecesAtOnce()}) - 1);
}

}  // namespace atrest::runner
