#include "harness/conformance/tasks/bench/rounds.h"

#include <algorithm>

namespace atrest::bench {

uint64_t Plan::MessagesOf(uint32_t size) const {
  constexpr uint64_t kPhaseBytes = 128u << 20;
  return std::min(messages, kPhaseBytes / size);
}

Result<Samples> RunRounds(const Plan& plan, const std::function<Status(size_t, size_t)>& go_on) {
  const size_t targets = plan.targets.size();
  const size_t in_round = targets * kCiphers.size();
  const size_t of_size = in_round * plan.rounds;
  Samples samples;
  for (size_t i = 0; i < of_size * plan.sizes.size(); ++i) {
    ATREST_TRY(go_on(i, of_size * plan.sizes.size()));
    const uint32_t size = plan.sizes[i / of_size];
    const size_t round = i / in_round;
    const size_t cipher = (i / targets + round) % kCiphers.size();
    const size_t target = (i + round) % targets;
    const auto sample = RunTrial(plan.targets[target],
                                 {kCiphers[cipher], size, plan.MessagesOf(size)}, plan.database);
    ATREST_TRY(sample.status().WithPrefix(plan.targets[target].name + ", encryption " +
                                          kCiphers[cipher] + ", " + std::to_string(size) +
                                          " bytes: "));
    samples[size].resize(targets);
    samples[size][target][cipher].push_back(sample.value());
  }
  return samples;
}

}  // namespace atrest::bench
