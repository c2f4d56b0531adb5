// Makes the list of known defects under which a repetition of a run passes, from that run alone.
// Errors: those of `choose` and `write`, and a run of which no list may be made.
// Threads: one.
#pragma once

#include <functional>
#include <string>
#include <vector>

#include "harness/conformance/cases/suite/scorecard_rules.h"
#include "harness/conformance/decide/policy/lists.h"
#include "harness/scenario/verdict/verdict.h"
#include "reference/base/status.h"

namespace atrest::policy {

struct ListUpdate {
  // Reads the lists of the run, as they are for an update or for a later run.
  std::function<Result<Lists>(bool is_update)> choose;
  std::function<Status(const std::string& path, const std::string& text)> write;
  const suite::ScorecardRules& rules;
  // A user's list of scenarios keeps the entries of the scenarios that had no answer.
  bool is_of_user = false;
  // Only a run without a selection drops the defects that are fixed, and the scenarios that no
  // longer exist.
  bool is_whole = false;
};

struct UpdatedList {
  Lists lists;                       // As the next run will choose them.
  std::vector<std::string> changes;  // A line for each.
};

// Writes the list, and decides the verdicts of `summary` again under it.
Result<UpdatedList> UpdateList(const ListUpdate& update, verdict::RunSummary& summary);

}  // namespace atrest::policy
