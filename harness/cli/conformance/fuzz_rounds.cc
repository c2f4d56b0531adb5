#include "harness/cli/conformance/fuzz_rounds.h"

#include <algorithm>

#include "harness/cli/conformance/campaign_steps.h"
#include "harness/cli/conformance/run_lists.h"
#include "harness/conformance/cases/rounds/round.h"
#include "harness/conformance/execute/calibrate.h"
#include "harness/conformance/tasks/compare/pair_cases.h"
#include "harness/conformance/tasks/run/summary.h"

namespace atrest::cli {
namespace {

// So many dense histories cost about as much as one case on both servers.
constexpr uint64_t kHistoriesPerFuzzCase = 8;
constexpr uint64_t kDenseCasesMax = 10'000'000;
constexpr size_t kDenseShrinkRuns = 400;

std::string RepeatOfRound(const campaign::Failure& failure, const std::string& file,
                          uint64_t histories, const TargetArguments& baseline,
                          const FuzzArguments& arguments, const campaign::Report& report) {
  const TargetArguments& target = arguments.target;
  std::string command;
  const auto add = [&](const char* option, const std::string& value) {
    if (!value.empty()) command += option + runner::Quoted(value);
  };
  // `compare` has no options for hooks and logins.
  const std::string server =
      target.server.empty() ? "" : " --server " + runner::Quoted(target.server);
  if (file.empty() || report.more_arguments != server) {
    add("atrest fuzz --target ", report.target);
    command += report.more_arguments + report.fuzz_arguments;
    add(" --property ", campaign::kDenseProperty);
    add(" --seed ", std::to_string(failure.seed));
    add(" --cases ", std::to_string(histories));
    if (failure.recurrence.is_race()) command += runner::AttemptsArgument(failure.attempts);
  } else {
    add("atrest compare ", baseline.name);
    add(" ", target.name);
    add(" --server-a ", baseline.server);
    add(" --server-b ", target.server);
    add(" --case-file ", file);
  }
  for (const std::string& kind : arguments.accepted) add(" --accept-difference ", kind);
  return command;
}

compare::Plan PlanOfRounds(const FuzzArguments& arguments, const Rounds& rounds,
                           const campaign::Cases& cases) {
  const campaign::CaseOptions& options = cases.options();
  const policy::DefectRecord of_baseline = RecordOf(cases.suite(), rounds.baseline.name, [&] {
    return ValueOr(options.make_baseline({}))->Info();
  });
  const compare::Pair pair{cases.suite(),
                           cases.fixtures(),
                           {options.make_baseline, {}},
                           {options.make_driver, {}},
                           arguments.accepted,
                           {of_baseline, options.known.record}};
  return {.pair = pair,
          .options = ValueOr(compare::CommonOptions(pair.left, pair.right, arguments.steps),
                             ExitCode::kHarnessFailed),
          .has_baseline = true,
          .attempts = arguments.attempts,
          .jobs = arguments.jobs.jobs,
          .is_verbose = arguments.verbose};
}

}  // namespace

std::unique_ptr<campaign::JobsOutcome> CompareWithBaseline(const FuzzArguments& arguments,
                                                           const Rounds& rounds,
                                                           const campaign::Cases& cases,
                                                           TimeLeft left,
                                                           campaign::Report& report) {
  const uint64_t histories = std::min(campaign::CasesOfShard(arguments.jobs), kDenseCasesMax) *
                             (rounds.are_alone ? 1 : kHistoriesPerFuzzCase);
  if (histories == 0) return nullptr;
  if (runner::ExcludeEachOther(cases.options().make_baseline, cases.options().make_driver)) {
    report.unchecked.emplace_back(
        "No answers were compared, because two servers cannot run at once.");
    return nullptr;
  }
  const compare::Plan plan = PlanOfRounds(arguments, rounds, cases);
  const auto pairs = std::make_shared<compare::PairCases>(
      plan, [&](const campaign::Failure& failure, const compare::PairCases& source) {
        AnnounceDifference(failure, source, arguments.keep, report);
      });
  report.repeat_difference = [&arguments, &report, pairs, baseline = rounds.baseline](
                                 const campaign::Failure& failure, const campaign::Reduced& saved) {
    return RepeatOfRound(failure, saved.file, pairs->HistoriesOfRound(failure.seed), baseline,
                         arguments, report);
  };
  const int64_t parts = rounds.are_alone ? 1 : 2;
  campaign::JobOptions jobs = arguments.jobs;
  jobs.time_ms = left.time_ms / parts;
  const uint64_t planned = (histories - 1) / compare::kHistoriesPerRound + 1;
  std::unique_ptr<campaign::JobsOutcome> outcome;
  {
    CampaignProgress progress(jobs.time_ms);
    outcome = pairs->RunRounds(jobs, histories,
                               WatchFor(progress, jobs.cases == campaign::kEndless ? 0 : planned,
                                        "rounds of differential testing"));
  }
  // The other cases keep a quarter of the time, however long the repetitions have taken.
  const auto spent_ms = static_cast<int64_t>(1000 * outcome->seconds);
  if (left.time_ms > 0) left.time_ms = std::max(left.time_ms - spent_ms, left.time_ms / 4);
  env::SystemClock clock;
  const int64_t began_ns = clock.NowNs();
  ReduceDifferences(*pairs,
                    {.directory = arguments.keep,
                     .time_ms = left.shrink_ms / parts,
                     .executions_max = left.shrink_ms > 0 ? kDenseShrinkRuns : 0,
                     .jobs = plan.jobs,
                     .grace_ms = 0},
                    *outcome, report);
  left.shrink_ms -= (clock.NowNs() - began_ns) / 1'000'000;
  return outcome;
}

}  // namespace atrest::cli
