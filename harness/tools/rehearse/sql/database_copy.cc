#include "harness/tools/rehearse/sql/database_copy.h"

#include <unistd.h>

#include <cstdlib>
#include <deque>
#include <optional>
#include <utility>
#include <vector>

#include "harness/base/text.h"
#include "harness/drivers/database/instance.h"
#include "harness/stores/sql/database_rows.h"
#include "harness/stores/sql/schema.h"
#include "harness/stores/sql/store.h"
#include "reference/base/assign.h"

namespace atrest::rehearse {
namespace {

using database::Value;
using stores::sql::Table;

constexpr size_t kRowsPerInsert = 200;
constexpr size_t kBytesPerInsert = 4 << 20;
constexpr char kRestoreUnit[] = "rows copied to a private database";

// Inserts rows with bound values, many at a time where it can.
class RowLoader {
 public:
  RowLoader(database::Connection& connection, stores::sql::Dialect dialect)
      : connection_(connection), dialect_(dialect) {}

  // The views in VALUES need not outlive the call.
  Status Add(Table table, const database::Values& values) {
    if (table != table_) ATREST_TRY(Flush());
    table_ = table;
    for (Value value : values) {
      if (const auto* blob = std::get_if<ByteView>(&value)) {
        bytes_ += blob->size();
        value = AsBytes(held_.emplace_back(AsText(*blob)));
      } else if (const auto* text = std::get_if<std::string_view>(&value)) {
        value = std::string_view(held_.emplace_back(*text));
      }
      values_.push_back(value);
    }
    return ++rows_ < kRowsPerInsert && bytes_ < kBytesPerInsert ? Status() : Flush();
  }

  Status Flush() {
    if (rows_ == 0) return Status();
    const std::vector<std::string> marks(values_.size() / rows_, "?");
    const std::vector<std::string> tuples(rows_, "(" + Join(marks) + ")");
    const std::string name = stores::sql::QuotedName(dialect_, table_);
    const Status inserted =
        connection_.Execute("INSERT INTO " + name + " VALUES " + Join(tuples), values_).status();
    values_.clear();
    held_.clear();
    rows_ = bytes_ = 0;
    return inserted.ok() ? inserted : inserted.WithPrefix("cannot restore " + name + ": ");
  }

