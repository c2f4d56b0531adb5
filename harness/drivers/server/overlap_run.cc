#include "harness/drivers/server/overlap_run.h"

#include <thread>
#include <utility>
#include <variant>

#include "harness/drivers/client/connection.h"
#include "harness/scenario/overlap.h"
#include "reference/base/assign.h"

namespace atrest::driver {

OverlapRun::OverlapRun(const scenario::Overlap& step, std::chrono::milliseconds answer_max)
    : step_(step), answer_max_(answer_max) {
  seen_.publishers.resize(step.publishers.size());
  seen_.removers.resize(step.removers.size());
  seen_.readers.resize(step.readers.size());
}

Result<verdict::Observation> OverlapRun::Perform(Driver& target, const Observe& observe) {
  const Status trouble = Run();
  if (!trouble.ok() || step_.kill_after == 0) return observe(std::move(seen_), trouble);
  ATREST_ASSIGN(verdict::Observation killed, target.Kill());
  // The last acknowledgements before a kill are the ones most likely to be broken.
  for (size_t i = 0; i < step_.publishers.size(); ++i) (void)TakeAcks(i);
  if (std::holds_alternative<verdict::Done>(killed.outcome)) killed.outcome = std::move(seen_);
  return killed;
}

Status OverlapRun::Run() {
  using Clock = std::chrono::steady_clock;
  constexpr std::chrono::microseconds kIdlePause(500);
  ATREST_TRY(Open());
  const uint64_t messages = scenario::MessageCountOf(step_);
  for (auto until = Clock::now() + answer_max_;;) {
    const bool is_last_chance = Clock::now() >= until;
    const uint64_t before = progress_;
    ATREST_TRY(FillWindows());
    for (size_t i = 0; i < step_.publishers.size(); ++i) ATREST_TRY(TakeAcks(i));
    if (step_.kill_after != 0 && answers_ >= step_.kill_after) return {};
    ATREST_ASSIGN(const bool have_finished, ServeOthers(answers_ < messages));
    if (have_finished && answers_ == messages) return Close();
    if (progress_ != before) {
      until = Clock::now() + answer_max_;
    } else if (is_last_chance) {
      return client::NoAnswerInTime();
    } else {
      std::this_thread::sleep_for(kIdlePause);
    }
  }
}

// The publishers take turns, so that their messages mix as finely as possible.
Status OverlapRun::FillWindows() {
  for (bool has_sent = true; std::exchange(has_sent, false);) {
    for (size_t i = 0; i < step_.publishers.size(); ++i) {
      verdict::Overlapped::Publisher& publisher = seen_.publishers[i];
      if (publisher.sent == step_.publishers[i].payloads.size() ||
          publisher.sent - publisher.acks.size() >= step_.window)
        continue;
      ATREST_TRY(Send(i, publisher.sent++));
      has_sent = true;
    }
  }
  return {};
}

Status OverlapRun::TakeAcks(size_t publisher) {
  verdict::Overlapped::Publisher& own = seen_.publishers[publisher];
  while (own.acks.size() < own.sent) {
    ATREST_ASSIGN(std::optional<Ack> ack, TakeAck(publisher));
    if (!ack) break;
    own.acks.push_back(*std::move(ack));
    ++answers_;
    NoteProgress();
  }
  return {};
}

}  // namespace atrest::driver
