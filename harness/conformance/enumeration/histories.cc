#include "harness/conformance/enumeration/histories.h"

#include <algorithm>
#include <map>

#include "harness/base/text.h"

namespace atrest::enumeration {
namespace {

bool MayFollow(const std::vector<size_t>& earlier, const ShortStep& next, const Vocabulary& words) {
  if (!earlier.empty() && words.steps[earlier.back()].role == StepRole::kEndsRun)
    return next.restart == Restart::kPlain;
  return next.role != StepRole::kNeeds || std::ranges::any_of(earlier, [&](size_t step) {
           return words.steps[step].role == StepRole::kWrites;
         });
}

// Extends `steps` to the length in every possible way. Returns false once `visit` has.
// NOLINTNEXTLINE(misc-no-recursion): the length bounds it.
bool Extend(const Vocabulary& words, size_t length, std::vector<size_t>& steps,
            const std::function<bool()>& visit) {
  if (steps.size() == length) return visit();
  for (size_t next = 0; next < words.steps.size(); ++next) {
    if (!MayFollow(steps, words.steps[next], words)) continue;
    steps.push_back(next);
    if (!Extend(words, length, steps, visit)) return false;
    steps.pop_back();
  }
  return true;
}

}  // namespace

void ForEachHistory(const Vocabulary& words, size_t depth,
                    const std::function<bool(ShortHistory)>& visit) {
  std::map<char, size_t> counts;
  std::vector<size_t> steps;
  const auto on_each_kind = [&] {
    char series = ShortStep().series;
    for (const size_t step : steps) series = std::max(series, words.steps[step].series);
    for (size_t kind = 0; kind < words.kinds.size(); ++kind) {
      if (!visit({series + std::to_string(++counts[series]), kind, steps})) return false;
    }
    return true;
  };
  for (size_t length = 0; length <= depth; ++length) {
    if (!Extend(words, length, steps, on_each_kind)) return;
  }
}

std::string Describe(const ShortHistory& history, const Vocabulary& words) {
  std::vector<std::string> names;
  names.reserve(history.steps.size());
  for (const size_t step : history.steps) names.push_back(words.steps[step].name);
  return words.kinds[history.kind].name + ": " + (names.empty() ? "no step" : Join(names));
}

}  // namespace atrest::enumeration
