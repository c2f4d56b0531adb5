#include "harness/stores/raftlog/node_store.h"

#include <algorithm>
#include <set>
#include <utility>

#include "harness/stores/raftlog/node_log.h"
#include "harness/stores/stan/consumers.h"
#include "harness/stores/stan/frames.h"
#include "reference/base/assign.h"

namespace atrest::stores {
namespace {

// Missing messages are reported one by one, and a forged sequence must not make that endless.
constexpr uint64_t kMissingListedMax = 100'000'000;

// Passes everything on, and remembers the highest sequence.
class LastSequenceTracker : public MessageVisitor {
 public:
  explicit LastSequenceTracker(MessageVisitor& next) : next_(next) {}

  Status See(const FoundMessage& message) override {
    if (message.is_right) last_ = std::max(last_, message.sequence);
    return next_.See(message);
  }
  Status See(const Unread& unread) override {
    last_ = std::max(last_, unread.sequence);
    return next_.See(unread);
  }
  uint64_t last() const { return last_; }

 private:
  MessageVisitor& next_;
  uint64_t last_ = 0;
};

Status ReportMissing(const std::string& channel, uint64_t first, uint64_t last,
                     MessageVisitor& visitor) {
  Unread unread{channel, kRaftLogName, 0, 0,
                "the Raft log counts this message, but this node does not have it; use a node that "
                "is up to date"};
  unread.kind = UnreadKind::kMessage;
  for (uint64_t i = 0; first + i <= last && i < kMissingListedMax; ++i) {
    unread.sequence = first + i;
    ATREST_TRY(visitor.See(unread));
  }
  return {};
}

class ClusterNodeStore : public Store {
 public:
  ClusterNodeStore(std::unique_ptr<Store> messages, const std::string& directory,
                   const OpenOptions& options)
      : messages_(std::move(messages)),
        keys_(options.keys),
        log_(NodeLog::Read(options.files, directory, SecretsOf(keys_))) {
    const auto streams = messages_->ListStreams();
    listing_ = streams.status();
    if (!streams.ok()) return;
    for (const StreamInfo& stream : streams.value()) {
      if (!has_log() || !state().IsDeletedInStore(stream.name)) stored_.insert(stream.name);
    }
  }

  Result<std::vector<StreamInfo>> ListStreams() override {
    ATREST_TRY(listing_);
    std::set<std::string> names = stored_;
    if (has_log()) {
      for (const auto& [name, channel] : state().channels) names.insert(name);
    }
    std::vector<StreamInfo> streams;
    streams.reserve(names.size());
    for (const std::string& name : names) streams.push_back({name, name});
    return streams;
  }

  Status ReadMessages(const ReadRequest& request, MessageVisitor& visitor) override {
    const uint64_t first = request.mode == ReadMode::kServed ? request.first_sequence : 0;
    for (const std::string& channel : request.streams) {
      LastSequenceTracker tracker(visitor);
      if (stored_.contains(channel))
        ATREST_TRY(messages_->ReadMessages({{channel}, request.mode, first}, tracker));
      ATREST_TRY(ReadLogged(channel, std::max(first, tracker.last() + 1), visitor));
    }
    return {};
  }

  Status ListMessages(const std::string& stream, const EntryVisitor& visit) override {
    bool has_stored = false;
    if (stored_.contains(stream)) {
      ATREST_TRY(messages_->ListMessages(stream, [&](const MessageEntry& entry) {
        if (!std::exchange(has_stored, true)) ListLogged(stream, entry.sequence + 1, visit);
        visit(entry);
      }));
    }
    if (!has_stored) ListLogged(stream, 1, visit);
    return {};
  }

  std::string ClusterNodeId() override { return messages_->ClusterNodeId(); }

  Result<ConsumerList> ListConsumers() override {
    ATREST_TRY(log_.status());
    if (!state().damage.empty()) return Status(Code::kCorrupt, state().damage.front());
    if (state().is_empty) return Status(Code::kCorrupt, "raft.log is empty");
    if (state().locked > 0) {
      return Status(Code::kInvalid,
                    "the given keys cannot decrypt " + std::to_string(state().locked) +
                        " entries of raft.log, which holds the durable subscriptions");
    }
    if (state().invalid > 0)
      return Status(Code::kCorrupt, "an entry of raft.log holds no operation");
    ConsumerList list;
    for (const auto& [channel, subscriptions] : state().durables)
      AppendDurables(channel, subscriptions, list.consumers);
    return list;
  }

