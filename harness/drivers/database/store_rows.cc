#include "harness/drivers/database/store_rows.h"

#include <algorithm>
#include <functional>
#include <utility>

#include "harness/drivers/database/row_files.h"
#include "harness/scenario/sql.h"
#include "harness/stores/encode.h"
#include "harness/stores/field_walk.h"
#include "reference/base/assign.h"

namespace atrest::driver {
namespace {

using database::Row;

constexpr unsigned kSubscriptionIdField = 1;

// The numbers in a JSON array such as [3,1,2].
std::vector<uint64_t> NumbersInArray(std::string_view text) {
  std::vector<uint64_t> numbers;
  bool is_in_number = false;
  for (const char c : text) {
    const bool is_digit = c >= '0' && c <= '9';
    if (is_digit && !is_in_number) numbers.push_back(0);
    if (is_digit) numbers.back() = numbers.back() * 10 + static_cast<uint64_t>(c - '0');
    is_in_number = is_digit;
  }
  return numbers;
}

void AppendCells(Bytes& to, const Row& row) {
  for (size_t column = 0; column < row.cells.size(); ++column) {
    atrest::Append(to, row.Blob(column));
    to.push_back('\n');
  }
}

Bytes CopyOfCell(const Row& row, size_t column) { return ToBytes(row.Text(column)); }

class StoreRowsReader {
 public:
  explicit StoreRowsReader(database::Connection& session) : session_(session) {}

  Result<StoreRows> Read() {
    ATREST_TRY(Visit("SELECT proto, id FROM ServerInfo",
                     [&](const Row& row) { rows_.servers.push_back(CopyOfCell(row, 0)); }));
    ATREST_TRY(Visit("SELECT id, proto, hbinbox FROM Clients", [&](const Row& row) {
      rows_.clients[std::string(row.Text(0))] = CopyOfCell(row, 1);
    }));
    ATREST_TRY(Visit("SELECT id, name, deleted FROM Channels ORDER BY id",
                     [&](const Row& row) { AddChannel(row); }));
    ATREST_TRY(Visit("SELECT id, subid, lastsent, proto, deleted FROM Subscriptions ORDER BY subid",
                     [&](const Row& row) { AddSubscription(row); }));
    ATREST_TRY(Visit("SELECT subid, seq, lastsent, pending, acks FROM SubsPending",
                     [&](const Row& row) { AddPending(row); }));
    for (const auto& [subscription, sequence] : acks_) subscription->pending.erase(sequence);
    ATREST_TRY(session_.Query("SELECT id, seq, `timestamp`, size, data FROM Messages", {},
                              [&](const Row& row) { return AddMessage(row); }));
    return std::move(rows_);
  }

 private:
  Status Visit(const char* sql, const std::function<void(const Row&)>& add) {
    return session_.Query(sql, {}, [&](const Row& row) {
      AppendCells(rows_.other_cells, row);
      add(row);
      return Status();
    });
  }

  void AddChannel(const Row& row) {
    const std::string name(row.Text(1));
    if (row.Text(2) == "1" || !scenario::HasRowFiles(name) || rows_.channels.contains(name)) return;
    StoreRows::Channel& channel = rows_.channels[name];
    channel.id = row.Int(0).value_or(0);
    channels_[channel.id] = &channel;
  }

  void AddSubscription(const Row& row) {
    const auto channel = channels_.find(row.Int(0).value_or(0));
    if (channel == channels_.end() || row.Text(4) == "1") return;
    const uint64_t id = row.Uint(1).value_or(0);
    subscriptions_[id] =
        &(channel->second->subscriptions[id] = {CopyOfCell(row, 3), row.Uint(2).value_or(0)});
  }

  void AddPending(const Row& row) {
    const auto found = subscriptions_.find(row.Uint(0).value_or(0));
    if (found == subscriptions_.end()) return;
    StoreRows::Subscription& subscription = *found->second;
    const uint64_t sequence = row.Uint(1).value_or(0);
    if (sequence != 0) subscription.pending.insert(sequence);
    subscription.last_sent = std::max({subscription.last_sent, sequence, row.Uint(2).value_or(0)});
    for (const uint64_t pending : NumbersInArray(row.Text(3))) subscription.pending.insert(pending);
    for (const uint64_t ack : NumbersInArray(row.Text(4))) acks_.emplace_back(&subscription, ack);
  }

