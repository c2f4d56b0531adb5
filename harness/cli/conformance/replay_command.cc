#include <unistd.h>

#include <algorithm>
#include <filesystem>
#include <functional>
#include <memory>
#include <nlohmann/json.hpp>
#include <optional>

#include "harness/base/parse_json.h"
#include "harness/cli/conformance/regression_folder.h"
#include "harness/cli/conformance/replay_answer.h"
#include "harness/cli/conformance/replay_defect.h"
#include "harness/cli/conformance/run_lists.h"
#include "harness/cli/conformance/run_saving.h"
#include "harness/cli/conformance/run_scorecard.h"
#include "harness/cli/conformance/saved_reports.h"
#include "harness/cli/conformance/scenario_file.h"
#include "harness/cli/conformance/target_runs.h"
#include "harness/conformance/decide/generated/recognition.h"
#include "harness/conformance/tasks/compare/saved_case.h"
#include "harness/conformance/tasks/run/summary.h"
#include "harness/drivers/process/interruption.h"

namespace atrest::cli {
namespace {

struct ReplayArguments {
  FileArguments file;
  TargetChoice choice;
  ReportArguments reports;
  runner::RunOptions options;
  std::string model;  // It is empty unless it was given.
  std::string state;  // The folder of a saved crash state or regression, which has the file.
  // If the folder is that of a regression, only its finding is sought.
  std::optional<answer::SavedRegression> regression;
};

policy::Lists KnownDefectsOf(const TargetArguments& target, const suite::Suite& suite,
                             const driver::DriverFactory& make) {
  return {.record = RecordOf(suite, ListNameOf(target.name, target.store),
                             [&] { return ValueOr(make({}))->Info(); })};
}

// A case that `compare` or `fuzz` has saved may ask a narrower question than a scenario does.
// The result is empty for any other file.
using AskSaved = std::function<verdict::Verdict(const scenario::Scenario&)>;
AskSaved QuestionOfSaved(ScenarioFile& file, const FileArguments& given,
                         const driver::DriverFactory& make) {
  auto one = ValueOr(compare::LoadCase(given.file, file.text(), file.suite().requirements()));
  if (one.shows.is_known() || one.shows.needs_both) {
    return [one, &file, make](const scenario::Scenario& scenario) mutable {
      one.scenario = scenario;
      return compare::VerdictOfSaved(one, file.suite(), file.files(), make);
    };
  }
  const auto json = ValueOr(ParseJsonFile(given.file, file.text()));
  if (!json.value(campaign::kAcceptKnownDefects, false)) return {};
  return [known = KnownDefectsOf(given.target, file.suite(), make),
          &file](const scenario::Scenario& scenario) {
    return campaign::VerdictOfSavedCase(file.bench(), scenario, known);
  };
}

verdict::RunSummary ReplaySaved(const AskSaved& ask, const scenario::Scenario& scenario,
                                runner::RunOptions options, ScenarioFile& file) {
  options.keep.clear();
  options.settle = nullptr;
  options.examine = [&](const scenario::Scenario& /*scenario*/, bool /*is_first*/) {
    verdict::Verdict verdict = ask(scenario);
    verdict.replay = options.command + runner::TargetArguments(options);
    return verdict;
  };
  env::SystemClock clock;
  auto summary = ValueOr(runner::Run(file.suite(), {scenario}, options, {}, file.files(), clock));
  policy::ExitWithAnswer(summary);
  return summary;
}

verdict::RunSummary ReplayFileOn(const Target& target, const ReplayArguments& arguments) {
  FileArguments given = arguments.file;
  given.target = static_cast<const TargetArguments&>(target);
  ScenarioFile file(given, target);
  scenario::Scenario scenario = file.scenario();
  // The id becomes the name of the saved folder.
  if (scenario.id.empty() || scenario.id.starts_with('.')) scenario.id = "scenario";
  runner::RunOptions options = RunOptionsFor(target, given.root, arguments.options);
  if (arguments.regression) {
    options.command = "atrest replay " + runner::Quoted(arguments.state);
    options.make_reference = ReferenceFactory(FindRoot(given.root));
    options.keep.clear();
    auto run = ReplayRegression(*arguments.regression, scenario, {target, options}, file.suite());
    for (verdict::Verdict& verdict : run.verdicts)
      verdict.primary.replay = options.command + runner::TargetArguments(options);
    return run;
  }
  options.jobs = 1;
  options.apart = false;
  options.is_users_file = true;
  options.command =
      "atrest replay " + runner::Quoted(arguments.state.empty() ? given.file : arguments.state);
  if (options.strict) options.command += " --strict";
  if (scenario.suite == verdict::Suite::kCompatibility && scenario.expectations.empty())
    options.make_reference = file.bench().make_reference;
  std::optional<policy::Lists> lists;  // A scenario that passes does not need them.
  options.settle = [&](verdict::Verdict& verdict) {
    const bool is_judged = verdict.obstacle != verdict::Obstacle::kUnjudged;
    if (verdict.kind == verdict::Kind::kPass && verdict.findings.empty() && is_judged) return;
    if (!lists) lists = KnownDefectsOf(target, file.suite(), options.make_driver);
    verdict = policy::Decide(
        verdict, *lists, {.kind = policy::Question::Kind::kBug, .cited = scenario.requirements});
  };
  env::SystemClock clock;
  if (const AskSaved ask = QuestionOfSaved(file, given, options.make_driver)) {
    // Only an ordinary execution can leave a report for the server's maintainers.
    if (!options.keep.empty())
      ValueOr(runner::Run(file.suite(), {scenario}, options, {}, file.files(), clock));
    return ReplaySaved(ask, scenario, options, file);
  }
  FileQuestion question{.scenario = scenario, .state = arguments.state};
  if (verdict::FindIn(verdict::kCrashModels, arguments.model, question.model))
    options.command += " --model " + arguments.model;
  return AnswerFile(question, target, options, file.suite(), file.files());
}

ExitCode ReplayFile(const std::vector<TargetArguments>& targets, const ReplayArguments& arguments,
                    env::FileSystem& files) {
  suite::ScorecardRules rules;  // A scenario that passes does not need the register of defects.
  // A saved crash state is not saved again.
  const std::string keep = arguments.state.empty() ? arguments.options.keep : "";
  const auto run = [&](const Target& target, const runner::RunEvents& events) {
    verdict::RunSummary summary = ReplayFileOn(target, arguments);
    const auto has_failures = [](const verdict::Verdict& it) {
      return it.kind != verdict::Kind::kPass || !it.findings.empty() || !it.primary.known.empty();
    };
    if (!keep.empty() || std::ranges::any_of(summary.verdicts, has_failures)) {
      rules = DefectRulesOf(ValueOr(suite::Suite::Open(files, FindRoot(arguments.file.root)),
                                    ExitCode::kHarnessFailed));
      NameDefectsInReports(summary, keep, rules, files);
    }
    SaveResults(keep, summary);
    events.starting(summary);
    return summary;
  };
  ReportArguments files_only = arguments.reports;
  files_only.quiet = true;
  const auto runs =
      RunSideBySide(OpenTargets(targets, FindRoot(arguments.file.root)), files_only, {}, run);
  const bool shows_steps =
      !arguments.reports.quiet && (targets.size() == 1 || arguments.reports.each);
  const std::string& name = arguments.state.empty() ? arguments.file.file : arguments.state;
  PrintFileAnswers(name, runs, rules, arguments.reports, shows_steps);
  return ExitCodeOrSignal(runs);
}

// The folder of a saved failure stands for its regression, its crash state, or its scenario.
void ResolveSavedFailure(ReplayArguments& arguments) {
  env::PosixFileSystem files;
  std::string& file = arguments.file.file;
  const std::filesystem::path given = file;
  const std::string folder =
      given.filename() == "state.json" ? (given.parent_path() / ".").string() : file;
  if (files.Exists(file + "/" + answer::kRegressionFile)) {
    arguments.regression = ValueOr(answer::LoadRegression(files, file), ExitCode::kUsage);
    arguments.state = file;
    file += std::string("/") + arguments.regression->scenario_file();
  } else if (files.Exists(folder + "/state.json") && files.Exists(folder + "/workload.json")) {
    arguments.state = folder;
    file = folder + "/workload.json";
  } else if (files.Exists(file + "/scenario.json")) {
    file += "/scenario.json";
  }
}

// A build may be too broken to say what it is. A path that leads to no program is a usage error.
std::vector<TargetArguments> TargetsToAsk(const ReplayArguments& arguments) {
  const TargetChoice& choice = arguments.choice;
  const std::string root = FindRoot(arguments.file.root);
  const auto is_program = [](const std::string& path) {
    std::error_code error;
    return std::filesystem::is_regular_file(path, error) && ::access(path.c_str(), X_OK) == 0;
  };
  try {
    return TargetsOf(choice, root);
  } catch (CommandError& error) {
    const std::vector<std::string>& programs = choice.names.empty() ? choice.servers : choice.names;
    if (choice.common.hooks.start.empty() && !programs.empty() &&
        std::ranges::all_of(programs, is_program))
      error.code = ExitCode::kUndecided;
    throw;
  }
}

// The new run would replace the head and the results of the saved run that holds the file.
void CheckKeepSparesInput(const ReplayArguments& arguments) {
  namespace fs = std::filesystem;
  if (arguments.options.keep.empty()) return;
  std::error_code error;
  fs::path folder = fs::canonical(arguments.file.file, error).parent_path();
  for (; folder.has_relative_path(); folder = folder.parent_path()) {
    if (!fs::equivalent(folder, arguments.options.keep, error)) continue;
    throw CommandError{ExitCode::kUsage, "--keep " + arguments.options.keep +
                                             " contains the input, and would be overwritten. "
                                             "Choose another folder"};
  }
}

ExitCode Replay(ReplayArguments arguments) {
  arguments.options.seed = arguments.file.seed;
  ResolveSavedFailure(arguments);
  const std::vector<TargetArguments> targets = TargetsToAsk(arguments);
  if (targets.size() > 1 && (!arguments.reports.junit.empty() || !arguments.options.keep.empty()))
    throw CommandError{ExitCode::kUsage, "--junit and --keep are for one target"};
  CheckKeepSparesInput(arguments);
  env::PosixFileSystem files;
  const std::string id = DefectIdIn(arguments.file.file);
  if (id.empty() || files.Exists(arguments.file.file)) return ReplayFile(targets, arguments, files);
  if (!arguments.model.empty())
    throw CommandError{ExitCode::kUsage, "--model is for a file, and not for the ID of a defect"};
  const runner::Interruption interruption;
  return ReplayDefect(id, targets, arguments.file.root, arguments.options, arguments.reports);
}

}  // namespace

void AddReplayCommand(options::Verb program, RunVerb& chosen) {
  const options::Verb verb =
      program.Add("replay", "Run one scenario file, or reproduce a known defect by its ID");
  auto arguments = std::make_shared<ReplayArguments>();
  verb.Take("file", arguments->file.file,
            "Path of the scenario file, the ID of a known defect, such as js-1, or the "
            "folder of a saved failure")
      .Required();
  AddTargetOptions(verb, arguments->choice);
  AddSeedAndRootOptions(verb, arguments->file);
  verb.Take("--keep", arguments->options.keep,
            "Save the scenario and its store in DIR. A failure also gets a report for the server's "
            "maintainers");
  verb.Take("--model", arguments->model,
            "The kind of crash for a file that is a crash workload, as in "
            "`atrest crash` (default: xfs)")
      .OneOf({"kill", "torn", "ext4", "xfs"});
  AddStrictOption(verb, arguments->options.strict);
  AddReportOptions(verb, arguments->reports);
  verb.WhenChosen([arguments, &chosen] { chosen = [arguments] { return Replay(*arguments); }; });
}

}  // namespace atrest::cli
