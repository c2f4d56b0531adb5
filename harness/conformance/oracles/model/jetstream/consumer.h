// What a pull consumer of a correct JetStream server has delivered and had acknowledged, and what a
// fetch must and may deliver next. Delivery is at least once: a server records deliveries and
// acknowledgements soon, not at once, so it may forget them in a kill or a stop that follows
// them closely. The numbers that it reports are judged in consumer_numbers.cc.
// Threads: none shared.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "harness/conformance/oracles/model/jetstream/message_log.h"
#include "harness/scenario/jetstream/steps.h"

namespace atrest::verdict {
struct ConsumerReading;
}

namespace atrest::oracle {

class NumberCheck;

class JetstreamConsumer {
 public:
  enum class Interest { kNo, kMaybe, kYes };
  // A way in which a fetch was wrong, and the messages that show it.
  struct Fault {
    const char* what = "";
    std::vector<uint64_t> sequences = {};
  };
  // The faults of one fetch.
  struct Faults {
    std::vector<uint64_t> acknowledged;  // These were delivered after their acknowledgement.
    std::vector<uint64_t> stored;        // The same, but only the time since then shows it.
    std::vector<uint64_t> skipped;       // They are also in `other`.
    std::vector<uint64_t> missing;       // These were due, and the fetch had room for them.
    bool were_delivered = false;         // All missing ones are redeliveries.
    Fault other;
  };

  // LAST is the last known sequence of the stream. Without IS_COMPLETE there may be more messages.
  JetstreamConsumer(scenario::MakeConsumer config, const MessageLog& log, uint64_t last,
                    bool is_complete, const KnownServer& server);

  const scenario::MakeConsumer& config() const { return config_; }
  const std::set<uint64_t>& acknowledged() const { return acknowledged_; }
  // Whether it keeps the message in a stream with interest retention.
  Interest InterestIn(uint64_t sequence, const std::string& subject) const;

  void Update(const scenario::MakeConsumer& config, uint64_t last);
  void Pause(bool is_paused) { is_paused_ = is_paused; }
  // LAST is the last known sequence of the stream.
  void Reset(uint64_t start_sequence, uint64_t last);
  // A reset is recorded like a delivery. Until then, an interruption may bring the old state back.
  bool may_lose_reset() const { return reset_ != ResetState::kRecorded; }
  // Follows a fetch of at most MAX messages. Afterwards the consumer is taken to be as it was seen.
  Faults Fetch(const std::vector<verdict::Delivery>& deliveries, uint64_t max,
               const MessageLog& log, const StepClock& now);
  // Follows replies to deliveries, and returns the sequences that it may be done with.
  std::vector<uint64_t> Reply(const scenario::AckFetched& step, bool is_confirmed,
                              const StepClock& now);

  // The server that runs it ends, or hands it over. Returns whether acknowledgements may be lost.
  bool Interrupt(bool is_killed, const StepClock& now);
  void Resume(const StepClock& now);
  // Whether the message has had its last delivery, and is not acknowledged.
  bool HasGivenUp(uint64_t sequence) const;
  bool AwaitsAckOf(uint64_t sequence) const { return pending_.contains(sequence); }
  // The server could not write, or loses what it has not synced, so time has stored nothing.
  void DoubtWrites();

  bool was_reconfigured() const { return was_reconfigured_; }
  // When the server last counted its pending messages from the store, by StepClock::allowed_ms.
  int64_t counted_ms() const { return counted_ms_; }
  // With MAY_LAG, the reported positions are those that the replicas have agreed on so far.
  void JudgeCounters(const verdict::ConsumerReading& seen, const MessageLog& log, bool may_lag,
                     const NumberCheck& check) const;
  // Must be called before Fetch.
  void JudgeMetadata(const std::vector<verdict::Delivery>& deliveries,
                     const NumberCheck& check) const;

 private:
  enum class ResetState { kRecorded, kFresh, kFollowedByDelivery };
  struct Pending {
    StepClock delivered;
    StepClock timer;  // Its ack wait began no later than this.
    uint64_t deliveries = 0;
    bool is_recorded = false;   // The server has written down all of these deliveries.
    bool is_certain = true;     // It has forgotten none of them.
    bool is_counted = true;     // The same, or it has had the time to store them.
    bool is_known = true;       // It has not forgotten the last of them.
    bool is_due = false;        // A client has asked for it again,
    bool may_be_early = false;  // which the server may have forgotten.
  };

  void StartAtLast(const MessageLog& log, uint64_t last);
  bool Matches(const std::string& subject) const;
  bool IsAcknowledged(uint64_t sequence) const;
  bool IsExhausted(const Pending& pending) const;
  uint64_t PendingMax() const;
  const char* FaultOf(const verdict::Delivery& delivery, const StepClock& now) const;
  void Deliver(uint64_t sequence, const StepClock& now);
  void Finish(uint64_t sequence, bool is_certain);
  std::vector<uint64_t> Undelivered(const MessageLog& log, uint64_t from, uint64_t to) const;
  std::vector<uint64_t> Overdue(const MessageLog& log, const StepClock& now) const;
  uint64_t AckFloorMin(const MessageLog& log) const;
  bool HasTooManyPending(const MessageLog& log) const;

  scenario::MakeConsumer config_;
  KnownServer server_;
  bool keeps_start_ = false;  // It has not moved a start that lies beyond the end of the stream.
  uint64_t first_ = 1;        // It delivers nothing below this,
  uint64_t promised_ = 1;     // and everything from this on.
  uint64_t next_ = 1;         // What it has yet to deliver for the first time begins here.
  // Above `first_`, the messages that were not the last of their subjects when it was created.
  std::set<uint64_t> skipped_;
  bool must_skip_ = true;
  std::map<uint64_t, Pending> pending_;
  std::set<uint64_t> acknowledged_;  // For good.
  std::set<uint64_t> recent_;        // Acknowledged since the last interruption.
  std::set<uint64_t> doubtful_;      // Acknowledged or pending.
  std::set<uint64_t> stored_acks_;   // Those of `doubtful_` that the server had the time to store.
  std::map<uint64_t, StepClock> ack_times_;  // Of `recent_`.
  StepClock last_acknowledgement_;
  std::optional<uint64_t> consumer_sequence_ = 0;  // Of its last delivery, if that is known.
  std::optional<StepClock> last_delivery_;         // Since the last interruption.
  int64_t counted_ms_ = 0;
  bool is_paused_ = false;
  ResetState reset_ = ResetState::kRecorded;
  bool was_reconfigured_ = false;  // Its earlier deliveries followed other rules.
};

}  // namespace atrest::oracle
