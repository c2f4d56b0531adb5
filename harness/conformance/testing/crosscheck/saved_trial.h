// A trial saved in a folder, so that it can be examined again:
//   store/          the store, as the history and the damage left it
//   older/          an earlier copy of it, if the history has made one
//   scenario.json   the history, which `atrest run` also takes
//   trial.json      the seed, the releases, and what the server served before it ended
//   log.txt         what the servers served, and what the tools were asked and answered
// Errors: kIo, or kInvalid for a malformed file or a release whose program was not given.
// Threads: one.
#pragma once

#include <string>

#include "harness/conformance/testing/crosscheck/trial.h"
#include "harness/scenario/requirements.h"

namespace atrest::crosscheck {

// NOLINTNEXTLINE(bugprone-exception-escape): a scenario is moved without allocating
struct SavedTrial {
  Trial trial;
  Served before;
};

// Copies the folder `from`, which has the store, to `to`, and adds the other files.
Status SaveTrial(const SavedTrial& saved, const Servers& servers, const std::string& log,
                 const std::string& from, const std::string& to);

Result<SavedTrial> LoadTrial(const std::string& folder, const Servers& servers,
                             const scenario::Requirements& requirements);

}  // namespace atrest::crosscheck
