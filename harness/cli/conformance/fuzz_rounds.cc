#include "harness/cli/conformance/fuzz_rounds.h"

#include <algorithm>
#include <nlohmann/json.hpp>
#include <sstream>

#include "harness/base/print_json.h"
#include "harness/cli/conformance/campaign_progress.h"
#include "harness/cli/conformance/run_lists.h"
#include "harness/conformance/fuzz/compare/comparison_report.h"
#include "harness/conformance/fuzz/compare/dense/round.h"
#include "harness/conformance/runner/summary.h"

namespace atrest::cli {
namespace {

// So many dense histories cost about as much as one case on both servers.
constexpr uint64_t kHistoriesPerFuzzCase = 8;
constexpr size_t kDenseShrinkRuns = 400;

std::string RepeatOfRound(const compare::Divergence& divergence, const compare::Plan& plan,
                          const TargetArguments& baseline, const TargetArguments& target,
                          const campaign::Report& report) {
  std::string command;
  const auto add = [&](const char* option, const std::string& value) {
    if (!value.empty()) command += option + runner::Quoted(value);
  };
  // `compare` has no options for hooks and logins.
  const std::string server =
      target.server.empty() ? "" : " --server " + runner::Quoted(target.server);
  if (divergence.file.empty() || report.more_arguments != server) {
    const uint64_t before =
        (divergence.seed - plan.seed) / plan.seed_step * compare::kHistoriesPerRound;
    add("atrest fuzz --target ", report.target);
    command += report.more_arguments + report.fuzz_arguments;
    add(" --property ", kDenseProperty);
    add(" --seed ", std::to_string(divergence.seed));
    add(" --cases ",
        std::to_string(std::min(plan.histories - before, compare::kHistoriesPerRound)));
  } else {
    add("atrest compare ", baseline.name);
    add(" ", target.name);
    add(" --server-a ", baseline.server);
    add(" --server-b ", target.server);
    add(" --case-file ", divergence.file);
  }
  for (const std::string& kind : plan.pair.accepted) add(" --accept-difference ", kind);
  return command;
}

bool RunsTwiceAtOnce(const compare::Pair& pair) {
  compare::Case start = compare::MakeRound(1, 1, {});
  start.scenario.steps.resize(1);
  return !compare::RunPair(start, pair.Of(pair.left, pair.left)).difference;
}

}  // namespace

void CompareWithBaseline(compare::Plan plan, const TargetArguments& baseline,
                         const TargetArguments& target, bool are_alone, campaign::JobOptions& jobs,
                         campaign::Report& report) {
  constexpr uint64_t kCasesMax = 10'000'000;
  if (jobs.jobs == 1 && !RunsTwiceAtOnce(plan.pair)) {
    report.unchecked.emplace_back(
        "No answers were compared, because two servers cannot run at once.");
    return;
  }
  plan.records[0] = RecordOf(plan.pair.suite, baseline.name,
                             [&] { return ValueOr(plan.pair.left.make({}))->Info(); });
  plan.has_baseline = true;
  plan.seed = campaign::SeedOf(jobs, 0);
  plan.seed_step = jobs.shards;
  plan.histories =
      std::min(campaign::CasesOfShard(jobs), kCasesMax) * (are_alone ? 1 : kHistoriesPerFuzzCase);
  plan.jobs = (jobs.jobs + 1) / 2;  // A round keeps two servers busy.
  plan.time_ms = are_alone ? jobs.time_ms : jobs.time_ms / 2;
  plan.shrink_runs = plan.shrink_ms > 0 ? kDenseShrinkRuns : 0;
  jobs.time_ms -= plan.time_ms;
  CampaignProgress progress(plan.time_ms);
  const auto watch = [&](size_t done, size_t all) {
    progress.Update(done, all, "rounds of many histories");
  };
  const auto result =
      ValueOr(compare::RunComparison(plan, watch), verdict::ExitCode::kHarnessFailed);
  const auto repeat = [&](const compare::Divergence& divergence) {
    return RepeatOfRound(divergence, plan, baseline, target, report);
  };
  std::ostringstream text;
  compare::PrintDifferences(result, plan, repeat, text);
  const size_t regressions = result.Count(compare::Weight::kCounts);
  const bool is_decided =
      regressions + result.whole_rounds > 0 || 2 * result.compared > result.steps;
  report.compared = {regressions,
                     is_decided,
                     text.str(),
                     result.histories == 0 ? "" : compare::ShareText(result),
                     JsonText(compare::JsonOf(result, repeat)),
                     result.error};
}

}  // namespace atrest::cli
