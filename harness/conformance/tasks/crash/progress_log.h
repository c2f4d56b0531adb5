// Says now and then how far a slow workload has come. Workloads run in parallel processes, so each
// report is a whole line.
// Ownership: the clock and the stream are borrowed.
// Threads: one.
#pragma once

#include <cstddef>
#include <cstdint>
#include <ostream>
#include <string>
#include <utility>

#include "reference/env/env.h"

namespace atrest::crash {

class ProgressLog {
 public:
  static constexpr int64_t kIntervalNs = 30'000'000'000;

  ProgressLog(std::string workload, env::Clock& clock, std::ostream& out)
      : workload_(std::move(workload)), clock_(clock), out_(out), told_ns_(clock.NowNs()) {}

  // One more state has been tested. `left` lacks those of the server's later runs.
  void operator()(size_t left) {
    ++tested_;
    const int64_t now_ns = clock_.NowNs();
    if (now_ns - told_ns_ < kIntervalNs) return;
    told_ns_ = now_ns;
    out_ << workload_ + ": " + std::to_string(tested_) + " of at least " +
                std::to_string(tested_ + left) + " crash states\n"
         << std::flush;
  }

 private:
  std::string workload_;
  env::Clock& clock_;
  std::ostream& out_;
  int64_t told_ns_;
  size_t tested_ = 0;
};

}  // namespace atrest::crash
