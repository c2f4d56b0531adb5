// A benchmark: in each round every server is tried with every cipher, in another order each time,
// so that whatever else the machine does weighs on all of them alike.
// Errors: those of measurement.h, with who failed at what. Threads: one.
#pragma once

#include <array>
#include <cstdint>
#include <functional>
#include <map>
#include <string>
#include <vector>

#include "harness/conformance/tasks/bench/measurement.h"

namespace atrest::bench {

inline constexpr std::array<const char*, 3> kCiphers = {kNoCipher, "AES", "CHACHA"};

struct Plan {
  std::vector<driver::TargetFile> targets;  // one, or one and that it is held against
  std::vector<uint32_t> sizes = {128, 1024, 16384};
  uint64_t rounds = 5;
  uint64_t messages = 100'000;  // of a phase; fewer where they are large
  // The SQL store of all targets, borrowed; null if they use their file stores.
  const driver::DatabaseInstance* database = nullptr;

  uint64_t MessagesOf(uint32_t size) const;
};

using Rounds = std::vector<Sample>;
using ByCipher = std::array<Rounds, kCiphers.size()>;
// By size, then beside the targets.
using Samples = std::map<uint32_t, std::vector<ByCipher>>;

// GO_ON is told before each trial how many of how many are done; what it returns ends the run.
Result<Samples> RunRounds(const Plan& plan, const std::function<Status(size_t, size_t)>& go_on);

}  // namespace atrest::bench
