// Selects scenarios by the names of the scorecard's categories, such as "wrong-key".
// Errors: those of listing the suite.
// Threads: none shared.
#pragma once

#include <cstddef>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "harness/conformance/cases/suite/scorecard_rules.h"
#include "harness/conformance/cases/suite/suite.h"
#include "reference/base/status.h"

namespace atrest::suite {

// By the ids of the scenarios.
using ScenarioRows = std::map<std::string, size_t>;

// The category of each scenario of the suite, including the slow ones. No scenario is loaded.
Result<ScenarioRows> CategoriesOfScenarios(const Suite& suite, const ScorecardRules& rules);

std::vector<std::string> CategoryNames(const ScorecardRules& rules);
std::optional<size_t> RowCalled(const std::string& name, const ScorecardRules& rules);

struct RowSelection {
  std::vector<std::string> patterns;
  std::set<size_t> rows;
  bool has_only_rows = false;
};

// Replaces the name of each category by those ids in `available` that count in it or are its
// evidence. A word that also selects scenarios as a pattern stays a pattern.
RowSelection SelectRows(const std::vector<std::string>& words, const ScorecardRules& rules,
                        const ScenarioRows& available);

}  // namespace atrest::suite
