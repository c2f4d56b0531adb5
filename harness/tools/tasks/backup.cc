#include "harness/tools/tasks/backup.h"

#include <filesystem>

#include "harness/base/shell_word.h"
#include "harness/tools/backup/backup.h"
#include "harness/tools/rescue/lost_and_found.h"
#include "harness/tools/source/sql/input.h"
#include "harness/tools/tasks/store_in_use.h"
#include "reference/base/assign.h"
#include "reference/env/posix_env.h"

namespace atrest::tasks {
namespace {

// OUT is the path that the user gave, and TARGET is the same without a link.
void AddBackupAdvice(const std::vector<rescue::RecoveredStream>& streams, const std::string& out,
                     const std::string& target, rescue::Report& report) {
  report.notes.emplace_back("The backup is not encrypted. Protect it like the key of the store.");
  std::error_code ignored;
  const std::string leftover = target + rescue::OutFolder::kUnfinished;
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

Ending BackupNotWritten(const Status& failure) {
  return Failed("the backup could not be written and was removed: " + failure.message() +
                ". The input is unchanged. " +
                (failure.code() == Code::kCorrupt
                     ? "Make sure that no server uses it"
                     : "Free some disk space or choose another --out") +
                ", then try again");
}

}  // namespace

Ending BackUp(const StreamChoice& choice, const NewStore& output, const Console& console) {
  ATREST_TRY(source::CheckIsNoDataSource(output.path));
  for (const std::string& path : choice.source.paths) ATREST_TRY(CheckIsOutside(output.path, path));
  RecoveredSource source(choice);
  ATREST_TRY(source.Open());
  source.CheckLimits();
  env::PosixFileSystem files;
  ATREST_ASSIGN(const std::string target, WithoutLink(output.path));
  ATREST_ASSIGN(const auto out, rescue::OutFolder::Make(files, target));
  console.on_output(out->path());
  if (Ending recovered = source.Recover(); !recovered.is_complete()) return recovered;
  rescue::Report& report = source.report();
  if (report.has_any()) {
    Status written =
        backup::WriteBackup(source.streams(), source.workers(), source.question(), *out);
    if (written.ok()) written = out->Finish();
    if (!written.ok()) return BackupNotWritten(written);
    rescue::LostAndFound lost(files, rescue::LostAndFoundBeside(files, target), source.selection());
    console.on_output(lost.unfinished_path());
    lost.Finish(source.SaveSetAside(lost), report);
    AddBackupAdvice(source.streams(), output.path, target, report);
    AddUseOfSource(choice.source, report.judgement.carried_over);
  }
  if (output.has_json_report) {
    console.out << backup::BackupReportJson(report, source.streams(), output.path);
  } else {
    console.Print(backup::BackupReportText(report, output.path, output.is_verbose));
  }
  return ConclusionOf(report);
}

}  // namespace atrest::tasks
