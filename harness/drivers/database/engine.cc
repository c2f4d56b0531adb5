#include "harness/drivers/database/engine.h"

#include <pwd.h>
#include <sys/shm.h>
#include <unistd.h>

#include <algorithm>
#include <csignal>
#include <cstdlib>
#include <filesystem>
#include <fstream>
#include <functional>
#include <sstream>

namespace atrest::driver {
namespace {

using Words = DatabaseEngine::Words;

constexpr char kSystemPath[] = "/usr/sbin:/usr/bin:/sbin:/bin";
constexpr char kPostgresVersions[] = "/usr/lib/postgresql";
// The line of postmaster.pid with the key and the ID of the shared memory segment.
constexpr int kSegmentLine = 7;

Words SplitWords(const std::string& text, char separator = ' ') {
  Words words;
  std::istringstream in(text);
  for (std::string word; std::getline(in, word, separator);) {
    if (!word.empty()) words.push_back(word);
  }
  return words;
}

void AppendWords(Words& to, const Words& more) { to.insert(to.end(), more.begin(), more.end()); }

Words DatabaseProgramFolders() {
  if (const char* only = std::getenv("ATREST_DATABASE_PATH")) return SplitWords(only, ':');
  const char* path = std::getenv("PATH");
  Words folders = SplitWords(std::string(path == nullptr ? "" : path) + ":" + kSystemPath, ':');
  std::vector<std::pair<long, std::string>> versions;
  std::error_code error;
  for (const auto& entry : std::filesystem::directory_iterator(kPostgresVersions, error)) {
    versions.emplace_back(std::strtol(entry.path().filename().c_str(), nullptr, 10),
                          entry.path().string() + "/bin");
  }
  std::ranges::sort(versions, std::greater());
  for (const auto& [number, folder] : versions) folders.push_back(folder);
  return folders;
}

// Returns "" if there is no such program.
std::string FindDatabaseProgram(const Words& folders, const std::string& name) {
  for (const std::string& folder : folders) {
    std::string file = folder + "/" + name;
    if (::access(file.c_str(), X_OK) == 0) return file;
  }
  return "";
}

std::string StringLiteral(const std::string& text, bool doubles_backslashes) {
  std::string literal = "'";
  for (const char c : text) {
    if (c == '\'' || (c == '\\' && doubles_backslashes)) literal += c;
    literal += c;
  }
  return literal + "'";
}

// Autovacuum is off because it would remove deleted rows at moments that a test cannot know.
constexpr char kPostgresAlways[] = "--dynamic_shared_memory_type=mmap --lc_messages=C";
constexpr char kPostgresSmall[] =
    "--fsync=off --shared_buffers=8MB --max_connections=60 --autovacuum=off --jit=off "
    "--max_worker_processes=0 --max_logical_replication_workers=0 --max_wal_senders=0 "
    "--wal_init_zero=off --wal_recycle=off --wal_keep_size=1GB --full_page_writes=off "
    "--timezone=GMT --log_timezone=GMT --huge_pages=off";
constexpr char kMariadbAlways[] =
    "--character-set-server=utf8mb4 --skip-name-resolve --loose-innodb-undo-tablespaces=0 "
    "--innodb-data-file-path=ibdata1:5M:autoextend";
// The prefix "loose" makes a release ignore an option that it does not have.
constexpr char kMariadbSmall[] =
    "--innodb-log-file-size=4M --innodb-buffer-pool-size=16M --innodb-log-buffer-size=2M "
    "--innodb-temp-data-file-path=ibtmp1:3M:autoextend --innodb-autoextend-increment=1 "
    "--innodb-flush-log-at-trx-commit=2 --innodb-doublewrite=0 --innodb-use-native-aio=0 "
    "--innodb-read-io-threads=1 --innodb-purge-threads=1 --innodb-stats-persistent=0 "
    "--innodb-buffer-pool-dump-at-shutdown=0 --innodb-buffer-pool-load-at-startup=0 "
    "--loose-innodb-flush-method=nosync --loose-innodb-log-file-buffering=1 --loose-debug-no-sync "
    "--aria-pagecache-buffer-size=1M --key-buffer-size=64K --query-cache-size=0";

}  // namespace

Result<DatabaseEngine> DatabaseEngine::Find(database::Driver driver) {
  DatabaseEngine engine;
  engine.is_postgres_ = driver == database::Driver::kPostgres;
  const Words folders = DatabaseProgramFolders();
  const std::string server = engine.is_postgres_ ? "postgres" : "mariadbd";
  const std::string initialiser = engine.is_postgres_ ? "initdb" : "mariadb-install-db";
  engine.server_ = FindDatabaseProgram(folders, server);
  engine.initialiser_ = FindDatabaseProgram(folders, initialiser);
  if (engine.server_.empty() || engine.initialiser_.empty()) {
    return Status(Code::kUnsupported, engine.name() + " is not installed (there is no program \"" +
                                          (engine.server_.empty() ? server : initialiser) +
                                          "\"); on Debian, install the package " +
                                          (engine.is_postgres_ ? "postgresql" : "mariadb-server"));
  }
  if (!engine.is_postgres_ || ::geteuid() != 0) return engine;
  const passwd* nobody = ::getpwnam("nobody");
  if (nobody == nullptr || FileOf("setpriv") == "setpriv") {
    return Status(Code::kUnsupported,
                  "PostgreSQL does not run as root, so the user \"nobody\" and the program setpriv "
                  "are needed; on Debian, install the package util-linux");
  }
  engine.owner_ = FileOwner{nobody->pw_uid, nobody->pw_gid};
  return engine;
}

uint16_t DatabaseEngine::default_port() const { return is_postgres_ ? 5432 : 3306; }

const char* DatabaseEngine::ready_line() const {
  return is_postgres_ ? "ready to accept connections" : "ready for connections";
}

int DatabaseEngine::stop_signal() const { return is_postgres_ ? SIGINT : SIGTERM; }

// On SIGQUIT, PostgreSQL aborts all its processes and waits for them.
int DatabaseEngine::kill_signal() const { return is_postgres_ ? SIGQUIT : SIGKILL; }

// These are the files of template0, whose ID is fixed since PostgreSQL 15.
std::string DatabaseEngine::deferred_prefix() const { return is_postgres_ ? "base/4/" : ""; }

Words DatabaseEngine::InitialiseCommand(const std::string& folder, bool has_account) const {
  if (!is_postgres_ && !has_account) return {};
  Words words = {initialiser_};
  if (is_postgres_) {
    AppendWords(words, {"-D", folder + "/data", "-U", kDatabaseUser});
    AppendWords(words, SplitWords("--auth-local=trust --auth-host=scram-sha-256 -E UTF8 "
                                  "--locale=C --no-sync --wal-segsize=1"));
    return words;
  }
  AppendWords(words, {"--no-defaults", "--datadir=" + folder + "/data", "--tmpdir=" + folder,
                      "--skip-test-db", "--auth-root-authentication-method=normal"});
  AppendWords(words, SplitWords(std::string(kMariadbAlways) + " " + kMariadbSmall));
  return words;
}

Words DatabaseEngine::ServerCommand(const ServerSettings& settings) const {
  const std::string data = settings.folder + "/data";
  const std::string port = "--port=" + std::to_string(settings.port);
  Words words = {server_};
  if (is_postgres_) {
    AppendWords(words, {"-D", data, "-k", settings.folder, port, "-h",
                        settings.has_account ? "127.0.0.1" : ""});
  } else {
    AppendWords(words, {"--no-defaults", "--datadir=" + data, "--tmpdir=" + settings.folder,
                        "--socket=" + SocketIn(settings.folder), "--pid-file=server.pid"});
    AppendWords(words, settings.has_account ? Words{"--bind-address=127.0.0.1", port}
                                            : Words{"--skip-networking", "--skip-grant-tables"});
    if (::geteuid() == 0) words.emplace_back("--user=root");
  }
  AppendWords(words, SplitWords(is_postgres_ ? kPostgresAlways : kMariadbAlways));
  if (!settings.has_default_tuning)
    AppendWords(words, SplitWords(is_postgres_ ? kPostgresSmall : kMariadbSmall));
  return words;
}

ChildProcess::Command DatabaseEngine::CommandOf(Words words) const {
  if (owner_) {
    // A change of user clears the signal for the parent's death. PostgreSQL's programs also return
    // to their working directory, which the new user must be able to enter.
    Words prefix = {"setpriv", "--reuid=" + std::to_string(owner_->user),
                    "--regid=" + std::to_string(owner_->group)};
    AppendWords(prefix, SplitWords("--clear-groups --pdeathsig=KILL env --chdir=/"));
    words.insert(words.begin(), prefix.begin(), prefix.end());
  }
  return {words.front(),
          {words.begin() + 1, words.end()},
          {std::string("PATH=") + kSystemPath, "LC_ALL=C"}};
}

void DatabaseEngine::ReleaseSharedMemory(const std::string& data_directory) const {
  if (!is_postgres_) return;
  std::ifstream in(data_directory + "/postmaster.pid");
  std::string line;
  for (int number = 1; number < kSegmentLine; ++number) std::getline(in, line);
  int64_t key = 0;
  int id = 0;
  shmid_ds segment{};
  // The file belongs to the server's user, who must not be able to name somebody else's segment.
  if (in >> key >> id && ::shmctl(id, IPC_STAT, &segment) == 0 &&
      segment.shm_perm.cuid == (owner_ ? owner_->user : ::geteuid()))
    ::shmctl(id, IPC_RMID, nullptr);
}

std::string DatabaseEngine::SocketIn(const std::string& folder) const {
  return is_postgres_ ? folder : folder + "/mysql.sock";
}

std::string DatabaseEngine::Source(const std::string& folder, uint16_t port,
                                   const std::string& database) const {
  if (!is_postgres_) return "root@unix(" + SocketIn(folder) + ")/" + database;
  return "host=" + folder + " port=" + std::to_string(port) + " user=" + kDatabaseUser +
         " dbname=" + database + " sslmode=disable";
}

std::vector<std::pair<std::string, std::string>> DatabaseEngine::SetupStatements(
    const std::string& password) const {
  const std::string name = kDefaultDatabase;
  const std::string user = kDatabaseUser;
  const std::string literal = StringLiteral(password, !is_postgres_);
  std::vector<std::pair<std::string, std::string>> statements;
  if (is_postgres_) {
    // Each database has 300 files that every instance would have to copy.
    statements = {{"template1", "ALTER DATABASE postgres RENAME TO " + name},
                  {name, "ALTER DATABASE template1 IS_TEMPLATE false"},
                  {name, "DROP DATABASE template1 WITH (FORCE)"}};
    if (!password.empty())
      statements.emplace_back(name, "ALTER ROLE " + user + " PASSWORD " + literal);
    return statements;
  }
  statements = {{"", CreateDatabaseStatement(name)}};
  if (password.empty()) return statements;
  // Only through the socket may root log in without a password.
  const std::string account = user + "@'127.0.0.1'";
  statements.emplace_back(
      "",
      "DELETE FROM mysql.global_priv WHERE Host <> 'localhost'; FLUSH PRIVILEGES; GRANT ALL ON "
      "*.* TO " +
          account + " IDENTIFIED BY " + literal);
  return statements;
}

std::string DatabaseEngine::CreateDatabaseStatement(const std::string& database) const {
  return is_postgres_ ? "CREATE DATABASE \"" + database + "\" TEMPLATE template0"
                      : "CREATE DATABASE `" + database + "`";
}

std::string DatabaseEngine::Schema() const {
  const std::string blob = is_postgres_ ? "BYTEA" : "BLOB";
  const std::string u64 = is_postgres_ ? "BIGINT" : "BIGINT UNSIGNED";
  const std::string prefix = is_postgres_ ? "" : "(256)";
  const std::string row = is_postgres_ ? "\"row\"" : "`row`";
  std::string script;
  const auto table = [&](const char* name, const Words& columns) {
    script += std::string("CREATE TABLE ") + name;
    for (const std::string& column : columns)
      script += (&column == &columns.front() ? " (" : ", ") + column;
    script += ");\n";
  };
  table("ServerInfo", {"uniquerow INTEGER DEFAULT 1 PRIMARY KEY", "id VARCHAR(1024)",
                       "proto " + blob, "version INTEGER"});
  table("Clients",
        {"id VARCHAR(1024)", "hbinbox TEXT", "proto " + blob, "PRIMARY KEY (id" + prefix + ")"});
  table("Channels",
        {"id INTEGER PRIMARY KEY", "name VARCHAR(1024) NOT NULL", "maxseq " + u64 + " DEFAULT 0",
         "maxmsgs INTEGER DEFAULT 0", "maxbytes BIGINT DEFAULT 0", "maxage BIGINT DEFAULT 0",
         "deleted BOOL DEFAULT FALSE"});
  table("Messages", {"id INTEGER", "seq " + u64, "timestamp BIGINT", "size INTEGER", "data " + blob,
                     "CONSTRAINT PK_MsgKey PRIMARY KEY (id, seq)"});
  table("Subscriptions",
        {"id INTEGER", "subid " + u64, "lastsent " + u64 + " DEFAULT 0", "proto " + blob,
         "deleted BOOL DEFAULT FALSE", "CONSTRAINT PK_SubKey PRIMARY KEY (id, subid)"});
  table("SubsPending", {"subid " + u64, row + " " + u64, "seq " + u64 + " DEFAULT 0",
                        "lastsent " + u64 + " DEFAULT 0", "pending " + blob, "acks " + blob,
                        "CONSTRAINT PK_MsgPendingKey PRIMARY KEY (subid, " + row + ")"});
  table("StoreLock", {"id VARCHAR(30)", "tick " + u64 + " DEFAULT 0"});
  return script + "CREATE INDEX Idx_ChannelsName ON Channels (name" + prefix + ");\n" +
         "CREATE INDEX Idx_MsgsTimestamp ON Messages (timestamp);\n" +
         "CREATE INDEX Idx_SubsPendingSeq ON SubsPending (seq)";
}

}  // namespace atrest::driver
