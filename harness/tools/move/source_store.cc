#include "harness/tools/move/source_store.h"

#include <algorithm>
#include <utility>

#include "reference/base/assign.h"

namespace atrest::moving {
namespace {

// Applies the limits of a channel to its messages, which must arrive newest first.
class LimitWindow {
 public:
  LimitWindow(const ChannelLimits& limits, int64_t now_ns) : limits_(limits), now_ns_(now_ns) {}

  // Returns whether a server would keep the message.
  bool Add(const stores::MessageEntry& entry) {
    ++messages_;
    bytes_ += entry.counted_bytes;
    const bool is_too_old = limits_.age_ns > 0 && entry.timestamp_ns <= now_ns_ - limits_.age_ns;
    const bool is_too_many = limits_.messages > 0 && messages_ > limits_.messages;
    // The newest message is kept regardless of its size.
    const bool is_too_large = limits_.bytes > 0 && bytes_ > limits_.bytes && messages_ > 1;
    is_full_ = is_full_ || is_too_old || is_too_many || is_too_large;
    if (!is_full_) first_kept_ = entry.sequence;
    return entry.sequence >= first_kept_;
  }

  // UINT64_MAX if no message is kept.
  uint64_t first_kept() const { return first_kept_; }

 private:
  const ChannelLimits limits_;
  const int64_t now_ns_;
  uint64_t messages_ = 0;
  uint64_t bytes_ = 0;
  bool is_full_ = false;
  uint64_t first_kept_ = UINT64_MAX;
};

class MessageForwarder : public stores::MessageVisitor {
 public:
  MessageForwarder(const SourceOptions& options, const TakeMessage& take,
                   std::map<std::string, uint64_t>& opened_by)
      : options_(options), take_(take), opened_by_(opened_by) {}

  Status See(const stores::FoundMessage& found) override {
    MessageToMove message;
    message.sequence = found.sequence;
    message.timestamp_ns = found.timestamp_ns;
    message.reply = found.reply;
    message.payload = found.payload;
    if (found.opened_by != nullptr) ++opened_by_[found.opened_by->name];
    if (found.is_locked() && !options_.as_stored) {
      message.is_locked = true;
      message.why = options_.has_keys ? "none of the given keys decrypts it"
                                      : "it is encrypted, and no key was given";
    }
    return take_(message);
  }

  Status See(const stores::Unread& unread) override {
    if (unread.is_tail) return Status();
    MessageToMove message;
    message.sequence = unread.sequence;
    message.why = unread.file + ": " + unread.why;
    message.is_locked = unread.is_locked;
    return take_(message);
  }

 private:
  const SourceOptions& options_;
  const TakeMessage& take_;
  std::map<std::string, uint64_t>& opened_by_;
};

}  // namespace

void KeepWithinStream(Durable& durable, uint64_t last_sequence) {
  durable.last_sent = std::min(durable.last_sent, last_sequence);
  durable.ack_floor = std::min(durable.ack_floor, last_sequence);
  durable.unacknowledged.erase(durable.unacknowledged.upper_bound(last_sequence),
                               durable.unacknowledged.end());
}

Result<std::vector<std::string>> SourceStore::Channels() {
  ATREST_ASSIGN(const auto streams, store_.ListStreams());
  std::vector<std::string> channels;
  channels.reserve(streams.size());
  for (const stores::StreamInfo& stream : streams) channels.push_back(stream.name);
  return channels;
}

Result<Overview> SourceStore::Survey(const std::string& channel, int64_t now_ns) {
  LimitWindow window(options_.limits ? options_.limits(channel) : ChannelLimits(), now_ns);
  Overview overview;
  ATREST_TRY(store_.ListMessages(channel, [&](const stores::MessageEntry& entry) {
    overview.next = std::max(overview.next, entry.sequence + 1);
    if (!window.Add(entry)) return;
    overview.sequences.Add(entry.sequence);
    overview.stored_bytes += entry.stored_bytes;
    if (entry.stored_bytes < overview.largest_bytes) return;
    overview.largest_bytes = entry.stored_bytes;
    overview.largest = entry.sequence;
  }));
  first_kept_[channel] = options_.limits ? window.first_kept() : 0;
  return overview;
}

Status SourceStore::Read(const std::string& channel, uint64_t from, const TakeMessage& take) {
  MessageForwarder forwarder(options_, take, opened_by_);
  const uint64_t first = std::max(from, first_kept_[channel]);
  return store_.ReadMessages({{channel}, stores::ReadMode::kServed, first}, forwarder);
}

Result<std::map<std::string, std::vector<Durable>>> SourceStore::Durables() {
  const stores::Location& location = options_.location;
  if (const std::string node = store_.ClusterNodeId(); !node.empty() && location.raft_log.empty()) {
    if (options_.without_raft_log) return std::map<std::string, std::vector<Durable>>();
    return Status(Code::kInvalid,
                  location.address + " belongs to cluster node " + node +
                      ", which keeps its durable subscriptions in its Raft log; use --raft-log to "
                      "specify the directory that contains raft.log. If it is lost, use "
                      "--without-raft-log to move the messages alone");
  }
  auto listed = store_.ListConsumers();
  if (!listed.ok() && !location.raft_log.empty()) {
    return Status(
        listed.status().code(),
        location.raft_log + ": " + listed.status().message() +
            ". Use another node, or --without-raft-log to move the store's messages alone");
  }
  ATREST_TRY(listed.status());
  stores::ConsumerList& list = listed.value();
  for (const stores::Unread& damage : list.damage) {
    if (!damage.is_tail) return Status(Code::kCorrupt, damage.file + ": " + damage.why);
  }
  std::map<std::string, std::vector<Durable>> durables;
  for (Durable& durable : list.consumers) {
    std::vector<Durable>& of_channel = durables[durable.stream];
    of_channel.push_back(std::move(durable));
  }
  return durables;
}

}  // namespace atrest::moving
