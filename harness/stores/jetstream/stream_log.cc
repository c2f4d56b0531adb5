// An entry does not name the sequence of its message. It has a counter that also counts rejected
// proposals, and only a snapshot records how many of those there were. The log is therefore read in
// three passes:
// 1. FindAnchor finds the batches that were never completed, and the "anchor": the entry whose
//    timestamp is that of the last stored message. It gives the number of rejections up to there.
// 2. ReadLogTail replays the entries, counts the messages after the anchor, and collects removals.
// 3. LogCursor replays them again to deliver the messages.
#include "harness/stores/jetstream/stream_log.h"

#include <algorithm>
#include <deque>
#include <iterator>

#include "harness/nats/headers.h"
#include "harness/nats/subjects.h"
#include "harness/stores/jetstream/stream_rules.h"

namespace atrest::stores::jetstream {

// Applies the operations of a log in order, as a node does.
class LogReplay {
 public:
  explicit LogReplay(const LogTail& tail) : tail_(tail), operations_(*tail.group) {
    message_.file = tail.group->folder.path + "msgs";
    message_.is_right = true;
    context_.last_sequence = tail.stored_last.sequence;
    context_.bytes_max = tail.stored_bytes;
  }

  bool Next() {
    if (!operations_.Next()) return false;
    const StreamOperation& operation = operations_.operation();
    has_message_ = false;
    outcome_.replaces.reset();
    outcome_.may_differ = false;
    if (operations_.log().entry().follows_gap && is_after_anchor()) is_undecided_ = true;
    if (operation.kind == StreamOperation::Kind::kMessage) {
      Propose(operation);
    } else if (operation.kind == StreamOperation::Kind::kSkipRange) {
      AdvanceTo(operation.sequence);
    } else if (operation.kind == StreamOperation::Kind::kSnapshot) {
      rejected_ = operation.snapshot.failed;
      first_ = std::max(first_, operation.snapshot.first);
      AdvanceTo(operation.snapshot.last);
      snapshot_last_ = operation.snapshot.last;
    } else if (operation.kind == StreamOperation::Kind::kPurge) {
      const Purge& purge = operation.purge;
      if (purge.filter.empty() && purge.before > 0) AdvanceTo(purge.before - 1);
    }
    return true;
  }

  const StreamOperation& operation() const { return operations_.operation(); }
  bool is_committed() const { return operations_.log().entry().index <= tail_.log.commit; }
  uint64_t index() const { return operations_.log().entry().index; }
  int64_t timestamp_ns() const { return operations_.log().entry().timestamp_ns; }
  bool may_differ() const { return outcome_.may_differ; }
  bool has_wrong_last_id() const { return has_wrong_last_id_; }
  bool is_after_anchor() const { return operation().number > tail_.anchor; }
  // The last sequence of the stream when the current operation was first applied.
  uint64_t position() const { return position_; }
  uint64_t last_sequence() const { return context_.last_sequence; }
  // The message that the current operation adds to the blocks, or null.
  const FoundMessage* message() const { return has_message_ ? &message_ : nullptr; }
  const std::optional<std::string>& replaces() const { return outcome_.replaces; }
  LogDoubt doubt() const {
    if (is_undecided_ || outcome_.may_differ) return LogDoubt::kUndecided;
    return is_committed() ? LogDoubt::kNone : LogDoubt::kUncommitted;
  }

 private:
  void AdvanceTo(uint64_t sequence) {
    position_ = std::max(position_, sequence);
    context_.last_sequence = std::max(context_.last_sequence, sequence);
  }

  bool IsAbandoned(uint64_t number) {
    const auto& batches = tail_.abandoned;
    while (next_batch_ < batches.size() && batches[next_batch_].second < number) ++next_batch_;
    return next_batch_ < batches.size() && batches[next_batch_].first <= number;
  }

