// Takes the verdicts of a run as they come, and reports them in the order of the scenarios.
// Ownership: the arguments of the constructor are borrowed.
// Threads: one.
#pragma once

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <functional>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "harness/conformance/decide/policy/failure.h"
#include "harness/conformance/tasks/run/run.h"
#include "harness/conformance/tasks/run/summary.h"

namespace atrest::runner {

class VerdictOrder {
 public:
  // Progress counts only the scenarios that are for the target's kind of server. `weights` has the
  // expected work of each of these, and 0 for each other one.
  VerdictOrder(std::vector<double> weights, policy::Mode mode, const RunEvents& events,
               env::Clock& clock)
      : came_(weights.size()),
        weights_(std::move(weights)),
        total_weight_(std::ranges::fold_left(weights_, 0.0, std::plus())),
        mode_(mode),
        events_(events),
        clock_(clock),
        began_(clock.NowNs()) {
    progress_.planned = weights_.size() - static_cast<size_t>(std::ranges::count(weights_, 0.0));
  }

  size_t planned() const { return progress_.planned; }

  void Add(size_t index, verdict::Verdict verdict) {
    if (!verdict.is_for_other_server) ++progress_.done;
    if (weights_[index] > 0) progress_.share += weights_[index] / total_weight_;
    if (policy::CountsAsFailed(verdict, mode_)) ++progress_.failed;
    came_[index] = std::move(verdict);
    for (; next_ < came_.size() && came_[next_]; ++next_) Tell(*came_[next_]);
    Announce("");
  }

  // Reports the progress, with a sentence that must not wait for the end of the run.
  void Announce(const std::string& news, bool is_result = false) {
    progress_.seconds = SecondsOf(clock_.NowNs() - began_);
    progress_.news = news;
    progress_.is_result = is_result;
    if (events_.progress) events_.progress(progress_);
  }

  // All that came. Those after a scenario that was not done have not been reported yet.
  std::vector<verdict::Verdict> Take() {
    std::vector<verdict::Verdict> verdicts;
    for (size_t index = 0; index < came_.size(); ++index) {
      if (!came_[index]) continue;
      if (index >= next_) Tell(*came_[index]);
      verdicts.push_back(std::move(*came_[index]));
    }
    return verdicts;
  }

 private:
  void Tell(const verdict::Verdict& verdict) const {
    if (events_.ended) events_.ended(verdict);
  }

  std::vector<std::optional<verdict::Verdict>> came_;
  const std::vector<double> weights_;
  const double total_weight_;
  const policy::Mode mode_;
  const RunEvents& events_;
  env::Clock& clock_;
  const int64_t began_;
  verdict::Progress progress_;
  size_t next_ = 0;
};

}  // namespace atrest::runner
