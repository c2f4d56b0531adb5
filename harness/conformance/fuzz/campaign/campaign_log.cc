#include "harness/conformance/fuzz/campaign/campaign_log.h"

#include <algorithm>
#include <cstdint>

#include "harness/base/printable.h"
#include "harness/base/text.h"

namespace atrest::campaign {

void CampaignLog::Update(const JobsOutcome& outcome) {
  constexpr double kQuietSecondsMax = 60;
  const Tally& tally = outcome.tally;
  for (; told_ < tally.failure_count(); ++told_) {
    const Failure& failure = tally.failure(told_);
    if (!failure.is_new() || failure.disputed()) continue;
    out_ << "seed " << failure.seed << ": " << HeadingOf(failure) << "\n  "
         << report::Printable(failure.message.str()) << '\n';
    // A job that is cancelled prints no report.
    if (failure.fails_run()) out_ << "  again: " << AgainCommand(report_, failure) << '\n';
    out_.flush();
  }
  if (outcome.seconds < due_) return;
  due_ = outcome.seconds + std::min(outcome.seconds, kQuietSecondsMax);
  out_ << "after " << static_cast<int64_t>(outcome.seconds)
       << " s: " << Counted(tally.cases, "case") << ", " << KindsText(report_, tally) << '\n';
  out_.flush();
}

}  // namespace atrest::campaign
