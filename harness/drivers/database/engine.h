// What differs between PostgreSQL and MariaDB for a private instance (instance.h): where their
// programs are, their command lines, signals and data sources, and their statements for setting up.
// In all functions, `folder` is the instance's directory, which holds the socket and "data".
// Errors: kUnsupported from Find, which names the missing package.
// Threads: values.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "harness/drivers/database/data_image.h"
#include "harness/drivers/process/child_process.h"
#include "reference/base/status.h"
#include "reference/database/data_source.h"

namespace atrest::driver {

inline constexpr char kDefaultDatabase[] = "stan";
inline constexpr char kDatabaseUser[] = "stan";

class DatabaseEngine {
 public:
  using Words = std::vector<std::string>;
  struct ServerSettings {
    std::string folder;
    uint16_t port = 0;
    bool has_account = false;  // It checks passwords, and listens on the port.
    bool has_default_tuning = false;
  };

  // Looks for the server program in PATH, and then where Debian installs it. If the variable
  // ATREST_DATABASE_PATH is set, only its directories are searched.
  static Result<DatabaseEngine> Find(database::Driver driver);

  std::string name() const { return is_postgres_ ? "PostgreSQL" : "MariaDB"; }
  uint16_t default_port() const;
  const char* ready_line() const;
  int stop_signal() const;
  int kill_signal() const;
  // The user that the programs run as, if it is not ours.
  const std::optional<FileOwner>& owner() const { return owner_; }
  // The paths in the data directory that only CREATE DATABASE needs begin with this.
  std::string deferred_prefix() const;

  // The command that fills an empty data directory. It is empty if the server does that itself.
  Words InitialiseCommand(const std::string& folder, bool has_account) const;
  Words ServerCommand(const ServerSettings& settings) const;
  // Runs a command as the owner, in an environment without the user's database settings.
  ChildProcess::Command CommandOf(Words words) const;
  // Makes the kernel free the server's System V memory when its last process ends, which otherwise
  // outlives a server that is killed.
  void ReleaseSharedMemory(const std::string& data_directory) const;

  std::string SocketIn(const std::string& folder) const;
  std::string Source(const std::string& folder, uint16_t port, const std::string& database) const;

  // Pairs of a database and a statement, which create kDefaultDatabase and the account.
  std::vector<std::pair<std::string, std::string>> SetupStatements(
      const std::string& password) const;
  std::string CreateDatabaseStatement(const std::string& database) const;
  // A script that creates the tables of NATS Streaming.
  std::string Schema() const;

 private:
  bool is_postgres_ = true;
  std::string server_;
  std::string initialiser_;
  std::optional<FileOwner> owner_;
};

}  // namespace atrest::driver
