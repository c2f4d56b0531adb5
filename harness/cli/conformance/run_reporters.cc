#include "harness/cli/conformance/run_reporters.h"

#include <sys/ioctl.h>
#include <unistd.h>

#include <algorithm>
#include <cctype>
#include <cstdlib>
#include <iostream>
#include <set>
#include <string_view>
#include <utility>

#include "harness/base/terminal.h"
#include "harness/cli/conformance/target.h"
#include "harness/cli/connection_options.h"
#include "harness/cli/number_values.h"
#include "harness/conformance/execute/calibrate.h"
#include "harness/conformance/execute/targets/registry.h"
#include "harness/conformance/report/console_reporter.h"
#include "harness/conformance/report/github_reporter.h"
#include "harness/conformance/tasks/run/summary.h"
#include "harness/drivers/process/jobs.h"
#include "harness/drivers/stan/attach_server.h"
#include "harness/scenario/sql.h"
#include "reference/base/bytes.h"
#include "reference/base/nearest.h"
#include "reference/env/posix_env.h"

namespace atrest::cli {
namespace {

constexpr int64_t kAnswerMsMax = 3'600'000;
constexpr size_t kColumnsMin = 40;  // of a terminal, to be believed
constexpr size_t kTokenSize = 16;

constexpr char kTargetHelp[] =
    "The server to test: its program, nats-server, nats-streaming-server, reference (included in "
    "atrest), FILE.json (a target file) or stdio:COMMAND (an adapter program for any other "
    "system). `atrest list --targets` shows all choices";

constexpr char kServerHelp[] =
    "Server executable to test. Without --target, atrest asks it whether it is nats-server or NATS "
    "Streaming";

void AddDetailOptions(options::Verb verb, TargetArguments& target) {
  AddStoreOption(verb, target.store);
  verb.Take("--older-server", target.older_server,
            "An older release of the target's server executable, for the upgrade and downgrade "
            "scenarios");
  verb.Take("--fault", target.fault,
            "Switch on a deliberate bug in the reference server (see `atrest list --faults`)");
  verb.Take("--start-hook", target.hooks.start,
            "Shell command that starts the server, for example in a container (see "
            "docs/reference/targets.md)");
  verb.Take("--stop-hook", target.hooks.stop,
            "Shell command that stops the server, in place of SIGTERM");
  verb.Take("--kill-hook", target.hooks.kill,
            "Shell command that kills the server, in place of SIGKILL");
  verb.Take("--dir", target.hooks.directory,
            "Directory for the stores of an attach:HOST:PORT target. Both the server and "
            "atrest must be able to access it");
  verb.Take("--platform", target.platform,
            "CPU architecture of the server, such as amd64, arm64 or unknown, if atrest cannot "
            "detect it. The server's default cipher depends on the architecture")
      .Converted([](const std::string& name) -> Result<std::string> {
        std::string platform = driver::PlatformNamed(name);
        if (platform.empty()) return Status(Code::kInvalid, "no platform is named " + name);
        return platform;
      });
  verb.Flag("--no-recording", target.no_recording,
            "Do not record the target's file system calls, for example to run it under a debugger "
            "or sudo. Short-lived files are then not searched for secrets");
  AddAnswerOption(verb, target.answer_ms);
  AddConnectionOptions(verb, target.login);
  verb.Of("--target").Converted([&target](const std::string& given) -> Result<std::string> {
    return NameKeepingLogin(given, target);
  });
}

// Whoever repeats the command must set a variable for the login, so the hook can refer to that.
std::string HookWithoutSecrets(const TargetArguments& target, const std::string& hook) {
  if (hook.empty()) return hook;
  const auto found = driver::AttachedAccess("localhost", GivenLoginOf(target));
  const client::Access access = found.ok() ? found.value() : client::Access();
  const bool is_token = !access.token.empty();
  driver::Secrets login;
  login.Add(is_token ? access.token : access.user.password);
  return driver::AttachedSecrets(access, target.hooks)
      .Hidden(login.Hidden(hook, is_token ? "${NATS_TOKEN}" : "${NATS_PASSWORD}"));
}

// Whether the environment has NAME, and more than nothing in it.
bool IsSet(const char* name) {
  const char* const value = std::getenv(name);
  return value != nullptr && *value != '\0';
}

std::string ValueOf(const char* name) { return IsSet(name) ? std::getenv(name) : ""; }

std::unique_ptr<report::Reporter> ConsoleFor(const ReportArguments& arguments,
                                             const suite::ScorecardRules& rules) {
  auto console = std::make_unique<report::ConsoleReporter>(std::cout, ConsoleStyleFor(arguments));
  console->set_rules(rules);
  if (ValueOf("GITHUB_ACTIONS") != "true") return console;
  Bytes token(kTokenSize);
  env::SystemEntropy().Fill(token);
  return std::make_unique<report::GithubReporter>(std::cout, ToHex(token), std::move(console));
}

driver::DriverOptions ProgramOptionsOf(const TargetArguments& target, const std::string& root) {
  driver::DriverOptions options;
  options.targets = FindRoot(root) + "/harness/targets";
  options.server = target.server;
  options.hooks = target.hooks;
  return options;
}

// NATS Streaming embeds a nats-server, so a build that does not say what it is could pass for one.
std::string TargetOrFallback(TargetArguments target, const std::string& fallback,
                             const std::string& root) {
  const driver::DriverOptions options = ProgramOptionsOf(target, root);
  const auto detected = driver::TargetOfProgram(options);
  if (!detected.ok() || detected.value() == fallback) return fallback;
  target.name = fallback;
  const bool is_fallback =
      driver::CheckTarget(fallback, options).ok() &&
      !runner::WhyItNeverStarts(OpenTarget(target, FindRoot(root)).make, /*has_tried_plain=*/false);
  return is_fallback ? fallback : detected.value();
}

// A target that cannot take the programs of --server runs beside them. That is so for a program,
// and for the reference if they are other servers.
void SeparatePrograms(const std::string& root, TargetChoice& choice) {
  if (choice.servers.empty() || (choice.names.size() > 1 && choice.servers.size() > 1)) return;
  driver::DriverOptions options = ProgramOptionsOf(choice.common, root);
  const auto is_other = [&](const std::string& server) {
    options.server = server;
    return driver::IsOtherThanReference(options);
  };
  const auto stands_alone = [&](const std::string& name) {
    return name == "reference" || name == "inproc" ? std::ranges::any_of(choice.servers, is_other)
                                                   : driver::IsProgram(name, options);
  };
  if (std::ranges::none_of(choice.names, stands_alone)) return;
  std::vector<std::string> servers;
  for (const std::string& name : choice.names)
    servers.push_back(stands_alone(name) ? "" : choice.servers.front());
  if (std::ranges::all_of(choice.names, stands_alone))
    servers.insert(servers.end(), choice.servers.begin(), choice.servers.end());
  choice.names.resize(servers.size());
  choice.servers = std::move(servers);
}

// What PATTERN, which matches none of IDS, may have been meant to be: an id, or a folder of them.
std::string MeantBy(std::string pattern, const std::vector<std::string>& ids) {
  std::set<std::string> names(ids.begin(), ids.end());
  for (const std::string& id : ids) {
    for (size_t end = id.find('/'); end != std::string::npos; end = id.find('/', end + 1))
      names.insert(id.substr(0, end));
  }
  // The path of a scenario's file.
  constexpr std::string_view kFolder = "scenarios/";
  constexpr std::string_view kEnding = ".json";
  if (const size_t folder = pattern.rfind(kFolder); folder != std::string::npos)
    pattern.erase(0, folder + kFolder.size());
  if (pattern.ends_with(kEnding)) pattern.resize(pattern.size() - kEnding.size());
  while (pattern.ends_with('/')) pattern.pop_back();
  return DidYouMean(pattern, {names.begin(), names.end()});
}

}  // namespace

report::ConsoleStyle ConsoleStyleFor(const ReportArguments& arguments) {
  report::ConsoleStyle style;
  style.each = arguments.each;
  style.has_scorecard = arguments.has_scorecard;
  style.is_terminal = ::isatty(STDOUT_FILENO) == 1 && ValueOf("TERM") != "dumb";
  style.has_colours = terminal::HasColour(STDOUT_FILENO);
  winsize size = {};
  if (style.is_terminal && ::ioctl(STDOUT_FILENO, TIOCGWINSZ, &size) == 0 &&
      size.ws_col >= kColumnsMin) {
    style.width = size.ws_col;
    style.height = size.ws_row;
  }
  return style;
}

RunReporters::RunReporters(const ReportArguments& arguments, const suite::ScorecardRules& rules) {
  if (!arguments.quiet) console_ = reporters_.emplace_back(ConsoleFor(arguments, rules)).get();
  AddFile("junit", arguments.junit);
  AddFile("json", arguments.json);
  AddFile("html", arguments.html);
  AddFile("markdown", arguments.markdown);
  for (const auto& reporter : reporters_) reporter->set_rules(rules);
}

void RunReporters::AddFile(const char* format, const std::string& path) {
  if (path.empty()) return;
  files_.push_back(std::make_unique<OutputFile>(path));
  reporters_.push_back(report::MakeReporter(format, files_.back()->out()));
}

runner::RunEvents RunReporters::Events() {
  return {
      [this](const verdict::RunSummary& summary) {
        for (const auto& reporter : reporters_) reporter->RunStarting(summary);
      },
      [this](const verdict::Verdict& verdict) {
        for (const auto& reporter : reporters_) reporter->ScenarioEnded(verdict);
      },
      [this](const verdict::Progress& progress) {
        for (const auto& reporter : reporters_) reporter->Progressed(progress);
      },
  };
}

// The console comes last, because a report that cannot be written changes the exit code.
void RunReporters::Finish(const verdict::RunSummary& summary) {
  for (const auto& reporter : reporters_) {
    if (reporter.get() != console_) reporter->RunEnded(summary);
  }
  try {
    for (const auto& file : files_) file->Finish();
  } catch (const CommandError& error) {
    verdict::RunSummary failed = summary;
    failed.late_error = error.message;
    if (console_ != nullptr) console_->RunEnded(failed);
    throw;
  }
  if (console_ != nullptr) console_->RunEnded(summary);
}

Result<std::string> NameWithoutLogin(const std::string& given) {
  return driver::WithoutUrlLogin(given);
}

std::string NameKeepingLogin(const std::string& given, TargetArguments& target) {
  std::string name = driver::WithoutUrlLogin(given);
  if (name != given && given.starts_with(driver::kAttachPrefix))
    target.urls[name] = given.substr(driver::kAttachPrefix.size());
  return name;
}

void AddTargetOptions(options::Verb verb, TargetArguments& target) {
  verb.Take("--target", target.name, kTargetHelp);
  verb.Take("--server", target.server, kServerHelp);
  AddDetailOptions(verb, target);
}

void ResolveTarget(TargetArguments& target, const std::string& root,
                   const std::string& server_option) {
  if (!target.name.empty() && driver::IsProgram(target.name, ProgramOptionsOf(target, root))) {
    if (!target.server.empty()) {
      throw CommandError{ExitCode::kUsage, "the target " + target.name + " is a program, so " +
                                               server_option + " cannot name another"};
    }
    target.server = std::exchange(target.name, "");
  }
  if (!target.name.empty()) return;
  if (target.server.empty()) {
    throw CommandError{ExitCode::kUsage,
                       "--target is required, unless --server names a server program"};
  }
  const auto kind = driver::TargetOfProgram(ProgramOptionsOf(target, root));
  if (kind.status().code() == Code::kUnsupported) {
    throw CommandError{ExitCode::kUsage, kind.status().message() +
                                             "; give its kind as the target and the program with " +
                                             server_option + ", or name an adapter with stdio:" +
                                             target.server + " (docs/adapters.md)"};
  }
  target.name = ValueOr(kind);
}

void AddTargetOptions(options::Verb verb, TargetChoice& choice) {
  verb.Take("--target", choice.names,
            std::string(kTargetHelp) + ". Repeat the option to compare several targets")
      .OneEach();
  verb.Take("--server", choice.servers,
            std::string(kServerHelp) + ". Repeat the option to compare several builds")
      .OneEach();
  AddDetailOptions(verb, choice.common);
}

std::vector<TargetArguments> TargetsOf(TargetChoice choice, const std::string& root) {
  SeparatePrograms(root, choice);
  const size_t count = std::max({choice.names.size(), choice.servers.size(), size_t{1}});
  // A single value applies to all.
  const auto value_of = [&](const std::vector<std::string>& values, size_t index) {
    if (values.size() > 1 && values.size() < count) {
      throw CommandError{ExitCode::kUsage,
                         "if both --target and --server are repeated, give one --server for each "
                         "--target"};
    }
    return values.empty() ? "" : values[std::min(index, values.size() - 1)];
  };
  std::vector<TargetArguments> targets(count, choice.common);
  for (size_t i = 0; i < count; ++i) {
    targets[i].name = value_of(choice.names, i);
    targets[i].server = value_of(choice.servers, i);
    if (targets[i].name.empty() && !targets[i].server.empty() && !choice.fallback.empty())
      targets[i].name = TargetOrFallback(targets[i], choice.fallback, root);
    ResolveTarget(targets[i], root);
  }
  return targets;
}

bool SayUnmatched(const std::vector<std::string>& patterns, const std::vector<std::string>& ids,
                  const std::function<std::vector<std::string>()>& all) {
  std::vector<std::string> unmatched;
  for (const std::string& pattern : patterns) {
    const auto matches = [&](const std::string& id) { return suite::MatchesPattern(pattern, id); };
    if (std::ranges::none_of(ids, matches)) unmatched.push_back(pattern);
  }
  if (unmatched.empty()) return true;
  if (unmatched.size() < patterns.size())
    throw CommandError{ExitCode::kUsage, "no scenario matches " + unmatched.front() +
                                             MeantBy(unmatched.front(), all())};
  const std::vector<std::string> known = all();
  for (const std::string& pattern : unmatched)
    std::cerr << "atrest: no scenario matches " << pattern << MeantBy(pattern, known) << '\n';
  return false;
}

std::string DetailsOf(const TargetArguments& target) {
  std::string details;
  const auto add = [&](const char* option, const std::string& value) {
    if (!value.empty()) details += std::string(" ") + option + " " + runner::Quoted(value);
  };
  add("--server", target.server);
  add("--backend", target.store);
  add("--older-server", target.older_server);
  add("--fault", target.fault);
  add("--platform", target.platform);
  add("--start-hook", HookWithoutSecrets(target, target.hooks.start));
  add("--stop-hook", HookWithoutSecrets(target, target.hooks.stop));
  add("--kill-hook", HookWithoutSecrets(target, target.hooks.kill));
  add("--dir", target.hooks.directory);
  add("--creds", target.login.credentials);
  add("--tls-ca", target.login.trusted);
  add("--tls-cert", target.login.certificate);
  add("--tls-key", target.login.private_key);
  if (target.login.is_tls_first) details += " --tls-first";
  if (target.answer_ms != driver::DriverOptions().answer_ms)
    add("--answer-ms", std::to_string(target.answer_ms));
  if (target.no_recording) details += " --no-recording";
  return details;
}

void AddStoreOption(options::Verb verb, std::string& store) {
  verb.Take("--backend", store,
            "Where NATS Streaming keeps messages: file (the default), or an SQL store on postgres "
            "or mysql. atrest starts a private database (see docs/sql.md)")
      .Called("NAME")
      .Converted([](std::string name) -> Result<std::string> {
        for (char& c : name) c = static_cast<char>(std::tolower(static_cast<unsigned char>(c)));
        if (name == "file") return std::string();
        if (name == "postgres" || name == "postgresql") return std::string(scenario::kPostgres);
        if (name == "mysql" || name == "mariadb") return std::string(scenario::kMysql);
        return Status(Code::kInvalid, "the stores are file, postgres and mysql, not " + name);
      });
}

void AddAnswerOption(options::Verb verb, int64_t& answer_ms) {
  verb.Take("--answer-ms", answer_ms,
            "Timeout for each reply from an adapter or a server; a server's first start may take "
            "twice as long. `atrest run` extends it if the target is slow to start or stop")
      .Called(kMilliseconds)
      .ShowDefault()
      .Within(1, kAnswerMsMax);
}

void AddServerJobsOption(options::Verb verb, uint64_t& jobs) {
  verb.Take("--jobs", jobs,
            "Run at most this many pieces of work at once. By default, one more begins whenever a "
            "core is idle, up to 12 for each core. A target file, an attached server and a server "
            "that cannot run twice at once get one")
      .Within(1, runner::kJobsMax);
}

void AddAttemptsOption(options::Verb verb, uint64_t& attempts, const std::string& what) {
  verb.Take("--attempts", attempts,
            "For intermittent failures: run each " + what + " up to N times, until it fails")
      .ShowDefault()
      .Within(1, scenario::kAttemptsMax);
}

void AddReportOptions(options::Verb verb, ReportArguments& reports) {
  verb.Take("--junit", reports.junit, "Write a JUnit XML report to FILE");
  verb.Take("--json-file", reports.json, "Write a JSON report to FILE");
  verb.Take("--html", reports.html, "Write a self-contained HTML report to FILE");
  verb.Take("--markdown", reports.markdown, "Write a Markdown summary for a CI job to FILE");
  verb.Flag("--verbose", reports.each,
            "Print one line per scenario, and the rule that decided each failure");
  verb.Flag("--quiet", reports.quiet, "Print only errors");
}

void AddStrictOption(options::Verb verb, bool& is_strict) {
  verb.Flag("--strict", is_strict,
            "Count harmless differences from the NATS servers too, to demand an exact imitation");
}

void RequireTarget(const std::string& name, const driver::DriverOptions& options,
                   const client::LoginSettings& login, bool must_start) {
  const auto start = must_start ? driver::FirstStart::kRequired : driver::FirstStart::kLeftToCaller;
  const Status known = driver::CheckTarget(name, options, login, start);
  if (known.ok()) return;
  throw CommandError{known.is_io_error() ? ExitCode::kUndecided : ExitCode::kUsage,
                     known.message()};
}

client::LoginSettings GivenLoginOf(const TargetArguments& target) {
  client::LoginSettings login = target.login;
  if (target.urls.contains(target.name)) login.url = target.urls.at(target.name);
  return login;
}

}  // namespace atrest::cli
