// For tests: a model of what happens to the stream "S" and its consumer "C", and the files that a
// server has at each moment. It follows nats-server, and knows nothing about the merge.
#pragma once

#include <cstdint>
#include <iterator>
#include <ostream>
#include <set>
#include <string>
#include <vector>

#include "harness/stores/jetstream/consumer_log.h"
#include "harness/stores/jetstream/testing/made_stream.h"

namespace atrest::rescue {

struct Deployment {
  bool is_cluster = false;     // Otherwise the copies are backups of a single server.
  bool has_logs = false;       // The Raft logs of the nodes have survived.
  bool is_work_queue = false;  // An acknowledgement removes the message.
  bool is_filtered = false;    // The consumer reads the subject "a", but not "b".
};

enum class StreamEvent { kPublish, kDeliver, kRedeliver, kAck, kDelete, kPurge, kRecreate, kReset };

inline std::ostream& operator<<(std::ostream& out, StreamEvent event) {
  constexpr const char* kNames[] = {"publish", "deliver", "redeliver", "ack",
                                    "delete",  "purge",   "recreate",  "reset"};
  return out << kNames[static_cast<size_t>(event)];
}

// The true state at one moment.
class StreamMoment {
 public:
  using Numbers = std::set<uint64_t>;

  explicit StreamMoment(const Deployment& deployment) : deployment_(deployment) {}

  // CHOICE selects the subject or the message. An event that is impossible now has no effect.
  void Apply(StreamEvent event, size_t choice) {
    Numbers pending;
    for (const auto& [sequence, delivery] : state_.pending) pending.insert(sequence);
    const auto pick = [&](const Numbers& among) {
      return *std::next(among.begin(), static_cast<ptrdiff_t>(choice % among.size()));
    };
    if (event == StreamEvent::kPublish) Publish(choice % 3 == 2 ? "b" : "a");
    if (event == StreamEvent::kDeliver) DeliverNext();
    if (event == StreamEvent::kRedeliver && !pending.empty()) Deliver(pick(pending));
    if (event == StreamEvent::kAck && !pending.empty()) Acknowledge(pick(pending));
    if (event == StreamEvent::kDelete && !messages_.empty()) Delete(pick(messages_));
    if (event == StreamEvent::kPurge) Purge();
    if (event == StreamEvent::kRecreate) Recreate();
    if (event == StreamEvent::kReset && !messages_.empty()) Reset(pick(messages_));
  }

  // The defect of release 2.9: one node moves the consumer to the end without any delivery.
  void SkipToEnd() {
    const Numbers owed = Owed();
    state_.delivered.stream = subjects_.size();
    if (!state_.pending.empty()) return;
    state_.acknowledged = state_.delivered;
    for (const uint64_t sequence : deployment_.is_work_queue ? owed : Numbers())
      messages_.erase(sequence);
  }

  // A server has cut these messages off the end of a block, and has written an index without them.
  // REQUIRES: the stream has used a sequence on both sides.
  void CutOff(uint64_t first, uint64_t last) {
    cut_ = {first, last};
    std::erase_if(messages_, [&](uint64_t it) { return IsCut(it); });
  }

  // One replica deletes these without an entry in its log, as it does to match a snapshot.
  void DeleteAlone(const Numbers& sequences) {
    std::erase_if(messages_, [&](uint64_t it) { return sequences.contains(it); });
  }

  uint64_t last() const { return subjects_.size(); }
  const Numbers& messages() const { return messages_; }
  bool IsForConsumer(uint64_t sequence) const {
    return !deployment_.is_filtered || subjects_.at(sequence - 1) == "a";
  }
  // The messages that the consumer's client has yet to process.
  Numbers Owed() const {
    Numbers owed = messages_;
    std::erase_if(owed, [&](uint64_t it) { return !IsForConsumer(it) || done_.contains(it); });
    return owed;
  }

