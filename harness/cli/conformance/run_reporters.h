// What the verbs that judge a target share: naming the target, and the reporters of a run.
// Errors: CommandError (command.h).
// Threads: one.
#pragma once

#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <string>
#include <vector>

#include "harness/cli/command.h"
#include "harness/cli/output_file.h"
#include "harness/conformance/report/console_reporter.h"
#include "harness/conformance/report/reporter.h"
#include "harness/conformance/tasks/run/run.h"
#include "harness/drivers/client/login_settings.h"
#include "harness/drivers/server/driver.h"

namespace atrest::cli {

// Where reports go; "" for none.
struct ReportArguments {
  std::string junit;
  std::string json;
  std::string html;
  std::string markdown;
  bool quiet = false;
  bool each = false;          // a line for each scenario
  bool has_scorecard = true;  // false if one scorecard for several targets follows
};

report::ConsoleStyle ConsoleStyleFor(const ReportArguments& arguments);

// The console and the files asked for, all fed the same events.
class RunReporters {
 public:
  explicit RunReporters(const ReportArguments& arguments, const suite::ScorecardRules& rules = {});
  runner::RunEvents Events();
  void Finish(const verdict::RunSummary& summary);

 private:
  void AddFile(const char* format, const std::string& path);

  std::vector<std::unique_ptr<OutputFile>> files_;
  std::vector<std::unique_ptr<report::Reporter>> reporters_;
  report::Reporter* console_ = nullptr;  // One of them, unless the run is quiet.
};

// Whether any of PATTERNS, if there are any, matches one of IDS; says so if none does. Throws
// CommandError for one that does not where another does. ALL gives the ids that may have been
// meant; it is asked only then.
bool SayUnmatched(const std::vector<std::string>& patterns, const std::vector<std::string>& ids,
                  const std::function<std::vector<std::string>()>& all);

// What is judged.
struct TargetArguments {
  std::string name;
  std::string server;        // the program to be run instead of the target's own; "" for that
  std::string older_server;  // for starts that ask for an older one; "" where there is none
  std::string fault;         // that the target is to have; "" for none
  std::string platform;      // that it runs on; "" for what it shows itself
  std::string store;         // "postgres" or "mysql"; "" for its file store
  bool no_recording = false;
  driver::DriverOptions::Hooks hooks;
  int64_t answer_ms = driver::DriverOptions().answer_ms;
  client::LoginSettings login;
  // A name never contains a login. This maps it to the URL as it was given.
  std::map<std::string, std::string> urls;
};
// Converts the value of an option that names a target which atrest itself starts.
Result<std::string> NameWithoutLogin(const std::string& given);
// The same for any target. A login in its URL goes to `target.urls`.
std::string NameKeepingLogin(const std::string& given, TargetArguments& target);
// The command must call ResolveTarget, because --server can stand for --target.
void AddTargetOptions(options::Verb verb, TargetArguments& target);
// If a server program is given alone or as the target, asks it which kind of target it is. ROOT is
// as it was given. An error advises SERVER_OPTION, by which the command takes this program.
void ResolveTarget(TargetArguments& target, const std::string& root,
                   const std::string& server_option = "--server");

// The options of a verb that tests several targets, or several builds of one.
struct TargetChoice {
  std::vector<std::string> names;
  std::vector<std::string> servers;
  TargetArguments common;
  std::string fallback;  // The target of a server program that does not say what it is.
};
void AddTargetOptions(options::Verb verb, TargetChoice& choice);
// The result is resolved, and never empty.
std::vector<TargetArguments> TargetsOf(TargetChoice choice, const std::string& root);
// Its login, with the one that its URL has had.
client::LoginSettings GivenLoginOf(const TargetArguments& target);
// The options that name the details of TARGET again, as a shell takes them: " --server 'A B'".
std::string DetailsOf(const TargetArguments& target);
// Sets `store` as in TargetArguments.
void AddStoreOption(options::Verb verb, std::string& store);
void AddAnswerOption(options::Verb verb, int64_t& answer_ms);
void AddServerJobsOption(options::Verb verb, uint64_t& jobs);
void AddAttemptsOption(options::Verb verb, uint64_t& attempts, const std::string& what);
void AddReportOptions(options::Verb verb, ReportArguments& reports);
void AddStrictOption(options::Verb verb, bool& is_strict);
// Throws CommandError for a target that nobody knows, or whose program cannot be run. With
// MUST_START, it also does so for a JetStream server that does not start.
void RequireTarget(const std::string& name, const driver::DriverOptions& options,
                   const client::LoginSettings& login = {}, bool must_start = true);

}  // namespace atrest::cli
