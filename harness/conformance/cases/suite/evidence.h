// Which of the needs that the categories of the scorecard declare apply to a target.
// Threads: pure functions.
#pragma once

#include <cstddef>
#include <string>
#include <vector>

#include "harness/conformance/cases/suite/scorecard_rules.h"
#include "harness/scenario/verdict/verdict.h"

namespace atrest::suite {

verdict::Evidence EvidenceFor(const std::vector<std::string>& capabilities);

// The need that the scenario serves for an opaque format with so many named ciphers, or null.
const CategoryNeed* NeedServedBy(const std::string& id, const ScorecardRules& rules,
                                 size_t ciphers);

}  // namespace atrest::suite
