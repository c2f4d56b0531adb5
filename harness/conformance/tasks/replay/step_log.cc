#include "harness/conformance/tasks/replay/step_log.h"

#include <utility>

#include "harness/conformance/oracles/trace.h"
#include "harness/scenario/kinds.h"

namespace atrest::answer {
namespace {

LoggedStep LoggedStepOf(const scenario::Step& step, const verdict::Observation& seen) {
  using Outcome = LoggedStep::Outcome;
  if (const auto* crashed = std::get_if<verdict::Crashed>(&seen.outcome))
    return {step, Outcome::kCrashed, crashed->how};
  if (seen.outcome.index() != scenario::KindOf(step.action).outcome)
    return {step, Outcome::kUnanswered, judge::Summarise(seen)};
  const auto* started = std::get_if<verdict::Started>(&seen.outcome);
  if (started != nullptr && !started->ok) return {step, Outcome::kRefused, started->refusal};
  const auto* answered = std::get_if<verdict::Answered>(&seen.outcome);
  if (answered != nullptr && !answered->error.empty())
    return {step, Outcome::kRefused, answered->error};
  return {step};
}

class StepLogger : public runner::AnotherJudge {
 public:
  explicit StepLogger(StepLog& log) : log_(log) { log_.clear(); }

  // A step is accepted only if every node accepts it.
  Status After(size_t /*index*/, const scenario::Step& step,
               const std::vector<verdict::Observation>& seen, driver::Driver& /*driver*/) override {
    LoggedStep& logged = log_.emplace_back();
    for (const verdict::Observation& one : seen) {
      logged = LoggedStepOf(step, one);
      if (logged.outcome != LoggedStep::Outcome::kAccepted) break;
    }
    return {};
  }

  std::string Difference() const override { return ""; }

 private:
  StepLog& log_;
};

}  // namespace

std::unique_ptr<runner::AnotherJudge> LogInto(StepLog& log) {
  return std::make_unique<StepLogger>(log);
}

Trial TrialOn(const driver::DriverFactory& make_driver, const suite::Suite& suite,
              env::FileSystem& files) {
  return [make_driver, &suite, &files](const scenario::Scenario& scenario) -> LoggedStep {
    const auto target = make_driver({});
    if (!target.ok()) return {{}, LoggedStep::Outcome::kUnanswered, target.status().message()};
    StepLog log;
    StepLogger logger(log);
    runner::ExecuteOptions options;
    options.oracles = runner::ExecuteOptions::Oracles::kNone;
    options.observer = &logger;
    options.record = false;
    const auto executed = runner::ExecuteWith(scenario, *target.value(), suite, files, options);
    if (!log.empty() && log.front().outcome != LoggedStep::Outcome::kAccepted) return log.front();
    if (log.size() == scenario.steps.size()) return log.back();
    const bool has_reason = !log.empty() && !log.back().why.empty();
    return {{},
            LoggedStep::Outcome::kUnanswered,
            has_reason ? log.back().why : executed.verdict.primary.message};
  };
}

}  // namespace atrest::answer
