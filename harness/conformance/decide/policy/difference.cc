#include "harness/conformance/decide/policy/difference.h"

#include "harness/conformance/decide/policy/attempts.h"

namespace atrest::policy {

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

size_t SightingsNeeded(Gravity gravity) {
  if (gravity == Gravity::kAnswer) return kSightingsOfDifference;
  return gravity == Gravity::kFault ? kSightingsOfViolation : kSightingsOfHarm;
}

}  // namespace atrest::policy
