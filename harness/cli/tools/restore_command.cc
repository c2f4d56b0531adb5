#include <unistd.h>

#include <algorithm>
#include <cstdio>
#include <cstdlib>
#include <iostream>
#include <memory>
#include <set>

#include "harness/base/printable.h"
#include "harness/base/text.h"
#include "harness/base/threads.h"
#include "harness/cli/command.h"
#include "harness/cli/tools/login_options.h"
#include "harness/cli/tools/private_output.h"
#include "harness/cli/tools/run_task.h"
#include "harness/cli/tools/source_options.h"
#include "harness/cli/tools/target_encryption.h"
#include "harness/stores/live/view.h"
#include "harness/tools/rescue/lost_and_found.h"
#include "harness/tools/restore/restore_report.h"
#include "harness/tools/tasks/new_store.h"
#include "reference/env/posix_env.h"

namespace atrest::cli {
namespace {

constexpr char kRestoreUsage[] =
    "Examples:\n"
    "  atrest restore backup --to nats://localhost:4222\n"
    "  atrest restore backup --context production\n"
    "  atrest restore store --key-file old.key --to nats://n1 --target-config n1.conf\n"
    "  atrest restore node-a node-b node-c --account A --to nats://n1 --creds a.creds\n"
    "  atrest restore backup/ORDERS --to nats://n1 --as OLD --set subjects='old.>'\n"
    "\n"
    "The source is never modified. If it is a store, stop its server first.\n"
    "\n"
    "A selection needs either --drop or --only.\n"
    "\n"
    "All streams are restored into the account that you log in to.\n"
    "A stream that the server already has is never changed, only compared with the\n"
    "source, so you can run an interrupted command again.\n"
    "\n";

constexpr char kRestoreAgain[] =
    "The source is unchanged, and the streams that were sent are kept. Even a server with a key "
    "may hold them in plaintext until the restore is finished. Run the same command again to go on";

struct RestoreArguments {
  SourceArguments source;
  LoginArguments login;
  TargetEncryption target;
  std::optional<std::string> name;
  int replicas = 0;
  std::vector<std::string> settings;
  uint32_t patience_s = 60;
  bool json = false;
  bool is_verbose = false;
  std::string lost_and_found;
};

class RestoreProgress : public restore::RestoreWatcher {
 public:
  void ShowStreams(size_t done, size_t all, const std::string& what) override {
    streams_.Show(done, all, what.c_str());
  }

  void ShowBlocks(size_t done, size_t all, const std::string& what, uint64_t bytes) override {
    blocks_.Show(done, all, report::Printable(what).c_str(), bytes);
  }

  void ShowWaiting(const std::string& line) override {
    if (!is_terminal_ || (line.empty() && !is_waiting_)) return;
    is_waiting_ = !line.empty();
    std::fprintf(stderr, "\r%.79s\x1b[K", report::Printable(line).c_str());
  }

  void Say(const std::string& line) override {
    std::fprintf(stderr, "%s%s\n", is_terminal_ ? "\r\x1b[K" : "", report::Printable(line).c_str());
  }

