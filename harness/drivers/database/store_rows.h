// The rows of a NATS Streaming SQL store (sql.md 1 and 2) as the conformance harness reads and
// changes them. It shares no code with the SQL store of the reference, which it judges.
// Errors: those of the connection.
// Threads: none shared.
#pragma once

#include <cstdint>
#include <map>
#include <set>
#include <string>
#include <vector>

#include "reference/base/bytes.h"
#include "reference/base/status.h"
#include "reference/database/connection.h"

namespace atrest::driver {

struct StoreRows {
  struct Message {
    int64_t timestamp = 0;
    int64_t size = 0;
    Bytes record = {};  // The column "data".
    bool operator==(const Message&) const = default;
  };
  struct Subscription {
    Bytes record = {};
    uint64_t last_sent = 0;  // The record may have a higher one.
    std::set<uint64_t> pending = {};
    bool operator==(const Subscription&) const = default;
  };
  struct Channel {
    int64_t id = 0;  // It is 0 in rows that were not read from a database.
    std::map<uint64_t, Message> messages = {};
    std::map<uint64_t, Subscription> subscriptions = {};
  };

  std::vector<Bytes> servers = {};  // The records of ServerInfo, of which there is at most one.
  std::map<std::string, Bytes> clients = {};
  // The channels that are not deleted and whose names can be those of directories.
  std::map<std::string, Channel> channels = {};
  // Every cell that was read, except the messages of the channels above.
  Bytes other_cells = {};
};

// Reads the rows in one snapshot.
Result<StoreRows> ReadStoreRows(database::Connection& session);
// Returns the cells of all tables that are not part of the schema.
Result<Bytes> ReadOtherTables(database::Connection& session);
// Returns the highest sequence of each channel that has messages.
Result<std::map<std::string, uint64_t>> ReadLastSequences(database::Connection& session);

// Changes the rows that differ between `before`, which the database holds, and `after`. Returns
// whether there were any.
Result<bool> ChangeStoreRows(database::Connection& session, const StoreRows& before,
                             const StoreRows& after);
Status RemoveChannelRows(database::Connection& session, const std::string& name);

}  // namespace atrest::driver
