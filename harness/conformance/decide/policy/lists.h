// What a run holds against its verdicts: the register of disputes, and the lists of known defects
// that list_choice.h has chosen.
// Threads: pure functions.
#pragma once

#include <optional>
#include <set>
#include <string>
#include <vector>

#include "harness/conformance/decide/policy/defect_record.h"
#include "harness/conformance/decide/policy/disputes.h"
#include "harness/conformance/decide/policy/known_failures.h"
#include "harness/scenario/verdict/verdict.h"

namespace atrest::policy {

// A build of a server that has supplied lists only for other releases. It inherits the defects
// whose recorded range can include its version (suite::PlaceOfBuild).
struct UnmeasuredBuild {
  DefectRecord record;               // It has inherited all those defects.
  std::vector<KnownFailures> lists;  // The supplied entries for them, the nearest list first.
};

struct Lists {
  Disputes disputes = {};
  DefectRecord record = {};
  std::optional<KnownFailures> known = {};  // The list in use.
  std::string name = {};                    // What reports call it.
  std::string path = {};                    // Where --update writes it.
  std::string notice = {};                  // Why it is not the release's own.
  // The ids that it may name. Any scenario or file can be a workload, so crash tests have none.
  std::optional<std::set<std::string>> scenario_ids = {};
  bool names_defects = false;  // It is the user's list, for a server that has recorded defects.
  // The defects that the user's list accepts in every scenario, and the supplied entries for them.
  std::set<std::string> named = {};
  std::vector<KnownFailures> of_named = {};
  // The user's list leaves these defects out, so no signature or supplied list accepts them.
  std::set<std::string> rejected = {};
  std::optional<KnownFailures> of_workloads = {};  // A supplied list, beside the one in use.
  std::optional<UnmeasuredBuild> unmeasured = {};
  std::vector<verdict::ListedFailure> listed = {};  // All that is on record for the build.
  // Only for --update: where it looks for reasons.
  std::vector<KnownFailures> related = {};
};

// Whether any defect of `lists.unmeasured` accepts a failure, because the user has no list.
bool IsLeftToRegister(const Lists& lists);
// The record that names the defects of the build under test.
const DefectRecord& RecordOfBuild(const Lists& lists);

// Gives a run of decided verdicts the name of its list, its departures from it, and notices.
// Under --ci, a supplied list adds nothing to what fails a category.
void CompareWithLists(const Lists& lists, verdict::RunSummary& summary);

}  // namespace atrest::policy
