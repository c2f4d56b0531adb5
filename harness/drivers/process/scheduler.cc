#include "harness/drivers/process/scheduler.h"

#include <algorithm>

namespace atrest::runner {
namespace {

// No further piece begins with less free memory than the first, and none for an idle core with less
// than the second. docs/reference/limits.md gives these numbers.
constexpr uint64_t kFreeBytesMin = uint64_t{128} << 20;
constexpr uint64_t kFreeBytesForIdleCore = uint64_t{512} << 20;
// A mean over a longer time says little about the present.
constexpr int64_t kSampleNsMax = 5 * Scheduler::kSampleNs;
// A core that was idle for less than this part of the time counts as busy.
constexpr int64_t kIdleShareDivisor = 10;

}  // namespace

std::optional<size_t> Scheduler::Enqueue(pid_t owner, uint64_t rank) {
  for (size_t index = 0; index < kPlaces; ++index) {
    Place& place = places_.at(index);
    if (pid_t nobody = 0; !place.owner.compare_exchange_strong(nobody, owner)) continue;
    place.rank = rank;
    place.state = State::kWaiting;
    return index;
  }
  return std::nullopt;
}

uint64_t Scheduler::Running() const {
  const auto runs = [](const Place& place) { return place.state == State::kRunning; };
  return 1 + static_cast<uint64_t>(std::ranges::count_if(places_, runs));
}

bool Scheduler::TakeIdleCore() {
  return free_bytes_ >= kFreeBytesForIdleCore && idle_cores_ > 0 && idle_cores_-- > 0;
}

bool Scheduler::TryBegin(size_t place) {
  Place& own = places_.at(place);
  const auto goes_first = [&](const Place& other) {
    return other.state == State::kWaiting && other.rank < own.rank;
  };
  if (free_bytes_ < kFreeBytesMin || std::ranges::any_of(places_, goes_first)) return false;
  // Two pieces that ask at once both see the other, so the limit holds without a lock.
  own.state = State::kRunning;
  const uint64_t running = Running();
  if (running <= most_ && (running <= least_ || TakeIdleCore())) return true;
  own.state = State::kWaiting;
  return false;
}

void Scheduler::Leave(size_t place) {
  places_.at(place).state = State::kFree;
  places_.at(place).owner = 0;
}

void Scheduler::Sweep(const std::function<bool(pid_t)>& is_alive) {
  for (size_t index = 0; index < kPlaces; ++index) {
    const pid_t owner = places_.at(index).owner;
    // An owner may also have left in order, and another one may have come.
    if (owner != 0 && !is_alive(owner) && places_.at(index).owner == owner) Leave(index);
  }
}

bool Scheduler::ClaimSample(int64_t now_ns) {
  int64_t due_ns = next_sample_ns_;
  return now_ns >= due_ns && next_sample_ns_.compare_exchange_strong(due_ns, now_ns + kSampleNs);
}

void Scheduler::Observe(const Machine::Load& load) {
  const int64_t span_ns = load.now_ns - sampled_ns_.exchange(load.now_ns);
  int64_t idle_ns = load.idle_ns - idle_ns_.exchange(load.idle_ns);
  if (load.unused_ns)
    idle_ns = std::min(idle_ns, *load.unused_ns - unused_ns_.exchange(*load.unused_ns));
  free_bytes_ = load.free_bytes;
  const bool is_recent = span_ns > 0 && span_ns <= kSampleNsMax;
  idle_cores_ = is_recent ? (idle_ns + span_ns - span_ns / kIdleShareDivisor) / span_ns : 0;
}

}  // namespace atrest::runner
