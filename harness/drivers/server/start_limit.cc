#include "harness/drivers/server/start_limit.h"

#include <algorithm>
#include <mutex>
#include <set>
#include <string>
#include <vector>

namespace atrest::driver {
namespace {

// In multiples of the timeout for an answer. docs/reference/runs.md gives the resulting times.
constexpr int kFirstTrialFactor = 2;
constexpr int kLaterTrialDivisor = 5;

struct HungServers {
  std::mutex mutex;
  std::set<std::vector<std::string>> identities;
};

HungServers& Hung() {
  static HungServers hung;
  return hung;
}

}  // namespace

std::chrono::milliseconds StartLimit(const TargetFile& target, int patience) {
  if (!target.is_trial) return target.ready_max * patience;
  const std::scoped_lock lock(Hung().mutex);
  const auto answer_max = std::max(target.answer_max, TargetFile().answer_max);
  if (Hung().identities.contains(IdentityOf(target))) return answer_max / kLaterTrialDivisor;
  // A hook may have to start a container, and a database may have to recover.
  const bool is_slow = !target.hooks.start.empty() || !target.database.empty();
  return is_slow ? std::max(target.ready_max, answer_max * kFirstTrialFactor)
                 : answer_max * kFirstTrialFactor;
}

void NoteEndOfStart(const TargetFile& target, bool has_hung) {
  if (!target.is_trial) return;
  const std::scoped_lock lock(Hung().mutex);
  if (has_hung) {
    Hung().identities.insert(IdentityOf(target));
  } else {
    Hung().identities.erase(IdentityOf(target));
  }
}

}  // namespace atrest::driver