 private:
  database::Connection& connection_;
  const stores::sql::Dialect dialect_;
  Table table_ = Table::kMessages;
  database::Values values_;
  std::deque<std::string> held_;  // What the views in values_ refer to.
  size_t rows_ = 0;
  size_t bytes_ = 0;
};

template <typename Type, typename Held>
Value ValueOrNull(const std::optional<Held>& value) {
  return value ? Value(Type(*value)) : Value(nullptr);
}

// The rows keep their order, on which the recovery of subscriptions depends (N37).
Status LoadSmallTables(const stores::sql::Tables& tables, RowLoader& loader) {
  using Text = std::string_view;
  for (const auto& it : tables.servers) {
    ATREST_TRY(loader.Add(Table::kServerInfo,
                          {it.unique_row, Text(it.cluster_id), ByteView(it.proto), it.version}));
  }
  for (const auto& it : tables.clients)
    ATREST_TRY(
        loader.Add(Table::kClients, {Text(it.id), Text(it.heartbeat_inbox), ByteView(it.proto)}));
  for (const auto& it : tables.channels) {
    ATREST_TRY(loader.Add(Table::kChannels, {it.id, Text(it.name), it.max_sequence, it.max_messages,
                                             it.max_bytes, it.max_age_ns, int64_t{it.is_deleted}}));
  }
  for (const auto& it : tables.subscriptions) {
    ATREST_TRY(loader.Add(Table::kSubscriptions,
                          {it.channel, it.id, it.last_sent, ValueOrNull<ByteView>(it.proto),
                           int64_t{it.is_deleted}}));
  }
  for (const auto& it : tables.pending) {
    ATREST_TRY(loader.Add(Table::kSubsPending, {it.subscription, it.row, it.sequence, it.last_sent,
                                                ByteView(it.pending), ByteView(it.acks)}));
  }
  return Status();
}

}  // namespace

Result<std::unique_ptr<stores::sql::Rows>> RowsOfCopy(const std::string& source) {
  ATREST_ASSIGN(auto parsed, stores::sql::ParseAnyDataSource(source));
  return stores::sql::OpenDatabase(std::move(parsed));
}

DatabaseCopy::DatabaseCopy(stores::sql::Rows& rows, Progress progress)
    : rows_(rows), progress_(std::move(progress)) {}

DatabaseCopy::~DatabaseCopy() = default;

Result<Folders> DatabaseCopy::Make() {
  constexpr char kName[] = "rehearsal";
  stores::sql::Tables like = {.dialect = rows_.tables().dialect, .shapes = rows_.tables().shapes};
  const bool is_mysql = like.dialect == stores::sql::Dialect::kMysql;
  // A dump of the rows alone does not show whether the column was widened.
  stores::sql::TableShape& messages = like.shape(Table::kMessages);
  if (messages.blob_bytes_max == 0) messages.blob_bytes_max = stores::sql::kMysqlLongBlobBytes;
  driver::DatabaseOptions options{stores::sql::DriverOf(like.dialect)};
  if (is_mysql) options.arguments = {"--max-allowed-packet=256M"};
  instance_.reset();
  auto started = driver::DatabaseInstance::Start(options);
  if (started.status().code() == Code::kUnsupported)
    return Status(Code::kInvalid, started.status().message());
  ATREST_ASSIGN(instance_, std::move(started));
  ATREST_TRY(instance_->CreateDatabase(kName, driver::DatabaseInstance::Tables::kNone));
  ATREST_ASSIGN(const auto connection, instance_->Connect(kName));
  ATREST_TRY(connection->ExecuteScript(Join(stores::sql::CreateStatements(like), ";")));

  const stores::sql::Tables& tables = rows_.tables();
  RowLoader loader(*connection, like.dialect);
  ATREST_TRY(LoadSmallTables(tables, loader));
  uint64_t done = 0;
  for (const int64_t channel : tables.message_channels) {
    ATREST_TRY(rows_.ReadMessages(channel, 0, [&](const stores::sql::MessageRow& row) {
      if (done++ % kRowsPerInsert == 0) progress_(done - 1, tables.message_count, kRestoreUnit);
      return loader.Add(Table::kMessages,
                        {row.channel, row.sequence, ValueOrNull<int64_t>(row.timestamp_ns),
                         ValueOrNull<int64_t>(row.size), ValueOrNull<ByteView>(row.data)});
    }));
  }
  ATREST_TRY(loader.Flush());
  if (!is_mysql) ATREST_TRY(connection->ExecuteScript("ANALYZE messages"));
  progress_(done, done, kRestoreUnit);
  return Folders{instance_->Source(kName)};
}

void ForgetDatabaseEnvironment() {
  std::vector<std::string> names;
  for (char** entry = environ; *entry != nullptr; ++entry) {
    const std::string_view text = *entry;
    const std::string name(text.substr(0, text.find('=')));
    // A configuration file may refer to variables of its own, such as PG_KEY.
    const bool is_libpq = name.starts_with("PG") && name.find('_') != 2;
    if (is_libpq || name == "MYSQL_PWD" || name == "MYSQL_HOST") names.push_back(name);
  }
  for (const std::string& name : names) ::unsetenv(name.c_str());
}

Result<std::unique_ptr<stores::Store>> OpenDatabaseCopy(const std::string& source,
                                                        const stores::OpenOptions& options) {
  ATREST_ASSIGN(auto rows, RowsOfCopy(source));
  return stores::OpenSqlStore(std::move(rows), options);
}

}  // namespace atrest::rehearse
