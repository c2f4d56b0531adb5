#include "harness/cli/conformance/smoke_rows.h"

#include <algorithm>
#include <iostream>
#include <vector>

#include "harness/base/printable.h"
#include "harness/cli/command.h"
#include "harness/cli/conformance/run_scorecard.h"
#include "harness/conformance/cases/crash/workloads.h"
#include "harness/conformance/cases/suite/choose.h"
#include "harness/conformance/decide/policy/row_needs.h"
#include "harness/conformance/oracles/crash/recorded_run.h"
#include "harness/conformance/oracles/run/execute.h"
#include "harness/conformance/oracles/run/opaque/selection.h"
#include "reference/env/posix_env.h"

namespace atrest::cli {
namespace {

// Unless `executes`, there is a verdict only if the target lacks a capability.
void TryForRow(const std::string& id, bool executes, const driver::DriverFactory& make,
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
  for (const suite::ScorecardRow& row : rules.rows) {
    for (const suite::RowNeed& need : row.needs) {
      if (need.target != verdict::Evidence::kOwnFormat || need.scenarios.empty()) continue;
      const bool executes = need.needs_log || (row.is_feature && &need == &row.needs.front());
      TryForRow(need.scenarios.front(), executes, make, suite, verdicts);
      if (!need.otherwise.empty())
        TryForRow(need.otherwise.front(), executes, make, suite, verdicts);
      const auto gap = policy::GapIn(need, verdicts);
      if (!gap || gap->why > policy::EvidenceGap::Why::kNotObservable) continue;
      std::cout << "-      the category \"" << row.title << "\" cannot be tested in full\n         "
                << report::Printable(gap->text) << '\n';
      if (row.is_feature) break;
    }
  }
}

}  // namespace atrest::cli
