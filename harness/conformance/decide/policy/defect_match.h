// Matches findings against the signatures of the known defects (cases/suite/signature.h), whatever
// scenario has led to them. A wrong match hides a regression, so what is in doubt matches nothing.
// Ownership: a match points into the defects.
// Threads: pure functions.
#pragma once

#include <set>
#include <string>
#include <vector>

#include "harness/conformance/cases/suite/scorecard_rules.h"
#include "harness/scenario/verdict/circumstances.h"
#include "harness/scenario/verdict/finding.h"

namespace atrest::policy {

struct DefectCandidates {
  const std::vector<suite::Defect>& defects;
  std::vector<std::string> releases = {};  // Of the servers that have run.
  // The ids that a list has named for this scenario. These defects count on any release, without
  // their line in the log, and even if they are tied to their scenarios.
  std::set<std::string> cited = {};
  bool has_many_streams = false;  // The history need not have all streams of its server.
  bool needs_logs = false;        // A cited defect needs its line in the log too.
};

struct DefectMatch {
  const suite::Defect* defect = nullptr;  // Null if the finding is new.
  bool needs_shrinking = false;
};

// Returns a match for each of `findings`, which are those of one execution, in any order. A
// finding matches only if each of its impacts does, and then has the defect of the first.
std::vector<DefectMatch> MatchDefects(const DefectCandidates& candidates,
                                      const verdict::History& history,
                                      const std::vector<const verdict::Finding*>& findings);

}  // namespace atrest::policy
