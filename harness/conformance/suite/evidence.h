// The variants in which a store with its own format runs the scenarios that its rows need.
//
// "ID@CIPHER" begins with another of the store's ciphers, "ID+kill" has a kill for each stop,
// and "ID@CIPHER+kill" has both. They depend on what the store declares, so they have no files.
// Threads: pure functions.
#pragma once

#include <string>
#include <vector>

#include "harness/conformance/suite/scorecard_rules.h"
#include "harness/scenario/scenario.h"

namespace atrest::suite {

// Whether the rows of such a target rest on their needs. The NATS servers have scenarios that know
// their formats and features instead.
bool NeedsEvidence(const std::vector<std::string>& capabilities, const std::string& suite_version);

// An id or a pattern without the suffixes of a variant.
inline std::string OriginalOf(const std::string& id) {
  return id.substr(0, id.find_first_of("@+"));
}

// The need that the scenario serves for a store with so many named ciphers, or null.
const RowNeed* NeedServedBy(const std::string& id, const ScorecardRules& rules, size_t ciphers);

std::vector<scenario::Scenario> VariantsOf(const scenario::Scenario& original, const RowNeed& need,
                                           const std::vector<std::string>& ciphers, bool can_kill);

}  // namespace atrest::suite
