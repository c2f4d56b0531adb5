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
#include "harness/cli/conformance/campaign_progress.h"
#include "harness/cli/conformance/row_properties.h"
#include "harness/cli/conformance/run_lists.h"
#include "harness/cli/conformance/run_reporters.h"
#include "harness/conformance/tasks/fuzz/cases.h"
#include "harness/conformance/tasks/compare/comparison_report.h"
#include "harness/conformance/cases/rounds/round.h"
#include "harness/conformance/execute/calibrate.h"
#include "harness/conformance/tasks/run/summary.h"
#include "harness/conformance/execute/targets/registry.h"
#include "harness/drivers/process/interruption.h"
#include "harness/drivers/server/own_format.h"
#include "harness/scenario/needs.h"
#include "reference/env/posix_env.h"

namespace atrest::cli {
namespace {

using compare::Case;

constexpr uint64_t kHistoriesPerCase = 8;
constexpr uint64_t kUsualCases = 20;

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
  uint64_t seed = 1;   // of the first case; the next has the next
  uint64_t cases = 1;
  bool has_cases = false;  // --cases or --seed says which cases to run.
  uint64_t jobs = 1;
  bool has_jobs = false;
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
std::string CommandFor(const compare::Divergence& divergence, const CompareArguments& arguments) {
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
  add(" --case-file ", divergence.file + arguments.replay);
  if (!divergence.file.empty() || !arguments.replay.empty()) return command;
  const uint64_t seed = divergence.seed;
  for (const std::string& row : arguments.rows) add(" ", row);
  add(" --seed ", std::to_string(seed));
  if (arguments.steps != CompareArguments().steps)
    add(" --steps ", std::to_string(arguments.steps));
  constexpr uint64_t kCasesPerRound = compare::kHistoriesPerRound / kHistoriesPerCase;
  const uint64_t left = arguments.cases - (seed - arguments.seed) * kCasesPerRound;
  if (divergence.is_dense) add(" --cases ", std::to_string(std::min(left, kCasesPerRound)));
  return command + runner::AttemptsArgument(divergence.attempts);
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

compare::Comparison CompareInJobs(const CompareArguments& arguments, compare::Plan plan) {
  const auto options = ValueOr(compare::CommonOptions(plan.pair.left, plan.pair.right, plan.steps));
  std::cout << "Comparing " << report::Printable(arguments.left) << " (left) with "
            << report::Printable(arguments.right) << " (right)" << std::endl;
  plan.properties = PropertiesToCompare(arguments, plan.pair.suite, options);
  if (plan.properties.empty()) return {};
  if (arguments.rows.empty() && options.capabilities.contains(scenario::kNeedsJetstream))
    plan.histories = kHistoriesPerCase * plan.cases;
  if (!arguments.has_cases && !options.capabilities.contains(scenario::kNeedsJetstream))
    plan.cases = kUsualCases;
  CampaignProgress progress(0);
  const auto repeat = [&](const auto& divergence) { return CommandFor(divergence, arguments); };
  const compare::Events events{
      [&](size_t done, size_t all, bool is_shrinking) {
        progress.Update(done, all, is_shrinking ? "differences shrunk" : "done");
      },
      [&](const auto& it) { progress.Say(compare::NewsOf(it, /*has_baseline=*/false, repeat)); }};
  return ValueOr(compare::RunComparison(plan, events), ExitCode::kHarnessFailed);
}

// Performs the case of a file as it is, and keeps the stores where that was asked for.
compare::Comparison Replay(const CompareArguments& arguments, compare::Plan plan) {
  compare::Pair& pair = plan.pair;
  const auto json =
      ValueOr(input::ReadFile(pair.fixtures, arguments.replay, limits::kScenarioBytes));
  const Case one =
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
  return ValueOr(compare::ReplayCase(plan, one));
}

Conclusion ConclusionOf(const compare::Comparison& result) {
  Conclusion conclusion{.signal = runner::Interruption::Signal(),
                        .scope = std::to_string(result.equal) + " of " +
                                 Counted(result.cases, "case") + " equal, " +
                                 compare::ShareText(result),
                        .accepted = result.AcceptedHarm()};
  const size_t differences = result.CountFailures();
  if (differences > 0) {
    conclusion.failures.push_back(Counted(differences, "difference"));
    return conclusion;
  }
  if (const std::string why = result.WhyUndecided(); !why.empty()) conclusion.doubts.push_back(why);
  if (std::ranges::count(result.divergences, verdict::Rule::kUnanswered,
                         &compare::Divergence::rule) > 0)
    conclusion.doubts.emplace_back("a difference could not be examined");
  if (result.cases == 0) conclusion.nothing = "no case was compared";
  const size_t accepted = result.divergences.size() + result.accepted.size();
  if (conclusion.doubts.empty()) {
    conclusion.scope.insert(
        0, Counted(accepted, accepted > 0 ? "accepted difference" : "difference") + "; ");
  }
  return conclusion;
}

// A server that cannot run twice at once gets one job.
uint64_t JobsFor(const compare::Pair& pair, uint64_t wanted) {
  const auto runs_only_once = [](const compare::Target& target) {
    const auto make = [&](const driver::DriverOptions&) { return target.make(target.options); };
    return runner::ExcludeEachOther(make, make);
  };
  return wanted > 1 && (runs_only_once(pair.left) || runs_only_once(pair.right)) ? 1 : wanted;
}

// A server that never starts differs from any other, but it has not been compared.
std::optional<std::string> WhyASideNeverStarts(const compare::Pair& pair) {
  for (const compare::Target* target : {&pair.left, &pair.right}) {
    const auto make = [&](const driver::DriverOptions&) { return target->make(target->options); };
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
  pair.records = {RecordFor(pair.left, suite), RecordFor(pair.right, suite)};
  const uint64_t usual_jobs = compare::JobsForExaminations(
      std::min(driver::DefaultJobs(left.name), driver::DefaultJobs(right.name)));
  const uint64_t jobs = JobsFor(pair, arguments.has_jobs ? arguments.jobs : usual_jobs);
  const compare::Plan plan{
      .pair = pair,
      .is_deterministic = driver::IsInProcess(left.name) && driver::IsInProcess(right.name),
      .steps = arguments.steps,
      .seed = arguments.seed,
      .cases = arguments.cases,
      .attempts = arguments.attempts,
      .jobs = jobs,
      .case_jobs = arguments.jobs,
      .shrink_runs = arguments.shrink_runs_max,
      .keep = arguments.keep,
      .is_verbose = arguments.verbose};
  std::optional<runner::Interruption> interruption;
  if (arguments.replay.empty()) interruption.emplace();
  const compare::Comparison result =
      interruption ? CompareInJobs(arguments, plan) : Replay(arguments, plan);
  if (const auto why = result.CountFailures() > 0 ? WhyASideNeverStarts(pair) : std::nullopt)
    return EndWith({.doubts = {*why}});
  const auto repeat = [&](const auto& divergence) { return CommandFor(divergence, arguments); };
  compare::PrintDifferences(result, plan, repeat, std::cout);
  if (!result.error.empty()) throw CommandError{ExitCode::kHarnessFailed, result.error};
  std::cout << '\n';
  const ExitCode code = EndWith(ConclusionOf(result));
  if (const int signal = runner::Interruption::Signal()) runner::Interruption::EndBy(signal);
  return code;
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
  verb.Take(
      "--keep", arguments->keep,
      "Directory in which to save each case where the targets differ. With --case-file, the "
      "directory receives the stores of the two targets");
  AddAcceptOption(verb, arguments->accepted);
  AddJobsOption(verb, arguments->jobs,
                "Number of cases to run in parallel. Unless you set this option, differences are "
                "examined in parallel all the same");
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
    arguments->has_jobs = verb.Of("--jobs").IsGiven();
    arguments->has_cases = verb.Of("--cases").IsGiven() || verb.Of("--seed").IsGiven();
    chosen = [arguments] { return RunCompare(*arguments); };
  });
}

}  // namespace atrest::cli