  void Propose(const StreamOperation& operation) {
    constexpr uint64_t kRecordOverhead = 34;
    const ProposedMessage& proposal = operation.message;
    if (operation.number == tail_.anchor)
      rejected_ = proposal.counter + 1 - tail_.stored_last.sequence;
    if (proposal.counter < rejected_) return;
    const uint64_t sequence = proposal.counter + 1 - rejected_;
    if (sequence <= snapshot_last_) return;
    if (IsAbandoned(operation.number)) {
      ++rejected_;
      return;
    }
    if (operation.number < tail_.anchor) {
      position_ = std::min(sequence, tail_.stored_last.sequence);
      return;
    }
    const bool is_new = sequence > context_.last_sequence;
    ProposalContext context = context_;
    context.last_sequence = sequence - 1;
    context.messages_max = sequence - std::min(sequence, first_);
    context.bytes_max += kRecordOverhead + proposal.subject.size() + proposal.header.size() +
                         proposal.payload.size();
    outcome_ = tail_.rules.Judge(proposal, context);
    const bool is_rejected = outcome_.kind == ProposalOutcome::Kind::kRejected;
    if (is_new && (is_rejected || outcome_.may_be_rejected) &&
        !nats::HeaderValue(proposal.header, "Nats-Expected-Last-Msg-Id").empty()) {
      has_wrong_last_id_ = true;
    }
    if (is_after_anchor() && is_rejected) {
      outcome_.replaces.reset();
      ++rejected_;
      return;
    }
    // If the node rejected this message, all later ones have other sequences.
    if (is_after_anchor() && outcome_.may_be_rejected) is_undecided_ = true;
    context_.last_message_id = outcome_.message_id;
    AdvanceTo(sequence);
    has_message_ = is_new && outcome_.kind == ProposalOutcome::Kind::kStored;
    if (!has_message_) return;
    context_.bytes_max = context.bytes_max;
    message_.sequence = sequence;
    message_.timestamp_ns = proposal.timestamp_ns;
    message_.subject = outcome_.subject;
    message_.header = outcome_.header;
    message_.payload = proposal.payload;
    message_.opened_by = operations_.log().entry().opened_by;
  }

  const LogTail& tail_;
  StreamOperations operations_;
  ProposalContext context_;
  ProposalOutcome outcome_;
  FoundMessage message_;
  bool has_message_ = false;
  bool is_undecided_ = false;
  bool has_wrong_last_id_ = false;
  uint64_t rejected_ = 0;
  uint64_t first_ = 1;
  uint64_t snapshot_last_ = 0;
  uint64_t position_ = 0;
  size_t next_batch_ = 0;
};

namespace {

// Follows the atomic batches of a log. Any other operation ends a batch without storing it.
class BatchTracker {
 public:
  explicit BatchTracker(std::vector<std::pair<uint64_t, uint64_t>>& abandoned)
      : abandoned_(abandoned) {}

  void See(const StreamOperation& operation) {
    const ProposedMessage& message = operation.message;
    const bool is_of_batch =
        operation.kind == StreamOperation::Kind::kMessage && message.batch_position > 0;
    if (!is_of_batch || message.batch_position == 1 || message.batch != id_) Abandon();
    if (!is_of_batch) return;
    if (count_++ == 0) first_ = operation.number;
    id_ = message.batch;
    if (message.batch_position != count_) Abandon();
    if (message.ends_batch) count_ = 0;
  }

  void Abandon() {
    if (count_ > 0) abandoned_.emplace_back(first_, first_ + count_ - 1);
    count_ = 0;
  }

