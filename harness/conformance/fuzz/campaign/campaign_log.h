// The log of a running campaign: each kind of failure when it first shows, and the progress.
// Ownership: the report and the stream are borrowed.
// Threads: one.
#pragma once

#include <cstddef>
#include <ostream>

#include "harness/conformance/fuzz/campaign/campaign_report.h"

namespace atrest::campaign {

class CampaignLog {
 public:
  CampaignLog(const Report& report, std::ostream& out) : report_(report), out_(out) {}

  // Prints what is new since the last call.
  void Update(const JobsOutcome& outcome);

 private:
  static constexpr double kFirstSeconds = 4;

  const Report& report_;
  std::ostream& out_;
  size_t told_ = 0;  // Of the tally's failures.
  double due_ = kFirstSeconds;
};

}  // namespace atrest::campaign
