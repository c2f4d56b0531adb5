// How a build differs from its baseline, in words: which categories are better or worse, what it
// has fixed, and what both have.
// Threads: pure functions.
#pragma once

#include <cstddef>
#include <string>
#include <vector>

#include "harness/conformance/report/scorecard.h"

namespace atrest::report {

bool HasBaseline(const verdict::RunSummary& summary);

// Those on record come first. REQUIRES: the card has its defects.
std::vector<ScoredFix> FixesOf(const verdict::RunSummary& summary, const Scorecard& card,
                               const ScorecardRules& rules);

// Sets the comparison of the category, and makes that its state. A category without an answer has
// none.
void CompareCategory(size_t index, const std::vector<ScoredFix>& fixes,
                     std::vector<std::string> remarks, ScoredRow& category);

// A category with an intended regression is worse, although it does not fail.
void NoteIntendedRegressions(const verdict::RunSummary& summary, const ScorecardRules& rules,
                             Scorecard& card);

// Each of these is one line, or empty if there is nothing to say.
std::string TextOfIntents(const Scorecard& card);
std::string TextOfFixes(const Scorecard& card);
std::string TextOfAcceptedDefects(const Scorecard& card, const ScorecardRules& rules);

}  // namespace atrest::report
