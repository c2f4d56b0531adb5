#include <iostream>
#include <memory>
#include <optional>

#include "harness/cli/conformance/replay_defect.h"
#include "harness/cli/conformance/run_lists.h"
#include "harness/cli/conformance/scenario_file.h"
#include "harness/cli/conformance/target_runs.h"
#include "harness/conformance/report/comparison.h"
#include "harness/conformance/runner/summary.h"
#include "harness/drivers/process/interruption.h"

namespace atrest::cli {
namespace {

using verdict::ExitCode;

struct ReplayArguments {
  FileArguments file;
  TargetChoice choice;
  ReportArguments reports;
  runner::RunOptions options;
};

// What a failure's report says anyway is shown of a pass, too.
void ShowSteps(const verdict::Verdict& verdict) {
  const bool shown = verdict.kind != verdict::Kind::kPass &&
                     verdict.kind != verdict::Kind::kRejectedAsExpected &&
                     verdict.kind != verdict::Kind::kSkipped;
  if (shown) return;
  for (const std::string& line : verdict.trace) std::cout << "    step  " << line << '\n';
  for (const std::string& line : verdict.log) std::cout << "    log   " << line << '\n';
}

// A recorded weakness that shows in passing has nothing to do with the user's scenario.
void SetAsideRecordedFindings(const policy::DefectRecord& record, verdict::Verdict& verdict) {
  record.Name(verdict);
  for (verdict::Finding& finding : verdict.findings) {
    if (finding.needs_strict && !finding.defect.empty())
      finding.known = std::string("docs/") + suite::ScorecardRules::kPage + '#' + finding.defect;
  }
}

verdict::RunSummary ReplayFileOn(const TargetArguments& target, const ReplayArguments& arguments,
                                 const runner::RunEvents& events) {
  FileArguments given = arguments.file;
  given.target = target;
  ScenarioFile file(given);
  scenario::Scenario scenario = file.scenario();
  // The id becomes the name of the saved folder.
  if (scenario.id.empty() || scenario.id.starts_with('.')) scenario.id = "scenario";
  runner::RunOptions options = RunOptionsFor(target, given.root, arguments.options);
  options.jobs = 1;
  options.apart = false;
  options.command = "atrest replay " + runner::Quoted(given.file);
  if (scenario.suite == verdict::Suite::kCompatibility && scenario.expectations.empty())
    options.make_reference = file.bench().make_reference;
  std::optional<policy::DefectRecord> record;  // A scenario that passes does not need it.
  options.settle = [&](verdict::Verdict& verdict) {
    if (!verdict::IsFailure(verdict) && verdict.findings.empty()) return;
    if (!record) {
      record = RecordOf(file.suite(), ListNameOf(target.name, target.store),
                        [&] { return ValueOr(options.make_driver({}))->Info(); });
    }
    SetAsideRecordedFindings(*record, verdict);
  };
  env::SystemClock clock;
  return ValueOr(runner::Run(file.suite(), {scenario}, options, events, file.files(), clock));
}

ExitCode ReplayFile(const std::vector<TargetArguments>& targets, const ReplayArguments& arguments,
                    env::FileSystem& files) {
  const bool shows_steps =
      !arguments.reports.quiet && (targets.size() == 1 || arguments.reports.each);
  const auto run = [&](const TargetArguments& target, const runner::RunEvents& events) {
    verdict::RunSummary summary = ReplayFileOn(target, arguments, events);
    if (!shows_steps || summary.verdicts.empty()) return summary;
    ShowSteps(summary.verdicts.back());
    const std::string before = shrink::StoreBeforeOf(arguments.file.file);
    if (files.Exists(before)) std::cout << "    the store before its last step: " << before << '\n';
    return summary;
  };
  ReportArguments reports = arguments.reports;
  reports.has_scorecard = false;
  const auto runs = RunSideBySide(targets, reports, {}, run);
  if (targets.size() > 1 && !reports.quiet) report::PrintComparison(runs, std::cout);
  return ExitCodeOrSignal(runs);
}

ExitCode Replay(ReplayArguments arguments) {
  arguments.options.seed = arguments.file.seed;
  const std::vector<TargetArguments> targets = TargetsOf(arguments.choice, arguments.file.root);
  if (targets.size() > 1 && (!arguments.reports.junit.empty() || !arguments.options.keep.empty()))
    throw CommandError{ExitCode::kUsage, "--junit and --keep are for one target"};
  env::PosixFileSystem files;
  const std::string id = DefectIdIn(arguments.file.file);
  if (id.empty() || files.Exists(arguments.file.file)) return ReplayFile(targets, arguments, files);
  const runner::Interruption interruption;
  return ReplayDefect(id, targets, arguments.file.root, arguments.options, arguments.reports);
}

}  // namespace

void AddReplayCommand(options::Verb program, RunVerb& chosen) {
  const options::Verb verb =
      program.Add("replay", "Run one scenario file, or reproduce a known defect by its ID");
  auto arguments = std::make_shared<ReplayArguments>();
  verb.Take("file", arguments->file.file,
            "Path of the scenario file, or the ID of a known defect, such as js-1")
      .Required();
  AddTargetOptions(verb, arguments->choice);
  AddSeedAndRootOptions(verb, arguments->file);
  verb.Take("--keep", arguments->options.keep,
            "Save the scenario and its store in DIR. A failure also gets a report for the server's "
            "maintainers");
  verb.Flag("--strict", arguments->options.strict,
            "Also fail if a compatibility or hardening check fails");
  AddReportOptions(verb, arguments->reports);
  verb.WhenChosen([arguments, &chosen] { chosen = [arguments] { return Replay(*arguments); }; });
}

}  // namespace atrest::cli
