#include <algorithm>
#include <limits>
#include <string>
#include <utility>

#include "harness/base/text.h"
#include "harness/stores/sql/schema.h"
#include "harness/stores/stan/frames.h"
#include "harness/stores/stan/record_schema.h"
#include "harness/tools/rescue/sql/store_writer.h"
#include "harness/tools/rescue/stan/journals.h"
#include "reference/base/utf8.h"

namespace atrest::rescue::sql {
namespace {

using stores::sql::Channel;
using stores::sql::Dialect;
using stores::sql::Table;

constexpr size_t kInsertBytesMax = 512 << 10;
// So many sequences of 20 digits fit a BLOB.
constexpr size_t kSequencesPerPendingRow = 3000;

constexpr char kPostgresOpening[] =
    "-- PostgreSQL database dump\n"
    "-- A NATS Streaming store, written by atrest. Load it into an empty database with psql.\n"
    "\\set ON_ERROR_STOP on\n"
    "SET client_encoding = 'UTF8';\n"
    "BEGIN;\n";
constexpr char kPostgresClosing[] = "COMMIT;\n-- PostgreSQL database dump complete\n";
// Strict mode makes the database refuse a value instead of cutting it.
constexpr char kMysqlOpening[] =
    "-- MySQL dump\n"
    "-- A NATS Streaming store, written by atrest. Load it into an empty database.\n"
    "SET NAMES utf8mb4;\n"
    "SET SESSION sql_mode = 'STRICT_ALL_TABLES';\n"
    "SET SESSION autocommit = 1;\n";
constexpr char kMysqlClosing[] = "-- Dump completed\n";

// The payload of the first record in a journal that has only that record.
ByteView OnlyRecordOf(const Bytes& journal) {
  return ByteView(journal).subspan(stores::kFirstOffset + stores::kFrameHeaderBytes);
}

class DumpWriter : public StoreWriter {
 public:
  DumpWriter(const stores::sql::Tables& like, exporting::Output& output)
      : like_(like), is_mysql_(like.dialect == Dialect::kMysql), output_(output) {}

  Status Begin() {
    std::string text = is_mysql_ ? kMysqlOpening : kPostgresOpening;
    if (!is_mysql_ && !like_.schema.empty()) {
      const auto is_control = [](char byte) { return static_cast<uint8_t>(byte) < ' '; };
      if (std::ranges::any_of(like_.schema, is_control) ||
          ReplaceBadUtf8(like_.schema) != like_.schema)
        return Status(Code::kInvalid, "the name of the schema is not printable text");
      const std::string schema = stores::sql::Quoted(like_.dialect, like_.schema);
      if (like_.schema != "public") text += "CREATE SCHEMA IF NOT EXISTS " + schema + ";\n";
      text += "SET search_path = " + schema + ";\n";
    }
    text += Join(stores::sql::CreateStatements(like_), ";\n") + ";\n";
    // As in pg_dump's scripts, every table has a COPY statement, so that none seems left out.
    for (const Table table : stores::sql::kTables) {
      if (!is_mysql_)
        text += "COPY " + stores::sql::QuotedName(like_.dialect, table) + " FROM stdin;\n\\.\n";
    }
    return output_.Write(text);
  }

  bool allows_gaps() const override { return false; }
  bool keeps_last_sequence() const override { return true; }
  uint64_t overhead_bytes() const override { return 0; }

  Status AddMessage(const Channel& channel, uint64_t sequence, int64_t timestamp_ns,
                    ByteView record) override {
    const uint64_t capacity = stores::sql::BlobCapacity(like_, Table::kMessages);
    if (record.size() > capacity) {
      return Status(Code::kInvalid,
                    "message " + std::to_string(sequence) + " of channel " + channel.name +
                        " needs " + std::to_string(record.size()) +
                        " bytes, but the column Messages.data holds " + std::to_string(capacity) +
                        "; add --widen to make it a LONGBLOB, or use --format files");
    }
    last_sequence_ = sequence;
    return AddRow(Table::kMessages,
                  {std::to_string(channel.row.id), Unsigned(sequence), std::to_string(timestamp_ns),
                   std::to_string(record.size()), Blob(Table::kMessages, record)});
  }

  Status EndChannel(const Channel& channel) override {
    const stores::sql::ChannelRow& row = channel.row;
    // A server takes a channel as empty if maxseq is beyond its last row.
    const uint64_t last = std::exchange(last_sequence_, 0);
    const uint64_t max_sequence =
        last == 0 ? channel.known_sequence : std::min(row.max_sequence, last);
    ATREST_TRY(AddRow(Table::kChannels,
                      {std::to_string(row.id), KeyText(Table::kChannels, channel.name),
                       Unsigned(max_sequence), std::to_string(row.max_messages),
                       std::to_string(row.max_bytes), std::to_string(row.max_age_ns), False()}));
    for (const stores::sql::StoredSubscription& stored : channel.subscriptions) {
      if (stored.is_undecodable) continue;
      const stores::SubscriptionState& state = stored.subscription.state;
      const Bytes proto = stores::WithoutForeignFields(stored.proto, stores::kSubscriptionSchema);
      ATREST_TRY(AddRow(Table::kSubscriptions,
                        {std::to_string(row.id), Unsigned(state.id), Unsigned(state.last_sent),
                         Blob(Table::kSubscriptions, proto), False()}));
      ATREST_TRY(AddPending(stored));
    }
    return Status();
  }

