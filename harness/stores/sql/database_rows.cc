#include "harness/stores/sql/database_rows.h"

#include <algorithm>
#include <limits>
#include <utility>

#include "harness/base/text.h"
#include "harness/stores/address.h"
#include "harness/stores/sql/coverage.h"
#include "harness/stores/sql/schema.h"
#include "harness/stores/sql/table_builder.h"
#include "reference/base/assign.h"
#include "reference/base/utf8.h"
#include "reference/database/connection.h"

namespace atrest::stores::sql {
namespace {

// Counting the rows of a large table keeps the database silent for long.
constexpr int64_t kDatabaseSilenceMaxMs = 30 * 60 * 1000;
// Messages are read in pages, so that a reader which stops early leaves little to discard.
constexpr int64_t kFirstPageRows = 4;
constexpr int64_t kPageRowsMax = 16'384;

// Without statistics, the planner would sort a whole channel for each page. Row security must fail
// a query instead of hiding rows.
constexpr char kPostgresReadSettings[] =
    "SET LOCAL enable_sort = off; SET LOCAL enable_bitmapscan = off; SET LOCAL row_security = off;"
    "SET LOCAL statement_timeout = 0; SET LOCAL idle_in_transaction_session_timeout = 0";
// The reader may pause in a result while JetStream is unavailable.
constexpr char kMysqlReadSettings[] = "SET SESSION net_write_timeout = 3600";

constexpr char kPostgresColumnsQuery[] =
    "SELECT attname::text, format_type(atttypid, atttypmod) FROM pg_attribute "
    "WHERE attrelid = to_regclass(?::text) AND attnum > 0 AND NOT attisdropped ORDER BY attnum";
constexpr char kMysqlColumnsQuery[] =
    "SELECT column_name, column_type FROM information_schema.columns "
    "WHERE table_schema = DATABASE() AND table_name = ? ORDER BY ordinal_position";
constexpr char kMysqlEngineQuery[] =
    "SELECT engine FROM information_schema.tables "
    "WHERE table_schema = DATABASE() AND table_name = ?";
constexpr char kSchemasQuery[] =
    "SELECT n.nspname::text FROM pg_class c JOIN pg_namespace n ON n.oid = c.relnamespace "
    "WHERE c.relname = 'subspending' AND (?::text = 'any' OR pg_table_is_visible(c.oid)) ORDER BY "
    "1";
// A query of a table also returns the rows of its partitions.
constexpr char kPostgresTablesQuery[] =
    "SELECT relname::text FROM pg_class WHERE relkind IN ('r', 'p', 'm') AND NOT relispartition "
    "AND relnamespace = (SELECT relnamespace FROM pg_class WHERE oid = to_regclass(?::text))";
constexpr char kMysqlTablesQuery[] =
    "SELECT table_name FROM information_schema.tables "
    "WHERE table_schema = DATABASE() AND table_type <> ?";

class DatabaseRows : public RowsWithCoverage {
 public:
  DatabaseRows(std::unique_ptr<database::Connection> connection, Dialect dialect)
      : connection_(std::move(connection)), dialect_(dialect), builder_(dialect) {}

  Status Open(const std::string& schema) {
    ATREST_TRY(connection_->BeginSnapshot());
    ATREST_TRY(connection_->ExecuteScript(is_mysql() ? kMysqlReadSettings : kPostgresReadSettings));
    if (!is_mysql()) ATREST_TRY(ChooseSchema(schema));
    Tables& tables = builder_.tables();
    tables.is_live = true;
    tables.description = std::string("a ") + NameOf(dialect_) + " database";
    for (const Table table : kTables) ATREST_TRY(ReadTable(table));
    if (tables.shape(Table::kMessages).is_present) return Status();
    return Status(Code::kInvalid,
                  "the database has no table Messages of NATS Streaming that this user can see");
  }

  const Tables& tables() const override { return builder_.tables(); }

