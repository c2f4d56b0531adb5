#include "harness/conformance/decide/shrink/search.h"

#include <algorithm>
#include <string>
#include <utility>

#include "harness/base/halves.h"
#include "harness/conformance/decide/shrink/ingredients.h"
#include "harness/conformance/decide/shrink/repair.h"
#include "harness/scenario/encryption_change.h"
#include "harness/scenario/print.h"

namespace atrest::shrink {

using scenario::Scenario;

constexpr int64_t kNsPerMs = 1'000'000;

Search::Search(const Fingerprint& failure, const Run& run, const Limits& limits,
               const std::function<void(const Minimum&)>& on_better)
    : failure_(failure), run_(run), limits_(limits), on_better_(on_better) {
  if (limits_.clock != nullptr) began_ns_ = limits_.clock->NowNs();
}

bool Search::Begin(const Scenario& scenario) {
  minimum_.scenario = scenario;
  size_t step = 0;
  if (!Fails(scenario, step)) return false;
  minimum_.reproduced = true;
  MarkTried(scenario);
  Take(scenario, step);
  return true;
}

Minimum Search::Finish() {
  minimum_.complete = minimum_.reproduced && !is_over_;
  return std::move(minimum_);
}

bool Search::IsOver() {
  const bool late =
      limits_.clock != nullptr && limits_.clock->NowNs() - began_ns_ > limits_.time_ms * kNsPerMs;
  if (late || minimum_.executions >= limits_.executions_max) is_over_ = true;
  return is_over_;
}

// A report would blame a change of encryption that the failure does not need. A payload that is no
// longer a repetition may take megabytes.
bool Search::AddsToBest(const Scenario& candidate) const {
  constexpr size_t kRenamingBytesMax = 1000;
  return limits_.adds_nothing &&
         (!std::ranges::includes(scenario::ChangesOfEncryption(best()),
                                 scenario::ChangesOfEncryption(candidate)) ||
          scenario::PrintScenario(candidate).size() >
              scenario::PrintScenario(best()).size() + kRenamingBytesMax);
}

// Returns whether the candidate is new.
bool Search::MarkTried(const Scenario& candidate) {
  return tried_.insert(std::hash<std::string>()(scenario::PrintScenario(candidate))).second;
}

bool Search::Fails(const Scenario& candidate, size_t& step) {
  size_t failed = 0;
  for (size_t i = 0; i < limits_.confirm_of; ++i) {
    if (failed + (limits_.confirm_of - i) < limits_.confirm_needed || IsOver()) return false;
    ++minimum_.executions;
    if (const auto at = run_(candidate)) {
      step = *at;
      if (++failed >= limits_.confirm_needed) return true;
    }
  }
  return false;
}

void Search::Take(Scenario scenario, size_t step) {
  // What is behind the step that fails has no part in it.
  if (step + 1 < scenario.steps.size()) {
    scenario.steps.resize(step + 1);
    Repair(scenario);
    MarkTried(scenario);
  }
  minimum_.scenario = std::move(scenario);
  minimum_.step = step;
  if (on_better_) on_better_(minimum_);
}

bool Search::Try(Scenario candidate) {
  if (IsOver()) return false;
  Repair(candidate);
  if (!MarkTried(candidate)) return false;
  if (!CanFail(candidate, failure_) || AddsToBest(candidate)) return false;
  size_t step = 0;
  if (!Fails(candidate, step)) return false;
  Take(std::move(candidate), step);
  return true;
}

bool Search::Try(const Change& change) {
  if (IsOver()) return false;
  Scenario candidate = best();
  change(candidate);
  return Try(std::move(candidate));
}

void Search::TryMost(const std::vector<Change>& changes) {
  const auto attempt = [&](size_t begin, size_t end) {
    Scenario candidate = best();
    for (size_t i = begin; i < end && !IsOver(); ++i) changes[i](candidate);
    return Try(std::move(candidate));
  };
  TryInHalves(0, changes.size(), attempt, [this] { return IsOver(); });
}

}  // namespace atrest::shrink