  void WriteTo(stores::MemoryTree& tree) const {
    const std::string replicas = deployment_.is_cluster ? "3" : "1";
    const std::string retention = deployment_.is_work_queue ? "workqueue" : "limits";
    Made stream(R"("Created":"2000-01-01T00:00:00Z","num_replicas":)" + replicas +
                R"(,"retention":")" + retention + "\",");
    stream.Block(1);
    const uint64_t last_block = cut_.last == 0 ? 1 : 2;
    for (uint64_t i = 1; i <= last(); ++i) {
      if (!IsCut(i)) stream.Publish(i < cut_.first ? 1 : last_block, i, i, subjects_[i - 1]);
    }
    if (last_block == 2) stream.Index({{1, 1, cut_.first - 1}, {2, cut_.last + 1, last()}});
    for (uint64_t i = 1; i <= last(); ++i) {
      if (!messages_.contains(i) && !IsCut(i)) stream.Delete(last_block, i);
    }
    stream.PutMeta("obs/C/", "S/C",
                   R"({"Created":")" + std::to_string(2001 + generation_) +
                       R"(-01-01T00:00:00Z","durable_name":"C","ack_policy":"explicit",)" +
                       R"("filter_subject":")" + (deployment_.is_filtered ? "a" : "") + "\"}");
    stream.files["obs/C/o.dat"] = stores::jetstream::EncodeConsumerState(state_);
    for (const auto& [path, bytes] : stream.files) tree.Put("A/streams/S/" + path, bytes);
    if (!deployment_.has_logs) return;
    WriteLog("S-R3F-x", "", stream_log_, tree);
    WriteLog("C-R3F-" + std::to_string(generation_), "C", consumer_log_, tree);
  }

 private:
  using Made = stores::jetstream::MadeStream;

  bool IsCut(uint64_t sequence) const { return cut_.first <= sequence && sequence <= cut_.last; }

  static std::string Fixed(uint64_t number, size_t size) {
    Bytes bytes;
    Made::PutFixed(bytes, number, size);
    return std::string(AsText(bytes));
  }
  static std::string Varints(const std::vector<uint64_t>& numbers) {
    Bytes bytes;
    Made::PutNumbers(bytes, numbers);
    return std::string(AsText(bytes));
  }

  // A final entry shows that all OPERATIONS are committed.
  static void WriteLog(const std::string& group, const std::string& consumer,
                       const std::vector<std::string>& operations, stores::MemoryTree& tree) {
    std::string block;
    for (uint64_t index = 0; index <= operations.size(); ++index) {
      const std::string part = index < operations.size()
                                   ? Fixed(stores::jetstream::kNormalEntry, 1) + operations[index]
                                   : Fixed(stores::jetstream::kPeerStateEntry, 1) + Fixed(0, 8);
      const std::string entry = "leader00" + Fixed(1, 8) + Fixed(index, 8) + Fixed(1, 8) +
                                Fixed(index, 8) + Fixed(1, 2) + Fixed(part.size(), 4) + part;
      const std::string head = Fixed(index + 1, 8) + Fixed(1, 8);
      block += Fixed(entry.size() + 30, 4) + head + Fixed(0, 2) + entry +
               Fixed(stores::jetstream::NamedHash(group + "-1")(AsBytes(head + entry)), 8);
    }
    Made folder;
    folder.PutMeta("", group,
                   R"({"name":")" + group + R"(","metadata":{"account":"A","stream":"S",)" +
                       R"("consumer":")" + consumer + "\"}}");
    folder.Block(1) = ToBytes(block);
    for (const auto& [path, bytes] : folder.files) tree.Put("A/_js_/" + group + "/" + path, bytes);
  }

  void Publish(const std::string& subject) {
    const uint64_t sequence = subjects_.size() + 1;
    stream_log_.push_back(Fixed(4, 1) + Fixed(sequence - 1, 8) +
                          Fixed(Made::kBegin + sequence * Made::kSecond, 8) + Fixed(1, 2) +
                          subject + Fixed(0, 4) + Fixed(4, 4) + "data" + Fixed(0, 1));
    subjects_.push_back(subject);
    messages_.insert(sequence);
  }

  void DeliverNext() {
    for (const uint64_t sequence : messages_) {
      if (sequence > state_.delivered.stream && IsForConsumer(sequence)) return Deliver(sequence);
    }
  }

  void Deliver(uint64_t sequence) {
    const uint64_t delivery = ++state_.delivered.consumer;
    uint64_t count = 1;
    if (state_.pending.contains(sequence)) {
      count += ++state_.redelivered[sequence];
    } else {
      state_.delivered.stream = sequence;
      state_.pending[sequence] = {delivery, 0};
    }
    consumer_log_.push_back(Varints({7, delivery, sequence, count, 0}));
  }

  void Acknowledge(uint64_t sequence) {
    consumer_log_.push_back(Varints({8, state_.pending.at(sequence).consumer, sequence}));
    const bool is_oldest = sequence == state_.pending.begin()->first;
    state_.pending.erase(sequence);
    state_.redelivered.erase(sequence);
    if (state_.pending.empty()) {
      state_.acknowledged = state_.delivered;
    } else if (is_oldest) {
      const auto& [next, delivery] = *state_.pending.begin();
      state_.acknowledged = {delivery.consumer - 1, next - 1};
    }
    Finish(sequence);
  }

  void Finish(uint64_t sequence) {
    done_.insert(sequence);
    if (deployment_.is_work_queue) messages_.erase(sequence);
  }

  void Delete(uint64_t sequence) {
    stream_log_.push_back(Fixed(6, 1) + R"({"seq":)" + std::to_string(sequence) + "}");
    if (state_.pending.contains(sequence)) Acknowledge(sequence);
    messages_.erase(sequence);
  }

  // Each replica moves its consumer by itself, so the consumer's log does not show a purge.
  void Purge() {
    const uint64_t last = subjects_.size();
    stream_log_.push_back(Fixed(5, 1) + R"({"last_seq":)" + std::to_string(last) + "}");
    messages_.clear();
    state_ = {{state_.delivered.consumer, last}, {state_.delivered.consumer, last}, {}, {}};
  }

  void Recreate() {
    ++generation_;
    state_ = {};
    done_.clear();
    consumer_log_.clear();
  }

  // Since release 2.14, a client can make the consumer start again at any sequence. A work queue
  // removes the skipped messages at its next start, which the model takes to be at once.
  void Reset(uint64_t next) {
    consumer_log_.push_back(Fixed(18, 1) + Fixed(next, 8));
    state_ = {{0, next - 1}, {0, next - 1}, {}, {}};
    done_.clear();
    for (uint64_t sequence = 1; sequence < next; ++sequence) {
      if (IsForConsumer(sequence)) Finish(sequence);
    }
  }

  Deployment deployment_;
  stores::jetstream::SequenceRange cut_;
  std::vector<std::string> subjects_;  // Of all messages that were ever published.
  Numbers messages_;                   // Those that the stream still has.
  Numbers done_;                       // The client has acknowledged them, or asked to skip them.
  stores::jetstream::ConsumerState state_;
  int generation_ = 0;  // How often the consumer was deleted and created again.
  std::vector<std::string> stream_log_;
  std::vector<std::string> consumer_log_;
};

}  // namespace atrest::rescue