  Status AddMessage(const Row& row) {
    const auto channel = channels_.find(row.Int(0).value_or(0));
    if (channel == channels_.end()) {
      AppendCells(rows_.other_cells, row);
    } else {
      channel->second->messages[row.Uint(1).value_or(0)] = {
          row.Int(2).value_or(0), row.Int(3).value_or(0), CopyOfCell(row, 4)};
    }
    return {};
  }

  database::Connection& session_;
  StoreRows rows_;
  std::map<int64_t, StoreRows::Channel*> channels_;
  std::map<uint64_t, StoreRows::Subscription*> subscriptions_;
  std::vector<std::pair<StoreRows::Subscription*, uint64_t>> acks_;
};

Bytes WithSubscriptionId(ByteView record, uint64_t id) {
  Bytes changed;
  stores::AppendVarintField(changed, kSubscriptionIdField, id);
  stores::FieldWalk walk(record);
  while (const auto field = walk.Next()) {
    if (field->number != kSubscriptionIdField)
      atrest::Append(changed, record.subspan(field->begin, field->end - field->begin));
  }
  return changed;
}

class StoreRowsWriter {
 public:
  explicit StoreRowsWriter(database::Connection& session) : session_(session) {}

  bool has_changed() const { return has_changed_; }

  Status Change(const StoreRows& before, const StoreRows& after) {
    if (before.servers != after.servers) ATREST_TRY(ReplaceServers(after));
    if (before.clients != after.clients) ATREST_TRY(ReplaceClients(after));
    for (const auto& [name, channel] : before.channels) {
      if (!after.channels.contains(name)) ATREST_TRY(RemoveChannel(channel.id));
    }
    for (const auto& [name, channel] : after.channels) {
      const auto old = before.channels.find(name);
      ATREST_TRY(old == before.channels.end() ? AddChannel(name, channel)
                                              : ChangeChannel(old->second, channel));
    }
    return {};
  }

  Status RemoveChannel(int64_t id) {
    ATREST_TRY(RemoveSubscriptions(id));
    ATREST_TRY(Execute("DELETE FROM Messages WHERE id = ?", {id}));
    return Execute("DELETE FROM Channels WHERE id = ?", {id});
  }

  // Returns 0 if the query has no row or gives NULL.
  Result<int64_t> Number(const char* sql, const database::Values& values = {}) {
    int64_t number = 0;
    ATREST_TRY(session_.Query(sql, values, [&](const Row& row) {
      number = row.Int(0).value_or(0);
      return Status();
    }));
    return number;
  }

 private:
  Status Execute(const char* sql, const database::Values& values = {}) {
    has_changed_ = true;
    return session_.Execute(sql, values).status();
  }

  Status ReplaceServers(const StoreRows& after) {
    ATREST_TRY(Execute("DELETE FROM ServerInfo"));
    for (const Bytes& record : after.servers) {
      ATREST_TRY(Execute("INSERT INTO ServerInfo (id, proto, version) VALUES (?, ?, 1)",
                         {TextField(record, 1), ByteView(record)}));
    }
    return {};
  }

  Status ReplaceClients(const StoreRows& after) {
    ATREST_TRY(Execute("DELETE FROM Clients"));
    for (const auto& [id, record] : after.clients) {
      ATREST_TRY(Execute("INSERT INTO Clients (id, hbinbox, proto) VALUES (?, ?, ?)",
                         {std::string_view(id), TextField(record, 2), ByteView(record)}));
    }
    return {};
  }

  Status AddChannel(const std::string& name, const StoreRows::Channel& channel) {
    ATREST_ASSIGN(const int64_t highest, Number("SELECT MAX(id) FROM Channels"));
    ATREST_TRY(Execute("INSERT INTO Channels (id, name) VALUES (?, ?)",
                       {highest + 1, std::string_view(name)}));
    return ChangeChannel({highest + 1}, channel);
  }

  Status ChangeChannel(const StoreRows::Channel& before, const StoreRows::Channel& after) {
    const auto has = [](const StoreRows::Channel& channel, const auto& entry) {
      const auto found = channel.messages.find(entry.first);
      return found != channel.messages.end() && found->second == entry.second;
    };
    for (const auto& entry : before.messages) {
      if (has(after, entry)) continue;
      ATREST_TRY(
          Execute("DELETE FROM Messages WHERE id = ? AND seq = ?", {before.id, entry.first}));
    }
    for (const auto& entry : after.messages) {
      if (has(before, entry)) continue;
      const auto& [sequence, message] = entry;
      ATREST_TRY(Execute(
          "INSERT INTO Messages VALUES (?, ?, ?, ?, ?)",
          {before.id, sequence, message.timestamp, message.size, ByteView(message.record)}));
    }
    if (before.subscriptions == after.subscriptions) return {};
    ATREST_TRY(RemoveSubscriptions(before.id));
    for (const auto& [id, subscription] : after.subscriptions)
      ATREST_TRY(AddSubscription(before.id, subscription));
    return {};
  }

