#include "harness/conformance/tasks/run/paired_attempts.h"

#include <algorithm>
#include <optional>
#include <string>

#include "harness/base/machine.h"
#include "harness/conformance/decide/policy/rematch.h"
#include "harness/conformance/tasks/run/verdict_json.h"
#include "harness/drivers/process/interruption.h"
#include "harness/drivers/process/jobs.h"

namespace atrest::runner {

std::vector<engine::Round> RoundsSideBySide(
    const std::function<verdict::Verdict(policy::Retry reason)>& make, uint64_t jobs) {
  verdict::Verdict unanswered;
  unanswered.kind = verdict::Kind::kUndecided;
  std::vector<engine::Round> rounds(std::max<size_t>(policy::kRematchSightings - 2, Processors()),
                                    {unanswered, unanswered});
  Jobs wanted;
  wanted.jobs = jobs;
  wanted.pieces = 2 * rounds.size();
  wanted.is_stopped = [] { return Interruption::Signal() != 0; };
  wanted.is_urgent = Interruption::IsUrgent;
  wanted.work = [&](size_t piece) {
    const auto reason = piece % 2 == 0 ? policy::Retry::kOnBaseline : policy::Retry::kAlone;
    return Packed(make(reason), /*has_survey=*/true);
  };
  wanted.done = [&](size_t piece, const std::optional<std::string>& answer, const std::string&) {
    const auto verdict = Unpacked(answer.value_or(""));
    engine::Round& round = rounds[piece / 2];
    if (verdict.ok()) (piece % 2 == 0 ? round.baseline : round.own) = verdict.value();
  };
  return DoInJobs(wanted).ok() ? rounds : std::vector<engine::Round>();
}

}  // namespace atrest::runner