  Status Finish(const stores::ServerInfo& server,
                const std::vector<stores::ClientInfo>& clients) override {
    const stores::Checksum checksum;
    for (const stores::ClientInfo& client : clients) {
      const Bytes journal = ClientsFile({client}, checksum);
      ATREST_TRY(AddRow(Table::kClients,
                        {KeyText(Table::kClients, client.id), Text(client.heartbeat_inbox),
                         Blob(Table::kClients, OnlyRecordOf(journal))}));
    }
    const Bytes journal = ServerFile(server, checksum);
    ATREST_TRY(AddRow(Table::kServerInfo, {"1", KeyText(Table::kServerInfo, server.cluster_id),
                                           Blob(Table::kServerInfo, OnlyRecordOf(journal)), "1"}));
    ATREST_TRY(EndStatement());
    return output_.Write(is_mysql_ ? kMysqlClosing : kPostgresClosing);
  }

 private:
  // The rows keep their form, because a server handles only that of its own setting (N38).
  Status AddPending(const stores::sql::StoredSubscription& stored) {
    const stores::Subscription& subscription = stored.subscription;
    const std::string id = Unsigned(subscription.state.id);
    const std::string null = is_mysql_ ? "NULL" : "\\N";
    const bool is_uncached = stored.has_uncached_rows && !stored.has_cached_rows;
    std::vector<std::string> batch;
    size_t left = subscription.pending.size();
    for (const uint64_t sequence : subscription.pending) {
      if (is_uncached) {
        ATREST_TRY(AddRow(Table::kSubsPending,
                          {id, Unsigned(++pending_rows_), Unsigned(sequence), "0", null, null}));
        continue;
      }
      batch.push_back(std::to_string(sequence));
      if (--left > 0 && batch.size() < kSequencesPerPendingRow) continue;
      const std::string array = "[" + Join(std::exchange(batch, {}), ",") + "]";
      ATREST_TRY(AddRow(Table::kSubsPending,
                        {id, Unsigned(++pending_rows_), "0", Unsigned(subscription.state.last_sent),
                         Blob(Table::kSubsPending, AsBytes(array)), null}));
    }
    return Status();
  }

  // These return a value as COPY or INSERT has it, and remember one that does not fit.
  std::string False() const { return is_mysql_ ? "0" : "f"; }

  std::string Unsigned(uint64_t value) {
    if (!is_mysql_ && value > std::numeric_limits<int64_t>::max())
      Refuse("the number " + std::to_string(value) + " is too large for PostgreSQL");
    return std::to_string(value);
  }

  std::string Blob(Table table, ByteView bytes) {
    if (bytes.size() > stores::sql::BlobCapacity(like_, table))
      Refuse(std::string("a value is too large for the table ") + stores::sql::NameOf(table));
    return (is_mysql_ ? "0x" : "\\\\x") + ToHex(bytes);
  }

  std::string Text(const std::string& text) {
    if (ReplaceBadUtf8(text) != text || text.contains('\0'))
      Refuse("the name " + text + " is not valid text for a database");
    std::string value;
    for (const char byte : text) {
      const size_t control = std::string_view("\t\n\r").find(byte);
      if (byte == '\\' || control != std::string_view::npos) value += '\\';
      if (byte == '\'' && is_mysql_) value += '\'';
      value += control == std::string_view::npos ? byte : "tnr"[control];
    }
    return is_mysql_ ? "'" + value + "'" : value;
  }

  std::string KeyText(Table table, const std::string& text) {
    const auto characters =
        std::ranges::count_if(text, [](char it) { return (it & 0xC0) != 0x80; });
    if (std::cmp_greater(characters, stores::sql::KeyTextCapacity(like_, table))) {
      Refuse(std::string("a name is too long for the table ") + stores::sql::NameOf(table) +
             "; add --widen");
    }
    return Text(text);
  }

  void Refuse(const std::string& why) {
    if (refusal_.ok()) refusal_ = Status(Code::kInvalid, why);
  }

  Status AddRow(Table table, const std::vector<std::string>& values) {
    ATREST_TRY(refusal_);
    const std::string row = is_mysql_ ? "(" + Join(values, ",") + ")" : Join(values, "\t") + "\n";
    const bool is_full = is_mysql_ && statement_bytes_ + row.size() > kInsertBytesMax;
    if (table != table_ || is_full) ATREST_TRY(EndStatement());
    if (statement_bytes_ == 0) {
      const std::string name = stores::sql::QuotedName(like_.dialect, table);
      ATREST_TRY(output_.Write(is_mysql_ ? "INSERT INTO " + name + " VALUES\n"
                                         : "COPY " + name + " FROM stdin;\n"));
    } else if (is_mysql_) {
      ATREST_TRY(output_.Write(",\n"));
    }
    table_ = table;
    statement_bytes_ += row.size();
    return output_.Write(row);
  }

  Status EndStatement() {
    if (std::exchange(statement_bytes_, 0) == 0) return Status();
    return output_.Write(is_mysql_ ? ";\n" : "\\.\n");
  }

  const stores::sql::Tables& like_;
  const bool is_mysql_;
  exporting::Output& output_;
  Status refusal_;
  Table table_ = Table::kMessages;
  size_t statement_bytes_ = 0;  // Of the rows in the open statement.
  uint64_t last_sequence_ = 0;
  uint64_t pending_rows_ = 0;
};

}  // namespace

Result<std::unique_ptr<StoreWriter>> MakeDumpWriter(const stores::sql::Tables& like,
                                                    exporting::Output& output) {
  auto writer = std::make_unique<DumpWriter>(like, output);
  ATREST_TRY(writer->Begin());
  return std::unique_ptr<StoreWriter>(std::move(writer));
}

}  // namespace atrest::rescue::sql
