// What reports say about the short histories of a run: the bound of each row, and the differences
// that did no harm.
// Threads: pure functions.
#pragma once

#include <cstddef>
#include <optional>
#include <string>
#include <vector>

#include "harness/conformance/suite/scorecard_rules.h"
#include "harness/scenario/verdict/verdict.h"

namespace atrest::report {

// Of the trial in a row that has come least far.
struct RowBound {
  size_t depth = 0;
  size_t histories = 0;
  size_t tried = 0;

  // An example is "all 690 histories of up to 2 steps were tried".
  std::string Text() const;
};

// There is none if no trial of the row has run.
std::optional<RowBound> BoundOfRow(size_t row, const verdict::RunSummary& summary,
                                   const suite::ScorecardRules& rules);

// A sentence for each of the first few kinds of difference.
std::vector<std::string> TwinNotices(const verdict::RunSummary& summary);

}  // namespace atrest::report
