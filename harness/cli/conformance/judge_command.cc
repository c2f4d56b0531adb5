// The command `atrest judge`: joins saved results, applies a list to them, and reports them.
#include <filesystem>
#include <memory>
#include <string>
#include <system_error>
#include <utility>
#include <vector>

#include "harness/cli/command.h"
#include "harness/cli/conformance/baseline_option.h"
#include "harness/cli/conformance/run_lists.h"
#include "harness/cli/conformance/run_reporters.h"
#include "harness/cli/conformance/run_scorecard.h"
#include "harness/conformance/decide/policy/exit_code.h"
#include "harness/conformance/tasks/run/older_run.h"
#include "harness/conformance/tasks/run/run_results.h"
#include "harness/conformance/tasks/run/summary.h"
#include "harness/scenario/sql.h"
#include "reference/env/posix_env.h"

namespace atrest::cli {
namespace {

struct JudgeArguments {
  std::vector<std::string> paths;  // There is at least one.
  std::string root;
  std::string known;
  bool update = false;
  bool strict = false;
  ReportArguments reports;
};

// The command that reads the same runs, without further options.
std::string CommandOf(const JudgeArguments& arguments) {
  std::string command = "atrest judge";
  for (const std::string& path : arguments.paths) command += " " + runner::Quoted(path);
  return arguments.root.empty() ? command : command + " --root " + runner::Quoted(arguments.root);
}

// A folder stands for its file of results.
Result<runner::RunResults> ResultsAt(const std::string& path) {
  env::PosixFileSystem files;
  std::error_code error;
  if (!std::filesystem::is_directory(path, error)) return runner::ReadResults(files, path);
  const std::string file = runner::ResultsIn(path);
  return files.Exists(file) ? runner::ReadResults(files, file) : runner::ReadOlderRun(files, path);
}

runner::RunResults JoinedResults(const std::vector<std::string>& paths) {
  std::vector<runner::RunResults> shards;
  shards.reserve(paths.size());
  for (const std::string& path : paths) shards.push_back(ValueOr(ResultsAt(path)));
  return ValueOr(runner::JoinShards(std::move(shards)));
}

// The list that the user has given takes the place of the one that the run has had.
void DecideAgain(const JudgeArguments& arguments, const suite::Suite& suite,
                 runner::RunResults& results) {
  const runner::KeptHead& head = results.head;
  verdict::RunSummary& summary = results.summary;
  RunLists lists(
      suite, ListNameOf(head.target, scenario::DatabaseAmong(head.info.capabilities)),
      [&] { return head.info; }, arguments.known, arguments.update,
      summary.configuration.contains("ci") ? RunLists::Of::kBoth : RunLists::Of::kScenarios);
  for (verdict::Verdict& verdict : summary.verdicts) lists.SettleAgain(verdict);
  if (arguments.update)
    lists.Update(summary, results.is_whole, arguments.reports.quiet);
  summary.known_failures.clear();
  summary.departures.clear();
  runner::AddBrokenClaims(suite, summary);
  lists.Conclude(summary);
  results.list_notices.clear();
  results.needs_own_list = lists.LacksOwnList();
}

ExitCode JudgeResults(const JudgeArguments& arguments) {
  if (arguments.update && (arguments.known.empty() || arguments.known == "none"))
    throw CommandError{ExitCode::kUsage, "--update needs --known-failures FILE"};
  env::PosixFileSystem files;
  const auto suite =
      ValueOr(suite::Suite::Open(files, FindRoot(arguments.root)), ExitCode::kHarnessFailed);
  runner::RunResults results = JoinedResults(arguments.paths);
  suite::ScorecardRules rules = ScorecardRulesOf(suite);
  for (const std::string& id : results.asked_rows) {
    if (const auto row = rules.RowNamed(id)) rules.asked_rows.insert(*row);
  }
  RunReporters reporters(arguments.reports, rules);
  const runner::RunEvents events = reporters.Events();
  verdict::RunSummary& summary = results.summary;
  summary.strict = summary.strict || arguments.strict;
  summary.configuration["strict"] = summary.strict ? "yes" : "no";
  std::vector<verdict::Verdict> verdicts = std::exchange(summary.verdicts, {});
  events.starting(summary);
  summary.verdicts = std::move(verdicts);
  if (!arguments.known.empty() || !results.is_decided) DecideAgain(arguments, suite, results);
  for (const verdict::Verdict& verdict : summary.verdicts) events.ended(verdict);
  for (std::string& notice : results.list_notices) summary.notices.push_back(std::move(notice));
  if (results.needs_own_list) summary.notices.push_back(AdviceToRecordList(CommandOf(arguments)));
  if (summary.configuration.contains("shards")) AdviseOnRegressions(summary);
  reporters.Finish(summary);
  return policy::ExitCodeOf(summary);
}

}  // namespace

void AddJudgeCommand(options::Verb program, RunVerb& chosen) {
  const options::Verb verb = program.Add("judge", "Report a saved run again, or join shards");
  auto arguments = std::make_shared<JudgeArguments>();
  verb.Take("run", arguments->paths,
            "Directory that contains the saved run, or a file of results. For a run in shards, one "
            "for each shard")
      .Required();
  AddReportOptions(verb, arguments->reports);
  verb.Take("--known-failures", arguments->known,
            "Compare the results with the list of known defects in FILE, and fail on any "
            "difference. Use \"none\" for no list (default: the list that the run has used)");
  verb.Flag("--update", arguments->update,
            "Make that list match the saved run. The entries of other scenarios stay");
  AddStrictOption(verb, arguments->strict);
  verb.Take("--root", arguments->root,
            "Directory that contains scenarios/ and fixtures/ (default: the enclosing atrest "
            "checkout, or else the installed files)");
  verb.WhenChosen(
      [arguments, &chosen] { chosen = [arguments] { return JudgeResults(*arguments); }; });
}

}  // namespace atrest::cli
