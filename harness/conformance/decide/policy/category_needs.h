// Compares the evidence that a category of the scorecard declares with the verdicts of a run.
// Threads: pure functions.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "harness/conformance/cases/suite/scorecard_rules.h"
#include "harness/scenario/verdict/verdict.h"

namespace atrest::policy {

struct EvidenceGap {
  // The most informative comes first.
  enum class Why { kUnsupported, kNotObservable, kNotPassed, kNotRun };
  Why why = Why::kNotRun;
  std::string text = {};  // What is missing and why, and what the adapter can do about it.
  bool has_some = false;  // A part of the evidence was observed.
};

// The result is empty if all of the need was observed.
std::optional<EvidenceGap> GapIn(const suite::CategoryNeed& need,
                                 const std::vector<verdict::Verdict>& verdicts);

struct CategorySupport {
  bool is_shown = false;               // The category holds, unless a failure affects it.
  bool has_some = false;               // Some declared evidence was observed.
  bool is_contradicted = false;        // It is shown although other evidence has not passed.
  std::vector<EvidenceGap> gaps = {};  // The most informative comes first.
};

// What a run has shown of the category with this index.
CategorySupport SupportOf(size_t category, const suite::ScorecardRules& rules,
                          const verdict::RunSummary& summary);

}  // namespace atrest::policy
