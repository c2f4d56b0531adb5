// The progress of a campaign: on a terminal one line that is written over, and in a log a line now
// and then.
// Ownership: the stream is borrowed.
// Threads: one.
#pragma once

#include <chrono>
#include <cstdint>
#include <ostream>
#include <string>

#include "harness/conformance/report/console_reporter.h"

namespace atrest::report {

class ProgressLine {
 public:
  // The work ends after `limit_seconds` at the latest, unless that is 0.
  ProgressLine(const ConsoleStyle& style, double limit_seconds, std::ostream& out)
      : style_(style), limit_seconds_(limit_seconds), out_(out) {}
  ~ProgressLine();
  ProgressLine(const ProgressLine&) = delete;
  ProgressLine& operator=(const ProgressLine&) = delete;

  // `what` follows the two numbers, as in "3 of 60 cases".
  void Update(uint64_t done, uint64_t planned, const std::string& what);

 private:
  static constexpr double kFirstLineSeconds = 10;

  const ConsoleStyle style_;
  const double limit_seconds_;
  std::ostream& out_;
  const std::chrono::steady_clock::time_point began_ = std::chrono::steady_clock::now();
  double due_ = style_.is_terminal ? 0 : kFirstLineSeconds;
};

}  // namespace atrest::report
