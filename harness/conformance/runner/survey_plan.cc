#include "harness/conformance/runner/survey_plan.h"

#include <algorithm>
#include <iterator>
#include <utility>

#include "harness/scenario/kinds.h"

namespace atrest::runner {

std::vector<scenario::Step> PlanSurvey(const scenario::Scenario& scenario,
                                       const verdict::History& history,
                                       std::vector<scenario::Step> reads) {
  if (reads.empty()) return {};
  const scenario::Step* right_start = nullptr;  // The latest start, if it could read every stream,
  const scenario::Step* fallback = nullptr;     // and otherwise the latest that could.
  bool runs = false;
  for (size_t i = 0; i < history.events.size(); ++i) {
    const verdict::Event& event = history.events[i];
    const scenario::Step& step = scenario.steps[i];
    if (scenario::Is<scenario::Stop, scenario::Kill>(step.action)) runs = false;
    if (!scenario::Is<scenario::Start>(step.action)) continue;
    runs = !event.facts.contains("failed");
    const bool reads_all = std::ranges::none_of(
        event.streams, [](const auto& stream) { return stream.second.contains("unreadable"); });
    right_start = reads_all ? &step : nullptr;
    if (reads_all) fallback = runs ? &step : nullptr;
  }
  if (runs && right_start != nullptr) return reads;
  if (scenario.cluster || fallback == nullptr) return {};
  std::vector<scenario::Step> steps;
  if (runs) steps.push_back({"", scenario::Stop{}});
  steps.push_back({"", fallback->action});
  std::ranges::move(reads, std::back_inserter(steps));
  steps.push_back({"", scenario::Stop{}});
  return steps;
}

}  // namespace atrest::runner