 private:
  const bool is_terminal_ = ::isatty(STDERR_FILENO) == 1;
  ProgressLine streams_;
  ProgressLine blocks_;
  bool is_waiting_ = false;
};

// Returns "" if the user has no home directory.
std::string StateDirectory() {
  const char* const state = std::getenv("XDG_STATE_HOME");
  if (state != nullptr && *state == '/') return std::string(state) + "/atrest";
  const char* const home = std::getenv("HOME");
  return home != nullptr && *home == '/' ? std::string(home) + "/.local/state/atrest" : "";
}

restore::RestoreOptions RestoreOptionsFrom(const RestoreArguments& arguments) {
  restore::RestoreOptions options;
  options.patience = std::chrono::seconds(arguments.patience_s);
  if (arguments.name) Must(restore::CheckStreamName(*arguments.name).WithPrefix("--as: "));
  options.changes = {arguments.name.value_or(""), arguments.replicas,
                     ValueOr(restore::ParseSettings(arguments.settings))};
  options.journal_directory = StateDirectory();
  options.server = AddressFrom(arguments.login);
  return options;
}

// A login belongs to one account, and a name fits one stream.
void RefuseAmbiguousSource(const RestoreArguments& arguments,
                           const tasks::RecoveredSource& source) {
  const std::vector<rescue::RecoveredStream>& streams = source.streams();
  const std::set<std::string> accounts = source.ShownAccounts();
  if (accounts.size() > 1) {
    throw CommandError{ExitCode::kUsage,
                       "the source has streams of several accounts (" + Join(accounts) +
                           "). Run the command once for each, with --account NAME and the login "
                           "of the account that is to get its streams"};
  }
  if (arguments.name && streams.size() > 1) {
    throw CommandError{ExitCode::kUsage, "--as names one stream, but the source has " +
                                             std::to_string(streams.size()) +
                                             "; choose one with --stream"};
  }
}

// Returns the key for the lost-and-found folder, if that has to be encrypted.
std::optional<stores::NamedKey> CheckTarget(const RestoreArguments& arguments,
                                            const rescue::Report& source) {
  const auto decrypts = [](const rescue::KeyUse& key) { return key.opened > 0; };
  if (std::ranges::none_of(source.keys, decrypts)) return {};
  std::optional<stores::NamedKey> key = arguments.target.CheckForEncryptedSource();
  if (!key && !arguments.target.may_decrypt && !arguments.lost_and_found.empty()) {
    throw CommandError{ExitCode::kUsage,
                       "--lost-and-found is encrypted with the target's key, which is not "
                       "available here; set the variable that --target-config takes it from"};
  }
  return key;
}

// This command has no output directory beside which it could leave messages unasked.
void SaveSetAside(const std::string& directory, const std::optional<stores::NamedKey>& key,
                  tasks::RecoveredSource& source, PrivateOutput& guard) {
  if (source.report().records().value_or(rescue::RecordAccount()).set_aside == 0) return;
  if (directory.empty()) {
    source.report().next.emplace_back(
        "Only the source has the messages that were set aside. Keep it, or run the command again "
        "with --lost-and-found DIR.");
    return;
  }
  env::PosixFileSystem files;
  rescue::LostAndFound lost(files, directory, source.selection());
  lost.EncryptWith(key ? &*key : nullptr);
  guard.NameOnInterrupt(lost.unfinished_path());
  lost.Finish(source.SaveSetAside(lost), source.report());
}

ExitCode RestoreStreams(const RestoreArguments& arguments) {
  const restore::RestoreOptions options = RestoreOptionsFrom(arguments);
  ProgressLine line;
  tasks::StreamChoice choice = arguments.source.Read();
  PrepareReading(choice.source, line);
  tasks::RecoveredSource source(choice);
  Must(source.Open());
  for (const std::string& path : choice.source.paths) {
    if (!arguments.lost_and_found.empty())
      Must(tasks::CheckIsOutside(arguments.lost_and_found, path));
  }
  PrivateOutput guard;
  guard.SayOnInterrupt(std::string(kRestoreAgain) + ".");
  env::SystemClock clock;
  RestoreProgress progress;
  restore::Restorer restorer(options, clock, {Processors(), ParallelFor}, progress);
  const auto exit_code = [](const Status& failure) {
    return moving::IsPassing(failure) ? ExitCode::kHarnessFailed : ExitCode::kUsage;
  };
  const Status connected = restorer.Connect();
  Must(connected, exit_code(connected));
  const ReportForm form = FormOf(arguments.json);
  if (const tasks::Ending ending = source.Recover(); !ending.is_complete())
    return Finish(ending, form);
  RefuseAmbiguousSource(arguments, source);
  SaveSetAside(arguments.lost_and_found, CheckTarget(arguments, source.report()), source, guard);
  restore::RestoreReport report{options.server.Shown(), source.report()};
  const Status restored = restorer.Run(source.streams(), report.streams);
  report.error = restored.message();
  if (arguments.json) {
    std::cout << restore::RestoreReportJson(report);
  } else {
    StandardConsole().Print(restore::RestoreReportText(report, arguments.is_verbose));
  }
  std::cout.flush();
  if (!restored.ok()) throw CommandError{exit_code(restored), report.error + ". " + kRestoreAgain};
  return Finish(report.conclusion(), form);
}

}  // namespace

void AddRestoreCommand(options::Verb program, RunVerb& chosen) {
  const options::Verb verb =
      program.Add("restore", "Put a JetStream store or backup into a running server or cluster");
  auto arguments = std::make_shared<RestoreArguments>();
  AddLoginOptions(verb, arguments->login);
  AddTargetEncryptionOptions(verb, arguments->target);
  verb.Take("--replicas", arguments->replicas,
            "Number of replicas of each stream and its consumers. By default, a cluster gets as "
            "many as the source has, and a single server gets one")
      .Within(1, 5);
  verb.Take("--as", arguments->name, "Restore one stream under this name");
  verb.Take("--set", arguments->settings,
            "Change a setting of each stream, such as max_age=0, subjects='old.>' or "
            "placement=null. VALUE is JSON or plain text. To change a setting of each consumer, "
            "write consumers.NAME=VALUE. May be repeated")
      .Called("NAME=VALUE")
      .OneEach();
  AddSourceOptions(verb, arguments->source);
  verb.Take(
          "--wait", arguments->patience_s,
          "Seconds to wait for a server that has gone away, or for replicas that make no progress")
      .ShowDefault();
  verb.Take("--lost-and-found", arguments->lost_and_found,
            "A new directory for the messages that no stream can hold beside the others, such as "
            "those of an earlier stream of the same name. By default, they stay only in the source")
      .Called("DIR");
  verb.Flag("--verbose", arguments->is_verbose,
            "List every stream and consumer, and not only those with findings");
  verb.Flag("--json", arguments->json, "Print the report as JSON");
  verb.Footer(std::string(kRestoreUsage) + kLoginHelp);
  verb.WhenChosen(
      [arguments, &chosen] { chosen = [arguments] { return RestoreStreams(*arguments); }; });
}

}  // namespace atrest::cli
