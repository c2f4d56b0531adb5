#include "harness/cli/conformance/fuzz_rounds.h"

#include <algorithm>
#include <nlohmann/json.hpp>
#include <sstream>

#include "harness/base/print_json.h"
#include "harness/base/threads.h"
#include "harness/cli/conformance/campaign_progress.h"
#include "harness/cli/conformance/run_lists.h"
#include "harness/conformance/cases/rounds/round.h"
#include "harness/conformance/execute/calibrate.h"
#include "harness/conformance/tasks/compare/comparison_report.h"
#include "harness/conformance/tasks/run/summary.h"

namespace atrest::cli {
namespace {

// So many dense histories cost about as much as one case on both servers.
constexpr uint64_t kHistoriesPerFuzzCase = 8;
constexpr uint64_t kDenseCasesMax = 10'000'000;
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
    const uint64_t seed = divergence.seed;
    const uint64_t before = (seed - plan.seed) / plan.seed_step * compare::kHistoriesPerRound;
    add("atrest fuzz --target ", report.target);
    command += report.more_arguments + report.fuzz_arguments;
    add(" --property ", kDenseProperty);
    add(" --seed ", std::to_string(seed));
    add(" --cases ",
        std::to_string(std::min(plan.histories - before, compare::kHistoriesPerRound)));
    if (divergence.recurrence.is_race()) command += runner::AttemptsArgument(divergence.attempts);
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

compare::Plan PlanOfRounds(const FuzzArguments& arguments, const Rounds& rounds,
                           const campaign::Cases& cases, const TimeLeft& left) {
  const campaign::CaseOptions& options = cases.options();
  const campaign::JobOptions& jobs = arguments.jobs;
  const policy::DefectRecord of_baseline = RecordOf(cases.suite(), rounds.baseline.name, [&] {
    return ValueOr(options.make_baseline({}))->Info();
  });
  const int64_t parts = rounds.are_alone ? 1 : 2;
  return {.pair = {cases.suite(),
                   cases.fixtures(),
                   {options.make_baseline, {}},
                   {options.make_driver, {}},
                   arguments.accepted,
                   {of_baseline, options.known.record}},
          .has_baseline = true,
          .seed = campaign::SeedOf(jobs, 0),
          .seed_step = jobs.shards,
          .histories = std::min(campaign::CasesOfShard(jobs), kDenseCasesMax) *
                       (rounds.are_alone ? 1 : kHistoriesPerFuzzCase),
          .attempts = arguments.attempts,
          .jobs = arguments.has_jobs ? jobs.jobs : compare::JobsForExaminations(jobs.jobs),
          .case_jobs = Processors() + 1,  // A round keeps a processor busy, except in its waits.
          .time_ms = left.time_ms / parts,
          .shrink_runs = left.shrink_ms > 0 ? kDenseShrinkRuns : 0,
          .shrink_ms = left.shrink_ms / parts,
          .keep = arguments.keep,
          .is_verbose = arguments.verbose};
}

campaign::Report::Further FailureOf(const compare::Divergence& divergence, std::string again) {
  const compare::Difference& difference = divergence.difference;
  const bool is_open = divergence.rule == verdict::Rule::kUnanswered;
  const shrink::Fingerprint fingerprint{
      .kind = verdict::NameOf(is_open ? verdict::Kind::kUndecided : verdict::Kind::kFail),
      .oracle = verdict::Oracle::kReference,
      .requirement = "",
      .about = difference.kind};
  auto failure =
      campaign::Failure::Of(fingerprint, divergence.rule,
                            compare::SummaryOf(divergence, /*has_baseline=*/true), divergence.seed);
  failure.count = divergence.count;
  failure.step = difference.step;
  failure.recurrence = divergence.recurrence;
  campaign::Reduced saved;
  saved.file = divergence.file;
  saved.steps = divergence.steps.size();
  saved.reproduced = divergence.has_recurred;
  return {failure, kDenseProperty, std::move(again), saved};
}

}  // namespace

void CompareWithBaseline(const FuzzArguments& arguments, const Rounds& rounds,
                         const campaign::Cases& cases, TimeLeft left, campaign::Report& report) {
  if (runner::ExcludeEachOther(cases.options().make_baseline, cases.options().make_driver)) {
    report.unchecked.emplace_back(
        "No answers were compared, because two servers cannot run at once.");
    return;
  }
  const compare::Plan plan = PlanOfRounds(arguments, rounds, cases, left);
  if (plan.histories == 0) return;
  const auto repeat = [&](const compare::Divergence& divergence) {
    return RepeatOfRound(divergence, plan, rounds.baseline, arguments.target, report);
  };
  env::SystemClock clock;
  const int64_t began_ns = clock.NowNs();
  CampaignProgress progress(plan.time_ms);
  const bool is_endless = arguments.jobs.cases == campaign::kEndless;
  const compare::Events events{
      [&](size_t done, size_t all, bool is_shrinking) {
        if (is_shrinking) return progress.Update(done, all, "differences shrunk");
        progress.Update(done, is_endless ? 0 : all, "rounds of differential testing");
      },
      [&](const auto& it) { progress.Say(compare::NewsOf(it, /*has_baseline=*/true, repeat)); }};
  const auto result = ValueOr(compare::RunComparison(plan, events), ExitCode::kHarnessFailed);
  // The other cases keep a quarter of the time, however long the examinations have taken.
  const int64_t spent_ms = (clock.NowNs() - began_ns) / 1'000'000 - result.shrink_ms;
  if (left.time_ms > 0) left.time_ms = std::max(left.time_ms - spent_ms, left.time_ms / 4);
  left.shrink_ms -= result.shrink_ms;

  std::ostringstream text;
  compare::PrintDifferences(result, plan, repeat, text);
  report.compared = {{},
                     text.str(),
                     compare::ShareText(result),
                     JsonText(compare::JsonOf(result, repeat)),
                     result.error,
                     result.AcceptedHarm()};
  for (const compare::Divergence& divergence : result.divergences) {
    if (policy::FailsRun(divergence.rule))
      report.compared.failures.push_back(FailureOf(divergence, repeat(divergence)));
  }
  if (const std::string why = result.WhyUndecided(); !why.empty() && result.CountFailures() == 0)
    report.compared.failures.push_back({campaign::LackOfEvidence(why, plan.seed), kDenseProperty});
}

}  // namespace atrest::cli