  Status RemoveSubscriptions(int64_t channel) {
    ATREST_TRY(Execute(
        "DELETE FROM SubsPending WHERE subid IN (SELECT subid FROM Subscriptions WHERE id = ?)",
        {channel}));
    return Execute("DELETE FROM Subscriptions WHERE id = ?", {channel});
  }

  // A file store numbers subscriptions in each channel, and an SQL store across all channels.
  Status AddSubscription(int64_t channel, const StoreRows::Subscription& subscription) {
    ATREST_ASSIGN(const int64_t highest, Number("SELECT MAX(subid) FROM Subscriptions"));
    const auto id = static_cast<uint64_t>(highest + 1);
    const Bytes record = WithSubscriptionId(subscription.record, id);
    ATREST_TRY(Execute("INSERT INTO Subscriptions (id, subid, lastsent, proto) VALUES (?, ?, ?, ?)",
                       {channel, id, subscription.last_sent, ByteView(record)}));
    std::string pending;
    for (const uint64_t sequence : subscription.pending)
      pending += (pending.empty() ? "[" : ",") + std::to_string(sequence);
    if (pending.empty()) return {};
    pending += "]";
    return Execute("INSERT INTO SubsPending (subid, `row`, lastsent, pending) VALUES (?, 1, ?, ?)",
                   {id, subscription.last_sent, AsBytes(pending)});
  }

  database::Connection& session_;
  bool has_changed_ = false;
};

}  // namespace

Result<StoreRows> ReadStoreRows(database::Connection& session) {
  ATREST_TRY(session.BeginSnapshot());
  auto rows = StoreRowsReader(session).Read();
  const Status ended = session.Rollback();
  return rows.ok() && !ended.ok() ? ended : std::move(rows);
}

Result<Bytes> ReadOtherTables(database::Connection& session) {
  const bool is_postgres = session.driver() == database::Driver::kPostgres;
  // PostgreSQL gives IDs from 16384 on to what users create.
  const std::string tables =
      is_postgres ? "SELECT oid::regclass::text AS name FROM pg_class WHERE relkind = 'r' AND "
                    "relpersistence <> 't' AND oid >= 16384"
                  : "SELECT table_name AS name FROM information_schema.tables WHERE table_schema = "
                    "DATABASE()";
  std::vector<std::string> names;
  ATREST_TRY(session.Query("SELECT name FROM (" + tables +
                               ") t WHERE LOWER(name) NOT IN ('serverinfo', 'clients', 'channels', "
                               "'messages', 'subscriptions', 'subspending')",
                           {}, [&](const Row& row) {
                             names.emplace_back(row.Text(0));
                             return Status();
                           }));
  Bytes cells;
  for (const std::string& name : names) {
    const std::string sql =
        is_postgres ? "SELECT t::text FROM " + name + " t" : "SELECT * FROM `" + name + "`";
    ATREST_TRY(session.Query(sql, {}, [&](const Row& row) {
      AppendCells(cells, row);
      return Status();
    }));
  }
  return cells;
}

Result<std::map<std::string, uint64_t>> ReadLastSequences(database::Connection& session) {
  std::map<std::string, uint64_t> last;
  ATREST_TRY(session.Query(
      "SELECT name, (SELECT MAX(seq) FROM Messages m WHERE m.id = c.id) FROM Channels c", {},
      [&](const Row& row) {
        if (const auto sequence = row.Uint(1)) last[std::string(row.Text(0))] = *sequence;
        return Status();
      }));
  return last;
}

Result<bool> ChangeStoreRows(database::Connection& session, const StoreRows& before,
                             const StoreRows& after) {
  StoreRowsWriter writer(session);
  ATREST_TRY(writer.Change(before, after));
  return writer.has_changed();
}

Status RemoveChannelRows(database::Connection& session, const std::string& name) {
  StoreRowsWriter writer(session);
  ATREST_ASSIGN(const int64_t id, writer.Number("SELECT MAX(id) FROM Channels WHERE name = ?",
                                                {std::string_view(name)}));
  return id == 0 ? Status() : writer.RemoveChannel(id);
}

}  // namespace atrest::driver
