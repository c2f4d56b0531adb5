#include "harness/conformance/policy/difference.h"

#include <utility>

#include "harness/conformance/policy/baseline.h"
#include "harness/conformance/policy/decision.h"

namespace atrest::policy {
namespace {

constexpr size_t kAttemptsOfDifference = 5;

bool IsChance(Gravity gravity, const verdict::Recurrence& made) {
  if (gravity == Gravity::kAnswer) return made.attempts - made.seen > 1;
  return gravity == Gravity::kFault && made.attempts >= kAttemptsOfDifference && made.seen < 2;
}

}  // namespace

bool IsImprovement(const Sides& sides) {
  const auto& [left, right] = sides.blames;
  // A baseline that has lost a stream cannot show the known defects which both have in it.
  const bool is_uncovered = left.has_new_harm && right.is_on_record && !right.has_new_harm;
  return sides.kinship.has_baseline && !left.finding.empty() &&
         (right.finding.empty() || is_uncovered) && right.is_decided;
}

bool IsDueToRelease(const Sides& sides) {
  const auto& [left, right] = sides.blames;
  if (sides.kinship.is_close()) return false;
  if (!sides.kinship.has_baseline) return left.is_on_record && right.is_on_record;
  if (right.has_new_harm || (left.is_on_record && !right.is_on_record)) return false;
  // A baseline outranks the known defects, unless other blocks lead the same defect elsewhere.
  const bool has_returned = left.finding.empty() && !right.finding.empty();
  return !has_returned || !sides.kinship.has_same_blocks;
}

Wanted AttemptsWanted(Gravity gravity, const verdict::Recurrence& made) {
  if (gravity == Gravity::kResult) return {.attempts = 2};
  if (made.baseline_seen > 0 || IsChance(gravity, made)) return {};
  const size_t misses = made.attempts - made.seen;
  if (gravity == Gravity::kAnswer) {
    if (made.seen == 0) return {.attempts = 2};  // Most are chance.
    return {kAttemptsOfDifference - 1 + misses, BaselineAttemptsFor({.seen = 3})};
  }
  if (gravity == Gravity::kFault && made.seen < 2) return {.attempts = kAttemptsOfDifference};
  return {kAttemptsOfDifference, BaselineAttemptsFor({.seen = misses < 3 ? 3 - misses : 1})};
}

verdict::Verdict DecideDifference(verdict::Finding finding, Gravity gravity, const Sides& sides) {
  verdict::Recurrence& made = finding.recurrence;
  const Wanted wanted = AttemptsWanted(gravity, made);
  const bool is_open =
      gravity != Gravity::kResult &&
      (made.attempts < wanted.attempts || made.baseline_attempts < wanted.baseline_attempts);
  made.is_outvoted = IsChance(gravity, made);
  verdict::Verdict verdict;
  verdict.kind = is_open ? verdict::Kind::kUndecided : verdict::Kind::kFail;
  verdict.primary = std::move(finding);
  return Decide(verdict, {},
                {.kind = Question::Kind::kRepetition,
                 .sides = gravity == Gravity::kResult ? nullptr : &sides});
}

}  // namespace atrest::policy
