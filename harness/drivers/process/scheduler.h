// Decides when a piece of work may begin. All pools and threads of one command share a scheduler
// (jobs.h). It does not ask a piece what it is doing, but watches the machine: whenever a core has
// been idle, one more piece begins. A piece that waits for a server therefore holds no core.
// Ownership: it has no pointer and no lock, so it may lie in memory that processes share, any of
// which may be killed at any moment.
// Threads: any.
#pragma once

#include <sys/types.h>

#include <array>
#include <atomic>
#include <cstddef>
#include <cstdint>
#include <functional>
#include <optional>

#include "harness/base/machine.h"

namespace atrest::runner {

class Scheduler {
 public:
  // So many pieces for each core run even if no core is idle, as on a machine with other work.
  static constexpr uint64_t kPiecesPerBusyCore = 3;
  // The kernel counts idle time in steps of 10 ms.
  static constexpr int64_t kSampleNs = 50'000'000;

  // At most `most` pieces run at once. The first asks nobody, and is counted from the start.
  Scheduler(size_t cores, uint64_t most) : least_(kPiecesPerBusyCore * cores), most_(most) {}

  uint64_t most() const { return most_; }

  // Returns the place of a piece that waits from now on, unless too many do. Of the waiting pieces,
  // those with the lowest rank begin first.
  std::optional<size_t> Enqueue(pid_t owner, uint64_t rank);
  // Whether the piece begins now. It keeps its place in either case.
  bool TryBegin(size_t place);
  void Leave(size_t place);
  // Frees the places of the processes that have ended.
  void Sweep(const std::function<bool(pid_t)>& is_alive);

  // If this returns true, the caller must pass the present load to Observe.
  bool ClaimSample(int64_t now_ns);
  void Observe(const Machine::Load& load);

 private:
  enum class State : uint8_t { kFree, kWaiting, kRunning };
  struct Place {
    std::atomic<pid_t> owner = 0;
    std::atomic<uint64_t> rank = 0;
    std::atomic<State> state = State::kFree;
  };
  static constexpr size_t kPlaces = 256;

  uint64_t Running() const;
  bool TakeIdleCore();

  const uint64_t least_;
  const uint64_t most_;
  std::array<Place, kPlaces> places_;
  std::atomic<int64_t> next_sample_ns_ = 0;
  // The last sample.
  std::atomic<int64_t> sampled_ns_ = 0;
  std::atomic<int64_t> idle_ns_ = 0;
  std::atomic<int64_t> unused_ns_ = 0;
  std::atomic<uint64_t> free_bytes_ = UINT64_MAX;
  std::atomic<int64_t> idle_cores_ = 0;  // Those that no piece has taken since.
};

}  // namespace atrest::runner
