// Fits the scenarios of a run to its target. It adds the variants (cases/suite/variants.h), and
// leaves out what says nothing about a store with an opaque format.
// Threads: pure functions.
#pragma once

#include <set>
#include <string>
#include <vector>

#include "harness/conformance/cases/suite/scorecard_rules.h"
#include "harness/drivers/server/driver.h"
#include "harness/scenario/scenario.h"

namespace atrest::runner {

// The first capability that the target lacks even for the adapted scenario, or "".
std::string LackedCapability(const scenario::Scenario& scenario, const driver::TargetInfo& target);

// Removes the compatibility suite and, unless a category needs them, the scenarios for capabilities
// and ciphers that the store does not declare. Returns their ids.
std::set<std::string> LeaveOutForeign(const driver::TargetInfo& target,
                                      const suite::ScorecardRules& rules,
                                      std::vector<scenario::Scenario>& scenarios);

// Adds the variants that the categories need, and those that `patterns` name. Each follows its
// original.
std::vector<scenario::Scenario> WithVariants(const std::vector<scenario::Scenario>& scenarios,
                                             const driver::TargetInfo& target,
                                             const suite::ScorecardRules& rules,
                                             const std::vector<std::string>& patterns);

}  // namespace atrest::runner
