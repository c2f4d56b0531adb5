#include <algorithm>
#include <iostream>
#include <memory>
#include <optional>

#include "harness/base/text.h"
#include "harness/cli/command.h"
#include "harness/cli/conformance/judge_results.h"
#include "harness/cli/conformance/run_lists.h"
#include "harness/cli/conformance/run_reporters.h"
#include "harness/cli/conformance/run_scorecard.h"
#include "harness/conformance/policy/exit_code.h"
#include "harness/conformance/policy/failure.h"
#include "harness/conformance/report/explanation.h"
#include "harness/conformance/report/outcome.h"
#include "harness/conformance/runner/kept_judge.h"
#include "harness/conformance/runner/kept_run.h"
#include "harness/conformance/runner/summary.h"
#include "harness/conformance/suite/evidence.h"
#include "harness/conformance/suite/variants.h"
#include "harness/scenario/needs.h"
#include "harness/scenario/sql.h"
#include "reference/env/posix_env.h"

namespace atrest::cli {
namespace {

using verdict::ExitCode;

// "crypto/a: pass, it was fail: why".
void Compare(const verdict::Verdict& now, const verdict::Verdict& then,
             std::vector<std::string>& differences) {
  if (now.kind == then.kind && now.primary.message == then.primary.message) return;
  const auto outcome = [](const verdict::Verdict& verdict) {
    return report::OutcomeOf(policy::Failure(verdict), {.is_strict = true}).Text();
  };
  differences.push_back(now.scenario + ": " + outcome(now) + ", it was " + outcome(then) +
                        (then.primary.message.empty() ? "" : ": " + then.primary.message));
}

// A user's own scenario is repeated from its saved copy.
std::string CommandToRepeat(const std::string& id, const std::string& directory,
                            const suite::Suite& suite) {
  if (suite.TextOf(suite::OriginalOf(id)).ok()) return "atrest run " + id;
  if (id.starts_with("stores/") || id.starts_with("damage/") || id.starts_with("transcripts/"))
    return "atrest measured " + id;
  return "atrest replay " + runner::Quoted(directory + "/" + id + "/scenario.json");
}

// Only the first attempt at a scenario is saved. Its repetitions, the baseline and a cluster that
// it has shared with others may have shown more.
bool RestsOnMore(const verdict::Verdict& result, const verdict::Verdict& saved) {
  const std::vector<policy::Failure> of_saved = policy::FailuresOf(saved);
  const auto is_unsaved = [&](const policy::Failure& failure) {
    const verdict::Finding& finding = failure.finding();
    const auto is_same = [&](const policy::Failure& other) {
      return other.finding().message == finding.message;
    };
    return failure.is_new() && failure.is_violation() && finding.beyond_defect.empty() &&
           (!finding.beyond_baseline.empty() || std::ranges::none_of(of_saved, is_same));
  };
  const auto is_of_baseline = [](const policy::Failure& failure) {
    return policy::RuleOf(failure, {}) == verdict::Rule::kBaseline;
  };
  const std::vector<policy::Failure> failures = policy::FailuresOf(result);
  return std::ranges::any_of(failures, is_unsaved) ||
         std::ranges::any_of(failures, is_of_baseline) ||
         !result.attempts.empty();
}

// All that the run has performed, in its order. Without results, these have only their ids.
std::vector<verdict::Verdict> PiecesOf(const runner::KeptHead& head,
                                       const std::optional<runner::RunResults>& results) {
  if (results) return results->summary.verdicts;
  std::vector<verdict::Verdict> pieces(head.scenarios.size());
  for (size_t i = 0; i < pieces.size(); ++i) pieces[i].scenario = head.scenarios[i];
  return pieces;
}

verdict::Verdict JudgedAgain(const runner::KeptScenario& kept, const runner::KeptHead& head,
                             const suite::Suite& suite, const std::string& root) {
  env::PosixFileSystem files;
  env::SystemClock clock;
  runner::ExecuteOptions execute;
  execute.requirements = head.requirements;
  execute.profile = suite.ProfileOf(head.suite_version);
  const auto reference = ValueOr(
      runner::ReferenceFor(kept.scenario(), head.info, ReferenceFactory(root)), ExitCode::kUsage);
  execute.reference = reference.get();
  const int64_t began = clock.NowNs();
  auto verdict = ValueOr(kept.Judge(head, suite, files, execute), ExitCode::kUsage);
  verdict.seconds = runner::SecondsOf(clock.NowNs() - began);
  return verdict;
}

struct Judged {
  std::vector<std::string> differences;
  size_t taken = 0;  // The verdicts that come from the results.
};

verdict::RunSummary Judge(const JudgeArguments& arguments, const runner::KeptHead& head,
                          const suite::Suite& suite, const std::string& root,
                          const runner::RunEvents& events, Judged& judged) {
  env::PosixFileSystem files;
  env::SystemClock clock;
  const std::string& directory = arguments.paths.front();
  runner::RunOptions options;
  options.target = head.target;
  if (!head.server.empty()) options.details = " --server " + runner::Quoted(head.server);
  const std::string store = scenario::DatabaseAmong(head.info.capabilities);
  if (!store.empty()) options.details += " --backend " + store;
  options.seed = head.seed;
  options.suite_version = head.suite_version;
  options.left_out = head.left_out;
  const std::optional<runner::RunResults> results = ResultsBeside(head, directory);
  options.is_ci = results && results->summary.is_ci;
  options.strict = arguments.strict || options.is_ci;
  options.configuration = {{"judged again from", directory}};
  if (options.is_ci && (arguments.strict || policy::ModeOf(results->summary).is_exact))
    options.configuration["exact"] = "yes";
  const int64_t began = clock.NowNs();
  verdict::RunSummary summary = runner::BeginSummary(options, head.info, clock);
  // A NATS server keeps the rows that the release which saved its run has given it.
  if (summary.evidence != verdict::Evidence::kOwnFormat) {
    summary.evidence = suite::EvidenceFor(
        head.info.capabilities,
        suite.ProfileOf(head.suite_version).Within(suite.ProfileOf(head.release)));
  }
  const std::vector<verdict::Verdict> pieces = PiecesOf(head, results);
  // A scenario that cannot be read is reported when its turn comes.
  const auto is_applicable = [&](const verdict::Verdict& piece) {
    if (results) return !piece.is_for_other_server;
    const auto kept = runner::KeptScenario::Read(files, directory, piece.scenario, suite);
    return !kept.ok() ||
           scenario::IsForKindOfServer(kept.value().scenario(), head.info.capabilities);
  };
  summary.planned = static_cast<size_t>(std::ranges::count_if(pieces, is_applicable));
  if (results) summary.claims = results->summary.claims;
  size_t done = 0;
  size_t failed = 0;
  events.starting(summary);
  RunLists lists(
      suite, ListNameOf(head.target, store), [&] { return head.info; }, arguments.known,
      arguments.update, options.is_ci ? RunLists::Of::kBoth : RunLists::Of::kScenarios);
  const auto taken = [&](verdict::Verdict result) {
    if (!result.is_for_other_server) ++judged.taken;
    if (!arguments.known.empty()) lists.SettleAgain(result);
    return result;
  };
  const auto verdict_of = [&](const verdict::Verdict& piece) {
    const std::string& id = piece.scenario;
    if (std::ranges::count(head.scenarios, id) == 0) return taken(piece);
    const auto kept =
        ValueOr(runner::KeptScenario::Read(files, directory, id, suite), ExitCode::kUsage);
    if (results && RestsOnMore(piece, kept.verdict())) return taken(piece);
    runner::AddClaims(kept.scenario(), suite, summary);
    verdict::Verdict verdict = JudgedAgain(kept, head, suite, root);
    Compare(verdict, kept.verdict(), judged.differences);
    verdict.replay = CommandToRepeat(id, directory, suite) + runner::TargetArguments(options);
    lists.Settle(verdict);
    return verdict;
  };
  for (const verdict::Verdict& piece : pieces) {
    const verdict::Verdict& verdict = summary.verdicts.emplace_back(verdict_of(piece));
    events.ended(verdict);
    if (policy::CountsAsFailed(verdict, policy::ModeOf(summary))) ++failed;
    if (verdict.is_for_other_server) continue;
    events.progress({++done, summary.planned, runner::SecondsOf(clock.NowNs() - began), failed});
  }
  runner::AddBrokenClaims(suite, summary);
  if (arguments.update)
    lists.UpdateAndTell(summary, /*is_whole=*/false, head.suite_version, arguments.reports.quiet);
  lists.Conclude(summary);
  if (lists.LacksOwnList()) summary.notices.push_back(AdviceToRecordList(CommandOf(arguments)));
  runner::EndSummary(summary, began, clock);
  return summary;
}

ExitCode JudgeKept(const JudgeArguments& arguments) {
  if (arguments.update && (arguments.known.empty() || arguments.known == "none"))
    throw CommandError{ExitCode::kUsage, "--update needs --known-failures FILE"};
  if (NeedsOnlyResults(arguments)) return JudgeResults(arguments);
  const std::string root = FindRoot(arguments.root);
  env::PosixFileSystem files;
  const auto suite = ValueOr(suite::Suite::Open(files, root), ExitCode::kHarnessFailed);
  const auto head = ValueOr(runner::ReadHead(files, arguments.paths.front()), ExitCode::kUsage);
  const auto profile = suite.ProfileOf(head.suite_version).Within(suite.ProfileOf(head.release));
  RunReporters reporters(arguments.reports, ScorecardRulesOf(suite, profile));
  Judged judged;
  const auto summary = Judge(arguments, head, suite, root, reporters.Events(), judged);
  reporters.Finish(summary);
  if (!arguments.reports.quiet) {
    const std::vector<std::string>& differences = judged.differences;
    const size_t count =
        std::max(report::Applicable(summary).size() - judged.taken, differences.size());
    std::cout << count - differences.size() << " of " << count
              << " verdicts are as they were in the run\n";
    for (const std::string& line : differences) std::cout << "  " << line << '\n';
    if (judged.taken > 0) {
      std::cout << "results.json gave " << Counted(judged.taken, "further verdict")
                << ", which cannot be checked again without the server\n";
    }
  }
  return policy::ExitCodeOf(summary);
}

}  // namespace

void AddJudgeCommand(options::Verb program, RunVerb& chosen) {
  const options::Verb verb = program.Add("judge", "Check a saved run again, or join shards");
  auto arguments = std::make_shared<JudgeArguments>();
  verb.Take("run", arguments->paths,
            "Directory that contains the saved run, or a file of results. For a run in shards, one "
            "for each shard")
      .Required();
  AddReportOptions(verb, arguments->reports);
  verb.Take("--known-failures", arguments->known,
            "Compare the results with the list of known defects in FILE, and fail on any "
            "difference. Use \"none\" for no list (default: the target's list in "
            "scenarios/known_failures, if it has one)");
  verb.Flag("--update", arguments->update,
            "Make that list match the saved run. The entries of other scenarios stay");
  verb.Flag("--strict", arguments->strict, "Also fail if a compatibility or hardening check fails");
  verb.Take("--root", arguments->root,
            "Directory that contains scenarios/ and fixtures/ (default: the enclosing atrest "
            "checkout, or else the installed files)");
  verb.WhenChosen([arguments, &chosen] { chosen = [arguments] { return JudgeKept(*arguments); }; });
}

}  // namespace atrest::cli
