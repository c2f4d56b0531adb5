#include "harness/cli/tools/sql/copy.h"

#include <algorithm>
#include <filesystem>
#include <iostream>
#include <map>
#include <optional>
#include <utility>

#include "harness/base/printable.h"
#include "harness/base/shell_word.h"
#include "harness/cli/key_options.h"
#include "harness/cli/tools/new_store.h"
#include "harness/cli/tools/private_output.h"
#include "harness/cli/tools/server_words.h"
#include "harness/cli/tools/stan/analysis.h"
#include "harness/stores/formats/store_formats.h"
#include "harness/stores/sql/channels.h"
#include "harness/stores/sql/dump_rows.h"
#include "harness/stores/sql/schema.h"
#include "harness/stores/stan/store.h"
#include "harness/tools/analysis/report.h"
#include "harness/tools/analysis/sql/judge_copy.h"
#include "harness/tools/common/dry_run/sql/planned_server.h"
#include "harness/tools/common/new_key.h"
#include "harness/tools/common/opener.h"
#include "harness/tools/rescue/sql/store_copy.h"
#include "harness/tools/reseal/reseal_report.h"

namespace atrest::cli {
namespace {

using rescue::sql::Copied;
using rescue::sql::CopyRequest;
using stores::sql::Dialect;
using verdict::ExitCode;

// A dump under its temporary name, which is removed unless it has been given its final one.
class PartialDump : public exporting::Output {
 public:
  PartialDump(env::FileSystem& files, const std::string& out)
      : files_(files), path_(out + exporting::kPartial) {
    Must(exporting::CheckIsFree(files, out));
    file_ = ValueOr(files.Open(path_, env::FileSystem::Mode::kCreateExclusive));
  }
  ~PartialDump() override { (void)files_.Remove(path_); }
  PartialDump(const PartialDump&) = delete;
  PartialDump& operator=(const PartialDump&) = delete;

  const std::string& path() const { return path_; }

  Status Write(std::string_view bytes) override {
    constexpr size_t kBufferBytes = 1 << 20;
    buffer_ += bytes;
    return buffer_.size() < kBufferBytes ? Status() : Flush();
  }
  Status Finish() override {
    ATREST_TRY(Flush());
    return file_->Sync();
  }

 private:
  Status Flush() { return file_->Append(AsBytes(std::exchange(buffer_, {}))); }

