#include "harness/cli/conformance/judge_results.h"

#include <filesystem>
#include <system_error>
#include <utility>

#include "harness/cli/conformance/run_lists.h"
#include "harness/cli/conformance/run_scorecard.h"
#include "harness/conformance/policy/exit_code.h"
#include "harness/conformance/runner/run_results.h"
#include "harness/conformance/runner/summary.h"
#include "harness/scenario/sql.h"
#include "reference/env/posix_env.h"

namespace atrest::cli {
namespace {

bool IsFolder(const std::string& path) {
  std::error_code error;
  return std::filesystem::is_directory(path, error);
}

runner::RunResults JoinedResults(const std::vector<std::string>& paths) {
  env::PosixFileSystem files;
  std::vector<runner::RunResults> shards;
  for (const std::string& path : paths) {
    const std::string file = IsFolder(path) ? runner::ResultsIn(path) : path;
    if (IsFolder(path) && !files.Exists(file)) {
      throw CommandError{verdict::ExitCode::kUsage,
                         path + ": has no results.json, which `atrest run` saves when it ends"};
    }
    shards.push_back(ValueOr(runner::ReadResults(files, file)));
  }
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
      summary.is_ci ? RunLists::Of::kBoth : RunLists::Of::kScenarios);
  for (verdict::Verdict& verdict : summary.verdicts) lists.SettleAgain(verdict);
  if (arguments.update)
    lists.UpdateAndTell(summary, results.is_whole, head.suite_version, arguments.reports.quiet);
  summary.known_failures.clear();
  summary.departures.clear();
  runner::AddBrokenClaims(suite, summary);
  lists.Conclude(summary);
  lists.NoteNewerChecks(summary);
  results.list_notices.clear();
  results.needs_own_list = false;
}

}  // namespace

std::string CommandOf(const JudgeArguments& arguments) {
  std::string command = "atrest judge";
  for (const std::string& path : arguments.paths) command += " " + runner::Quoted(path);
  return arguments.root.empty() ? command : command + " --root " + runner::Quoted(arguments.root);
}

// A shard is never judged as if it were a whole run. An update needs the crash workloads and the
// repeated attempts, which only the results have.
bool NeedsOnlyResults(const JudgeArguments& arguments) {
  env::PosixFileSystem files;
  const std::string& path = arguments.paths.front();
  if (arguments.paths.size() > 1 || (files.Exists(path) && !IsFolder(path))) return true;
  const bool has_results = files.Exists(runner::ResultsIn(path));
  const auto head = runner::ReadHead(files, path);
  if (!head.ok()) return has_results && !files.Exists(path + "/run.json");
  return head.value().is_shard || (has_results && arguments.update);
}

std::optional<runner::RunResults> ResultsBeside(const runner::KeptHead& head,
                                                const std::string& directory) {
  if (!head.has_trials && !env::PosixFileSystem().Exists(runner::ResultsIn(directory)))
    return std::nullopt;
  return JoinedResults({directory});
}

verdict::ExitCode JudgeResults(const JudgeArguments& arguments) {
  env::PosixFileSystem files;
  const auto suite = ValueOr(suite::Suite::Open(files, FindRoot(arguments.root)),
                             verdict::ExitCode::kHarnessFailed);
  runner::RunResults results = JoinedResults(arguments.paths);
  const runner::KeptHead& head = results.head;
  suite::ScorecardRules rules = ScorecardRulesOf(
      suite, suite.ProfileOf(head.suite_version).Within(suite.ProfileOf(head.release)));
  for (const std::string& id : results.asked_rows) {
    if (const auto row = rules.RowNamed(id)) rules.asked_rows.insert(*row);
  }
  RunReporters reporters(arguments.reports, rules);
  const runner::RunEvents events = reporters.Events();
  verdict::RunSummary& summary = results.summary;
  if (arguments.strict) {
    summary.strict = true;
    summary.configuration["strict"] = "yes";
    if (summary.is_ci) summary.configuration["exact"] = "yes";
  }
  std::vector<verdict::Verdict> verdicts = std::exchange(summary.verdicts, {});
  events.starting(summary);
  summary.verdicts = std::move(verdicts);
  if (!arguments.known.empty()) DecideAgain(arguments, suite, results);
  for (const verdict::Verdict& verdict : summary.verdicts) events.ended(verdict);
  for (std::string& notice : results.list_notices) summary.notices.push_back(std::move(notice));
  if (results.needs_own_list) summary.notices.push_back(AdviceToRecordList(CommandOf(arguments)));
  if (summary.configuration.contains("shards"))
    AdviseOnRegressions(CommandOf(arguments), arguments.known, summary);
  reporters.Finish(summary);
  return policy::ExitCodeOf(summary);
}

}  // namespace atrest::cli
