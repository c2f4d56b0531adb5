// Which scenarios show the failures that are on record for a build, by category. A sample takes one
// of them for each defect, and a category does not hold while a run has left them out.
// Threads: pure functions.
#pragma once

#include <cstddef>
#include <set>
#include <string>
#include <vector>

#include "harness/conformance/cases/suite/scorecard_rules.h"
#include "harness/scenario/verdict/verdict.h"

namespace atrest::policy {

using ListedFailures = std::vector<verdict::ListedFailure>;

// A pattern says where a defect may show, but not where it does. This replaces the patterns of each
// registered defect by its reproducers. A defect of `unlisted` that has no entry gets those too.
ListedFailures WithReproducers(const ListedFailures& entries,
                               const std::vector<const suite::Defect*>& unlisted,
                               const suite::ScorecardRules& rules);

// One defect in one category. An entry that cites no defect of the register is one by itself.
struct ListedDefect {
  size_t category = 0;
  std::string id = {};  // It is empty if the register does not have the defect.
  // The ids or patterns that a run needs in order to tell whether the build has it. Slow scenarios,
  // variants and crash workloads are among them only if it shows in no other scenario.
  std::set<std::string> scenarios = {};
  std::set<std::string> certain = {};  // Those of them that must fail if the build has it.
};

std::vector<ListedDefect> ListedDefectsOf(const ListedFailures& listed,
                                          const suite::ScorecardRules& rules);

// A scenario of the defect for which the run has no answer; empty if there is none.
std::string OmittedScenarioOf(const ListedDefect& defect, const verdict::RunSummary& summary);

// For each defect, the scenarios of which a sample needs one.
std::vector<std::set<std::string>> ChoicesOfSample(const ListedFailures& listed,
                                                   const suite::ScorecardRules& rules);

}  // namespace atrest::policy
