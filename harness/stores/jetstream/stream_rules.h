// The rules by which a stream removes its own messages: its limits, the time to live of a message,
// and the acknowledgements of its consumers.
// Errors: a setting that is missing or has another type reads as absent. Threads: values.
#pragma once

#include <cstdint>
#include <map>
#include <string>
#include <string_view>
#include <vector>

#include "harness/nats/filter_index.h"
#include "harness/nats/settings.h"
#include "harness/stores/jetstream/stream_files.h"

namespace atrest::stores::jetstream {

using nats::Retention;

// A limit of 0 is no limit.
struct StreamRules {
  uint64_t max_messages = 0;
  uint64_t max_bytes = 0;
  uint64_t max_messages_per_subject = 0;
  int64_t max_age_ns = 0;
  uint64_t first_sequence = 0;
  Retention retention = Retention::kLimits;
  bool discards_new = false;
  bool discards_new_per_subject = false;
  bool allows_ttl = false;
  bool allows_rollup = false;
  bool has_delete_markers = false;
  bool is_mirror = false;
  bool is_bucket = false;  // A key-value bucket, which has a limit per subject from its creation.
  // Only ScanStream sets these two, and only if it is given the nodes.
  bool is_in_cluster = false;
  bool is_replica = false;
};

// CONFIGURATION is the JSON of a stream's meta.inf.
StreamRules RulesOf(const std::string& configuration);

inline constexpr int64_t kLivesForever = -1;
// Returns the seconds that the header Nats-TTL gives, kLivesForever, or 0 if there is no valid one.
int64_t TimeToLive(ByteView headers);
// Returns the time SECONDS after TIMESTAMP_NS, or kNeverExpires if that is too late to express.
int64_t SecondsAfter(int64_t timestamp_ns, int64_t seconds);

// Whether the POSITION of a consumer is so far beyond the LAST sequence that it must be damaged.
bool IsImpossiblePosition(uint64_t position, uint64_t last);

enum class Acknowledged {
  kNo,          // A consumer still needs the message, or none has received it.
  kAboveFloor,  // No consumer needs it, but it is above the ack floors of those that received it.
  kBelowFloor,  // No consumer needs it, and it is at or below the ack floor of one.
};

// Tells which messages the consumers of a stream have finished with.
class Acknowledgements {
 public:
  // CONSUMERS are borrowed.
  explicit Acknowledgements(const std::vector<ConsumerFiles>& consumers);

  Acknowledged Of(uint64_t sequence, std::string_view subject) const;
  // Whether all that keeps the message is that consumers have given up on it after max_deliver
  // attempts, and their ack floors have passed it since.
  bool IsDeadLetter(uint64_t sequence, std::string_view subject) const;
  // Whether some consumer is past a message whose subject is unknown.
  bool MayBeAcknowledged(uint64_t sequence) const;

 private:
  struct Reader {
    const ConsumerState* state = nullptr;  // Null if nothing was delivered, or nobody can tell.
    bool acknowledges_each = true;

    bool Needs(uint64_t sequence) const;
  };

  Acknowledged Judge(uint64_t sequence, std::string_view subject, bool trusts_floors) const;

  std::vector<Reader> readers_;
  nats::FilterIndex filters_;  // Its ids are positions in readers_.
  uint64_t last_delivered_ = 0;
};

}  // namespace atrest::stores::jetstream
