#include "harness/drivers/process/scheduler.h"

#include <gtest/gtest.h>

#include <algorithm>
#include <deque>
#include <list>
#include <vector>

#include "harness/drivers/process/admission.h"
#include "reference/base/random.h"

namespace atrest::runner {
namespace {

constexpr int64_t kNsPerSimulatedMs = 1'000'000;
constexpr pid_t kSimulatedOwner = 7;

// A piece computes and waits in turn. The times are in milliseconds.
struct SimulatedPiece {
  std::deque<double> phases;
  bool computes = true;
  std::optional<size_t> place = {};  // It is empty for the turn that the pool has of its own.
};

// One piece in ten waits for elections, and the others for stops and pauses.
std::deque<SimulatedPiece> PiecesLikeThoseOfAGate(size_t count) {
  Random random(count);
  std::deque<SimulatedPiece> pieces(count);
  for (size_t i = 0; i < count; ++i) {
    for (int phase = 0; phase < 3; ++phase) {
      pieces[i].phases.push_back(static_cast<double>(20 + random.Below(200)));
      pieces[i].phases.push_back(
          static_cast<double>(i < count / 10 ? 4'000 + random.Below(3'000) : random.Below(300)));
    }
  }
  return pieces;
}

// A pool whose machine advances in steps of a millisecond, and shares its cores evenly.
class SimulatedPool {
 public:
  SimulatedPool(size_t cores, uint64_t most, std::deque<SimulatedPiece> pieces)
      : cores_(static_cast<double>(cores)), scheduler_(cores, most), ready_(std::move(pieces)) {}

  void Run() {
    for (; !ready_.empty() || !running_.empty(); ++now_ms) {
      if (now_ms % Turn::kPauseMs == 0) Admit();
      Advance();
    }
  }

  double other_work = 0;  // So many threads of other programs always compute.
  std::optional<double> quota = {};
  uint64_t free_bytes = UINT64_MAX;

  int64_t now_ms = 0;
  double used_ms = 0;
  size_t most_running = 0;
  // The longest time for which a core was idle, a piece could have begun, and none did.
  int64_t longest_neglect_ms = 0;

 private:
  void Admit() {
    const int64_t now_ns = now_ms * kNsPerSimulatedMs;
    if (scheduler_.ClaimSample(now_ns)) {
      Machine::Load load{now_ns, static_cast<int64_t>(idle_ms_) / 10 * 10 * kNsPerSimulatedMs};
      if (quota)
        load.unused_ns = static_cast<int64_t>(*quota * static_cast<double>(now_ms) - used_ms) *
                         kNsPerSimulatedMs;
      load.free_bytes = free_bytes;
      scheduler_.Observe(load);
    }
    while (!ready_.empty()) {
      if (std::ranges::all_of(running_, [](const auto& it) { return it.place.has_value(); })) {
        Begin(std::nullopt);
        continue;
      }
      if (!waiting_) waiting_ = scheduler_.Enqueue(kSimulatedOwner, 0);
      if (!scheduler_.TryBegin(waiting_.value())) return;
      Begin(std::exchange(waiting_, std::nullopt));
    }
  }

  void Begin(std::optional<size_t> place) {
    running_.emplace_back(std::move(ready_.front())).place = place;
    ready_.pop_front();
    most_running = std::max(most_running, running_.size());
    neglect_ms_ = 0;
  }

  void Advance() {
    const auto own =
        static_cast<double>(std::ranges::count(running_, true, &SimulatedPiece::computes));
    const double share = std::min({1.0, cores_ / (own + other_work), quota.value_or(cores_) / own});
    const double idle = std::max(0.0, cores_ - own * share - other_work);
    used_ms += own * share;
    idle_ms_ += idle;
    const bool is_neglected = idle >= 1 && !ready_.empty() && running_.size() < scheduler_.most();
    neglect_ms_ = is_neglected ? neglect_ms_ + 1 : 0;
    longest_neglect_ms = std::max(longest_neglect_ms, neglect_ms_);
    for (SimulatedPiece& piece : running_) {
      piece.phases.front() -= piece.computes ? share : 1;
      if (piece.phases.front() > 0) continue;
      piece.phases.pop_front();
      piece.computes = !piece.computes;
      if (piece.phases.empty() && piece.place) scheduler_.Leave(*piece.place);
    }
    running_.remove_if([](const SimulatedPiece& piece) { return piece.phases.empty(); });
  }

  const double cores_;
  Scheduler scheduler_;
  std::deque<SimulatedPiece> ready_;
  std::list<SimulatedPiece> running_;
  std::optional<size_t> waiting_;
  double idle_ms_ = 0;
  int64_t neglect_ms_ = 0;
};

TEST(SchedulerTest, NoCoreIdlesForLongerThanItTakesToNoticeThat) {
  constexpr int64_t kSampleMs = Scheduler::kSampleNs / kNsPerSimulatedMs;
  for (const size_t cores : {size_t{2}, size_t{4}, size_t{16}}) {
    SimulatedPool pool(cores, 250, PiecesLikeThoseOfAGate(100 * cores));
    pool.Run();
    EXPECT_LE(pool.longest_neglect_ms, 2 * kSampleMs) << cores;
    EXPECT_LE(static_cast<double>(pool.now_ms), 1.15 * pool.used_ms / static_cast<double>(cores))
        << cores;
  }
}

TEST(SchedulerTest, NoMorePiecesRunThanItsLimitAllows) {
  for (const uint64_t most : {uint64_t{1}, uint64_t{2}, uint64_t{9}}) {
    SimulatedPool pool(2, most, PiecesLikeThoseOfAGate(60));
    pool.Run();
    EXPECT_EQ(pool.most_running, most);
  }
}

TEST(SchedulerTest, AMachineWithOtherWorkGetsNoFurtherPiece) {
  SimulatedPool pool(2, 64, PiecesLikeThoseOfAGate(60));
  pool.other_work = 2;
  pool.Run();
  EXPECT_EQ(pool.most_running, 2 * Scheduler::kPiecesPerBusyCore);
}

TEST(SchedulerTest, IdleCoresBeyondTheQuotaOfAContainerAdmitNothing) {
  const std::deque<SimulatedPiece> computing(200, {{500}});
  SimulatedPool limited(16, 64, computing);
  limited.quota = 2;
  limited.Run();
  EXPECT_EQ(limited.most_running, 16 * Scheduler::kPiecesPerBusyCore);
}

TEST(SchedulerTest, LittleMemoryAllowsFewerPieces) {
  for (const auto& [mebibytes, pieces] : {std::pair<uint64_t, size_t>{100, 1}, {500, 6}}) {
    SimulatedPool pool(2, 64, PiecesLikeThoseOfAGate(40));
    pool.free_bytes = mebibytes << 20;
    pool.Run();
    EXPECT_EQ(pool.most_running, pieces);
  }
}

TEST(SchedulerTest, TheLowestRankGoesFirstUnlessItsOwnerHasEnded) {
  Scheduler scheduler(2, 2);
  const size_t late = scheduler.Enqueue(kSimulatedOwner, 5).value();
  const size_t early = scheduler.Enqueue(kSimulatedOwner + 1, 4).value();
  EXPECT_FALSE(scheduler.TryBegin(late));
  EXPECT_TRUE(scheduler.TryBegin(early));
  EXPECT_FALSE(scheduler.TryBegin(late));
  scheduler.Sweep([](pid_t owner) { return owner == kSimulatedOwner; });
  EXPECT_TRUE(scheduler.TryBegin(late));
}

}  // namespace
}  // namespace atrest::runner
