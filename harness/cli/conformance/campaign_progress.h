// The progress of a campaign: on a terminal one line that is written over, and in a log a line now
// and then.
// Threads: one.
#pragma once

#include <cstdint>
#include <string>

#include "harness/conformance/report/console_reporter.h"
#include "reference/env/posix_env.h"

namespace atrest::cli {

class CampaignProgress {
 public:
  // The work ends after `limit_ms` at the latest, unless that is 0.
  explicit CampaignProgress(int64_t limit_ms);
  ~CampaignProgress();
  CampaignProgress(const CampaignProgress&) = delete;
  CampaignProgress& operator=(const CampaignProgress&) = delete;

  // `what` follows the two numbers, as in "3 of 60 cases". `planned` is 0 if it is unknown.
  void Update(uint64_t done, uint64_t planned, const std::string& what);
  // Prints lines that stay.
  static void Say(const std::string& text);

 private:
  static constexpr double kFirstLineSeconds = 10;

  const report::ConsoleStyle style_;
  const double limit_seconds_;
  env::SystemClock clock_;
  const int64_t began_ns_ = clock_.NowNs();
  double due_ = style_.is_terminal ? 0 : kFirstLineSeconds;
  uint64_t done_ = 0;
  double end_seconds_ = 0;  // As estimated when `done_` last changed.
};

}  // namespace atrest::cli
