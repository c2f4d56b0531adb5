// Runs the store tools on the store of a trial, runs real servers on copies of that store and on
// what the tools wrote, and compares the two (properties.h).
// Errors: a Status if no server could be read on the store itself. If that happens later, only the
// command concerned stays inconclusive.
// Threads: one.
#pragma once

#include <map>
#include <set>
#include <string>
#include <vector>

#include "harness/conformance/testing/crosscheck/properties.h"
#include "harness/conformance/testing/crosscheck/tool.h"
#include "harness/conformance/testing/crosscheck/trial.h"

namespace atrest::crosscheck {

inline constexpr const char* kVerbs[] = {"inspect",  "export", "reseal",  "rescue",
                                         "rehearse", "move",   "restore", "export-backup",
                                         "audit",    "merge"};

struct Examination {
  // Both are false if no check needs a server to read the store.
  bool is_served_in_full = false;
  bool has_loss = false;
  Disagreements disagreements = {};
  std::vector<std::string> judged = {};               // The commands that were compared.
  std::map<std::string, std::string> undecided = {};  // Why the others could not be.
  std::map<std::string, int> audits = {};             // The exit code of `audit` in each case.
  UseCounts uses = {};
  std::string log = {};  // The commands and their output, with paths relative to the folder.
};

// The store is `folder`/store, and is not changed. The files with keys and configurations are
// written beside it. `before` is what Record has returned.
Result<Examination> Examine(const Trial& trial, const Served& before, const Servers& servers,
                            const Tool& tool, const std::set<std::string>& verbs,
                            const std::string& folder);

}  // namespace atrest::crosscheck
