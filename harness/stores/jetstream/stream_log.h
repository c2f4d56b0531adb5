// What the Raft log of a replicated stream adds to its message blocks. Since 2.12 a node writes the
// blocks late, so after a kill the newest acknowledged messages and deletions are only in the log.
// A follower of any release may also have stored entries that it has not applied yet.
// The limits of the stream are not applied here.
// Errors: none. Damage to the log is part of the result.
// Memory: one entry of the log, and its deletions. Threads: none shared.
#pragma once

#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "harness/stores/jetstream/proposal_rules.h"
#include "harness/stores/jetstream/sequences.h"

namespace atrest::stores::jetstream {

// What the message blocks of a stream hold.
struct StoredStream {
  using Visitor = std::function<void(uint64_t sequence, std::string_view subject)>;

  Place last = {};     // The highest sequence, even if its message was deleted.
  uint64_t bytes = 0;  // The size of the block files.
  // Visits the messages that are not deleted, in ascending order. It is called only for a purge
  // that keeps a number of messages.
  std::function<void(const Visitor&)> for_each = {};
};

// The messages that deletions, purges and rollups have removed. A "position" is the last sequence
// of the stream at the time of a removal.
class LoggedRemovals {
 public:
  void Delete(uint64_t sequence, uint64_t position) { deleted_.emplace_back(sequence, position); }
  // FILTER may have wildcards, and is empty for all subjects.
  void RemoveBefore(const std::string& filter, uint64_t sequence, uint64_t position);
  // Must be called between the two functions above and Find.
  void Sort();
  // Returns the position at which a message is removed, or nullopt if it is not.
  std::optional<uint64_t> Find(uint64_t sequence, std::string_view subject) const;
  // Whether the message was deleted by its own sequence.
  bool Deletes(uint64_t sequence) const;
  bool empty() const { return deleted_.empty() && by_subject_.empty() && by_filter_.empty(); }
  bool depends_on_subjects() const {
    return !by_subject_.empty() || by_filter_.size() > by_filter_.count("");
  }

 private:
  using Removals = std::vector<std::pair<uint64_t, uint64_t>>;  // Sequences and positions.

  Removals deleted_;
  std::map<std::string, Removals, std::less<>> by_subject_;
  std::map<std::string, Removals> by_filter_;
};

// Why a message from the log may not be what a cluster serves. Later values are more serious.
enum class LogDoubt {
  kNone,
  kUncommitted,  // The files of this node do not show that the cluster committed it.
  kUndecided,    // The node may have rejected or changed it, or an earlier entry is missing.
};
// A sentence without its full stop; empty for kNone.
std::string_view DescribeLogDoubt(LogDoubt doubt);

struct LoggedPurge {
  std::string filter = {};  // Empty for all subjects.
  uint64_t before = 0;      // It has removed the matching messages below this sequence.
  uint64_t position = 0;
  int64_t timestamp_ns = 0;
  uint64_t index = 0;  // Of its entry.
};

struct LogTail {
  std::shared_ptr<const RaftFolder> group = {};  // Null if the stream has no Raft log.
  RaftLogState log = {};

  Place last = {};              // The highest sequence after the log is applied.
  uint64_t committed_last = 0;  // The same for the entries that are known to be committed.
  uint64_t logged_last = 0;     // The same for the snapshot and the log alone, without the blocks.
  uint64_t messages = 0;        // That only the log has, including those that it removes again.
  uint64_t first = 0;           // The sequence of the first of them.
  uint64_t uncommitted = 0;     // Those among them with LogDoubt::kUncommitted,
  uint64_t undecided = 0;       // and with LogDoubt::kUndecided.
  // The first and last sequence of the messages that a snapshot lists and this node does not have.
  // The node fetches them from another one.
  std::optional<std::pair<uint64_t, uint64_t>> missing = {};
  // The proposals that the node rejected after the snapshot and before its last stored message. A
  // server forgets them at its start, and then takes as many of the newest entries for new ones.
  uint64_t forgotten_rejections = 0;
  bool has_partial_purge = false;
  // Whether a message after the last stored one may fail its Nats-Expected-Last-Msg-Id.
  bool has_wrong_last_id = false;
  // The filters of the purges that were made before the stream's first message.
  std::vector<std::string> initial_purges = {};
  uint64_t last_change = 0;  // The index of the last entry with an operation, or of the snapshot.

  // Whether the snapshot or a committed entry removes a message, be it in the log or in a block.
  bool IsRemoved(uint64_t sequence, std::string_view subject) const;
  // The position of that removal, which is 0 for the snapshot.
  std::optional<uint64_t> FindRemoval(uint64_t sequence, std::string_view subject) const;
  LoggedRemovals uncommitted_removals = {};  // Of the entries that are not known to be committed.
  std::vector<LoggedPurge> purges = {};

  // The rest is what LogCursor and the two functions above work from.
  ProposalRules rules = {};
  Place stored_last = {};
  uint64_t stored_bytes = 0;
  uint64_t anchor = 0;  // The number of the operation that wrote `stored_last`; 0 if none did.
  std::vector<std::pair<uint64_t, uint64_t>> abandoned = {};  // Operations of incomplete batches.
  StreamSnapshot snapshot = {};
  LoggedRemovals removals = {};
};

// Reads the log of GROUP twice. Other nodes show that its entries up to COMMIT are committed.
LogTail ReadLogTail(std::shared_ptr<const RaftFolder> group, ProposalRules rules,
                    const StoredStream& stored, uint64_t commit = 0);

// All that a log still has, including what the blocks have stored and removed long since.
struct LogHistory {
  LogTail log = {};         // As if there were no blocks.
  Sequences messages = {};  // Those whose sequences and contents are certain.
};
// REQUIRES: TAIL has a group.
LogHistory ReadLogHistory(const LogTail& tail);

// Returns the index up to which the entries of OWN are bound to be committed, or 0. ALL are the
// logs of every member of the group, including OWN.
uint64_t CommitOfMajority(const RaftLogState& own, const std::vector<RaftLogState>& all);

class LogReplay;

// The messages that only the log has, in ascending order, including those that it removes again.
class LogCursor {
 public:
  // TAIL is borrowed.
  explicit LogCursor(const LogTail& tail);
  LogCursor(LogCursor&&) noexcept;
  ~LogCursor();

  // Returns false at the end.
  bool Next();
  // Valid until the next call of Next. Its file is the directory of the Raft group, and its stream
  // is not set.
  const FoundMessage& message() const;
  LogDoubt doubt() const;

 private:
  std::unique_ptr<LogReplay> replay_;
};

}  // namespace atrest::stores::jetstream
