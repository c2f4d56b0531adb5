#include <algorithm>
#include <memory>

#include "harness/cli/command.h"
#include "harness/cli/conformance/run_reporters.h"
#include "harness/conformance/runner/measured/measured.h"
#include "reference/env/posix_env.h"

namespace atrest::cli {
namespace {

using verdict::ExitCode;

struct MeasuredArguments {
  std::vector<std::string> patterns;
  std::string root;
  TargetArguments target;
  ReportArguments reports;
  runner::RunOptions options;
};

ExitCode PlayMeasured(const MeasuredArguments& arguments) {
  const std::string root = FindRoot(arguments.root);
  env::PosixFileSystem files;
  env::SystemClock clock;
  auto cases = ValueOr(runner::LoadMeasured(files, root), ExitCode::kHarnessFailed);
  const auto suite = ValueOr(suite::Suite::Open(files, root), ExitCode::kHarnessFailed);
  std::erase_if(cases, [&](const runner::MeasuredCase& one) {
    const auto matches = [&](const std::string& pattern) {
      return suite::MatchesPattern(pattern, one.scenario.id);
    };
    return !arguments.patterns.empty() && std::ranges::none_of(arguments.patterns, matches);
  });
  runner::RunOptions options = arguments.options;
  options.target = arguments.target.name;
  options.details = DetailsOf(arguments.target);
  options.strict = true;  // what was measured is all there is here
  options.make_driver = FactoryFor(arguments.target, root);
  RunReporters reporters(arguments.reports);
  const auto summary =
      ValueOr(runner::RunMeasured(suite, cases, options, reporters.Events(), files, clock));
  reporters.Finish(summary);
  return verdict::ExitCodeOf(summary);
}

}  // namespace

void AddMeasuredCommand(options::Verb program, RunVerb& chosen) {
  const options::Verb verb = program.Add(
      "measured", "Ask a target what the real server was asked when fixtures/ was measured");
  auto arguments = std::make_shared<MeasuredArguments>();
  verb.Take("case", arguments->patterns,
            "Ids of cases (stores/NAME/N, damage/NAME, transcripts/NAME), folders, or "
            "patterns with * and ?; none: all");
  AddTargetOptions(verb, arguments->target);
  AddReportOptions(verb, arguments->reports);
  verb.Take("--seed", arguments->options.seed, "Seed of the target's entropy, where it takes one")
      .ShowDefault();
  AddJobsOption(verb, arguments->options.jobs, "Processes that share the cases");
  verb.Take("--keep", arguments->options.keep,
            "Keep each case and what was seen here, for `atrest judge` and `atrest minimise`");
  verb.Take("--root", arguments->root, "Directory with scenarios/ and fixtures/");
  verb.WhenChosen(
      [arguments, &chosen] { chosen = [arguments] { return PlayMeasured(*arguments); }; });
}

}  // namespace atrest::cli
