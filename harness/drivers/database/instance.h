// A private instance of PostgreSQL or MariaDB, run from the programs that the system has installed.
// It has one database, kDefaultDatabase, with the tables of NATS Streaming. Unless it
// is given a password, it listens only on a socket in a directory that no other user can enter.
// As root, PostgreSQL runs as the user "nobody".
//
// The first instance of a kind in a process takes a second or two, because a data directory is
// initialised and kept in memory. Later instances, also those of forked processes, copy it.
//
// Ownership: the server and its files end with the object, or with the process however it ends.
// Errors: kUnsupported names the package that is missing; kIo for everything else.
// Threads: one, which lives as long as the instance (child_process.h).
#pragma once

#include <sys/types.h>

#include <memory>
#include <string>
#include <vector>

#include "harness/drivers/database/data_image.h"
#include "harness/drivers/database/engine.h"
#include "harness/drivers/process/child_process.h"
#include "harness/drivers/process/reserved_port.h"
#include "reference/base/status.h"
#include "reference/database/connection.h"

namespace atrest::driver {

struct DatabaseOptions {
  database::Driver driver = database::Driver::kPostgres;
  // By default, buffers are small and nothing is synced, which makes a start cheap. For benchmarks
  // and large stores, this selects the database's own defaults instead.
  bool has_default_tuning = false;
  // If this is set, the instance also listens on 127.0.0.1, for kDatabaseUser with this password.
  std::string password = {};
  // Further arguments for the server, such as "--log-bin" or "--log_statement=mod".
  std::vector<std::string> arguments = {};
};

class DatabaseInstance {
 public:
  enum class Tables { kNone, kOfStreaming };

  // Checks that the database is installed, and prepares its data directory. Calling this before a
  // fork saves each child from doing so.
  static Status Prepare(const DatabaseOptions& options);
  static Result<std::unique_ptr<DatabaseInstance>> Start(const DatabaseOptions& options);
  ~DatabaseInstance();
  DatabaseInstance(const DatabaseInstance&) = delete;
  DatabaseInstance& operator=(const DatabaseInstance&) = delete;

  database::Driver driver() const { return options_.driver; }
  // The data source for a server's -sql_source. It uses the socket and has no password.
  std::string Source(const std::string& name = kDefaultDatabase) const;
  // For PostgreSQL this is the directory of the socket, as its clients expect.
  std::string socket() const;
  // The port on 127.0.0.1. Without a password nothing listens on it, but PostgreSQL has it in the
  // name of its socket.
  uint16_t port() const;
  std::string data_directory() const { return folder_.path() + "/data"; }

  // The session has all privileges.
  Result<std::unique_ptr<database::Connection>> Connect(
      const std::string& name = kDefaultDatabase) const;
  // Adds a database. The name consists of lower-case letters, digits and underscores.
  Status CreateDatabase(const std::string& name, Tables tables = Tables::kOfStreaming);

  bool IsRunning() { return server_ && !server_->WaitFor(ChildProcess::Duration(0)); }
  Status Stop();
  // Ends the server without a checkpoint, so that its next start is a crash recovery.
  void Kill();
  // Starts the server again after Stop or Kill. It does nothing if the server is running.
  Status Restart();
  // Suspends and resumes all of the server's processes. Its connections stay open meanwhile.
  void Freeze();
  void Thaw();

  // All that the server has logged in all its runs.
  const std::string& Log();
  // The parts of the files in the data directory that differ from those of a new instance. These
  // include the write-ahead log, the redo log and the binary log.
  Result<std::vector<WrittenFile>> WrittenFiles() const;

 private:
  explicit DatabaseInstance(DatabaseOptions options, DatabaseEngine engine, DatabaseFolder folder);
  static Result<std::unique_ptr<DatabaseInstance>> Make(const DatabaseOptions& options);
  static Result<std::shared_ptr<const DataImage>> ImageFor(const DatabaseOptions& options);
  Result<DataImage> Initialise();
  Status Run(const std::vector<std::string>& command);
  Status CreateTables(const std::string& name) const;

  const DatabaseOptions options_;
  const DatabaseEngine engine_;
  const DatabaseFolder folder_;
  ReservedPort port_;
  std::shared_ptr<const DataImage> image_;
  bool has_template_ = false;  // The image's deferred files have been copied.
  std::unique_ptr<ChildProcess> server_;
  std::vector<pid_t> frozen_;
  std::string log_;
};

}  // namespace atrest::driver
