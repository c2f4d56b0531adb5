#include "harness/conformance/cases/suite/evidence.h"

#include <algorithm>

#include "harness/scenario/needs.h"

namespace atrest::suite {

verdict::Evidence EvidenceFor(const std::vector<std::string>& capabilities) {
  using verdict::Evidence;
  const bool is_jetstream = std::ranges::contains(capabilities, scenario::kNeedsJetstream);
  if (scenario::HasOwnFormat(capabilities) && !is_jetstream) return Evidence::kOwnFormat;
  return is_jetstream ? Evidence::kJetstream : Evidence::kStreaming;
}

const CategoryNeed* NeedServedBy(const std::string& id, const ScorecardRules& rules,
                                 size_t ciphers) {
  for (const ScorecardRow& category : rules.rows) {
    for (const CategoryNeed& need : category.needs) {
      if (need.target != verdict::Evidence::kOwnFormat) continue;
      if (std::ranges::contains(need.scenarios, id) ||
          (ciphers < 2 && std::ranges::contains(need.otherwise, id)))
        return &need;
    }
  }
  return nullptr;
}

}  // namespace atrest::suite
