#include <iostream>
#include <memory>

#include "harness/base/threads.h"
#include "harness/cli/command.h"
#include "harness/cli/conformance/run_reporters.h"
#include "harness/cli/connection_options.h"
#include "harness/cli/output_file.h"
#include "harness/cli/progress_line.h"
#include "harness/cli/quick_build.h"
#include "harness/conformance/execute/targets/registry.h"
#include "harness/conformance/tasks/bench/bench_report.h"
#include "harness/conformance/tasks/run/run.h"
#include "harness/conformance/tasks/run/summary.h"
#include "harness/drivers/process/interruption.h"
#include "harness/drivers/process/process_usage.h"
#include "harness/drivers/server/server_process.h"

namespace atrest::cli {
namespace {

// A database takes about a tenth as many messages per second as a file store.
constexpr uint64_t kSqlMessages = 10'000;

struct BenchArguments {
  TargetArguments target;
  TargetArguments against;
  bench::Plan plan;
  std::vector<uint32_t> sizes;
  uint64_t messages = 0;  // 0 selects the default for the kind of store.
  std::string json;
  std::string html;
  std::string root;
};

driver::TargetFile ServerToMeasure(const TargetArguments& given, const std::string& root) {
  driver::DriverOptions options;
  options.targets = root + "/harness/targets";
  options.executables = OwnDirectory();
  options.server = given.server;
  options.store = given.store;
  RequireTarget(given.name, options, given.login);
  driver::TargetFile target = ValueOr(driver::ProgramOf(given.name, options, given.login));
  target.control.clear();  // it runs by the machine's clock
  return target;
}

std::unique_ptr<driver::DatabaseInstance> StartDatabase(const std::string& store) {
  const auto kind = database::DriverNamed(store);
  if (!kind) return nullptr;
  return ValueOr(driver::DatabaseInstance::Start({.driver = *kind, .has_default_tuning = true}),
                 ExitCode::kHarnessFailed);
}

bench::Samples Measure(bench::Plan plan, const std::string& store) {
  const runner::Interruption interruption;
  std::unique_ptr<driver::DatabaseInstance> instance = StartDatabase(store);
  plan.database = instance.get();
  ProgressLine progress;
  auto samples = bench::RunRounds(plan, [&](size_t done, size_t all) {
    progress.Show(done, all, "trials");
    return runner::Interruption::Signal() == 0 ? Status() : Status(Code::kIo, "interrupted");
  });
  instance.reset();
  if (const int signal = runner::Interruption::Signal()) runner::Interruption::EndBy(signal);
  if (samples.status().code() == Code::kNotFound) Must(samples.status(), ExitCode::kUndecided);
  const bool is_of_server =
      samples.status().is_io_error() || samples.status().code() == Code::kCorrupt;
  return ValueOr(std::move(samples), is_of_server ? ExitCode::kFailed : ExitCode::kUsage);
}

std::string CommandOf(const BenchArguments& arguments, const bench::Plan& plan) {
  std::string command = "atrest bench";
  const auto add = [&](const char* option, const std::string& value) {
    if (!value.empty()) command += std::string(" ") + option + " " + runner::Quoted(value);
  };
  add("--target", arguments.target.name);
  add("--server", arguments.target.server);
  add("--against", arguments.against.name);
  add("--against-server", arguments.against.server);
  add("--backend", arguments.target.store);
  for (const uint32_t size : plan.sizes) add("--size", std::to_string(size));
  add("--rounds", std::to_string(plan.rounds));
  add("--message-count", std::to_string(plan.messages));
  TargetArguments login;
  login.login = arguments.target.login;
  return command + DetailsOf(login);
}

ExitCode RunBench(const BenchArguments& arguments) {
  const std::string root = FindRoot(arguments.root);
  bench::Plan plan = arguments.plan;
  if (!arguments.sizes.empty()) plan.sizes = arguments.sizes;
  if (!arguments.target.store.empty()) plan.messages = kSqlMessages;
  if (arguments.messages > 0) plan.messages = arguments.messages;
  plan.targets.push_back(ServerToMeasure(arguments.target, root));
  TargetArguments against = arguments.against;
  against.login = arguments.target.login;
  against.store = arguments.target.store;
  if (against.name.empty() && !against.server.empty()) against.name = arguments.target.name;
  if (!against.name.empty()) {
    ResolveTarget(against, root, "--against-server");
    plan.targets.push_back(ServerToMeasure(against, root));
    if (plan.targets[1].name == plan.targets[0].name) plan.targets[1].name = "the other";
  }
  OutputFile json(arguments.json);
  OutputFile html(arguments.html);
  NoteQuickBuild();
  bench::Report report;
  report.about = {{"date", runner::Rfc3339(env::SystemClock().NowNs() / 1'000'000'000)},
                  {"machine", std::to_string(Processors()) + " x " + driver::ProcessorName()},
                  {"again", CommandOf(arguments, plan)}};
  std::vector<std::string> names;
  for (const driver::TargetFile& target : plan.targets) {
    names.push_back(target.name);
    report.about.emplace_back(target.name, driver::VersionOf(target));
  }
  report.figures = bench::FiguresOf(Measure(plan, arguments.target.store), names);
  std::cout << bench::PrintText(report);
  json.Finish(bench::PrintJson(report));
  html.Finish(bench::PrintHtml(report));
  return ExitCode::kAsExpected;
}

}  // namespace

void AddBenchCommand(options::Verb program, RunVerb& chosen) {
  const options::Verb verb =
      program.Add("bench", "Measure the overhead of encryption, or compare two servers");
  auto arguments = std::make_shared<BenchArguments>();
  verb.Take("--target", arguments->target.name,
            "The server to measure: its program, nats-server, nats-streaming-server, reference "
            "(included in atrest) or FILE.json (a target file, which says how to start a server)")
      .Converted(NameWithoutLogin);
  verb.Take("--server", arguments->target.server,
            "Server executable to measure. Without --target, atrest asks it whether it is "
            "nats-server or NATS Streaming");
  verb.Take("--against", arguments->against.name, "A second target to compare with the first")
      .Called("TARGET")
      .Converted(NameWithoutLogin);
  verb.Take("--against-server", arguments->against.server,
            "Server executable for the second target")
      .Called("PROGRAM");
  AddStoreOption(verb, arguments->target.store);
  AddConnectionOptions(verb, arguments->target.login);
  verb.Take("--size", arguments->sizes,
            "Measure with payloads of N bytes instead of the default sizes 128, 1024 and 16384; "
            "may be repeated")
      .OneEach()
      .Within(24, 1'000'000);
  verb.Take("--rounds", arguments->plan.rounds, "Number of times to repeat each measurement")
      .ShowDefault()
      .Within(1, 1'000);
  verb.Take("--message-count", arguments->messages,
            "Number of messages per measurement (default: 100000, or 10000 with an SQL store); "
            "reduced if their payloads would exceed 128 MiB")
      .Within(1, 10'000'000);
  verb.Take("--json-file", arguments->json, "Write the results to FILE as JSON");
  verb.Take("--html", arguments->html, "Write an HTML report with charts to FILE");
  verb.Take("--root", arguments->root,
            "Directory that contains scenarios/ and fixtures/ (default: the enclosing atrest "
            "checkout, or else the installed files)");
  verb.WhenChosen([arguments, &chosen] {
    chosen = [arguments] {
      ResolveTarget(arguments->target, arguments->root);
      return RunBench(*arguments);
    };
  });
}

}  // namespace atrest::cli
