// What a JetStream server reports about its streams and consumers, as plain data. Drivers read it,
// and oracles/model/jetstream/state_rules.h judges it.
// Threads: values.
#pragma once

#include <algorithm>
#include <cstdint>
#include <map>
#include <string>
#include <vector>

namespace atrest::verdict {

// The configuration of a stream or a consumer, without the members that are unset. A nested member
// is named as in "mirror.name". It is empty if it is unknown.
using ReportedSettings = std::map<std::string, std::string>;
// Those of a stream under the name "", and those of its pull consumers under their names.
using SettingsByOwner = std::map<std::string, ReportedSettings>;

// The symptom of a finding about a setting ends with this and the name of the setting.
inline constexpr char kChangedSetting[] = "has changed its setting ";

struct StreamCounters {
  uint64_t messages = 0;
  uint64_t bytes = 0;
  uint64_t first = 0;
  uint64_t last = 0;
  uint64_t deleted = 0;
  uint64_t subjects = 0;
  std::string first_time = {};
  std::string last_time = {};

  bool operator==(const StreamCounters&) const = default;
};

struct ListedMessage {
  uint64_t sequence = 0;
  std::string subject = {};
  uint64_t bytes = 0;  // What nats-server counts for it; 0 if the target has an opaque format.
  std::string time = {};
};

struct ConsumerReading {
  std::string name = {};
  std::vector<std::string> filters = {};
  uint64_t start_sequence = 0;
  bool may_skip = false;    // Its configuration lets it pass over messages that match.
  bool holds_back = false;  // It need not answer a pull, for example because it is paused.
  uint64_t delivered = 0;   // These two are sequences of the stream.
  uint64_t ack_floor = 0;
  uint64_t consumer_sequence = 0;
  uint64_t pending = 0;
  uint64_t unacknowledged = 0;
  uint64_t redelivered = 0;
};

// How many matching messages the server has counted from a sequence on.
struct PendingCount {
  std::vector<std::string> filters = {};
  uint64_t from = 0;
  bool is_direct = false;  // A direct batch has told it, and not a new consumer.
  uint64_t count = 0;
};

// What became of a new message.
struct WriteProbe {
  std::string consumer = {};  // If not empty, it had to deliver the message.
  std::string origin = {};    // If not empty, the message was published there, to be copied.
  std::string error = {};     // Why it was refused.
  uint64_t sequence = 0;
  bool has_arrived = false;
  bool is_behind_copy = false;  // The stream already held a copy with that sequence or a later one.
  std::string subject = {};
};

// One number of a stream or a consumer, as each of its replicas reports it.
struct ReplicaNumber {
  std::string consumer = {};  // Empty for a number of the stream.
  std::string bound = {};     // Which number it is, as a bound of the effect "wrong_number".
  std::map<std::string, uint64_t> by_node = {};

  bool is_agreed() const {
    return std::ranges::all_of(
        by_node, [&](const auto& node) { return node.second == by_node.begin()->second; });
  }
};

struct StreamReading {
  std::string stream = {};
  std::string error = {};        // If it is not empty, nothing else counts.
  StreamCounters counters = {};  // They were read first.
  uint64_t consumer_count = 0;
  std::vector<ConsumerReading> consumers = {};
  bool has_deleted = false;  // A very long list is not asked for.
  std::vector<uint64_t> deleted = {};

  // The messages were read, and the counters were the same afterwards. The next members need this.
  bool is_whole = false;
  std::vector<ListedMessage> messages = {};
  std::map<std::string, uint64_t> subjects = {};
  bool has_all_subjects = false;
  std::vector<PendingCount> counts = {};

  bool works_alone = false;  // It copies another stream, or has timers.
  std::vector<WriteProbe> probes = {};
  std::vector<uint64_t> overdue = {};  // Timers should have removed these messages.
  std::vector<ReplicaNumber> replicas = {};
  std::vector<std::string> unchecked = {};  // One sentence for each check that was left out.
  SettingsByOwner settings = {};
  std::map<std::string, std::string> withheld = {};  // The errors of consumers that are listed.
};

struct ServerState {
  std::vector<StreamReading> streams = {};  // They are of the clients' current account.
  // Of these, only the errors and the settings count. They were read before the step.
  std::vector<StreamReading> outlines = {};
  ReportedSettings confirmed = {};  // The answer to a step that creates or updates something.
};

}  // namespace atrest::verdict