  env::FileSystem& files_;
  const std::string path_;
  std::unique_ptr<env::File> file_;
  std::string buffer_;
};

struct WrittenCopy {
  Copied copied;
  analysis::Analysis analysis;
  std::string start;    // The options with which a server opens it, apart from those of encryption.
  std::string install;  // What to do with it first.
};

// Returns nothing for a file store.
std::optional<Dialect> DialectToWrite(const SqlInput& input, const SqlCopyCommand& command) {
  const std::string& format = command.output.format;
  std::error_code error;
  const bool is_folder =
      command.out.ends_with('/') || std::filesystem::is_directory(command.out, error);
  if (format == "files" || (format.empty() && is_folder)) return std::nullopt;
  if (is_folder || command.out.ends_with(".gz") || command.out.ends_with(".dump")) {
    throw CommandError{
        ExitCode::kUsage,
        "the new dump is an uncompressed SQL script; give --out a name like new.sql"};
  }
  if (format.empty()) return input.rows->tables().dialect;
  return format == "mysql" ? Dialect::kMysql : Dialect::kPostgres;
}

stores::sql::Tables ShapeToWrite(const stores::sql::Tables& source, Dialect dialect, bool widens) {
  stores::sql::Tables like{dialect};
  if (source.dialect == dialect) {
    like.schema = source.schema;
    like.shapes = source.shapes;
  }
  if (!widens) return like;
  for (stores::sql::TableShape& shape : like.shapes) {
    shape.blob_bytes_max = stores::sql::kMysqlLongBlobBytes;
    shape.text_characters_max = stores::sql::CapacityOf("text");
  }
  return like;
}

Copied CopyOrEnd(const SqlInput& input, CopyRequest request, rescue::sql::StoreWriter& writer) {
  ProgressLine line;
  request.workers = RowProgress(line);
  env::SystemEntropy entropy;
  auto copied = rescue::sql::CopyStore(*input.rows, request, entropy, writer);
  if (copied.status().code() == Code::kInvalid) Must(copied.status());
  MustBeWritten(copied.status());
  return std::move(copied).value();
}

std::vector<keys::GivenKey> KeysOfCopy(const CopyRequest& request) {
  if (!request.new_key) return {};
  return {{request.new_key->key, "--key-file KEY_FILE"}};
}

stores::NamedKeys NamedKeysOfCopy(const CopyRequest& request) {
  return request.new_key ? stores::NamedKeys{*request.new_key} : stores::NamedKeys();
}

// Returns an empty function if no options were given.
forecast::LimitsByChannel PlannedLimits(const SqlCopyCommand& command) {
  if (command.server_options.empty()) return {};
  return ValueOr(forecast::SqlServerOf(StartedHere(command.server_options))).limits;
}

WrittenCopy WriteDump(const SqlInput& input, const SqlCopyCommand& command,
                      const CopyRequest& request, Dialect dialect) {
  env::PosixFileSystem files;
  PrivateOutput guard;
  PartialDump dump(files, command.out);
  guard.NameOnInterrupt(dump.path());
  const stores::sql::Tables like =
      ShapeToWrite(input.rows->tables(), dialect, command.output.widens);
  WrittenCopy written;
  written.copied = CopyOrEnd(input, request, *ValueOr(rescue::sql::MakeDumpWriter(like, dump)));
  MustBeWritten(dump.Finish());
  auto rows = stores::sql::OpenDump(files, dump.path());
  MustBeWritten(rows.status());
  const SqlInput copy{command.out, std::move(rows).value()};
  ProgressLine line;
  const auto store = OpenStoreOf(copy, {files, NamedKeysOfCopy(request), RowProgress(line)});
  MustBeWritten(store.ok() ? VerifyCopy(*store.value(), written.copied) : store.status());
  written.analysis =
      AnalyzeSql(copy, {.keys = KeysOfCopy(request), .limits = PlannedLimits(command)});
  MustBeWritten(exporting::TakeName(files, command.out));
  const bool is_mysql = dialect == Dialect::kMysql;
  written.start = std::string("-store SQL -sql_driver ") + (is_mysql ? "mysql" : "postgres");
  written.install = std::string("Load the dump into a new, empty database with `") +
                    (is_mysql ? "mysql DATABASE < " : "psql -d DATABASE -f ") +
                    report::ShellWord(command.out) + "`.";
  return written;
}

WrittenCopy WriteFileStore(const SqlInput& input, const SqlCopyCommand& command,
                           const CopyRequest& request) {
  env::PosixFileSystem files;
  PrivateOutput guard;
  const auto out = ValueOr(rescue::OutFolder::Make(files, WithoutLink(command.out)));
  guard.NameOnInterrupt(out->path());
  WrittenCopy written;
  written.copied = CopyOrEnd(input, request, *rescue::sql::MakeFileStoreWriter(*out));
  ProgressLine line;
  const stores::Workers workers = AllProcessors(line);
  const auto store = stores::OpenStore({out->path(), &stores::kStanFileFormat},
                                       {files, NamedKeysOfCopy(request), workers});
  MustBeWritten(store.ok() ? VerifyCopy(*store.value(), written.copied) : store.status());
  written.analysis = AnalyzeStanStore(
      files, StanRequestFor(out->path(), KeysOfCopy(request), stores::Checksum::kIeee, workers));
  MustBeWritten(out->Finish());
  written.start = "-store file -dir " + report::ShellWord(command.out);
  written.install = "Make the server's user the owner of the new store.";
  return written;
}

WrittenCopy WriteSqlCopy(const SqlInput& input, const SqlCopyCommand& command,
                         const CopyRequest& request) {
  if (!input.is_live()) RefuseOutWithin(command.out, StoreAccess(input.name));
  const std::optional<Dialect> dialect = DialectToWrite(input, command);
  WrittenCopy written = dialect ? WriteDump(input, command, request, *dialect)
                                : WriteFileStore(input, command, request);
  if (const auto doubt = DoubtAboutNewKey(command.new_key_file))
    written.copied.to_check.push_back(*doubt);
  written.start += " -cid " + report::ShellWord(written.copied.cluster_id);
  return written;
}

std::string NextStep(const WrittenCopy& written, const CopyRequest& request) {
  return written.install + " Start the server with " + written.start +
         (request.new_key ? " -encrypt and " + request.new_key->name : "") +
         ". The original store is unchanged; delete it once the server works with the copy.";
}

bool HasFinding(const analysis::Analysis& found, const char* id) {
  return std::ranges::find(found.findings, id, &analysis::Finding::id) != found.findings.end();
}

std::vector<std::string> SqlCopyNotes(const SqlInput& input) {
  std::vector<std::string> notes;
  if (input.is_live()) {
    notes.emplace_back(
        "The database was read in one snapshot. What a running server has stored since is not "
        "in the copy.");
  }
  const auto server = stores::sql::ServerInfoOf(input.rows->tables());
  if (server && !server->node_id.empty()) {
    notes.emplace_back(
        "The node's Raft directory is not part of the copy. If the key changes, run `atrest "
        "reseal` on that directory too.");
  }
  return notes;
}

stores::NamedKey NewKeyIn(const std::string& file) {
  const keys::GivenKey given = KeyToSealWith(file);
  RefuseBlankKey(given);
  stores::NamedKey key = rescue::AsTyped(exporting::AllReadings({given}));
  key.name = "the new key " + key.name.substr(key.name.find('('));
  return key;
}

// Finds out which keys, in which of their forms, decrypt any message.
class KeyCounter : public stores::MessageVisitor {
 public:
  Status See(const stores::FoundMessage& found) override {
    if (found.opened_by != nullptr) ++counts[found.opened_by->name];
    return Status();
  }
  Status See(const stores::Unread&) override { return Status(); }

