// atrest-crosscheck: real servers judge the store tools (harness/conformance/testing/crosscheck).
// This program is for developers and is not installed.
#include <CLI/CLI.hpp>
#include <algorithm>
#include <cstdio>
#include <cstdlib>
#include <exception>
#include <string>
#include <vector>

#include "harness/base/shell_word.h"
#include "harness/base/threads.h"
#include "harness/conformance/testing/crosscheck/run.h"
#include "harness/drivers/process/interruption.h"
#include "harness/drivers/process/jobs.h"
#include "harness/drivers/process/temporary_folder.h"
#include "harness/drivers/server/server_process.h"
#include "reference/base/assign.h"
#include "reference/env/posix_env.h"

namespace atrest::crosscheck {
namespace {

constexpr int kUsage = 64;
constexpr int kOwnFailure = 70;
constexpr uint64_t kTrialsMax = 1'000'000;
constexpr uint64_t kInputFileMax = 16 << 20;

constexpr char kDescription[] = R"(Check the store tools against real servers.

Each trial runs a generated history on a real server, ends it with a stop or a
kill, and may damage the store. It then runs inspect, export, reseal, rescue,
rehearse and move, and compares their answers with what a real server serves.
The answers of audit are compared with a search for the published payloads.
That needs few server starts, so a run with --verbs audit is much quicker.
)";

constexpr char kFooter[] = R"(Stores are written to TMPDIR, which should be a tmpfs.

Exit codes:
  0   The tools agree with the servers.
  1   They do not, or too many trials gave no result.
  64  The command line is invalid.
  70  The run itself failed.)";

struct Arguments {
  RunOptions run;
  std::string root = ".";
  std::string atrest;
  std::vector<std::string> servers;
  std::string stan_server;
  std::vector<std::string> verbs = {std::begin(kVerbs), std::end(kVerbs)};
  std::string json;
  std::string ending;
};

void AddOptions(CLI::App& app, Arguments& arguments) {
  RunOptions& run = arguments.run;
  run.out = "build/crosscheck";
  run.jobs = std::min<uint64_t>(4 * Processors(), runner::kJobsMax);
  app.option_defaults()->always_capture_default();
  app.add_option("--atrest", arguments.atrest, "The program to check")->required();
  app.add_option("--server", arguments.servers, "One or more releases of nats-server")->required();
  app.add_option("--stan-server", arguments.stan_server, "The NATS Streaming server");
  const CLI::Range counts(uint64_t{0}, kTrialsMax);
  app.add_option("--single", run.singles, "Histories of one nats-server")->check(counts);
  app.add_option("--clusters", run.clusters, "Histories of three nats-servers")->check(counts);
  app.add_option("--stan", run.stans, "Histories of NATS Streaming")
      ->check(counts)
      ->needs("--stan-server");
  app.add_option("--replay", run.replays, "Examine the stores of these saved trials again");
  app.add_option("--seed", run.seed, "Seed of the first history; each later one adds 1");
  app.add_option("--steps", run.steps, "Approximate length of a history")
      ->check(CLI::Range(8, 2000));
  app.add_option("--ending", arguments.ending, "End every history that can in this state")
      ->check(CLI::IsMember(
          std::vector<std::string>(std::begin(kEndingNames), std::end(kEndingNames))));
  app.add_option("--verbs", arguments.verbs, "The commands to check")
      ->check(CLI::IsMember(arguments.verbs));
  app.add_option("--jobs", run.jobs, "Trials at a time; clusters mostly wait")
      ->check(CLI::Range(uint64_t{1}, runner::kJobsMax));
  app.add_option("--shrink", run.shrink_runs, "Runs to shrink each kind of disagreement");
  app.add_option("--out", run.out, "Folder for the trials with a disagreement");
  app.add_option("--json", arguments.json, "Write the counts and all results to this file");
  app.add_option("--root", arguments.root, "The checkout, with scenarios/ and harness/targets/");
}

template <typename Parse>
auto ParseFile(const std::string& path, const Parse& parse) -> decltype(parse(path, "")) {
  env::PosixFileSystem files;
  ATREST_ASSIGN(const Bytes text, env::ReadWhole(files, path, kInputFileMax));
  return parse(path, AsText(text));
}