  Result<Coverage> ReadCoverage() override {
    ATREST_ASSIGN(auto foreign, is_mysql() ? Texts(kMysqlTablesQuery, "VIEW")
                                           : Texts(kPostgresTablesQuery, "messages"));
    for (const Table table : kTables) {
      if (!tables().shape(table).is_present) continue;
      if (!is_mysql() || std::erase(foreign, NameOf(table)) == 0)
        std::erase(foreign, ToLower(NameOf(table)));
      ATREST_ASSIGN(const DeclaredColumns columns, ColumnsIn(table));
      for (const DeclaredColumn& column : columns) {
        const std::string name = is_mysql() ? ToLower(column.name) : column.name;
        if (std::ranges::none_of(ColumnsOf(table),
                                 [&](const Column& it) { return name == it.name; }))
          foreign.push_back(NameOf(table) + ("." + column.name));
      }
    }
    return Coverage{.foreign_objects = std::move(foreign)};
  }

  Status ReadMessages(int64_t channel, uint64_t first_sequence,
                      const MessageRowVisitor& visit) override {
    const std::string query = "SELECT " + message_columns_ + ", `data`" + FromMessages() +
                              " WHERE `id` = ? AND `seq` >= ? ORDER BY `seq` LIMIT ?";
    return ReadPages(query, channel, first_sequence, true,
                     [&](MessageRow message, const database::Row& row) {
                       if (!row.IsNull(3)) message.data = row.Blob(3);
                       return visit(message);
                     });
  }

  Status ListMessages(int64_t channel, const MessageSizeVisitor& visit) override {
    const std::string query = "SELECT " + message_columns_ + ", OCTET_LENGTH(`data`)" +
                              FromMessages() +
                              " WHERE `id` = ? AND `seq` <= ? ORDER BY `seq` DESC LIMIT ?";
    return ReadPages(query, channel, HighestSequence(), false,
                     [&](const MessageRow& message, const database::Row& row) {
                       visit(message, row.Uint(3).value_or(0));
                       return Status();
                     });
  }

 private:
  bool is_mysql() const { return dialect_ == Dialect::kMysql; }
  std::string FromMessages() const { return " FROM " + QuotedName(dialect_, Table::kMessages); }
  uint64_t HighestSequence() const {
    return std::numeric_limits<uint64_t>::max() >> (is_mysql() ? 0 : 1);
  }

  Result<std::vector<std::string>> Texts(const char* query, std::string_view parameter) {
    std::vector<std::string> texts;
    ATREST_TRY(connection_->Query(query, {parameter}, [&](const database::Row& row) {
      texts.emplace_back(row.Text(0));
      return Status();
    }));
    return texts;
  }

  Status ChooseSchema(std::string schema) {
    if (schema.empty()) {
      ATREST_ASSIGN(auto found, Texts(kSchemasQuery, "visible"));
      if (!found.empty()) builder_.tables().schema = found.front();
      if (!found.empty()) return Status();
      ATREST_ASSIGN(found, Texts(kSchemasQuery, "any"));
      if (found.size() > 1) {
        return Status(Code::kInvalid, "the database has NATS Streaming tables in " + Join(found) +
                                          "; choose one of these with --schema");
      }
      if (found.empty()) return Status();
      schema = found.front();
    }
    builder_.tables().schema = schema;
    return Texts("SELECT set_config('search_path', quote_ident(?), true)", schema).status();
  }

  Result<DeclaredColumns> ColumnsIn(Table table) {
    const std::string name = is_mysql() ? NameOf(table) : ToLower(NameOf(table));
    DeclaredColumns columns;
    ATREST_TRY(connection_->Query(is_mysql() ? kMysqlColumnsQuery : kPostgresColumnsQuery,
                                  {std::string_view(name)}, [&](const database::Row& row) {
                                    columns.push_back(
                                        {std::string(row.Text(0)), std::string(row.Text(1))});
                                    return Status();
                                  }));
    if (!is_mysql()) return columns;
    // Other engines have no snapshots.
    ATREST_ASSIGN(const auto engines, Texts(kMysqlEngineQuery, name));
    if (!engines.empty() && engines.front() != "InnoDB")
      builder_.tables().may_lack_other_rows = true;
    return columns;
  }

