// What scenarios, drivers and oracles have to agree on about a target with an SQL store.
// Threads: pure functions.
#pragma once

#include <cstddef>
#include <string>
#include <vector>

#include "harness/scenario/scenario.h"

namespace atrest::scenario {

// A target with an SQL store has the capability "sql", and that of its database.
inline constexpr char kNeedsSql[] = "sql";
inline constexpr char kPostgres[] = "postgres";
inline constexpr char kMysql[] = "mysql";

// The folder in the store's directory that shows the database's own files.
inline constexpr char kDatabaseFolder[] = "(database)";

// A record of a message must fit MySQL's BLOB column (sql.md 8).
inline constexpr size_t kMysqlBlobBytes = 65'535;

// Returns kPostgres or kMysql, or "" if the capabilities are not those of an SQL store.
std::string DatabaseAmong(const std::vector<std::string>& capabilities);

// Whether a scenario is for SQL stores only.
bool IsOfSql(const Scenario& scenario);

// Whether the rows of a channel can be shown in a directory with its name.
bool HasRowFiles(const std::string& channel);

// Whether a scenario for any store publishes more than a BLOB column may hold. It is then not about
// that limit, and gets a wider column.
bool NeedsWideColumn(const Scenario& scenario);

}  // namespace atrest::scenario
