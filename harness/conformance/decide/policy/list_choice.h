// Finds and reads the lists of known defects that apply to a target.
// Errors: a list that cannot be read, and a request that names none although it needs one.
// Threads: pure functions on the given file system.
#pragma once

#include <functional>
#include <string>

#include "harness/conformance/cases/suite/scorecard_rules.h"
#include "harness/conformance/cases/suite/suite.h"
#include "harness/conformance/decide/policy/lists.h"
#include "harness/drivers/server/driver.h"
#include "reference/base/status.h"
#include "reference/env/env.h"

namespace atrest::policy {

// Crash tests have supplied lists of their own, in a subfolder. In a run of both kinds, that list
// applies to the workloads unless the user has a list.
enum class ListsOf { kScenarios, kCrashes, kBoth };

struct ListRequest {
  std::string target;  // As ListNameOf gives it.
  // What the target says of itself. It is asked only where that matters.
  std::function<driver::TargetInfo()> describe;
  std::function<bool(const std::string& target)> is_target_file;
  // The user's list, or "none". If it is empty, the target's supplied list applies, and for a
  // release without one that of the nearest release.
  std::string file = {};
  bool is_update = false;  // The list is taken even if it has to be made.
  ListsOf of = ListsOf::kScenarios;
};

// The caller adds the disputes.
Result<Lists> ChooseLists(const ListRequest& request, const suite::ScorecardRules& rules,
                          const suite::Suite& suite, env::FileSystem& files);

// All that the supplied lists say about the target's kind of server. An adapter has none. An
// unmeasured build inherits the defects whose recorded range can include its version.
Result<DefectRecord> RecordOf(const ListRequest& request, const suite::ScorecardRules& rules,
                              const suite::Suite& suite, env::FileSystem& files);

// The name of the list of a target with an SQL store, such as "reference-mysql".
std::string ListNameOf(const std::string& target, const std::string& store);

}  // namespace atrest::policy
