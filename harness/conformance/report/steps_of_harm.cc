#include "harness/conformance/report/steps_of_harm.h"

#include <algorithm>
#include <optional>
#include <set>

#include "harness/base/text.h"
#include "harness/scenario/verdict/failed_case.h"

namespace atrest::report {
namespace {

// Experiments have steps of their own, and the reads after a failure are not in the trace.
std::optional<size_t> WrongStepOf(const verdict::Steps& steps, const verdict::Finding& finding) {
  const bool is_traced = steps.trace_steps.size() == steps.trace.size() &&
                         std::ranges::contains(steps.trace_steps, finding.step + 1);
  const bool is_of_step = finding.oracle != verdict::Oracle::kExperiment &&
                          finding.oracle != verdict::Oracle::kMeasured &&
                          finding.check != verdict::Check::kCiphertexts &&
                          finding.check != verdict::Check::kPlaintextCopy;
  return is_traced && is_of_step ? std::optional(finding.step + 1) : std::nullopt;
}

std::vector<size_t> LatestChanges(const verdict::Steps& steps, size_t until, size_t count) {
  std::vector<size_t> changes(steps.changes.begin(), steps.changes.upper_bound(until));
  changes.erase(changes.begin(),
                changes.end() - static_cast<std::ptrdiff_t>(std::min(count, changes.size())));
  return changes;
}

}  // namespace

std::vector<ShownStep> NumberedSteps(const verdict::Verdict& verdict,
                                     const verdict::Finding& finding) {
  const verdict::Steps steps = verdict::StepsOf(verdict, finding);
  const bool is_numbered = steps.trace_steps.size() == steps.trace.size();
  std::vector<ShownStep> shown;
  shown.reserve(steps.trace.size());
  for (size_t i = 0; i < steps.trace.size(); ++i)
    shown.push_back({is_numbered ? steps.trace_steps[i] : i + 1, steps.trace[i]});
  return shown;
}

std::vector<ShownStep> StepsOfHarm(const verdict::Verdict& verdict,
                                   const verdict::Finding& finding) {
  constexpr size_t kShortTraceLines = 12;
  constexpr size_t kChangesMax = 10;
  constexpr size_t kStepsBeforeWrong = 3;
  std::vector<ShownStep> all = NumberedSteps(verdict, finding);
  if (all.size() <= kShortTraceLines) return all;
  const verdict::Steps steps = verdict::StepsOf(verdict, finding);
  const std::optional<size_t> wrong = WrongStepOf(steps, finding);
  const size_t last = wrong.value_or(std::ranges::max(all, {}, &ShownStep::number).number);
  const size_t first = last - std::min(last, wrong ? kStepsBeforeWrong : kShortTraceLines - 1);
  const std::vector<size_t> changes = LatestChanges(steps, last, kChangesMax);
  std::vector<ShownStep> shown;
  std::set<size_t> left_out;
  const auto close_gap = [&] {
    if (!left_out.empty()) shown.push_back({0, "(" + Counted(left_out.size(), "more step") + ")"});
    left_out.clear();
  };
  for (ShownStep& step : all) {
    const size_t number = step.number;
    if (number > 1 && (number < first || number > last) &&
        !std::ranges::contains(changes, number)) {
      left_out.insert(number);
      continue;
    }
    close_gap();
    shown.push_back(std::move(step));
  }
  close_gap();
  return shown;
}

std::string MomentOfHarm(const verdict::Verdict& verdict, const verdict::Finding& finding) {
  constexpr size_t kChangesMax = 3;
  const verdict::Steps steps = verdict::StepsOf(verdict, finding);
  const std::optional<size_t> wrong = WrongStepOf(steps, finding);
  if (!wrong) return "";
  std::string text = "step " + std::to_string(*wrong);
  const std::vector<size_t> changes = LatestChanges(steps, *wrong - 1, kChangesMax);
  for (size_t i = 0; i < changes.size(); ++i) {
    const char* const lead =
        changes.size() == 1 ? ", after the change in step " : ", after the changes in steps ";
    const char* const separator = i + 1 == changes.size() ? " and " : ", ";
    text.append(i == 0 ? lead : separator).append(std::to_string(changes[i]));
  }
  return text;
}

}  // namespace atrest::report
