#include "harness/drivers/database/target_store.h"

#include <algorithm>
#include <chrono>
#include <filesystem>
#include <system_error>
#include <thread>

#include "harness/scenario/sql.h"
#include "reference/base/assign.h"
#include "reference/env/posix_env.h"

namespace atrest::driver {
namespace {

// Nothing tells when a database has worked off what it was sent while it was frozen.
constexpr std::chrono::milliseconds kAfterThaw(300);

// PostgreSQL compresses large values, in its tables and in its write-ahead log. That would hide
// plaintext from the search of its files, while anybody with the files could recover it.
constexpr char kWithoutCompression[] =
    "ALTER TABLE Messages ALTER data SET STORAGE EXTERNAL;"
    "ALTER TABLE Subscriptions ALTER proto SET STORAGE EXTERNAL;"
    "ALTER TABLE SubsPending ALTER pending SET STORAGE EXTERNAL, ALTER acks SET STORAGE EXTERNAL";

std::string InDatabaseFolder(const char* name) {
  return std::string(scenario::kDatabaseFolder) + "/" + name;
}

// The names of the database's files differ between runs and releases, and findings must not.
const char* KindOfDatabaseFile(const std::string& path) {
  if (path.starts_with("pg_wal/") || path.starts_with("ib_logfile") || path.contains("-bin."))
    return "transaction-log";
  return path.ends_with(".log") ? "server-log" : "table-files";
}

}  // namespace

Status SqlStore::StartInstance() {
  if (instance_) return {};
  ATREST_ASSIGN(instance_, DatabaseInstance::Start({driver_}));
  ATREST_ASSIGN(session_, instance_->Connect());
  if (driver_ == database::Driver::kPostgres) return session_->ExecuteScript(kWithoutCompression);
  return is_wide_ ? session_->ExecuteScript("ALTER TABLE Messages MODIFY data LONGBLOB") : Status();
}

Result<database::Connection*> SqlStore::Session() {
  if (is_away_) return Status(Code::kInvalid, "the database is stopped or frozen");
  ATREST_TRY(StartInstance());
  if (!session_ || !session_->IsAlive()) {
    ATREST_ASSIGN(session_, instance_->Connect());
  }
  return session_.get();
}

Result<std::string> SqlStore::PrepareStart() {
  ATREST_TRY(StartInstance());
  if (std::exchange(has_served_, true) && !hidden_channel_.empty() && !is_away_) {
    ATREST_ASSIGN(database::Connection * session, Session());
    ATREST_TRY(RemoveChannelRows(*session, hidden_channel_));
  }
  return instance_->Source();
}

Status SqlStore::ReadRows(bool with_files) {
  ATREST_ASSIGN(database::Connection * session, Session());
  ATREST_ASSIGN(rows_, ReadStoreRows(*session));
  rows_.channels.erase(hidden_channel_);
  if (with_files) {
    ATREST_ASSIGN(other_tables_, ReadOtherTables(*session));
  }
  return {};
}

// No checkpoint is needed, because whatever has not reached the tables' files is in the log.
Status SqlStore::ReadDatabaseFiles() {
  ATREST_ASSIGN(const auto written, instance_->WrittenFiles());
  database_files_ = {{InDatabaseFolder("server-log"), ToBytes(instance_->Log())}};
  for (const WrittenFile& file : written)
    atrest::Append(database_files_[InDatabaseFolder(KindOfDatabaseFile(file.path))], file.bytes);
  return {};
}

Status SqlStore::Show(bool with_files) {
  if (!instance_) return {};
  if (!is_away_) ATREST_TRY(ReadRows(with_files).WithPrefix("the rows cannot be read: "));
  if (with_files) ATREST_TRY(ReadDatabaseFiles());
  RowFiles files = FilesOfRows(rows_);
  files.insert(database_files_.begin(), database_files_.end());
  atrest::Append(files[InDatabaseFolder("other-rows")] = other_tables_, rows_.other_cells);
  ATREST_TRY(Write(files));
  shown_ = std::move(files);
  return {};
}

// Other files in the directory, such as a Raft log, are left alone.
Status SqlStore::Write(const RowFiles& files) {
  namespace fs = std::filesystem;
  env::PosixFileSystem disk;
  std::error_code ignored;
  for (const auto& [name, bytes] : shown_) {
    if (files.contains(name)) continue;
    const fs::path path = directory_ + "/" + name;
    fs::remove(path, ignored);
    fs::remove(path.parent_path(), ignored);
  }
  for (const auto& [name, bytes] : files) {
    const auto old = shown_.find(name);
    if (old != shown_.end() && old->second == bytes) continue;
    const fs::path path = directory_ + "/" + name;
    ATREST_TRY(disk.MakeDirectories(path.parent_path()));
    fs::remove(path, ignored);
    ATREST_TRY(env::WriteWhole(disk, path, bytes));
    // The oracles skip a file whose time and size are the same, and the kernel's clock is coarse.
    fs::last_write_time(path, fs::file_time_type::clock::now(), ignored);
  }
  return {};
}

Status SqlStore::Change(const scenario::Tamper& tamper) {
  env::PosixFileSystem disk;
  ATREST_TRY(disk.MakeDirectories(directory_));
  ATREST_ASSIGN(const auto entries, disk.List(directory_));
  if (entries.empty() && !shown_.empty()) {
    session_.reset();
    instance_.reset();
    is_away_ = false;
  }
  const auto is_gone = [&](const auto& file) {
    return !disk.Exists(directory_ + "/" + file.first);
  };
  const bool has_lost_files = instance_ && std::ranges::any_of(shown_, is_gone);
  ATREST_ASSIGN(const StoreRows after, RowsOfFiles(disk, directory_));
  ATREST_TRY(ReadRows(/*with_files=*/false));
  ATREST_ASSIGN(const bool has_changed, ChangeStoreRows(*session_, rows_, after));
  if (has_lost_files && !has_changed)
    return {Code::kUnsupported, "no rows correspond to the file that was removed"};
  for (const scenario::TamperOperation& operation : tamper.operations) {
    if (const auto* sql = std::get_if<scenario::ChangeRows>(&operation))
      ATREST_TRY(session_->ExecuteScript(sql->statement));
  }
  for (const auto& [name, channel] : after.channels)
    ATREST_TRY(disk.RemoveAll(directory_ + "/" + name));
  shown_.clear();
  return Show(/*with_files=*/true);
}

Status SqlStore::Do(const scenario::Database& step) {
  using Does = scenario::Database::Does;
  ATREST_TRY(StartInstance());
  if (step.does == Does::kExecute) {
    ATREST_ASSIGN(database::Connection * session, Session());
    return session->ExecuteScript(step.sql);
  }
  session_.reset();
  is_away_ = step.does != Does::kStart;
  if (step.does == Does::kStop) return instance_->Stop();
  if (step.does == Does::kKill) instance_->Kill();
  if (step.does == Does::kFreeze) instance_->Freeze();
  if (is_away_) return {};
  if (!instance_->IsRunning()) return instance_->Restart();
  instance_->Thaw();
  std::this_thread::sleep_for(kAfterThaw);
  return {};
}

std::map<std::string, uint64_t> SqlStore::LastSequences() {
  if (!instance_) return {};
  const auto session = Session();
  auto last = session.ok() ? ReadLastSequences(*session.value()) : session.status();
  return last.ok() ? std::move(last).value() : std::map<std::string, uint64_t>();
}

}  // namespace atrest::driver
