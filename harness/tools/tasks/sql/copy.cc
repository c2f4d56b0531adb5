#include "harness/tools/tasks/sql/copy.h"

#include <algorithm>
#include <filesystem>
#include <map>
#include <optional>
#include <utility>

#include "harness/base/shell_word.h"
#include "harness/stores/sql/channels.h"
#include "harness/stores/sql/dump_rows.h"
#include "harness/stores/sql/schema.h"
#include "harness/tools/analysis/finding_ids.h"
#include "harness/tools/analysis/report.h"
#include "harness/tools/analysis/sql/judge_copy.h"
#include "harness/tools/common/dry_run/sql/planned_server.h"
#include "harness/tools/common/new_key.h"
#include "harness/tools/common/opener.h"
#include "harness/tools/rescue/sql/store_copy.h"
#include "harness/tools/source/analysis.h"
#include "reference/base/assign.h"
#include "reference/env/posix_env.h"

namespace atrest::tasks {
namespace {

using rescue::sql::Copied;
using rescue::sql::CopyRequest;
using stores::sql::Dialect;

// A dump under its temporary name, which is removed unless it has been given its final one.
class PartialDump : public exporting::Output {
 public:
  PartialDump(env::FileSystem& files, const std::string& out, std::unique_ptr<env::File> file)
      : files_(files), path_(out + exporting::kPartial), file_(std::move(file)) {}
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
Result<std::optional<Dialect>> DialectToWrite(const source::Source& input, const NewStore& output) {
  const std::string& format = output.format;
  std::error_code error;
  const bool is_folder =
      output.path.ends_with('/') || std::filesystem::is_directory(output.path, error);
  if (format == "files" || (format.empty() && is_folder)) return std::optional<Dialect>();
  if (is_folder || output.path.ends_with(".gz") || output.path.ends_with(".dump")) {
    return Status(Code::kInvalid,
                  "the new dump is an uncompressed SQL script; give --out a name like new.sql");
  }
  if (format.empty()) return std::optional(input.rows->tables().dialect);
  return std::optional(format == "mysql" ? Dialect::kMysql : Dialect::kPostgres);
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

// Writes and verifies the copy of an SQL store.
class SqlCopier {
 public:
  // All arguments are borrowed.
  SqlCopier(const source::Source& input, const source::Request& given, const NewStore& output,
            const CopyRequest& request)
      : input_(input), output_(output), request_(request) {
    about_copy_.progress = given.progress;
    about_copy_.limits = given.limits;
    if (request.new_key) {
      about_copy_.keys = {{request.new_key->key, "--key-file KEY_FILE"}};
      new_keys_ = {*request.new_key};
    }
  }

  Ending Write(const Console& console) {
    if (!input_.is_live()) ATREST_TRY(CheckIsOutside(output_.path, input_.name));
    ATREST_ASSIGN(const std::optional<Dialect> dialect, DialectToWrite(input_, output_));
    Ending ending = dialect ? WriteDump(*dialect, console) : WriteFileStore(console);
    if (output_.key && output_.key->doubt) written_.copied.to_check.push_back(*output_.key->doubt);
    written_.start += " -cid " + report::ShellWord(written_.copied.cluster_id);
    return ending;
  }

  WrittenCopy& written() { return written_; }

 private:
  Ending CopyRows(rescue::sql::StoreWriter& writer) {
    CopyRequest request = request_;
    request.workers = source::RowWorkers(about_copy_);
    env::SystemEntropy entropy;
    auto copied = rescue::sql::CopyStore(*input_.rows, request, entropy, writer);
    if (copied.status().code() == Code::kInvalid) return copied.status();
    if (!copied.ok()) return NotWritten(copied.status());
    written_.copied = std::move(copied).value();
    return {};
  }

  // Reads COPY back, and analyses it.
  Status Verify(const source::Source& copy) {
    const stores::Workers workers =
        copy.rows ? source::RowWorkers(about_copy_) : source::FileWorkers(about_copy_);
    ATREST_ASSIGN(const auto store, OpenMessages(copy, {files_, new_keys_, workers}));
    ATREST_TRY(VerifyCopy(*store, written_.copied));
    ATREST_ASSIGN(auto found, Analyze(copy, about_copy_, source::Purpose::kStoreAlone));
    written_.analysis = std::move(found.analysis);
    return Status();
  }

  Status FinishDump(PartialDump& dump) {
    ATREST_TRY(dump.Finish());
    source::Source copy{output_.path, source::Kind::kStanSql};
    ATREST_ASSIGN(copy.rows, stores::sql::OpenDump(files_, dump.path()));
    ATREST_TRY(Verify(copy));
    return exporting::TakeName(files_, output_.path);
  }

  Ending WriteDump(Dialect dialect, const Console& console) {
    ATREST_TRY(exporting::CheckIsFree(files_, output_.path));
    ATREST_ASSIGN(auto file, files_.Open(output_.path + exporting::kPartial,
                                         env::FileSystem::Mode::kCreateExclusive));
    PartialDump dump(files_, output_.path, std::move(file));
    console.on_output(dump.path());
    const stores::sql::Tables like = ShapeToWrite(input_.rows->tables(), dialect, output_.widens);
    ATREST_ASSIGN(const auto writer, rescue::sql::MakeDumpWriter(like, dump));
    if (Ending copied = CopyRows(*writer); !copied.is_complete()) return copied;
    if (const Status finished = FinishDump(dump); !finished.ok()) return NotWritten(finished);
    const bool is_mysql = dialect == Dialect::kMysql;
    written_.start = std::string("-store SQL -sql_driver ") + (is_mysql ? "mysql" : "postgres");
    written_.install = std::string("Load the dump into a new, empty database with `") +
                       (is_mysql ? "mysql DATABASE < " : "psql -d DATABASE -f ") +
                       report::ShellWord(output_.path) + "`.";
    return {};
  }

  Ending WriteFileStore(const Console& console) {
    ATREST_ASSIGN(const std::string path, WithoutLink(output_.path));
    ATREST_ASSIGN(const auto out, rescue::OutFolder::Make(files_, path));
    console.on_output(out->path());
    if (Ending copied = CopyRows(*rescue::sql::MakeFileStoreWriter(*out)); !copied.is_complete())
      return copied;
    Status finished = Verify(source::At(out->path()));
    if (finished.ok()) finished = out->Finish();
    if (!finished.ok()) return NotWritten(finished);
    written_.start = "-store file -dir " + report::ShellWord(output_.path);
    written_.install = "Make the server's user the owner of the new store.";
    return {};
  }

  const source::Source& input_;
  const NewStore& output_;
  const CopyRequest& request_;
  source::Request about_copy_;
  stores::NamedKeys new_keys_;
  env::PosixFileSystem files_;
  WrittenCopy written_;
};

std::string NextStep(const WrittenCopy& written, const CopyRequest& request, bool is_complete) {
  return written.install + " Start the server with " + written.start +
         (request.new_key ? " -encrypt and " + request.new_key->name : "") +
         ". The original store is unchanged; " +
         (is_complete ? "delete it once the server works with the copy."
                      : "keep it, because the copy may lack some of its data.");
}

bool HasFinding(const analysis::Analysis& found, const char* id) {
  return std::ranges::find(found.findings, id, &analysis::Finding::id) != found.findings.end();
}

std::vector<std::string> SqlCopyNotes(const source::Source& input) {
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

// Returns the configured key, or the only key that decrypts a message, or the only given one.
Result<stores::NamedKey> KeyToKeep(const source::Source& input, const source::Request& asked) {
  env::PosixFileSystem files;
  const std::vector<keys::GivenKey>& given = asked.keys;
  if (asked.has_configured_key) return exporting::ReadingsOf(given, given.size() - 1).front();
  const stores::NamedKeys all = exporting::AllReadings(given);
  ATREST_ASSIGN(const auto store, OpenMessages(input, {files, all, source::RowWorkers(asked)}));
  stores::ReadRequest request{{}, stores::ReadMode::kServed};
  ATREST_ASSIGN(const auto streams, store->ListStreams());
  for (const stores::StreamInfo& stream : streams) request.streams.insert(stream.name);
  KeyCounter counter;
  ATREST_TRY(store->ReadMessages(request, counter));
  if (counter.counts.size() > 1) return rescue::KeyMustBeChosen("several keys decrypt");
  for (const stores::NamedKey& key : all) {
    if (counter.counts.contains(key.name)) return key;
  }
  if (given.size() > 1)
    return rescue::KeyMustBeChosen("several keys were given, and none decrypts");
  ATREST_TRY(CheckIsNotBlank(given.back()));
  return rescue::AsTyped(exporting::ReadingsOf(given, given.size() - 1));
}

}  // namespace

Ending RescueSql(const source::Source& input, const source::Request& given, const NewStore& output,
                 const Console& console) {
  ATREST_ASSIGN(auto found, Analyze(input, given, source::Purpose::kStoreAlone));
  analysis::Analysis& source = found.analysis;
  CopyRequest request{exporting::AllReadings(given.keys)};
  request.cipher = output.cipher;
  rescue::Report report;
  report.what = input.rows->tables().description;
  report.opened = "message";
  const bool is_locked = HasFinding(source, analysis::ids::kNoKeyFits) ||
                         (HasFinding(source, analysis::ids::kDeliveredAsCiphertext) && output.key);
  if (is_locked || source.streams.empty()) {
    report.to_check = {is_locked ? "No given key decrypts any message." : "There is no channel."};
    report.judgement.input = std::move(source);
    return PrintRescue(report, output, console);
  }
  if (output.key) {
    ATREST_ASSIGN(request.new_key, KeyToEncryptWith(*output.key));
  } else if (!given.keys.empty()) {
    ATREST_ASSIGN(request.new_key, KeyToKeep(input, given));
  }
  SqlCopier copier(input, given, output, request);
  if (Ending ending = copier.Write(console); !ending.is_complete()) return ending;
  WrittenCopy& written = copier.written();
  report.keys = rescue::UsesOf(request.keys, written.copied.opened_by);
  report.locked = written.copied.locked;
  report.streams = std::move(written.copied.channels);
  report.to_check = std::move(written.copied.to_check);
  for (const analysis::Finding& finding : source.findings) {
    const bool is_new = std::ranges::find(report.causes, finding.cause) == report.causes.end();
    const bool is_about_key = finding.id == analysis::ids::kOnlyKeyForm ||
                              finding.id == analysis::ids::kDeliveredAsCiphertext;
    if (is_new && !is_about_key && !analysis::IsSafe(finding.effect))
      report.causes.push_back(finding.cause);
  }
  report.notes = SqlCopyNotes(input);
  report.judgement = analysis::sql::JudgeCopy(std::move(source), std::move(written.analysis));
  report.next = {NextStep(written, request, report.is_all())};
  return PrintRescue(report, output, console);
}

Ending ResealSql(const source::Source& input, const source::Request& given, const NewStore& output,
                 bool as_stored, const Console& console) {
  CopyRequest request{exporting::AllReadings(given.keys)};
  if (output.key) {
    ATREST_ASSIGN(request.new_key, KeyToEncryptWith(*output.key));
  }
  request.cipher = output.cipher;
  request.is_reseal = true;
  request.as_stored = as_stored;
  source::Request asked = given;
  asked.server_options.clear();
  ATREST_ASSIGN(auto found, Analyze(input, asked, source::Purpose::kMessages));
  analysis::Analysis& source = found.analysis;
  if (!given.server_options.empty()) {
    ATREST_ASSIGN(const auto server,
                  forecast::SqlServerOf(source::StartedHere(given.server_options)));
    asked.limits = server.limits;
    request.max_bytes = [&asked](const std::string& channel) {
      return asked.limits(channel).bytes;
    };
  }
  analysis::Findings damage = source.findings;
  std::erase_if(damage, [](const auto& it) { return it.effect != analysis::Effect::kMissing; });
  if (!damage.empty()) {
    return Status(Code::kInvalid, input.name +
                                      " is damaged: " + analysis::WorstFindingText(damage) +
                                      " Run `atrest rescue` first.");
  }
  SqlCopier copier(input, asked, output, request);
  if (Ending ending = copier.Write(console); !ending.is_complete()) return ending;
  WrittenCopy& written = copier.written();
  reseal::Summary summary;
  summary.to_check = std::move(written.copied.to_check);
  summary.notes = SqlCopyNotes(input);
  WarnOfNewKey(output, summary.notes);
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
  summary.judgement = analysis::sql::JudgeCopy(std::move(source), std::move(written.analysis));
  summary.next = NextStep(written, request, summary.is_complete());
  stores::MemoryTree no_files;
  reseal::Request shown{{no_files, {}}};
  shown.key = request.new_key;
  return PrintReseal(shown, summary, output, console);
}

}  // namespace atrest::tasks