  Status ReadTable(Table table) {
    ATREST_ASSIGN(const DeclaredColumns declared, ColumnsIn(table));
    std::optional<RowLayout> layout = LayoutOf(table, declared);
    if (!layout) return Status();
    builder_.Declare(*layout, declared);
    // Only names of the standard schema enter the query.
    std::vector<std::string> selected;
    for (size_t i = 0; i < layout->positions.size(); ++i) {
      std::optional<size_t>& position = layout->positions[i];
      selected.push_back(position ? Quoted(dialect_, ColumnsOf(table)[i].name) : "NULL");
      if (position) position = i;
    }
    layout->cell_count = selected.size();
    if (table == Table::kMessages) {
      message_columns_ = selected[1] + ", " + selected[2] + ", " + selected[3];
      return CountMessages();
    }
    const std::string query = "SELECT " + Join(selected) + " FROM " + QuotedName(dialect_, table);
    return connection_->Query(query, {}, [&](const database::Row& row) {
      Cells cells;
      for (size_t i = 0; i < row.cells.size(); ++i) {
        cells.push_back(
            {row.IsNull(i) ? Cell::Kind::kNull : Cell::Kind::kBinary, std::string(row.Text(i))});
      }
      return builder_.Add(*layout, cells);
    });
  }

  Status CountMessages() {
    Tables& tables = builder_.tables();
    return connection_->Query("SELECT `id`, COUNT(*)" + FromMessages() + " GROUP BY `id`", {},
                              [&](const database::Row& row) {
                                tables.message_channels.insert(row.Int(0).value_or(0));
                                tables.message_count += row.Uint(1).value_or(0);
                                return Status();
                              });
  }

  // QUERY takes the channel, the sequence at which a page begins, and the size of the page.
  template <typename Visit>
  Status ReadPages(const std::string& query, int64_t channel, uint64_t start, bool is_ascending,
                   const Visit& visit) {
    if (start > HighestSequence() || !tables().message_channels.contains(channel)) return Status();
    const uint64_t end = is_ascending ? HighestSequence() : 0;
    for (int64_t page = kFirstPageRows;; page = std::min(16 * page, kPageRowsMax)) {
      int64_t count = 0;
      uint64_t last = 0;
      ATREST_TRY(connection_->Query(query, {channel, start, page}, [&](const database::Row& row) {
        const std::optional<uint64_t> sequence = row.Uint(0);
        if (!sequence) return Status(Code::kCorrupt, "a value of Messages.seq is not a sequence");
        ++count;
        last = *sequence;
        return visit(MessageRow{channel, last, row.Int(1), row.Int(2)}, row);
      }));
      if (count < page || last == end) return Status();
      start = is_ascending ? last + 1 : last - 1;
    }
  }

  const std::unique_ptr<database::Connection> connection_;
  const Dialect dialect_;
  TableBuilder builder_;
  std::string message_columns_;  // The expressions for the sequence, timestamp and size.
};

}  // namespace

bool LooksLikeDataSource(const std::string& address) { return ResemblesDataSource(address); }

Result<database::DataSource> ParseAnyDataSource(const std::string& address) {
  if (address.starts_with("mysql://") || address.starts_with("mariadb://"))
    return database::ParseMysqlUrl("mysql" + address.substr(address.find(':')));
  if (const auto driver = database::GuessDriver(address))
    return database::ParseDataSource(*driver, address);
  return Status(Code::kInvalid,
                "the store is neither an existing path nor a data source. A data source looks like "
                "postgres://USER@HOST/DATABASE, 'host=HOST user=USER dbname=DATABASE' or "
                "'USER@tcp(HOST:3306)/DATABASE'");
}

Result<std::unique_ptr<Rows>> OpenDatabase(database::DataSource source, const std::string& schema) {
  const bool is_mysql = source.driver == database::Driver::kMysql;
  if (is_mysql && !schema.empty()) source.database = schema;
  if (is_mysql && source.database.empty())
    return Status(Code::kInvalid, "the data source names no database");
  // The server's own read timeout is meant for its short statements.
  source.io_timeout_ms = 0;
  database::Timeouts timeouts;
  timeouts.io_ms = kDatabaseSilenceMaxMs;
  ATREST_ASSIGN(auto connection, database::Connect(source, timeouts));
  auto rows = std::make_unique<DatabaseRows>(std::move(connection),
                                             is_mysql ? Dialect::kMysql : Dialect::kPostgres);
  ATREST_TRY(rows->Open(schema));
  return std::unique_ptr<Rows>(std::move(rows));
}

}  // namespace atrest::stores::sql
