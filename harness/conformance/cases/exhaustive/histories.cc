#include "harness/conformance/cases/exhaustive/histories.h"

#include <algorithm>

#include "harness/base/text.h"

namespace atrest::enumeration {
namespace {

bool MayFollow(const std::vector<size_t>& earlier, const ShortStep& next, const Vocabulary& words) {
  if (next.role == StepRole::kPrepares || !next.is_enumerated || !next.why_lacking.empty())
    return false;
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

bool HasLength(const ShortKind& kind, size_t length, size_t depth) {
  return length <= kind.steps_max && (length <= 1 || length < depth);
}

}  // namespace

std::vector<size_t> Vocabulary::StepsNamed(const std::vector<std::string>& names) const {
  std::vector<size_t> indices;
  for (const std::string& name : names) {
    const auto step = std::ranges::find(steps, name, &ShortStep::name);
    if (step != steps.end() && step->why_lacking.empty())
      indices.push_back(static_cast<size_t>(step - steps.begin()));
  }
  return indices;
}

const FactorValue* Vocabulary::ValueIn(const ShortHistory& history, Factor factor) const {
  for (const ValueInUse& use : history.values) {
    if (values[use.value].factor == factor) return &values[use.value];
  }
  return nullptr;
}

std::string WhyLacking(const std::string& capability) {
  return "the target lacks the capability " + capability;
}

void ForEachHistory(const Vocabulary& words, size_t depth,
                    const std::function<bool(ShortHistory)>& visit) {
  size_t empty = 0;
  size_t used = 0;
  std::vector<size_t> steps;
  const auto on_kind = [&](size_t kind) {
    const bool is_used = !words.kinds[kind].prelude.empty();
    return visit(
        {is_used ? 'U' + std::to_string(++used) : 'S' + std::to_string(++empty), kind, steps});
  };
  const auto on_each_empty_kind = [&] {
    for (size_t kind = 0; kind < words.kinds.size(); ++kind) {
      if (words.kinds[kind].prelude.empty() && !on_kind(kind)) return false;
    }
    return true;
  };
  for (size_t length = 0; length <= depth; ++length) {
    steps.clear();
    if (!Extend(words, length, steps, on_each_empty_kind)) return;
    for (size_t kind = 0; kind < words.kinds.size(); ++kind) {
      steps = words.kinds[kind].prelude;
      if (!steps.empty() && HasLength(words.kinds[kind], length, depth) &&
          !Extend(words, steps.size() + length, steps, [&] { return on_kind(kind); }))
        return;
    }
  }
}

std::string Describe(const ShortHistory& history, const Vocabulary& words) {
  const ShortKind& kind = words.kinds[history.kind];
  std::vector<std::string> names;
  names.reserve(history.steps.size());
  for (const ValueInUse& use : history.values) names.push_back(words.values[use.value].name);
  if (history.is_paired()) return Join(names);
  for (size_t at = kind.prelude.size(); at < history.steps.size(); ++at)
    names.push_back(words.steps[history.steps[at]].name);
  return kind.name + ": " + (names.empty() ? "no step" : Join(names));
}

}  // namespace atrest::enumeration
