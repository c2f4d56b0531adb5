#include "harness/cli/conformance/smoke_categories.h"

#include <algorithm>
#include <iostream>
#include <vector>

#include "harness/base/printable.h"
#include "harness/cli/command.h"
#include "harness/cli/conformance/run_scorecard.h"
#include "harness/conformance/cases/crash/workloads.h"
#include "harness/conformance/cases/suite/choose.h"
#include "harness/conformance/decide/policy/category_needs.h"
#include "harness/conformance/oracles/crash/recorded_run.h"
#include "harness/conformance/oracles/run/execute.h"
#include "harness/conformance/oracles/run/opaque/selection.h"
#include "reference/env/posix_env.h"

namespace atrest::cli {
namespace {

// Unless `executes`, there is a verdict only if the target lacks a capability.
void TryForCategory(const std::string& id, bool executes, const driver::DriverFactory& make,
                    const suite::Suite& suite, std::vector<verdict::Verdict>& verdicts) {
  env::PosixFileSystem files;
  const auto target = ValueOr(make({}));
  const bool is_workload = suite::IsWorkload(id);
  for (const scenario::Scenario& each :
       ValueOr(is_workload ? crash::ShippedWorkloads(suite, files) : suite.Load({id}))) {
    if (each.id != id) continue;
    if (is_workload) {
      verdict::Verdict& recorded = verdicts.emplace_back(
          crash::RecordWorkload(crash::Prepared(each), *target, suite, files).verdict);
      recorded.scenario = id;
      if (recorded.kind == verdict::Kind::kUndecided) recorded.kind = verdict::Kind::kSkipped;
    } else if ((executes && !each.cluster) ||
               !runner::LackedCapability(each, target->Info()).empty()) {
      verdicts.push_back(runner::Execute(each, *target, suite, files));
    }
  }
}

}  // namespace

void PrintUntestableRows(const driver::DriverFactory& make, const std::string& root) {
  env::PosixFileSystem files;
  const auto suite = ValueOr(suite::Suite::Open(files, root), ExitCode::kHarnessFailed);
  const suite::ScorecardRules rules = RowRulesOf(suite);
  std::vector<verdict::Verdict> verdicts;
  for (const suite::ScorecardRow& category : rules.rows) {
    for (const suite::CategoryNeed& need : category.needs) {
      if (need.target != verdict::Evidence::kOwnFormat || need.scenarios.empty()) continue;
      const bool executes =
          need.needs_log || (category.is_feature && &need == &category.needs.front());
      TryForCategory(need.scenarios.front(), executes, make, suite, verdicts);
      if (!need.otherwise.empty())
        TryForCategory(need.otherwise.front(), executes, make, suite, verdicts);
      const auto gap = policy::GapIn(need, verdicts);
      if (!gap || gap->why > policy::EvidenceGap::Why::kNotObservable) continue;
      std::cout << "-      the category \"" << category.title
                << "\" cannot be tested in full\n         " << report::Printable(gap->text) << '\n';
      if (category.is_feature) break;
    }
  }
}

}  // namespace atrest::cli
