// Judges the numbers that a server reports about a consumer and sends with its deliveries.
#include <algorithm>

#include "harness/conformance/oracles/model/jetstream/consumer.h"
#include "harness/conformance/oracles/model/jetstream/state_rules.h"

namespace atrest::oracle {

// The floor passes the acknowledged messages before the first open one. A server moves it by
// consumer sequences, so after a redelivery or a removal it may lag until nothing is open.
// So may the stored floor, which clusters report, and which 2.9 moves by only one message.
uint64_t JetstreamConsumer::AckFloorMin(const MessageLog& log) const {
  if (!server_.IsAtLeast(10, 27) || server_.is_cluster || pending_.empty() || !doubtful_.empty() ||
      consumer_sequence_ != acknowledged_.size() + recent_.size() + pending_.size())
    return 0;
  uint64_t floor = 0;
  for (const auto* sequences : {&acknowledged_, &recent_}) {
    for (const uint64_t sequence : *sequences) {
      if (!log.IsPresent(sequence) || config_.max_deliver == 1) return 0;
      if (sequence < pending_.begin()->first) floor = std::max(floor, sequence);
    }
  }
  return floor;
}

void JetstreamConsumer::JudgeCounters(const verdict::ConsumerReading& seen, const MessageLog& log,
                                      bool may_lag, const NumberCheck& check) const {
  if (was_reconfigured_) return;
  // A server drops the deliveries of removed and of exhausted messages at a time of its choice.
  std::vector<uint64_t> open;
  uint64_t repeated = 0;
  uint64_t maybe_repeated = doubtful_.size();
  for (const auto& [sequence, pending] : pending_) {
    const bool is_open = pending.is_counted && !IsExhausted(pending) && log.IsPresent(sequence);
    if (is_open) open.push_back(sequence);
    if (is_open && pending.deliveries > 1) ++repeated;
    if (!is_open || pending.deliveries > 1 || pending.may_be_early) ++maybe_repeated;
  }
  check.Within(Bound::kUnacknowledgedCount, "the number of unacknowledged messages",
               seen.unacknowledged, open.size(),
               pending_.size() + doubtful_.size() - stored_acks_.size());
  check.Within(Bound::kRedeliveredCount, "the number of redelivered messages", seen.redelivered,
               repeated, maybe_repeated);
  uint64_t done = 0;
  for (const auto* sequences : {&acknowledged_, &recent_, &stored_acks_}) {
    if (!sequences->empty() && !may_lag) done = std::max(done, *sequences->rbegin());
  }
  const std::vector<uint64_t> owed = Undelivered(log, next_, UINT64_MAX);
  check.Within(Bound::kConsumerPosition, "the last delivered sequence", seen.delivered,
               open.empty() || may_lag ? done : std::max(done, open.back()),
               owed.empty() ? UINT64_MAX : owed.front() - 1);
  check.Within(
      Bound::kAckFloor, "the acknowledgement floor", seen.ack_floor,
      pending_.empty() && doubtful_.size() == stored_acks_.size() ? done : AckFloorMin(log),
      open.empty() ? UINT64_MAX : open.front() - 1);
  if (consumer_sequence_ && !may_lag)
    check.Equal(Bound::kConsumerSequence, "the number of deliveries", seen.consumer_sequence,
                *consumer_sequence_);
}

void JetstreamConsumer::JudgeMetadata(const std::vector<verdict::Delivery>& deliveries,
                                      const NumberCheck& check) const {
  std::optional<uint64_t> previous = consumer_sequence_;
  std::set<uint64_t> seen;
  for (const verdict::Delivery& delivery : deliveries) {
    if (!delivery.numbers) continue;
    const std::string of = " of message " + std::to_string(delivery.sequence);
    if (previous)
      check.Equal(Bound::kConsumerSequence, "the consumer sequence" + of,
                  delivery.numbers->consumer_sequence, *previous + 1);
    previous = delivery.numbers->consumer_sequence;
    const auto pending = pending_.find(delivery.sequence);
    const bool is_new = pending == pending_.end();
    const bool is_counted = is_new ? delivery.sequence >= next_ : pending->second.is_counted;
    if (!is_counted || was_reconfigured_ || !seen.insert(delivery.sequence).second) continue;
    check.Equal(Bound::kDeliveryCount, "the delivery count" + of, delivery.numbers->count,
                is_new ? 1 : pending->second.deliveries + 1);
  }
}

}  // namespace atrest::oracle
