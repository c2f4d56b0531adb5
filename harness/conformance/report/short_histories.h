// What reports say about the short histories of a run: the bound of each category, and the
// differences that did no harm.
// Threads: pure functions.
#pragma once

#include <cstddef>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "harness/conformance/cases/suite/scorecard_rules.h"
#include "harness/scenario/verdict/enumeration.h"
#include "harness/scenario/verdict/verdict.h"

namespace atrest::report {

// The counts of histories are those of the category's exhaustive test that has come least far,
// apart from those that a known defect has ended. Those of the steps are sums over all its tests.
struct RowBound {
  size_t depth = 0;
  size_t histories = 0;
  size_t tried = 0;
  verdict::Effects effects = {};
  verdict::Pairs pairs = {};
  std::map<std::string, std::string> skipped = {};  // The reason for each exhaustive test.
  std::map<std::string, std::string> ended = {};    // Likewise.

  // An example is "all 690 histories of up to 2 steps were tried, and 512 took effect". It goes on
  // to name the steps that never took effect, and the exhaustive tests that were skipped.
  std::string Text() const;
};

// There is none if the run has no exhaustive test of the category, or if the target lacks their
// feature.
std::optional<RowBound> BoundOfCategory(size_t category, const verdict::RunSummary& summary,
                                        const suite::ScorecardRules& rules);

// A sentence for each of the first few kinds of difference.
std::vector<std::string> TwinNotices(const verdict::RunSummary& summary);

}  // namespace atrest::report