Status Prepare(Arguments& arguments) {
  RunOptions& run = arguments.run;
  if (run.singles + run.clusters + run.stans == 0 && run.replays.empty())
    return Status(Code::kInvalid, "give --single, --clusters, --stan or --replay");
  const std::string targets = arguments.root + "/harness/targets/";
  ATREST_ASSIGN(run.servers.jetstream,
                ParseFile(targets + "jetstream.json", driver::ParseTargetFile));
  ATREST_ASSIGN(run.servers.stan,
                ParseFile(targets + "nats-streaming-server.json", driver::ParseTargetFile));
  ATREST_ASSIGN(run.requirements, ParseFile(arguments.root + "/scenarios/requirements.json",
                                            scenario::Requirements::Parse));
  run.servers.stan.program = arguments.stan_server;
  if (!arguments.stan_server.empty() &&
      driver::VersionOf(run.servers.stan).find("version") == std::string::npos)
    return Status(Code::kInvalid, arguments.stan_server + " is not a server that can be run");
  for (const std::string& server : arguments.servers) ATREST_TRY(run.servers.Add(server));
  run.tool = {arguments.atrest};
  run.verbs.insert(arguments.verbs.begin(), arguments.verbs.end());
  const auto* const ending = std::ranges::find(kEndingNames, arguments.ending);
  if (ending != std::end(kEndingNames))
    run.ending = static_cast<Ending>(ending - std::begin(kEndingNames));
  run.print = [](const std::string& text) {
    std::fputs(text.c_str(), stdout);
    std::fflush(stdout);
  };
  return {};
}

std::string ReplayCommand(const char* program, const Arguments& arguments) {
  std::string command =
      report::ShellWord(program) + " --atrest " + report::ShellWord(arguments.atrest) + " --server";
  for (const std::string& server : arguments.servers) command += " " + report::ShellWord(server);
  if (!arguments.stan_server.empty())
    command += " --stan-server " + report::ShellWord(arguments.stan_server);
  return command + " --replay " + report::ShellWord(arguments.run.out) + "/NAME";
}

// Returns whether the run has passed.
Result<bool> RunAndReport(const char* program, const Arguments& arguments) {
  const RunOptions& run = arguments.run;
  // Whatever a killed worker leaves behind is removed with this folder.
  ATREST_ASSIGN(const driver::TemporaryFolder scratch, driver::TemporaryFolder::Make());
  ::setenv("TMPDIR", scratch.path().c_str(), 1);
  ATREST_ASSIGN(const std::vector<TrialResult> results, RunTrials(run));
  run.print("\n" + SummaryText(results));
  env::PosixFileSystem files;
  if (!arguments.json.empty())
    ATREST_TRY(env::WriteWhole(files, arguments.json, AsBytes(SummaryJson(results))));
  if (std::ranges::any_of(results, [](const TrialResult& each) { return !each.saved.empty(); }))
    run.print("To examine a saved trial again: " + ReplayCommand(program, arguments) + "\n");
  if (runner::Interruption::Signal() == 0) ATREST_TRY(ShrinkDisagreements(run, results));
  return FailuresOf(results).empty();
}

int Fail(const std::string& why, int exit_code) {
  std::fprintf(stderr, "atrest-crosscheck: %s\n", why.c_str());
  return exit_code;
}

int Main(int argc, char** argv) {
  CLI::App app(kDescription, "atrest-crosscheck");
  app.footer(kFooter);
  Arguments arguments;
  AddOptions(app, arguments);
  try {
    app.parse(argc, argv);
  } catch (const CLI::ParseError& error) {
    return app.exit(error) == 0 ? 0 : kUsage;
  }
  if (const Status prepared = Prepare(arguments); !prepared.ok())
    return Fail(prepared.message(), kUsage);
  const runner::Interruption interruption;
  const Result<bool> passed = RunAndReport(argv[0], arguments);
  if (const int signal = runner::Interruption::Signal(); signal != 0)
    runner::Interruption::EndBy(signal);
  if (passed.ok()) return passed.value() ? 0 : 1;
  return Fail(passed.status().message(), passed.status().is_io_error() ? kOwnFailure : kUsage);
}

}  // namespace
}  // namespace atrest::crosscheck

int main(int argc, char** argv) {
  try {
    return atrest::crosscheck::Main(argc, argv);
  } catch (const std::exception& error) {
    return atrest::crosscheck::Fail(error.what(), atrest::crosscheck::kOwnFailure);
  }
}
