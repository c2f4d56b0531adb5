#include "harness/stores/sql/schema.h"

#include <algorithm>
#include <array>
#include <charconv>
#include <utility>

#include "reference/base/utf8.h"

namespace atrest::stores::sql {
namespace {

constexpr Column kServerColumns[] = {{"uniquerow", ColumnType::kInt32, "DEFAULT 1"},
                                     {"id", ColumnType::kKeyText, "", true},
                                     {"proto", ColumnType::kBlob, "", true},
                                     {"version", ColumnType::kInt32}};
constexpr Column kClientColumns[] = {{"id", ColumnType::kKeyText, "NOT NULL", true},
                                     {"hbinbox", ColumnType::kText, "", true},
                                     {"proto", ColumnType::kBlob}};
constexpr Column kChannelColumns[] = {{"id", ColumnType::kInt32, "NOT NULL", true},
                                      {"name", ColumnType::kKeyText, "NOT NULL", true},
                                      {"maxseq", ColumnType::kUint64, "DEFAULT 0", true},
                                      {"maxmsgs", ColumnType::kInt32, "DEFAULT 0"},
                                      {"maxbytes", ColumnType::kInt64, "DEFAULT 0"},
                                      {"maxage", ColumnType::kInt64, "DEFAULT 0"},
                                      {"deleted", ColumnType::kBool, "DEFAULT FALSE"}};
constexpr Column kMessageColumns[] = {{"id", ColumnType::kInt32, "NOT NULL", true},
                                      {"seq", ColumnType::kUint64, "NOT NULL", true},
                                      {"timestamp", ColumnType::kInt64},
                                      {"size", ColumnType::kInt32},
                                      {"data", ColumnType::kBlob, "", true}};
constexpr Column kSubscriptionColumns[] = {{"id", ColumnType::kInt32, "NOT NULL", true},
                                           {"subid", ColumnType::kUint64, "NOT NULL", true},
                                           {"lastsent", ColumnType::kUint64, "DEFAULT 0"},
                                           {"proto", ColumnType::kBlob, "", true},
                                           {"deleted", ColumnType::kBool, "DEFAULT FALSE"}};
constexpr Column kPendingColumns[] = {{"subid", ColumnType::kUint64, "NOT NULL", true},
                                      {"row", ColumnType::kUint64, "NOT NULL"},
                                      {"seq", ColumnType::kUint64, "DEFAULT 0", true},
                                      {"lastsent", ColumnType::kUint64, "DEFAULT 0"},
                                      {"pending", ColumnType::kBlob},
                                      {"acks", ColumnType::kBlob}};
constexpr Column kLockColumns[] = {{"id", ColumnType::kKeyText, "", true},
                                   {"tick", ColumnType::kUint64, "DEFAULT 0", true}};

struct TableDefinition {
  const char* name;
  std::span<const Column> columns;
  size_t key_columns;  // The primary key is made of the first columns.
  const char* index;   // The column that has a secondary index, or null.
};

constexpr std::array<TableDefinition, kTableCount> kDefinitions = {{
    {"ServerInfo", kServerColumns, 1, nullptr},
    {"Clients", kClientColumns, 1, nullptr},
    {"Channels", kChannelColumns, 1, nullptr},
    {"Messages", kMessageColumns, 2, "timestamp"},
    {"Subscriptions", kSubscriptionColumns, 2, nullptr},
    {"SubsPending", kPendingColumns, 2, "seq"},
    {"StoreLock", kLockColumns, 0, nullptr},
}};

constexpr std::pair<const char*, uint64_t> kMysqlBlobTypes[] = {{"tinyblob", 255},
                                                                {"blob", kMysqlBlobBytes},
                                                                {"mediumblob", 16'777'215},
                                                                {"longblob", kMysqlLongBlobBytes}};
// The widest VARCHAR that leaves room for the other columns in a MySQL row.
constexpr uint64_t kVarcharCharactersMax = 16'000;
constexpr uint64_t kLockOwnerCharacters = 30;

const TableDefinition& DefinitionOf(Table table) {
  return kDefinitions.at(static_cast<size_t>(table));
}

std::string BlobTypeOf(const Tables& like, Table table) {
  if (like.dialect == Dialect::kPostgres) return "bytea";
  const uint64_t bytes = BlobCapacity(like, table);
  for (const auto& [name, capacity] : kMysqlBlobTypes) {
    if (capacity == bytes) return name;
  }
  return "varbinary(" + std::to_string(bytes) + ")";
}

std::string TypeOf(const Tables& like, Table table, ColumnType type) {
  switch (type) {
    case ColumnType::kInt32:
      return "integer";
    case ColumnType::kInt64:
      return "bigint";
    case ColumnType::kUint64:
      return like.dialect == Dialect::kMysql ? "bigint unsigned" : "bigint";
    case ColumnType::kBool:
      return "boolean";
    case ColumnType::kKeyText:
      return "varchar(" + std::to_string(KeyTextCapacity(like, table)) + ")";
    case ColumnType::kText:
      return "text";
    case ColumnType::kBlob:
      break;
  }
  return BlobTypeOf(like, table);
}

std::string CreateTable(const Tables& like, Table table) {
  const TableDefinition& definition = DefinitionOf(table);
  const bool is_mysql = like.dialect == Dialect::kMysql;
  std::string text = "CREATE TABLE " + QuotedName(like.dialect, table) + " (";
  std::string key;
  for (size_t i = 0; i < definition.columns.size(); ++i) {
    const Column& column = definition.columns[i];
    const std::string name = Quoted(like.dialect, column.name);
    text += (i == 0 ? "\n  " : ",\n  ") + name + " " + TypeOf(like, table, column.type);
    if (*column.constraint != '\0') text += std::string(" ") + column.constraint;
    if (i >= definition.key_columns) continue;
    key += (i == 0 ? "" : ", ") + name;
    if (is_mysql && column.type == ColumnType::kKeyText) key += "(256)";
  }
  if (!key.empty()) text += ",\n  PRIMARY KEY (" + key + ")";
  return text + "\n)" +
         (is_mysql ? " ENGINE=InnoDB DEFAULT CHARSET=utf8mb4 COLLATE=utf8mb4_bin" : "");
}

}  // namespace

const char* NameOf(Dialect dialect) { return dialect == Dialect::kMysql ? "MySQL" : "PostgreSQL"; }

const char* NameOf(Table table) { return DefinitionOf(table).name; }

std::span<const Column> ColumnsOf(Table table) { return DefinitionOf(table).columns; }

std::string Quoted(Dialect dialect, std::string_view identifier) {
  const char quote = dialect == Dialect::kMysql ? '`' : '"';
  std::string text(1, quote);
  for (const char character : identifier) text.append(character == quote ? 2 : 1, character);
  return text + quote;
}

std::string QuotedName(Dialect dialect, Table table) {
  return Quoted(dialect, dialect == Dialect::kMysql ? NameOf(table) : ToLower(NameOf(table)));
}

uint64_t CapacityOf(std::string_view type) {
  const std::string lower = ToLower(type);
  const std::string first = lower.substr(0, lower.find_first_of(" ("));
  for (const auto& [name, capacity] : kMysqlBlobTypes) {
    if (first == name) return capacity;
  }
  if (first == "bytea") return kByteaBytes;
  const bool is_variable =
      first == "varchar" || first == "varbinary" || lower.starts_with("character varying");
  const size_t open = lower.find('(');
  if (first == "text" || first == "mediumtext" || first == "longtext") return kVarcharCharactersMax;
  if (!is_variable) return 0;
  if (open == std::string::npos) return kVarcharCharactersMax;
  uint64_t length = 0;
  std::from_chars(lower.data() + open + 1, lower.data() + lower.size(), length);
  return length;
}

uint64_t BlobCapacity(const Tables& like, Table table) {
  if (like.dialect == Dialect::kPostgres) return kByteaBytes;
  const uint64_t declared = like.shape(table).blob_bytes_max;
  return declared == 0 ? kMysqlBlobBytes : declared;
}

uint64_t KeyTextCapacity(const Tables& like, Table table) {
  if (table == Table::kStoreLock) return kLockOwnerCharacters;
  return std::clamp(like.shape(table).text_characters_max, kKeyTextCharacters,
                    kVarcharCharactersMax);
}

std::vector<std::string> CreateStatements(const Tables& like) {
  std::vector<std::string> statements;
  for (const Table table : kTables) {
    statements.push_back(CreateTable(like, table));
    const char* indexed = DefinitionOf(table).index;
    if (indexed == nullptr) continue;
    statements.push_back("CREATE INDEX idx_" + ToLower(NameOf(table)) + "_" + indexed + " ON " +
                         QuotedName(like.dialect, table) + " (" + Quoted(like.dialect, indexed) +
                         ")");
  }
  return statements;
}

}  // namespace atrest::stores::sql
