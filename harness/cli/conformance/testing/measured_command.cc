#include <algorithm>
#include <memory>

#include "harness/cli/conformance/run_reporters.h"
#include "harness/cli/conformance/run_saving.h"
#include "harness/cli/conformance/target.h"
#include "harness/cli/conformance/testing/selftest_commands.h"
#include "harness/conformance/decide/policy/exit_code.h"
#include "harness/conformance/testing/measured/measured.h"
#include "harness/drivers/process/jobs.h"
#include "reference/env/posix_env.h"

namespace atrest::cli {
namespace {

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
  options.make_driver = OpenTarget(arguments.target, root).make;
  RunReporters reporters(arguments.reports);
  const auto summary =
      ValueOr(runner::RunMeasured(suite, cases, options, reporters.Events(), files, clock));
  SaveResults(options.keep, summary);
  reporters.Finish(summary);
  return policy::ExitCodeOf(summary);
}

}  // namespace

void AddMeasuredCommand(options::Verb program, RunVerb& chosen) {
  const options::Verb verb = program.Add(
      "measured",
      "Check a server against recordings of nats-streaming-server\n\n"
      "Repeats the stores and client sessions in fixtures/, which were recorded from NATS "
      "Streaming 0.25.6, and reports every response that differs.");
  verb.Footer("Examples:\n  atrest-selftest measured 'stores/*' --target reference\n");
  auto arguments = std::make_shared<MeasuredArguments>();
  verb.Take("case", arguments->patterns,
            "Case IDs (stores/NAME/N, damage/NAME or transcripts/NAME), directories, or patterns "
            "with * and ? (default: all cases)");
  AddTargetOptions(verb, arguments->target);
  AddReportOptions(verb, arguments->reports);
  verb.Take("--seed", arguments->options.seed,
            "Seed for the target's random number generator, if the target accepts one")
      .ShowDefault();
  verb.Take("--jobs", arguments->options.jobs, "Number of cases to run in parallel")
      .ShowDefault()
      .Within(1, runner::kJobsMax);
  verb.Take("--keep", arguments->options.keep,
            "Save each case and its results in DIR, for `atrest judge` and `atrest minimise`");
  verb.Take("--root", arguments->root,
            "Directory that contains scenarios/ and fixtures/ (default: the enclosing atrest "
            "checkout, or else the installed files)");
  verb.WhenChosen([arguments, &chosen] {
    chosen = [arguments] {
      ResolveTarget(arguments->target, arguments->root);
      return PlayMeasured(*arguments);
    };
  });
}

}  // namespace atrest::cli
