// For tests: what one list accepts, and how verdicts depart from it.
#pragma once

#include <set>
#include <string>
#include <vector>

#include "harness/conformance/decide/policy/decision.h"

namespace atrest::policy {

inline void Mark(const KnownFailures& list, verdict::Verdict& verdict) {
  verdict = Decide(verdict, {.known = list});
}

// `all` has the ids of every scenario that there is.
inline std::vector<std::string> Departures(const KnownFailures& list,
                                           const std::vector<verdict::Verdict>& verdicts,
                                           const std::set<std::string>& all) {
  verdict::RunSummary summary;
  summary.verdicts = verdicts;
  CompareWithLists({.known = list, .scenario_ids = all}, summary);
  std::vector<std::string> lines;
  lines.reserve(summary.departures.size());
  for (const verdict::Departure& departure : summary.departures) lines.push_back(departure.text);
  return lines;
}

}  // namespace atrest::policy
