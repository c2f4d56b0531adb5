#include "harness/conformance/judge/jetstream/state_findings.h"

#include <algorithm>
#include <utility>

namespace atrest::judge {

void StateFindings::Add(Found found) {
  if (found.finding.impacts.empty()) found.finding.impacts.emplace_back();
  const verdict::Impact& impact = found.finding.impacts.front();
  // The same harm shows in every later reading, and makes the stream's numbers wrong.
  const bool is_repeated = std::ranges::any_of(held_, [&](const Found& other) {
    const verdict::Impact& earlier = other.finding.impacts.front();
    if (earlier.stream != impact.stream || IsOlder(found.finding.check, other.finding.check))
      return false;
    if (impact.effect == verdict::Effect::kWrongNumber && earlier.effect != impact.effect)
      return true;
    return other.finding.symptom == found.finding.symptom && earlier.effect == impact.effect &&
           earlier.consumer == impact.consumer &&
           std::ranges::includes(earlier.sequences, impact.sequences);
  });
  if (!is_repeated) held_.push_back(std::move(found));
}

void StateFindings::NoteOther(const verdict::Finding& finding) {
  if (finding.level != verdict::Level::kMust) return;
  for (const verdict::Impact& impact : finding.impacts) {
    if (impact.effect != verdict::Effect::kNone) harmed_.insert(impact.stream);
  }
}

std::vector<Found> StateFindings::Take() {
  std::erase_if(held_, [&](const Found& found) {
    return harmed_.contains(found.finding.impacts.front().stream);
  });
  // A newer check must not change the message of a listed failure.
  std::ranges::stable_sort(held_, verdict::IsOlder,
                           [](const Found& found) { return found.finding.check; });
  return std::exchange(held_, {});
}

}  // namespace atrest::judge
