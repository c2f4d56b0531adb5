// Reads the rows of a live PostgreSQL or MySQL database. All queries run in one read-only
// transaction, so they see one snapshot however long they take, and the server may keep running.
// Errors: those of the connection, and kInvalid if the database has no NATS Streaming tables. No
// message contains the password. Threads: as rows.h.
#pragma once

#include <memory>
#include <string>

#include "harness/stores/sql/rows.h"
#include "reference/database/data_source.h"

namespace atrest::stores::sql {

inline database::Driver DriverOf(Dialect dialect) {
  return dialect == Dialect::kMysql ? database::Driver::kMysql : database::Driver::kPostgres;
}

// Whether ADDRESS is meant as a data source, valid or not. Such a text must never be printed.
bool LooksLikeDataSource(const std::string& address);
// Accepts the forms of both Go drivers, and mysql:// URLs.
Result<database::DataSource> ParseAnyDataSource(const std::string& address);

// SCHEMA is the PostgreSQL schema or the MySQL database. By default it is the session's, or else
// the only PostgreSQL schema that has the tables.
Result<std::unique_ptr<Rows>> OpenDatabase(database::DataSource source,
                                           const std::string& schema = "");

}  // namespace atrest::stores::sql
