// Interprets the tables other than Messages (sql.md 2): which channels a store has, under which
// names, and the true state of their subscriptions.
// Errors: those of the rows. Damage is data. Threads: values.
#pragma once

#include <cstdint>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "harness/stores/sql/rows.h"
#include "harness/stores/stan/contents.h"

namespace atrest::stores::sql {

struct StoredSubscription {
  Subscription subscription = {};  // The state that all of its rows add up to.
  Bytes proto = {};
  bool is_undecodable = false;       // Nothing but its ID is known.
  bool has_damaged_pending = false;  // A list of pending or acknowledged sequences is unreadable.
  // Acknowledged messages that a server takes as pending, given the order of the rows (N37).
  uint64_t repeated = 0;
  // Which forms its rows in SubsPending have.
  bool has_cached_rows = false;
  bool has_uncached_rows = false;
};

struct Channel {
  // The name in reports, which is unique. It is the true name, followed by "#ID" if another channel
  // has that name too.
  std::string name = {};
  // The name that clients used. It differs from the row's if the column has altered that (N33).
  std::string true_name = {};
  ChannelRow row = {};
  bool has_row = true;       // If not, only its messages are left, and `row` has just the ID.
  bool is_shadowed = false;  // A later row has the same name, and a server keeps only that one.
  std::vector<StoredSubscription> subscriptions = {};
  // The highest sequence that anything but a message shows to have been used.
  uint64_t known_sequence = 0;
  bool may_be_of_node = false;  // The store is not known to be that of a single server.

  bool has_altered_name() const { return has_row && true_name != row.name; }
  // Whether a server can have stored a message with this subject in the channel.
  bool has_subject(const std::string& subject) const {
    return subject == true_name || subject == row.name;
  }
  bool is_recovered() const { return has_row && !is_shadowed; }
};

// Returns the channels that are not deleted, sorted by name.
Result<std::vector<Channel>> ListChannels(Rows& rows);

// The row that a server reads, or null.
const ServerRow* ServerRowOf(const Tables& tables);
// Returns nothing if there is no such row or its blob cannot be decoded.
std::optional<ServerInfo> ServerInfoOf(const Tables& tables);

}  // namespace atrest::stores::sql
