// The rows of a NATS Streaming SQL store (sql.md 1 and 2), whether they come from a live database
// (database_rows.h) or from a dump (dump_rows.h). The messages are streamed, and all other tables
// are held in memory. Nothing here interprets a blob.
// Errors: a Status if the source can no longer be read, or the one that a visitor returned.
// Threads: a Rows object belongs to one thread.
#pragma once

#include <array>
#include <cstddef>
#include <cstdint>
#include <functional>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "reference/base/bytes.h"
#include "reference/base/status.h"

namespace atrest::stores::sql {

enum class Dialect { kPostgres, kMysql };

enum class Table {
  kServerInfo,
  kClients,
  kChannels,
  kMessages,
  kSubscriptions,
  kSubsPending,
  kStoreLock,
};
inline constexpr size_t kTableCount = 7;

struct ServerRow {
  int64_t unique_row = 1;
  std::string cluster_id = {};
  Bytes proto = {};
  int64_t version = 1;
};

struct ClientRow {
  std::string id = {};
  std::string heartbeat_inbox = {};
  Bytes proto = {};
};

struct ChannelRow {
  int64_t id = 0;
  std::string name = {};
  uint64_t max_sequence = 0;
  // The limits of the server's latest start; 0 means no limit.
  int64_t max_messages = 0;
  int64_t max_bytes = 0;
  int64_t max_age_ns = 0;
  bool is_deleted = false;
};

struct MessageRow {
  int64_t channel = 0;  // ChannelRow::id.
  uint64_t sequence = 0;
  std::optional<int64_t> timestamp_ns = {};  // Each of these is empty for NULL.
  std::optional<int64_t> size = {};
  std::optional<ByteView> data = {};  // Valid only during the call of the visitor.
};

struct SubscriptionRow {
  int64_t channel = 0;
  uint64_t id = 0;
  uint64_t last_sent = 0;
  std::optional<Bytes> proto = {};
  bool is_deleted = false;
};

struct PendingRow {
  uint64_t subscription = 0;
  uint64_t row = 0;
  uint64_t sequence = 0;
  uint64_t last_sent = 0;
  Bytes pending = {};  // JSON arrays. Each is empty if it is unused.
  Bytes acks = {};
};

struct LockRow {
  std::string owner = {};
  uint64_t tick = 0;
};

// How a table is declared.
struct TableShape {
  bool is_present = false;         // The source declares it or has rows of it.
  bool is_declared = false;        // Its columns and their types are known.
  bool has_other_columns = false;  // They are not the standard ones in the standard order.
  // The capacity of its narrowest blob column in bytes, and of its text key in characters. Each is
  // 0 if it is unknown.
  uint64_t blob_bytes_max = 0;
  uint64_t text_characters_max = 0;
};

// Everything but the messages. The rows are in the order of the source.
struct Tables {
  Dialect dialect = Dialect::kPostgres;
  std::string description = {};  // "a pg_dump archive"; it never contains a password.
  std::string schema = {};       // The PostgreSQL schema; empty for MySQL.
  bool is_live = false;
  // A dump without comments has no last line by which a cut between two statements would show.
  bool may_lack_messages = false;
  bool may_lack_other_rows = false;
  // Where a dump first has a statement that was not understood, as "near byte 7"; or empty.
  std::string unknown_statement_place = {};
  std::array<TableShape, kTableCount> shapes = {};
  // The columns that hold a NULL which the rows below show as 0 or empty: "Channels.maxseq".
  std::set<std::string> null_columns = {};
  std::set<std::string> missing_columns = {};  // Of the tables that are present.
  // The tables that a MySQL dump spells in another case than the server does: "messages".
  std::set<std::string> miscased_tables = {};

  std::vector<ServerRow> servers = {};
  std::vector<ClientRow> clients = {};
  std::vector<ChannelRow> channels = {};
  std::vector<SubscriptionRow> subscriptions = {};
  std::vector<PendingRow> pending = {};
  std::vector<LockRow> locks = {};
  // The channel IDs that occur in Messages, whether or not Channels has them.
  std::set<int64_t> message_channels = {};
  uint64_t message_count = 0;

  const TableShape& shape(Table table) const { return shapes.at(static_cast<size_t>(table)); }
  TableShape& shape(Table table) { return shapes.at(static_cast<size_t>(table)); }
};

// A Status that is not ok stops the reading and is returned.
using MessageRowVisitor = std::function<Status(const MessageRow&)>;
// BYTES is the length of the row's data, which MessageRow::data need not hold.
using MessageSizeVisitor = std::function<void(const MessageRow&, uint64_t bytes)>;

class Rows {
 public:
  virtual ~Rows() = default;

  virtual const Tables& tables() const = 0;
  // Visits the rows of CHANNEL from FIRST_SEQUENCE on, in the order of their sequences.
  virtual Status ReadMessages(int64_t channel, uint64_t first_sequence,
                              const MessageRowVisitor& visit) = 0;
  // Visits all rows of CHANNEL, newest first.
  virtual Status ListMessages(int64_t channel, const MessageSizeVisitor& visit) = 0;
};

}  // namespace atrest::stores::sql