 private:
  const NodeState& state() const { return log_.value().state(); }
  bool has_log() const { return log_.ok() && state().is_complete(); }

  // Returns null if the log knows no message of CHANNEL from FIRST on. It raises FIRST to the
  // oldest message that the channel's limits had kept at the time of the snapshot.
  const LoggedChannel* LoggedFrom(const std::string& channel, uint64_t& first) const {
    if (!has_log()) return nullptr;
    const auto found = state().channels.find(channel);
    if (found == state().channels.end()) return nullptr;
    first = std::max({first, found->second.snapshot_first, uint64_t{1}});
    return first <= found->second.last ? &found->second : nullptr;
  }

  std::vector<MessageEntry> EntriesIn(const std::string& channel, uint32_t part) {
    std::vector<MessageEntry> entries;
    log_.value().ForEachMessage(channel, part, [&](const NodeLog::LoggedMessage& logged) {
      entries.push_back({logged.message.sequence, logged.message.timestamp_ns, logged.record_bytes,
                         logged.record_bytes + kFrameHeaderBytes + kIndexRecordBytes});
    });
    return entries;
  }

  void ListLogged(const std::string& channel, uint64_t first, const EntryVisitor& visit) {
    const LoggedChannel* logged = LoggedFrom(channel, first);
    if (logged == nullptr) return;
    uint64_t next = logged->last;
    // A missing message is no newer than the one after it.
    int64_t later_ns = kNeverExpires;
    const auto list_missing_above = [&](uint64_t sequence) {
      for (uint64_t i = 0; next - i > sequence && i < kMissingListedMax; ++i)
        visit({next - i, later_ns, 0, 0});
    };
    for (auto part = logged->parts.rbegin(); part != logged->parts.rend() && next >= first;
         ++part) {
      const std::vector<MessageEntry> entries = EntriesIn(channel, *part);
      for (auto entry = entries.rbegin(); entry != entries.rend(); ++entry) {
        if (entry->sequence > next || entry->sequence < first) continue;
        list_missing_above(entry->sequence);
        visit(*entry);
        next = entry->sequence - 1;
        later_ns = entry->timestamp_ns;
      }
    }
    list_missing_above(first - 1);
  }

  Status ReadLogged(const std::string& channel, uint64_t next, MessageVisitor& visitor) {
    const LoggedChannel* logged = LoggedFrom(channel, next);
    if (logged == nullptr) return {};
    auto part = std::ranges::partition_point(logged->parts, [&](uint32_t number) {
      const std::vector<MessageEntry> entries = EntriesIn(channel, number);
      return !entries.empty() && entries.back().sequence < next;
    });
    FoundMessage found;
    found.stream = found.subject = channel;
    found.file = kRaftLogName;
    found.is_right = true;
    Status status;
    for (; part != logged->parts.end() && status.ok(); ++part) {
      log_.value().ForEachMessage(channel, *part, [&](const NodeLog::LoggedMessage& entry) {
        const Message& message = entry.message;
        if (!status.ok() || message.sequence < next) return;
        if (message.sequence > next)
          status = ReportMissing(channel, next, message.sequence - 1, visitor);
        found.sequence = message.sequence;
        found.timestamp_ns = message.timestamp_ns;
        found.reply = message.reply;
        found.payload = message.data.value_or(ByteView());
        found.opened_by = entry.key ? &keys_[*entry.key] : nullptr;
        if (status.ok()) status = visitor.See(found);
        next = message.sequence + 1;
      });
    }
    ATREST_TRY(status);
    return ReportMissing(channel, next, logged->last, visitor);
  }

  const std::unique_ptr<Store> messages_;
  const NamedKeys keys_;
  Result<NodeLog> log_;
  Status listing_;
  std::set<std::string>
      stored_;  // The channels of the ordinary store that the log leaves in place.
};

}  // namespace

std::unique_ptr<Store> WithRaftLog(std::unique_ptr<Store> messages, const std::string& directory,
                                   const OpenOptions& options) {
  return std::make_unique<ClusterNodeStore>(std::move(messages), directory, options);
}

}  // namespace atrest::stores
