// The data source names (DSNs) of the two Go drivers that NATS Streaming uses (sql.md 5):
//
//   postgres   host=h port=5432 user=u password='a b' dbname=d sslmode=disable
//              postgres://u:pw@h:5432/d?sslmode=disable
//   mysql      u:pw@tcp(h:3306)/d?timeout=5s
//              u:pw@unix(/run/mysqld/mysqld.sock)/d
//
// Errors are kInvalid. They never quote a part of the text that could belong to a password.
#pragma once

#include <cstdint>
#include <functional>
#include <map>
#include <optional>
#include <string>
#include <string_view>

#include "reference/base/status.h"

namespace atrest::database {

enum class Driver { kPostgres, kMysql };

// Converts between a driver and its exact name, "postgres" or "mysql".
std::optional<Driver> DriverNamed(std::string_view name);
std::string NameOf(Driver driver);

// An empty member was not given.
struct DataSource {
  Driver driver = Driver::kPostgres;
  // A host name or address. If it begins with a slash, it is the directory of PostgreSQL's socket
  // or the path of MySQL's socket.
  std::string host = {};
  std::string port = {};
  std::string user = {};
  // Without one, libpq reads PGPASSWORD and ~/.pgpass, and libmariadb reads MYSQL_PWD.
  std::string password = {};
  std::string database = {};
  // All other parameters: TLS options, options of the Go driver, and session settings.
  std::map<std::string, std::string> parameters = {};
  // From connect_timeout (postgres) or timeout (mysql); 0 if not given.
  int64_t connect_timeout_ms = 0;
  // The greater of readTimeout and writeTimeout; 0 if neither is given.
  int64_t io_timeout_ms = 0;
};

Result<DataSource> ParseDataSource(Driver driver, std::string_view text);

// Returns the driver whose syntax the text has, or nullopt if it looks like neither (a file's path,
// for example). A "mysql://" URL counts as kMysql, although only ParseMysqlUrl accepts it.
std::optional<Driver> GuessDriver(std::string_view text);

// Parses mysql://u:pw@h:3306/d?k=v, which people often write but the Go driver refuses.
Result<DataSource> ParseMysqlUrl(std::string_view text);

// Returns the value of an environment variable, or "" if it is not set.
using Environment = std::function<std::string(const char* name)>;

// Fills in what is missing as the Go driver does. For postgres these are the variables PGHOST,
// PGPORT and so on, then localhost and sslmode=require. Without this call libpq's own defaults
// apply, which are those of psql. For mysql nothing changes.
DataSource WithDriverDefaults(DataSource source, const Environment& environment);

// Describes the source for messages, without its password and parameters: "postgres://u@h:5432/d".
std::string Redacted(const DataSource& source);

}  // namespace atrest::database
