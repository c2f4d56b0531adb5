#include <filesystem>
#include <iostream>
#include <memory>

#include "harness/base/printable.h"
#include "harness/base/shell_word.h"
#include "harness/cli/command.h"
#include "harness/cli/tools/new_store.h"
#include "harness/cli/tools/private_output.h"
#include "harness/cli/tools/recovered_source.h"
#include "harness/cli/tools/sql/input.h"
#include "harness/tools/backup/backup.h"

namespace atrest::cli {
namespace {

using verdict::ExitCode;

constexpr char kBackupFooter[] =
    "Examples:\n"
    "  atrest backup /data/nats --key-file nats.key --out backup\n"
    "  atrest backup node-a node-b node-c --key-file nats.key --out backup\n"
    "  atrest backup /data/nats --stream ORDERS --sequence 17 --drop --out backup\n"
    "\n"
    "The input is never modified. Stop the server first. Like every backup of\n"
    "NATS, the output is not encrypted.\n"
    "\n"
    "A selection needs either --drop or --keep.\n"
    "\n"
    "Each stream gets the folder OUT/STREAM, or OUT/ACCOUNT/STREAM if the streams\n"
    "belong to several accounts.\n"
    "\n"
    "Exit codes:\n"
    "  0   Everything was recovered, written and read back.\n"
    "  1   Something was lost or needs checking; see LOST and CHECK in the report.\n"
    "  3   Nothing could be recovered, and nothing was written.\n"
    "  64  The input is not a store, or the output directory cannot be used.\n"
    "  70  Writing the backup failed.";

struct BackupArguments {
  SourceArguments source;
  std::string out;
  bool json = false;
};

void AddBackupAdvice(const std::vector<rescue::RecoveredStream>& streams, const std::string& out,
                     rescue::Report& report) {
  report.notes.emplace_back("The backup is not encrypted. Protect it like the key of the store.");
  std::error_code ignored;
  const std::string leftover = WithoutLink(out) + ".unfinished";
  if (std::filesystem::exists(leftover, ignored)) {
    report.notes.push_back(
        "Another run has left " + leftover +
        ", which may contain decrypted messages. Remove it if that run has ended.");
  }
  const std::string folder = backup::FoldersFor(streams).front();
  const bool has_accounts = folder != streams.front().name + "/";
  report.next.push_back(
      "Restore it with `atrest restore " + report::ShellWord(out) +
      (has_accounts ? " --account " + report::ShellWord(streams.front().account) : "") +
      " --to URL`" + (has_accounts ? ", once for each account" : "") +
      ", or one stream with `nats stream restore " + report::ShellWord(out + "/" + folder) + "`.");
}

ExitCode BackUpStores(const BackupArguments& arguments) {
  RefuseDataSourceAsOutput(arguments.out);
  for (const std::string& directory : arguments.source.directories)
    RefuseOutWithin(arguments.out, StoreAccess(directory));
  RecoveredSource source(arguments.source);
  env::PosixFileSystem files;
  PrivateOutput guard;
  const auto out = ValueOr(rescue::OutFolder::Make(files, WithoutLink(arguments.out)));
  guard.NameOnInterrupt(out->path());
  source.Recover();
  rescue::Report& report = source.report();
  if (report.has_any()) {
    Status written =
        backup::WriteBackup(source.streams(), source.workers(), source.question(), *out);
    if (written.ok()) written = out->Finish();
    if (!written.ok()) {
      throw CommandError{
          ExitCode::kHarnessFailed,
          "the backup could not be written and was removed: " + written.message() +
              ". The input is unchanged. " +
              (written.code() == Code::kCorrupt ? "Make sure that no server uses it"
                                                : "Free some disk space or choose another --out") +
              ", then try again"};
    }
    AddBackupAdvice(source.streams(), arguments.out, report);
  }
  std::cout << (arguments.json
                    ? backup::BackupReportJson(report, source.streams(), arguments.out)
                    : report::Printable(backup::BackupReportText(report, arguments.out), true));
  if (!report.has_any()) return ExitCode::kNothingRun;
  return report.is_all() ? ExitCode::kAsExpected : ExitCode::kConformanceFailed;
}

}  // namespace

void AddBackupCommand(options::Verb program, RunVerb& chosen) {
  const options::Verb verb =
      program.Add("backup", "Write a JetStream backup from a store, without a server");
  auto arguments = std::make_shared<BackupArguments>();
  verb.Take("--out", arguments->out, "Output directory, which must not exist yet").Required();
  AddSourceOptions(verb, arguments->source);
  verb.Flag("--json", arguments->json, "Print the report as JSON");
  verb.Footer(kBackupFooter);
  verb.WhenChosen(
      [arguments, &chosen] { chosen = [arguments] { return BackUpStores(*arguments); }; });
}

}  // namespace atrest::cli