 private:
  std::vector<std::pair<uint64_t, uint64_t>>& abandoned_;
  std::string id_;
  uint64_t first_ = 0;
  uint64_t count_ = 0;
};

void FindAnchor(LogTail& tail) {
  const Place& last = tail.stored_last;
  StreamOperations operations(*tail.group);
  BatchTracker batches(tail.abandoned);
  uint64_t rejected = 0;
  size_t counted_batches = 0;
  while (operations.Next()) {
    const StreamOperation& operation = operations.operation();
    batches.See(operation);
    for (; counted_batches < tail.abandoned.size(); ++counted_batches) {
      const auto& [first, end] = tail.abandoned[counted_batches];
      rejected += end - first + 1;
    }
    if (operation.kind == StreamOperation::Kind::kSnapshot) rejected = operation.snapshot.failed;
    // The messages of a batch can share a timestamp, so take the first one that is late enough.
    const ProposedMessage& message = operation.message;
    if (operation.kind == StreamOperation::Kind::kMessage && tail.anchor == 0 &&
        last.sequence > 0 && !message.is_skip() && message.timestamp_ns == last.timestamp_ns &&
        message.counter + 1 >= last.sequence + rejected) {
      tail.anchor = operation.number;
      tail.forgotten_rejections = message.counter + 1 - last.sequence - rejected;
    }
  }
  batches.Abandon();
  tail.log = operations.log().state();
}

bool IsDeletedInSnapshot(const StreamSnapshot& snapshot, uint64_t sequence) {
  if (sequence > snapshot.last) return false;
  if (sequence < snapshot.first || snapshot.deleted.Contains(sequence)) return true;
  const auto after = std::ranges::upper_bound(snapshot.deleted_runs, sequence, {},
                                              &std::pair<uint64_t, uint64_t>::first);
  return after != snapshot.deleted_runs.begin() &&
         sequence - std::prev(after)->first < std::prev(after)->second;
}

// HELD is the last sequence that the node has before SNAPSHOT applies.
void NoteMissingMessages(const StreamSnapshot& snapshot, uint64_t held, LogTail& tail) {
  constexpr uint64_t kDeletedSkippedMax = 1 << 24;
  if (snapshot.messages == 0 || snapshot.last <= held) return;
  uint64_t first = std::max(held + 1, snapshot.first);
  for (uint64_t i = 0; i < kDeletedSkippedMax && IsDeletedInSnapshot(snapshot, first); ++i) ++first;
  if (first > snapshot.last) return;
  tail.missing = {tail.missing ? tail.missing->first : first, snapshot.last};
}

// A follower of 2.9 can have a log that begins well after its snapshot. That costs nothing if the
// blocks reach into the log, or if the log adds no message to them.
bool MayLackMessagesBeforeLog(const LogTail& tail) {
  if (tail.anchor != 0 || tail.messages == 0 || tail.group->files.block_indexes.empty())
    return false;
  return tail.first > std::max(tail.stored_last.sequence, tail.snapshot.last) + 1;
}

// A purge that keeps the newest messages. What it removes depends on what the stream held.
struct KeepingPurge {
  LoggedPurge purge = {};
  uint64_t keep = 0;
  bool is_committed = false;
};

void ApplyKeepingPurge(const KeepingPurge& keeping, const StoredStream& stored, LogTail& tail) {
  std::deque<uint64_t> kept;
  const auto see = [&](uint64_t sequence, std::string_view subject) {
    if (sequence > keeping.purge.position || !nats::FilterMatches(keeping.purge.filter, subject))
      return;
    if (tail.IsRemoved(sequence, subject)) return;
    kept.push_back(sequence);
    if (kept.size() > keeping.keep) kept.pop_front();
  };
  if (stored.for_each) stored.for_each(see);
  for (LogCursor cursor(tail); cursor.Next();)
    see(cursor.message().sequence, cursor.message().subject);
  if (kept.size() < keeping.keep) return;
  LoggedRemovals& removals = keeping.is_committed ? tail.removals : tail.uncommitted_removals;
  removals.RemoveBefore(keeping.purge.filter, kept.front(), keeping.purge.position);
  removals.Sort();
  tail.purges.emplace_back(keeping.purge).before = kept.front();
}

void CountLoggedMessage(const LogReplay& replay, const FoundMessage& message, LogTail& tail) {
  if (tail.messages++ == 0) tail.first = message.sequence;
  tail.last.timestamp_ns = message.timestamp_ns;
  if (replay.doubt() == LogDoubt::kUncommitted) ++tail.uncommitted;
  if (replay.doubt() == LogDoubt::kUndecided) ++tail.undecided;
  if (const auto& filter = replay.replaces()) {
    (replay.doubt() == LogDoubt::kNone ? tail.removals : tail.uncommitted_removals)
        .RemoveBefore(*filter, message.sequence, message.sequence);
  }
}

}  // namespace

void LoggedRemovals::RemoveBefore(const std::string& filter, uint64_t sequence, uint64_t position) {
  const bool is_literal = !filter.empty() && filter.find_first_of("*>") == std::string::npos;
  (is_literal ? by_subject_[filter] : by_filter_[filter]).emplace_back(sequence, position);
}

void LoggedRemovals::Sort() {
  std::ranges::sort(deleted_);
  for (auto& [subject, removals] : by_subject_) std::ranges::sort(removals);
  for (auto& [filter, removals] : by_filter_) std::ranges::sort(removals);
}

bool LoggedRemovals::Deletes(uint64_t sequence) const {
  return std::ranges::binary_search(deleted_, sequence, {}, &Removals::value_type::first);
}

std::optional<uint64_t> LoggedRemovals::Find(uint64_t sequence, std::string_view subject) const {
  constexpr auto kSequence = &Removals::value_type::first;
  std::optional<uint64_t> position;
  const auto deleted = std::ranges::lower_bound(deleted_, sequence, {}, kSequence);
  if (deleted != deleted_.end() && deleted->first == sequence) position = deleted->second;
  const auto consider = [&](const Removals& purges) {
    const auto purge = std::ranges::upper_bound(purges, sequence, {}, kSequence);
    if (purge != purges.end()) position = std::min(position.value_or(UINT64_MAX), purge->second);
  };
  if (const auto own = by_subject_.find(subject); own != by_subject_.end()) consider(own->second);
  for (const auto& [filter, purges] : by_filter_) {
    if (nats::FilterMatches(filter, subject)) consider(purges);
  }
  return position;
}

std::string_view DescribeLogDoubt(LogDoubt doubt) {
  if (doubt == LogDoubt::kNone) return "";
  return doubt == LogDoubt::kUncommitted
             ? "it is only in the Raft log, and the files of this node do not show that the "
               "cluster committed it"
             : "it is only in the Raft log, and the server may have rejected it or stored it with "
               "another sequence, subject or header";
}

bool LogTail::IsRemoved(uint64_t sequence, std::string_view subject) const {
  return FindRemoval(sequence, subject).has_value();
}

std::optional<uint64_t> LogTail::FindRemoval(uint64_t sequence, std::string_view subject) const {
  if (group != nullptr && IsDeletedInSnapshot(snapshot, sequence)) return 0;
  return removals.Find(sequence, subject);
}

// Every future leader has an entry that a majority has, unless some node has one of a later term.
uint64_t CommitOfMajority(const RaftLogState& own, const std::vector<RaftLogState>& all) {
  std::vector<uint64_t> ends;
  for (const RaftLogState& log : all) {
    if (log.last_term > own.last_term || !log.loss.empty() || !log.unknown.empty()) return 0;
    ends.push_back(log.last_term == own.last_term ? log.last_index : 0);
  }
  std::ranges::sort(ends);
  return ends.empty() ? 0 : std::min(own.last_index, ends[(ends.size() - 1) / 2]);
}

LogTail ReadLogTail(std::shared_ptr<const RaftFolder> group, ProposalRules rules,
                    const StoredStream& stored, uint64_t commit) {
  // Each such purge costs a pass over the stream.
  constexpr size_t kKeepingPurgesMax = 100;
  LogTail tail;
  tail.group = std::move(group);
  tail.rules = std::move(rules);
  tail.last = tail.stored_last = stored.last;
  tail.committed_last = stored.last.sequence;
  tail.stored_bytes = stored.bytes;
  if (tail.group == nullptr) return tail;
  FindAnchor(tail);
  tail.log.commit = std::max(tail.log.commit, commit);
  tail.last_change = SnapshotIndexOf(tail.log.snapshot).value_or(0);
  std::vector<KeepingPurge> keeping;
  for (LogReplay replay(tail); replay.Next(); tail.last.sequence = replay.last_sequence()) {
    const StreamOperation& operation = replay.operation();
    LoggedRemovals& removals = replay.is_committed() ? tail.removals : tail.uncommitted_removals;
    tail.logged_last = replay.position();
    tail.has_wrong_last_id = replay.has_wrong_last_id();
    if (operation.kind != StreamOperation::Kind::kOther)
      tail.last_change = std::max(tail.last_change, replay.index());
    if (replay.doubt() == LogDoubt::kNone) tail.committed_last = replay.last_sequence();
    if (const FoundMessage* message = replay.message()) {
      CountLoggedMessage(replay, *message, tail);
    } else if (operation.kind == StreamOperation::Kind::kDelete) {
      if (operation.sequence <= replay.position())
        removals.Delete(operation.sequence, replay.position());
    } else if (operation.kind == StreamOperation::Kind::kSnapshot) {
      NoteMissingMessages(operation.snapshot, tail.last.sequence, tail);
      tail.snapshot = operation.snapshot;
    } else if (operation.kind == StreamOperation::Kind::kPurge) {
      const Purge& purge = operation.purge;
      tail.has_partial_purge = tail.has_partial_purge || purge.is_partial;
      if (purge.before == 1) tail.initial_purges.push_back(purge.filter);
      const LoggedPurge logged{purge.filter, std::min(purge.before, replay.position() + 1),
                               replay.position(), replay.timestamp_ns(), replay.index()};
      if (purge.before > 0) {
        removals.RemoveBefore(purge.filter, logged.before, replay.position());
        tail.purges.push_back(logged);
      } else if (replay.is_after_anchor() && replay.position() >= stored.last.sequence) {
        keeping.push_back({logged, purge.keep, replay.is_committed()});
      }
    }
  }
  if (tail.log.loss.empty() && MayLackMessagesBeforeLog(tail))
    tail.log.loss =
        "the node has not caught up with the log in " + tail.group->folder.path + "msgs";
  tail.removals.Sort();
  tail.uncommitted_removals.Sort();
  if (keeping.size() > kKeepingPurgesMax) {
    tail.log.unknown = "a long series of purges in " + tail.group->folder.path + "msgs";
    keeping.resize(kKeepingPurgesMax);
  }
  for (const KeepingPurge& purge : keeping) ApplyKeepingPurge(purge, stored, tail);
  return tail;
}

// A log often keeps entries that its snapshot covers. The replay cannot know which proposals the
// settings of their time have rejected. So messages count only once the snapshot, a purge or the
// blocks have confirmed a later sequence.
LogHistory ReadLogHistory(const LogTail& tail) {
  auto group = std::make_shared<RaftFolder>(*tail.group);
  if (tail.snapshot.failed == 0) {
    std::erase_if(group->folder.files,
                  [](const auto& file) { return file.first.starts_with("snapshots/"); });
  }
  LogHistory history{ReadLogTail(std::move(group), tail.rules, {}, tail.log.commit)};
  const uint64_t snapshot_index = SnapshotIndexOf(tail.log.snapshot).value_or(0);
  std::vector<uint64_t> unconfirmed;
  uint64_t position = 0;
  const auto compare = [&](uint64_t real) {
    if (real < position) return;  // Further messages may have been on their way.
    for (const uint64_t sequence : std::exchange(unconfirmed, {})) {
      if (real == position) history.messages.Add(sequence);
    }
  };
  bool is_past_snapshot = snapshot_index == 0;
  for (LogReplay replay(history.log); replay.Next(); position = replay.position()) {
    if (replay.index() > snapshot_index && !std::exchange(is_past_snapshot, true))
      compare(tail.snapshot.last);
    const StreamOperation& operation = replay.operation();
    if (operation.kind == StreamOperation::Kind::kPurge) compare(operation.purge.last);
    const FoundMessage* message = replay.message();
    if (message == nullptr || replay.may_differ() || !replay.is_committed()) continue;
    unconfirmed.push_back(position = message->sequence);
    if (message->timestamp_ns == tail.stored_last.timestamp_ns &&
        position == tail.stored_last.sequence)
      compare(position);
  }
  compare(tail.stored_last.sequence);
  return history;
}

LogCursor::LogCursor(const LogTail& tail)
    : replay_(tail.messages > 0 ? std::make_unique<LogReplay>(tail) : nullptr) {}
LogCursor::LogCursor(LogCursor&&) noexcept = default;
LogCursor::~LogCursor() = default;

bool LogCursor::Next() {
  while (replay_ != nullptr && replay_->Next()) {
    if (replay_->message() != nullptr) return true;
  }
  replay_.reset();
  return false;
}

const FoundMessage& LogCursor::message() const { return *replay_->message(); }

LogDoubt LogCursor::doubt() const { return replay_->doubt(); }

}  // namespace atrest::stores::jetstream
