#include "harness/conformance/cases/suite/evidence.h"

#include <algorithm>

#include "harness/scenario/needs.h"

namespace atrest::suite {

verdict::Evidence EvidenceFor(const std::vector<std::string>& capabilities) {
  using verdict::Evidence;
  const bool is_jetstream = std::ranges::count(capabilities, scenario::kNeedsJetstream) > 0;
  if (scenario::HasOwnFormat(capabilities) && !is_jetstream) return Evidence::kOwnFormat;
  return is_jetstream ? Evidence::kJetstream : Evidence::kStreaming;
}

const RowNeed* NeedServedBy(const std::string& id, const ScorecardRules& rules, size_t ciphers) {
  for (const ScorecardRow& row : rules.rows) {
    for (const RowNeed& need : row.needs) {
      if (need.target != verdict::Evidence::kOwnFormat) continue;
      if (std::ranges::count(need.scenarios, id) > 0 ||
          (ciphers < 2 && std::ranges::count(need.otherwise, id) > 0))
        return &need;
    }
  }
  return nullptr;
}

}  // namespace atrest::suite