  std::map<std::string, uint64_t> counts;
};

// Returns the last given key that decrypts a message, or else the last one.
stores::NamedKey KeyToKeep(const SqlInput& input, const std::vector<keys::GivenKey>& given) {
  env::PosixFileSystem files;
  ProgressLine line;
  const stores::NamedKeys all = exporting::AllReadings(given);
  const auto store = ValueOr(OpenStoreOf(input, {files, all, RowProgress(line)}));
  stores::ReadRequest request{{}, stores::ReadMode::kServed};
  for (const stores::StreamInfo& stream : ValueOr(store->ListStreams()))
    request.streams.insert(stream.name);
  KeyCounter counter;
  Must(store->ReadMessages(request, counter));
  stores::NamedKeys last_forms;
  for (size_t number = given.size(); number > 0; --number) {
    for (const stores::NamedKey& key : all) {
      if (!key.name.starts_with("key " + std::to_string(number) + " (")) continue;
      if (counter.counts.contains(key.name)) return key;
      if (number == given.size()) last_forms.push_back(key);
    }
  }
  RefuseBlankKey(given.back());
  return rescue::AsTyped(last_forms);
}

ExitCode PrintRescue(const rescue::Report& report, const SqlCopyCommand& command) {
  std::cout << (command.json ? rescue::ReportJson(report, command.out)
                             : report::Printable(rescue::PrintReport(report, command.out), true));
  if (!report.has_any()) return ExitCode::kNothingRun;
  return report.is_all() ? ExitCode::kAsExpected : ExitCode::kConformanceFailed;
}

}  // namespace

void AddSqlOutputOptions(options::Verb verb, SqlOutputArguments& arguments) {
  verb.Take(
          "--format", arguments.format,
          "Output for an SQL store: a postgres or mysql dump, or a file store (files). By default "
          "it is a dump for the same kind of database, or a file store if --out ends with a slash")
      .OneOf({"postgres", "mysql", "files"});
  verb.Flag("--widen", arguments.widens,
            "In a new MySQL dump, declare LONGBLOB columns, which hold messages above 64 KiB");
}

void RefuseSqlOutputOptions(const SqlOutputArguments& arguments) {
  if (arguments.widens || !(arguments.format.empty() || arguments.format == "files"))
    throw CommandError{ExitCode::kUsage, "--format and --widen apply only to an SQL store"};
}

ExitCode RescueSql(const SqlInput& input, const SqlCopyCommand& command) {
  analysis::Analysis source = AnalyzeSql(input, {command.keys});
  CopyRequest request{exporting::AllReadings(command.keys)};
  request.cipher = CipherCalled(command.cipher);
  rescue::Report report;
  report.what = input.rows->tables().description;
  report.opened = "message";
  const bool is_locked =
      HasFinding(source, "no-key-fits") ||
      (HasFinding(source, "delivered-as-ciphertext") && !command.new_key_file.empty());
  if (is_locked || source.streams.empty()) {
    report.to_check = {is_locked ? "No given key decrypts any message." : "There is no channel."};
    report.judgement.input = std::move(source);
    return PrintRescue(report, command);
  }
  if (!command.new_key_file.empty()) {
    request.new_key = NewKeyIn(command.new_key_file);
  } else if (!command.keys.empty()) {
    request.new_key = KeyToKeep(input, command.keys);
  }
  WrittenCopy written = WriteSqlCopy(input, command, request);
  report.keys = rescue::UsesOf(request.keys, written.copied.opened_by);
  report.locked = written.copied.locked;
  report.streams = std::move(written.copied.channels);
  report.to_check = std::move(written.copied.to_check);
  for (const analysis::Finding& finding : source.findings) {
    const bool is_new = std::ranges::find(report.causes, finding.cause) == report.causes.end();
    const bool is_about_key =
        finding.id == "only-key-form" || finding.id == "delivered-as-ciphertext";
    if (is_new && !is_about_key && !analysis::IsSafe(finding.effect))
      report.causes.push_back(finding.cause);
  }
  report.notes = SqlCopyNotes(input);
  report.next = {NextStep(written, request)};
  report.judgement = analysis::sql::JudgeCopy(std::move(source), std::move(written.analysis));
  return PrintRescue(report, command);
}

ExitCode ResealSql(const SqlInput& input, const SqlCopyCommand& command) {
  CopyRequest request{exporting::AllReadings(command.keys)};
  if (!command.new_key_file.empty()) request.new_key = NewKeyIn(command.new_key_file);
  request.cipher = CipherCalled(command.cipher);
  request.is_reseal = true;
  request.as_stored = command.as_stored;
  if (const auto limits = PlannedLimits(command))
    request.max_bytes = [limits](const std::string& channel) { return limits(channel).bytes; };
  analysis::Analysis source = AnalyzeSql(input, {command.keys, {}, false});
  analysis::Findings damage = source.findings;
  std::erase_if(damage, [](const auto& it) { return it.effect != analysis::Effect::kMissing; });
  if (!damage.empty()) {
    throw CommandError{ExitCode::kUsage, input.name +
                                             " is damaged: " + analysis::WorstFindingText(damage) +
                                             " Run `atrest rescue` first."};
  }
  WrittenCopy written = WriteSqlCopy(input, command, request);
  reseal::Summary summary;
  summary.to_check = std::move(written.copied.to_check);
  summary.notes = SqlCopyNotes(input);
  for (const rescue::Rescued& channel : written.copied.channels) {
    summary.messages[channel.name] = channel.messages;
    for (const std::string& it : channel.to_check)
      summary.to_check.push_back(channel.name + ": " + it + ".");
    for (const std::string& it : channel.mended)
      summary.notes.push_back(channel.name + ": " + it + ".");
    for (const std::string& it : channel.notes)
      summary.notes.push_back(channel.name + ": " + it + ".");
  }
  for (const auto& [key, count] : written.copied.opened_by) summary.opened_by.insert(key);
  summary.notes.emplace_back(
      "The old database's files, logs and backups still hold the messages as they were stored, so "
      "use a new database instance.");
  summary.next = NextStep(written, request);
  summary.judgement = analysis::sql::JudgeCopy(std::move(source), std::move(written.analysis));
  stores::MemoryTree no_files;
  reseal::Request shown{{no_files, {}}};
  shown.key = request.new_key;
  std::cout << (command.json
                    ? reseal::SummaryJson(shown, summary, command.out)
                    : report::Printable(reseal::PrintSummary(shown, summary, command.out), true));
  return summary.is_complete() ? ExitCode::kAsExpected : ExitCode::kConformanceFailed;
}

}  // namespace atrest::cli
