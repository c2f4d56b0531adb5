#include "harness/cli/tools/sql/input.h"

#include <algorithm>
#include <cstdio>
#include <filesystem>
#include <utility>

#include "harness/base/input_file.h"
#include "harness/cli/command.h"
#include "harness/cli/tools/server_words.h"
#include "harness/stores/archive/mounts.h"
#include "harness/stores/raftlog/node_store.h"
#include "harness/stores/sql/database_rows.h"
#include "harness/stores/sql/dump_rows.h"
#include "harness/stores/sql/store.h"
#include "harness/tools/analysis/sql/analyze.h"
#include "harness/tools/common/opener.h"
#include "reference/base/assign.h"

namespace atrest::cli {
namespace {

constexpr uint64_t kPasswordBytesMax = 64 << 10;

// The rows of a dump keep a reference to it.
env::FileSystem& DumpFiles() {
  static env::PosixFileSystem files;
  return files;
}

enum class SqlAddress { kNone, kDump, kPipe, kDataSource };

SqlAddress KindOfAddress(const std::string& address) {
  std::error_code error;
  if (!std::filesystem::exists(address, error)) {
    if (address == "-") return SqlAddress::kPipe;
    return stores::sql::LooksLikeDataSource(address) ? SqlAddress::kDataSource : SqlAddress::kNone;
  }
  if (std::filesystem::is_fifo(address, error)) return SqlAddress::kPipe;
  return stores::sql::IsDump(DumpFiles(), address) ? SqlAddress::kDump : SqlAddress::kNone;
}

SqlInput OpenLiveDatabase(const std::string& address, const SqlArguments& arguments) {
  database::DataSource source = ValueOr(stores::sql::ParseAnyDataSource(address));
  if (!arguments.password_file.empty()) {
    const auto bytes = input::ReadFile(arguments.password_file, kPasswordBytesMax);
    // The password itself may have been given in place of the path.
    if (!bytes.ok())
      throw CommandError{verdict::ExitCode::kUsage, "the file of --password-file cannot be read"};
    source.password = AsText(bytes.value());
    if (source.password.ends_with('\n')) source.password.pop_back();
    if (source.password.ends_with('\r')) source.password.pop_back();
  }
  const std::string name = database::Redacted(source);
  auto rows = stores::sql::OpenDatabase(std::move(source), arguments.schema);
  if (!rows.ok()) Must(rows.status().WithPrefix(name + ": "));
  return {name, std::move(rows).value()};
}

SqlInput OpenDumpFile(const std::string& path, bool is_pipe, const SqlArguments& arguments) {
  ProgressLine line;
  stores::sql::DumpOptions options{arguments.schema};
  options.on_progress = [&](uint64_t done, uint64_t all) { line.Show(done, all, "bytes", done); };
  if (!is_pipe) return {path, ValueOr(stores::sql::OpenDump(DumpFiles(), path, options))};
  const std::unique_ptr<std::FILE, int (*)(std::FILE*)> pipe(
      path == "-" ? stdin : std::fopen(path.c_str(), "rb"), std::fclose);
  const auto pull = [&](std::span<char> into) -> Result<size_t> {
    const size_t count = pipe ? std::fread(into.data(), 1, into.size(), pipe.get()) : 0;
    if (!pipe || std::ferror(pipe.get()) != 0) return Status(Code::kIo, "the pipe cannot be read");
    return count;
  };
  auto rows = stores::sql::ReadDump(DumpFiles(), pull, options);
  if (!rows.ok()) Must(rows.status().WithPrefix(path + ": "));
  return {path, std::move(rows).value()};
}

}  // namespace

void AddSqlOptions(options::Verb verb, SqlArguments& arguments) {
  verb.Take("--password-file", arguments.password_file,
            "For a live SQL store: the file with the database's password. PGPASSWORD, ~/.pgpass "
            "and MYSQL_PWD also work")
      .Called("FILE");
  verb.Take("--schema", arguments.schema,
            "For an SQL store: the database or schema to read, if there are several")
      .Called("NAME");
}

std::unique_ptr<SqlInput> OpenSqlInput(const std::vector<std::string>& addresses,
                                       const SqlArguments& arguments) {
  const auto is_sql = [](const std::string& it) { return KindOfAddress(it) != SqlAddress::kNone; };
  if (std::ranges::none_of(addresses, is_sql)) return nullptr;
  if (addresses.size() > 1) {
    throw CommandError{verdict::ExitCode::kUsage,
                       "an SQL store must be the only store of a command. If a data source "
                       "contains spaces, put it in quotes"};
  }
  const std::string& address = addresses.front();
  const SqlAddress kind = KindOfAddress(address);
  auto input =
      std::make_unique<SqlInput>(kind == SqlAddress::kDataSource
                                     ? OpenLiveDatabase(address, arguments)
                                     : OpenDumpFile(address, kind == SqlAddress::kPipe, arguments));
  const Status version = stores::CheckSqlStoreVersion(input->rows->tables());
  if (!version.ok()) Must(version.WithPrefix(input->name + ": "));
  return input;
}

void RefuseDataSourceAsOutput(const std::string& out) {
  std::error_code error;
  if (!database::GuessDriver(out) ||
      std::filesystem::is_directory(std::filesystem::path(out).parent_path(), error))
    return;
  throw CommandError{verdict::ExitCode::kUsage,
                     "the output must be a path, because atrest never writes to a database"};
}

stores::Workers RowProgress(ProgressLine& line) {
  stores::Workers workers;
  workers.on_progress = [&line](size_t done, size_t all, uint64_t) {
    line.Show(done, all, "rows");
  };
  return workers;
}

Result<std::unique_ptr<stores::Store>> OpenStoreOf(const SqlInput& input,
                                                   const stores::OpenOptions& options,
                                                   const std::string& raft_log) {
  ATREST_ASSIGN(auto store, stores::OpenSqlStore(input.rows, options, env::SystemClock().NowNs()));
  if (raft_log.empty()) return store;
  return stores::WithRaftLog(std::move(store), raft_log, options);
}

analysis::Commands CommandsFor(const SqlInput& input, const std::vector<keys::GivenKey>& keys) {
  return {input.is_live() ? "DATA_SOURCE" : input.name, keys};
}

analysis::Analysis AnalyzeSql(const SqlInput& input, const SqlQuestion& question) {
  ProgressLine line;
  analysis::sql::Request request;
  request.question.now_ns = env::SystemClock().NowNs();
  request.question.commands = CommandsFor(input, question.keys);
  request.keys = exporting::AllReadings(question.keys);
  if (!question.server_options.empty())
    request.server = ValueOr(forecast::SqlServerOf(StartedHere(question.server_options)));
  request.has_same_limits = question.has_same_limits;
  request.predicts_delivery = question.predicts_delivery;
  request.raft_logs = question.raft_logs;
  request.limits = question.limits;
  request.workers = RowProgress(line);
  stores::archive::SourceFileSystem files;
  auto result = analysis::sql::Analyze(*input.rows, files, request);
  if (!result.ok()) Must(result.status().WithPrefix(input.name + ": "));
  return std::move(result).value();
}

analysis::Findings SqlLosses(const SqlInput& input, const std::vector<keys::GivenKey>& keys,
                             const std::vector<std::string>& channels,
                             const std::vector<std::string>& raft_logs) {
  analysis::Findings findings = AnalyzeSql(input, {keys, {}, false, false, raft_logs}).findings;
  std::erase_if(findings, [&](const analysis::Finding& finding) {
    const bool is_selected = channels.empty() || finding.stream.empty() ||
                             std::ranges::find(channels, finding.stream) != channels.end();
    // A move also takes the subscriptions, of which such a dump may lack some.
    return !is_selected ||
           !(analysis::IsAboutFiles(finding.effect) || finding.id == "dump-may-lack-rows");
  });
  return findings;
}

}  // namespace atrest::cli
