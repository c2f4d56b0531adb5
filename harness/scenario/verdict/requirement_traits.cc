#include "harness/scenario/verdict/requirement_traits.h"

#include <algorithm>

namespace atrest::verdict {

RequirementTraits TraitsOf(std::string_view id) {
  const std::span<const RequirementTraits> all = AllRequirementTraits();
  const auto found = std::ranges::lower_bound(all, id, {}, &RequirementTraits::id);
  if (found != all.end() && found->id == id) return *found;
  if (id.starts_with("K-")) return {.suite = Suite::kCompatibility};
  return {.suite = id.starts_with("H-") ? Suite::kHardening : Suite::kConformance};
}

}  // namespace atrest::verdict
