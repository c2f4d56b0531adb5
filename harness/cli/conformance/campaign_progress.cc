#include "harness/cli/conformance/campaign_progress.h"

#include <algorithm>
#include <iostream>
#include <utility>

#include "harness/cli/conformance/run_reporters.h"
#include "harness/conformance/report/console_text.h"

namespace atrest::cli {

CampaignProgress::CampaignProgress(int64_t limit_ms)
    : style_(ConsoleStyleFor({})), limit_seconds_(static_cast<double>(limit_ms) / 1e3) {}

CampaignProgress::~CampaignProgress() {
  if (style_.is_terminal) std::cout << "\r\x1b[K" << std::flush;
}

void CampaignProgress::Update(uint64_t done, uint64_t planned, const std::string& what) {
  constexpr double kRedrawSeconds = 0.2;
  constexpr double kQuietSecondsMax = 60;
  const double seconds = static_cast<double>(clock_.NowNs() - began_ns_) / 1e9;
  if (std::exchange(done_, done) != done && done > 0)
    end_seconds_ = seconds * static_cast<double>(planned) / static_cast<double>(done);
  if (seconds < due_) return;
  due_ = seconds + (style_.is_terminal ? kRedrawSeconds : std::min(seconds, kQuietSecondsMax));
  const bool is_limited =
      limit_seconds_ > 0 && (done == 0 || planned == 0 || end_seconds_ > limit_seconds_);
  // One slow case can outlast the estimate, and nothing is promised from then on.
  const double left = (is_limited ? limit_seconds_ : end_seconds_) - seconds;
  const std::string line = std::to_string(done) +
                           (planned == 0 ? "" : " of " + std::to_string(planned)) + " " + what +
                           (left >= 1 ? ", about " + report::DurationText(left) + " left" : "");
  if (style_.is_terminal) {
    std::cout << "\r\x1b[K"
              << (line + "; Ctrl-C gives the result so far").substr(0, style_.width - 1);
  } else {
    std::cout << "after " << report::DurationText(seconds) << ": " << line << '\n';
  }
  std::cout.flush();
}

void CampaignProgress::Say(const std::string& text) {
  std::cout << (ConsoleStyleFor({}).is_terminal ? "\r\x1b[K" : "") << text << std::endl;
}

}  // namespace atrest::cli
