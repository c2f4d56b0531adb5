// The part of a campaign's report that is about the differences between two servers.
// Threads: pure functions.
#pragma once

#include <cstddef>
#include <nlohmann/json_fwd.hpp>
#include <string>
#include <vector>

#include "harness/conformance/report/counterexample.h"
#include "harness/conformance/tasks/fuzz/campaign_report.h"

namespace atrest::campaign {

// `index` is that of a difference in the tally.
report::Counterexample ExampleOfDifference(const Report& report, size_t index);
std::vector<std::string> RemarksOnDifferences(const Report& report);
// For example "40 operation sequences, 98% of 5310 answers compared".
std::string ScopeOfComparison(const Report& report);
// A clause for the losses, leaks and crashes that do not count, if there are any.
std::vector<std::string> AcceptedDifferences(const Tally& tally);
nlohmann::ordered_json JsonOfComparison(const Report& report);

}  // namespace atrest::campaign
