#include "harness/conformance/report/progress_line.h"

#include <algorithm>

#include "harness/conformance/report/console_text.h"

namespace atrest::report {

ProgressLine::~ProgressLine() {
  if (style_.is_terminal) out_ << "\r\x1b[K" << std::flush;
}

void ProgressLine::Update(uint64_t done, uint64_t planned, const std::string& what) {
  constexpr double kRedrawSeconds = 0.2;
  constexpr double kQuietSecondsMax = 60;
  const double seconds =
      std::chrono::duration<double>(std::chrono::steady_clock::now() - began_).count();
  if (seconds < due_) return;
  due_ = seconds + (style_.is_terminal ? kRedrawSeconds : std::min(seconds, kQuietSecondsMax));
  double left =
      done == 0 ? 0 : seconds * static_cast<double>(planned - done) / static_cast<double>(done);
  if (limit_seconds_ > 0 && (done == 0 || left > limit_seconds_ - seconds))
    left = limit_seconds_ - seconds;
  const std::string line = std::to_string(done) + " of " + std::to_string(planned) + " " + what +
                           (left >= 1 ? ", about " + DurationText(left) + " left" : "");
  if (style_.is_terminal) {
    out_ << "\r\x1b[K" << (line + "; Ctrl-C gives the result so far").substr(0, style_.width - 1);
  } else {
    out_ << "after " << DurationText(seconds) << ": " << line << '\n';
  }
  out_.flush();
}

}  // namespace atrest::report
