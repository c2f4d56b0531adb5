#include <algorithm>
#include <filesystem>
#include <iostream>
#include <memory>
#include <optional>
#include <system_error>

#include "harness/base/input_file.h"
#include "harness/base/limits.h"
#include "harness/base/printable.h"
#include "harness/base/text.h"
#include "harness/cli/command.h"
#include "harness/cli/conformance/baseline_option.h"
#include "harness/cli/conformance/campaign_steps.h"
#include "harness/cli/conformance/category_properties.h"
#include "harness/cli/conformance/run_lists.h"
#include "harness/cli/conformance/run_reporters.h"
#include "harness/conformance/tasks/fuzz/cases.h"
#include "harness/conformance/tasks/compare/pair_cases.h"
#include "harness/conformance/cases/rounds/round.h"
#include "harness/conformance/execute/calibrate.h"
#include "harness/conformance/tasks/run/summary.h"
#include "harness/conformance/execute/targets/registry.h"
#include "harness/drivers/process/interruption.h"
#include "harness/drivers/process/setup_error.h"
#include "harness/drivers/server/opaque_format.h"
#include "harness/scenario/needs.h"
#include "reference/env/posix_env.h"

namespace atrest::cli {
namespace {

using compare::Case;

constexpr uint64_t kHistoriesPerCase = 8;
constexpr uint64_t kUsualCases = 20;
constexpr int64_t kShrinkMsMax = 24 * 3'600'000;  // Only --shrink-runs is meant to limit it.

struct CompareArguments {
  std::string left;
  std::string right;
  std::vector<std::string> rows;
  std::vector<std::string> accepted;
  std::string left_program;
  std::string right_program;
  std::string store;
  std::string keep;  // "": nothing is written
  std::string replay;
  std::string root;
  bool verbose = false;
  int64_t answer_ms = driver::DriverOptions().answer_ms;
  uint64_t seed = 1;   // of the first case; the next has the next
  uint64_t cases = 1;
  bool has_cases = false;  // --cases or --seed says which cases to run.
  uint64_t jobs = 0;  // With 0, the targets decide.
  uint64_t attempts = 1;
  size_t steps = 30;
  size_t shrink_runs_max = 150;
};

TargetArguments ResolvedSide(bool is_left, const CompareArguments& arguments) {
  TargetArguments given;
  given.name = is_left ? arguments.left : arguments.right;
  given.server = is_left ? arguments.left_program : arguments.right_program;
  if (given.name.empty()) throw CommandError{ExitCode::kUsage, "the name of a target is empty"};
  ResolveTarget(given, arguments.root, is_left ? "--server-a" : "--server-b");
  return given;
}

compare::Target TargetOnSide(bool is_left, const TargetArguments& given,
                             const CompareArguments& arguments) {
  const std::string name = given.name;
  compare::Target target;
  target.make = driver::WithCipherProbe(
      [name](const driver::DriverOptions& options) { return driver::MakeDriver(name, options); });
  // Two seeds, so that what is random differs even between two runs of one program.
  target.options.seed = is_left ? 1 : 2;
  target.options.targets = FindRoot(arguments.root) + "/harness/targets";
  target.options.executables = OwnDirectory();
  target.options.server = given.server;
  target.options.store = arguments.store;
  target.options.answer_ms = arguments.answer_ms;
  // Both are driven alike: the barrier of a control channel leaves other traces than one by
  // messages.
  target.options.wire_only = true;
  RequireTarget(name, target.options);
  return target;
}

policy::DefectRecord RecordFor(const compare::Target& target, const suite::Suite& suite) {
  const driver::TargetInfo info = ValueOr(target.make(target.options))->Info();
  return RecordOf(suite, ListNameOf(info.name, target.options.store), [&] { return info; });
}

// A round is repeated with as many histories as it had.
std::string CommandFor(const campaign::Failure& failure, const std::string& file,
                       const CompareArguments& arguments) {
  std::string command =
      "atrest compare " + runner::Quoted(arguments.left) + " " + runner::Quoted(arguments.right);
  const auto add = [&](const char* option, const std::string& value) {
    if (!value.empty()) command += option + runner::Quoted(value);
  };
  add(" --server-a ", arguments.left_program);
  add(" --server-b ", arguments.right_program);
  add(" --backend ", arguments.store);
  add(" --root ", arguments.root);
  for (const std::string& kind : arguments.accepted) add(" --accept-difference ", kind);
  add(" --case-file ", file + arguments.replay);
  if (!file.empty() || !arguments.replay.empty()) return command;
  const uint64_t seed = failure.seed;
  for (const std::string& row : arguments.rows) add(" ", row);
  add(" --seed ", std::to_string(seed));
  if (arguments.steps != CompareArguments().steps)
    add(" --steps ", std::to_string(arguments.steps));
  constexpr uint64_t kCasesPerRound = compare::kHistoriesPerRound / kHistoriesPerCase;
  const uint64_t left = arguments.cases - (seed - arguments.seed) * kCasesPerRound;
  if (failure.difference.is_of_round)
    add(" --cases ", std::to_string(std::min(left, kCasesPerRound)));
  return command + runner::AttemptsArgument(failure.attempts);
}

// The properties that the seeds take in turn. Without rows, there is only the null pointer.
std::vector<const generate::Property*> PropertiesToCompare(
    const CompareArguments& arguments, const suite::Suite& suite,
    const generate::GenerateOptions& options) {
  if (arguments.rows.empty()) return {nullptr};
  const auto patterns = PropertyPatternsOf(arguments.rows, suite);
  if (!patterns) return {};
  std::vector<const generate::Property*> properties;
  for (const size_t index : campaign::PropertiesFor(*patterns, options.capabilities)) {
    const generate::Property& property = generate::Properties()[index];
    if (compare::IsComparable(property)) properties.push_back(&property);
  }
  if (properties.empty())
    std::cout << "these targets cannot be compared in " << report::Printable(Join(arguments.rows))
              << '\n';
  return properties;
}

// The case of a file is performed as it is, and its stores are kept where that was asked for.
void PrepareReplay(const CompareArguments& arguments, compare::Plan& plan) {
  compare::Pair& pair = plan.pair;
  const auto json =
      ValueOr(input::ReadFile(pair.fixtures, arguments.replay, limits::kScenarioBytes));
  plan.saved =
      ValueOr(compare::LoadCase(arguments.replay, AsText(json), pair.suite.requirements()));
  for (auto* target : {&pair.left, &pair.right}) {
    if (arguments.keep.empty()) break;
    target->options.directory = arguments.keep + (target == &pair.left ? "/left" : "/right");
    // Its contents would be opened as a store.
    std::error_code error;
    if (!std::filesystem::is_empty(target->options.directory, error) && !error) {
      throw CommandError{ExitCode::kUsage, "--keep: " + target->options.directory +
                                               " is not empty. Choose another directory"};
    }
  }
}

bool HasFailed(const campaign::Tally& tally) {
  return std::ranges::any_of(campaign::InOrder(tally),
                             [&](size_t index) { return tally.failure(index).blames_target(); });
}

// What shows in a short case shows in most histories, and would take long to trace in a round.
std::unique_ptr<campaign::JobsOutcome> CompareInJobs(const CompareArguments& arguments,
                                                     const compare::Plan& plan,
                                                     compare::PairCases& cases) {
  const bool is_jetstream = plan.options.capabilities.contains(scenario::kNeedsJetstream);
  campaign::JobOptions jobs{.seed = arguments.seed,
                            .cases = arguments.cases,
                            .jobs = plan.jobs};
  if (!arguments.has_cases && !is_jetstream) jobs.cases = kUsualCases;
  if (plan.saved) jobs.cases = 1;
  CampaignProgress progress(0);
  auto outcome = cases.RunCases(jobs, WatchFor(progress, jobs.cases, "cases"));
  if (!is_jetstream || plan.saved || !arguments.rows.empty() || !outcome->failed.ok())
    return outcome;
  if (HasFailed(outcome->tally)) {
    outcome->tally.compared.notices.insert(
        "The rounds were left out, because the cases have failed already.");
    return outcome;
  }
  auto of_rounds =
      cases.RunRounds(jobs, kHistoriesPerCase * jobs.cases, WatchFor(progress, 0, "rounds"));
  of_rounds->tally.Add(outcome->tally);
  return of_rounds;
}

// A server that cannot run twice at once gets one job.
uint64_t JobsFor(const compare::Pair& pair, uint64_t wanted) {
  const auto runs_only_once = [](const compare::Target& target) {
    const auto make = [&](const driver::DriverOptions&) { return target.make(target.options); };
    return runner::RunsOnlyOnce(make);
  };
  return wanted > 1 && (runs_only_once(pair.left) || runs_only_once(pair.right)) ? 1 : wanted;
}

// A server that never starts differs from any other, but it has not been compared.
std::optional<std::string> WhyASideNeverStarts(const compare::Pair& pair) {
  for (const compare::Target* target : {&pair.left, &pair.right}) {
    driver::DriverOptions trial = target->options;
    trial.is_trial = true;
    const auto make = [&](const driver::DriverOptions&) { return target->make(trial); };
    if (const auto why = runner::WhyItNeverStarts(make, /*has_tried_plain=*/false))
      return (target == &pair.left ? "on the left, " : "on the right, ") + *why;
  }
  return std::nullopt;
}

ExitCode RunCompare(const CompareArguments& arguments) {
  if (!arguments.replay.empty() && !arguments.rows.empty())
    throw CommandError{ExitCode::kUsage, "--case-file has its own steps, so it takes no category"};
  env::PosixFileSystem files;
  const auto suite = ValueOr(suite::Suite::Open(files, FindRoot(arguments.root)));
  const TargetArguments left = ResolvedSide(/*is_left=*/true, arguments);
  const TargetArguments right = ResolvedSide(/*is_left=*/false, arguments);
  compare::Pair pair{suite, files, TargetOnSide(/*is_left=*/true, left, arguments),
                     TargetOnSide(/*is_left=*/false, right, arguments), arguments.accepted};
  if (const auto why = WhyASideNeverStarts(pair)) return EndWith({.doubts = {*why}});
  pair.records = {RecordFor(pair.left, suite), RecordFor(pair.right, suite)};
  const uint64_t usual_jobs =
      std::min(driver::DefaultJobs(left.name), driver::DefaultJobs(right.name));
  compare::Plan plan{
      .pair = pair,
      .options = ValueOr(compare::CommonOptions(pair.left, pair.right, arguments.steps)),
      .is_deterministic = driver::IsInProcess(left.name) && driver::IsInProcess(right.name),
      .attempts = arguments.attempts,
      .jobs = JobsFor(pair, arguments.jobs != 0 ? arguments.jobs : usual_jobs),
      .is_verbose = arguments.verbose};
  campaign::ReduceOptions reducing{.directory = "", .executions_max = 0};
  if (arguments.replay.empty()) {
    std::cout << "Comparing " << report::Printable(arguments.left) << " (left) with "
              << report::Printable(arguments.right) << " (right)" << std::endl;
    plan.properties = PropertiesToCompare(arguments, suite, plan.options);
    if (plan.properties.empty()) return EndWith({.nothing = "no case was compared"});
    reducing = {arguments.keep, kShrinkMsMax, arguments.shrink_runs_max, plan.jobs};
  } else {
    PrepareReplay(arguments, plan);
  }
  const runner::Interruption interruption;
  campaign::Report report;
  report.keeps_failure = false;
  report.is_verbose = arguments.verbose;
  report.repeat_difference = [&](const campaign::Failure& failure, const campaign::Reduced& saved) {
    return CommandFor(failure, saved.file, arguments);
  };
  compare::PairCases cases(plan, [&](const campaign::Failure& failure, const auto& source) {
    if (!plan.saved) AnnounceDifference(failure, source, arguments.keep, report);
  });
  const auto outcome = CompareInJobs(arguments, plan, cases);
  Must(driver::SetupError());
  report.outcome = outcome.get();
  ReduceDifferences(cases, reducing, *outcome, report);
  return EndCampaign(report, nullptr);
}

}  // namespace

void AddCompareCommand(options::Verb program, RunVerb& chosen) {
  const options::Verb verb =
      program.Add("compare", "Run the same random steps on two servers and show any difference");
  auto arguments = std::make_shared<CompareArguments>();
  verb.Take("left", arguments->left,
            "The first server: its program, or any other target (see `atrest list --targets`)")
      .Required()
      .Converted(NameWithoutLogin);
  verb.Take("right", arguments->right, "The second server").Required().Converted(NameWithoutLogin);
  verb.Take("row", arguments->rows, "Compare only in these categories, such as wrong-key");
  verb.Take("--seed", arguments->seed, "Seed of the first case; each later case adds 1")
      .ShowDefault();
  verb.Take("--cases", arguments->cases,
            "Number of cases to run (default: 20, but 1 with --seed or for JetStream)");
  verb.Take("--steps", arguments->steps, "Approximate number of steps per case")
      .ShowDefault()
      .Within(1, 10'000);
  verb.Take("--server-a", arguments->left_program, "Server executable for the first target");
  verb.Take("--server-b", arguments->right_program, "Server executable for the second target");
  AddStoreOption(verb, arguments->store);
  AddAnswerOption(verb, arguments->answer_ms);
  verb.Take(
      "--keep", arguments->keep,
      "Directory in which to save each case where the targets differ. With --case-file, the "
      "directory receives the stores of the two targets");
  AddAcceptOption(verb, arguments->accepted);
  AddServerJobsOption(verb, arguments->jobs);
  AddAttemptsOption(verb, arguments->attempts, "case");
  verb.Take("--shrink-runs", arguments->shrink_runs_max,
            "Maximum number of runs spent on reducing one case")
      .ShowDefault();
  verb.Take("--case-file", arguments->replay,
            "Run the case saved in FILE instead of random cases");
  verb.Take("--root", arguments->root,
            "Directory that contains scenarios/ and fixtures/ (default: the enclosing atrest "
            "checkout, or else the installed files)");
  verb.Flag("--verbose", arguments->verbose, "Print the result of each step");
  verb.WhenChosen([verb, arguments, &chosen] {
    arguments->has_cases = verb.Of("--cases").IsGiven() || verb.Of("--seed").IsGiven();
    chosen = [arguments] { return RunCompare(*arguments); };
  });
}

}  // namespace atrest::cli
