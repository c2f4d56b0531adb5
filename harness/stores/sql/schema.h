// The tables and columns of a NATS Streaming SQL store (sql.md 1), and statements that create them.
// Threads: pure functions.
#pragma once

#include <cstdint>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "harness/stores/sql/rows.h"

namespace atrest::stores::sql {

enum class ColumnType { kInt32, kInt64, kUint64, kBool, kKeyText, kText, kBlob };

struct Column {
  const char* name;
  ColumnType type;
  const char* constraint = "";  // "NOT NULL" or a default.
  // A table without such a column belongs to another application.
  bool is_essential = false;
};

inline constexpr Table kTables[] = {Table::kServerInfo, Table::kClients,       Table::kChannels,
                                    Table::kMessages,   Table::kSubscriptions, Table::kSubsPending,
                                    Table::kStoreLock};

inline constexpr uint64_t kMysqlBlobBytes = 65'535;
inline constexpr uint64_t kMysqlLongBlobBytes = 4'294'967'295;
inline constexpr uint64_t kByteaBytes = 1'073'741'819;
inline constexpr uint64_t kKeyTextCharacters = 1024;

// "PostgreSQL" or "MySQL".
const char* NameOf(Dialect dialect);
// The spelling that MySQL needs, such as "SubsPending". PostgreSQL has the names in lower case.
const char* NameOf(Table table);
std::span<const Column> ColumnsOf(Table table);

// Quotes an identifier, whatever characters it has.
std::string Quoted(Dialect dialect, std::string_view identifier);
std::string QuotedName(Dialect dialect, Table table);

// Returns the capacity of an SQL type such as "mediumblob" or "character varying(1024)", in bytes
// or characters; 0 if it is unknown.
uint64_t CapacityOf(std::string_view type);

// Returns the statements that create the tables and their indexes in the current schema. Columns
// are as wide as in LIKE, or else as in the standard schema. MySQL tables use utf8mb4 with a binary
// collation, so that no name is altered or taken for another.
std::vector<std::string> CreateStatements(const Tables& like);
// The capacities that CreateStatements gives to the columns of TABLE.
uint64_t BlobCapacity(const Tables& like, Table table);
uint64_t KeyTextCapacity(const Tables& like, Table table);

}  // namespace atrest::stores::sql
