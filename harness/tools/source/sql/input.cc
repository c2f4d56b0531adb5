#include "harness/tools/source/sql/input.h"

#include <algorithm>
#include <cstdio>
#include <filesystem>
#include <utility>

#include "harness/base/input_file.h"
#include "harness/base/limits.h"
#include "harness/stores/sql/database_rows.h"
#include "harness/stores/sql/dump_rows.h"
#include "harness/stores/sql/store.h"
#include "reference/base/assign.h"
#include "reference/env/posix_env.h"

namespace atrest::source {
namespace {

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

Result<Source> OpenLiveDatabase(const std::string& address, const Request& request) {
  ATREST_ASSIGN(database::DataSource source, stores::sql::ParseAnyDataSource(address));
  if (!request.password_file.empty()) {
    const auto bytes = input::ReadFile(request.password_file, limits::kSmallFileBytes);
    // The password itself may have been given in place of the path.
    if (!bytes.ok()) return Status(Code::kInvalid, "the file of --password-file cannot be read");
    source.password = AsText(bytes.value());
    if (source.password.ends_with('\n')) source.password.pop_back();
    if (source.password.ends_with('\r')) source.password.pop_back();
  }
  const std::string name = database::Redacted(source);
  auto rows = stores::sql::OpenDatabase(std::move(source), request.schema);
  if (!rows.ok()) return rows.status().WithPrefix(name + ": ");
  return Source{.name = name, .kind = Kind::kStanSql, .rows = std::move(rows).value()};
}

Result<Source> OpenDumpFile(const std::string& path, bool is_pipe, const Request& request) {
  Source source{path, Kind::kStanSql};
  stores::sql::DumpOptions options{request.schema};
  options.on_progress = [&](uint64_t done, uint64_t all) {
    if (request.progress) request.progress(done, all, "bytes", done);
  };
  if (!is_pipe) {
    ATREST_ASSIGN(source.rows, stores::sql::OpenDump(DumpFiles(), path, options));
    return source;
  }
  const std::unique_ptr<std::FILE, int (*)(std::FILE*)> pipe(
      path == "-" ? stdin : std::fopen(path.c_str(), "rb"), std::fclose);
  const auto pull = [&](std::span<char> into) -> Result<size_t> {
    const size_t count = pipe ? std::fread(into.data(), 1, into.size(), pipe.get()) : 0;
    if (!pipe || std::ferror(pipe.get()) != 0) return Status(Code::kIo, "the pipe cannot be read");
    return count;
  };
  auto rows = stores::sql::ReadDump(DumpFiles(), pull, options);
  if (!rows.ok()) return rows.status().WithPrefix(path + ": ");
  source.rows = std::move(rows).value();
  return source;
}

}  // namespace

Result<std::optional<Source>> OpenSql(const Request& request) {
  const auto is_sql = [](const std::string& it) { return KindOfAddress(it) != SqlAddress::kNone; };
  if (std::ranges::none_of(request.paths, is_sql)) return std::optional<Source>();
  if (request.paths.size() > 1) {
    return Status(Code::kInvalid,
                  "an SQL store must be the only store of a command. If a data source contains "
                  "spaces, put it in quotes");
  }
  const std::string& address = request.paths.front();
  const SqlAddress kind = KindOfAddress(address);
  ATREST_ASSIGN(Source source, kind == SqlAddress::kDataSource
                                   ? OpenLiveDatabase(address, request)
                                   : OpenDumpFile(address, kind == SqlAddress::kPipe, request));
  const Status version = stores::CheckSqlStoreVersion(source.rows->tables());
  if (!version.ok()) return version.WithPrefix(source.name + ": ");
  return std::optional(std::move(source));
}

Status CheckIsNoDataSource(const std::string& out) {
  std::error_code error;
  if (!database::GuessDriver(out) ||
      std::filesystem::is_directory(std::filesystem::path(out).parent_path(), error))
    return Status();
  return {Code::kInvalid, "the output must be a path, because atrest never writes to a database"};
}

}  // namespace atrest::source
