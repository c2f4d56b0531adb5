#include "harness/conformance/oracles/model/jetstream/consumer.h"

#include <algorithm>
#include <utility>

#include "harness/conformance/oracles/model/jetstream/state_rules.h"

namespace atrest::oracle {
namespace {

using ConsumerConfig = scenario::MakeConsumer;

// A server redelivers soon after the ack wait is over, not at once.
constexpr int64_t kRedeliveryDelayMs = 2000;
constexpr uint64_t kDefaultPendingMax = 1000;
constexpr uint64_t kUnknownPosition = UINT64_MAX;

}  // namespace

JetstreamConsumer::JetstreamConsumer(ConsumerConfig config, const MessageLog& log, uint64_t last,
                                     bool is_complete, const KnownServer& server)
    : config_(std::move(config)), server_(server), keeps_start_(server.IsAtLeast(11)) {
  if (config_.start_sequence != 0) {
    // Older releases move a start beyond the end of the stream to its end.
    first_ = std::min(config_.start_sequence, last + 1);
    promised_ = config_.start_sequence;
  } else if (config_.deliver == ConsumerConfig::Deliver::kNew) {
    first_ = promised_ = last + 1;
  } else if (config_.deliver != ConsumerConfig::Deliver::kAll) {
    StartAtLast(log, last);
  }
  if (config_.deliver != ConsumerConfig::Deliver::kAll && !is_complete)
    promised_ = kUnknownPosition;
  next_ = promised_;
}

void JetstreamConsumer::StartAtLast(const MessageLog& log, uint64_t last) {
  const bool is_per_subject = config_.deliver == ConsumerConfig::Deliver::kLastPerSubject;
  std::set<std::string> subjects;  // Those that have a newer message, or may have.
  promised_ = is_per_subject ? 1 : last + 1;
  for (auto sequence = log.live().rbegin(); sequence != log.live().rend(); ++sequence) {
    const std::string& subject = log.Find(*sequence)->subject;
    if (!Matches(subject)) continue;
    const bool is_present = log.IsPresent(*sequence);
    if (is_per_subject) {
      if (!subjects.insert(subject).second) skipped_.insert(*sequence);
      must_skip_ = must_skip_ && is_present;
    } else if (is_present) {
      first_ = *sequence;
      // Without a filter, the start is the stream's last sequence even if that message is gone.
      if (subjects.empty() && (*sequence == last || !config_.filters.empty())) promised_ = first_;
      return;
    } else {
      subjects.insert(subject);
    }
  }
}

bool JetstreamConsumer::Matches(const std::string& subject) const {
  return MatchesAny(config_.filters, subject);
}

bool JetstreamConsumer::IsAcknowledged(uint64_t sequence) const {
  return acknowledged_.contains(sequence) || recent_.contains(sequence);
}

bool JetstreamConsumer::IsExhausted(const Pending& pending) const {
  return config_.max_deliver != 0 && pending.deliveries >= config_.max_deliver;
}

bool JetstreamConsumer::HasGivenUp(uint64_t sequence) const {
  const auto pending = pending_.find(sequence);
  return pending != pending_.end() && IsExhausted(pending->second);
}

uint64_t JetstreamConsumer::PendingMax() const {
  if (config_.ack_policy == ConsumerConfig::AckPolicy::kNone) return UINT64_MAX;
  return config_.max_ack_pending == 0 ? kDefaultPendingMax : config_.max_ack_pending;
}

JetstreamConsumer::Interest JetstreamConsumer::InterestIn(uint64_t sequence,
                                                          const std::string& subject) const {
  if (IsAcknowledged(sequence)) return Interest::kNo;
  if (!Matches(subject)) return was_reconfigured_ ? Interest::kMaybe : Interest::kNo;
  const auto pending = pending_.find(sequence);
  if (pending != pending_.end())
    return IsExhausted(pending->second) ? Interest::kMaybe : Interest::kYes;
  const bool is_ahead =
      sequence >= next_ && !skipped_.contains(sequence) && !doubtful_.contains(sequence);
  return is_ahead ? Interest::kYes : Interest::kMaybe;
}

void JetstreamConsumer::Update(const ConsumerConfig& config, uint64_t last) {
  if (config.filters != config_.filters) next_ = std::max(next_, last + 1);
  if (config.filters != config_.filters || config.max_deliver != config_.max_deliver) {
    was_reconfigured_ = true;
    while (!pending_.empty()) Finish(pending_.begin()->first, false);
  }
  if (config.max_ack_pending != config_.max_ack_pending) was_reconfigured_ = true;
  for (auto& [sequence, pending] : pending_)
    pending.may_be_early = pending.may_be_early || config.ack_wait_s != config_.ack_wait_s;
  config_ = config;
}

void JetstreamConsumer::Reset(uint64_t start_sequence, uint64_t last) {
  first_ = std::min(start_sequence, last + 1);
  promised_ = next_ = start_sequence;
  pending_.clear();
  for (auto* sequences : {&acknowledged_, &recent_, &doubtful_, &stored_acks_}) sequences->clear();
  consumer_sequence_.reset();
  reset_ = ResetState::kFresh;
}

const char* JetstreamConsumer::FaultOf(const verdict::Delivery& delivery,
                                       const StepClock& now) const {
  if (is_paused_) return "delivered although the consumer is paused";
  if (!Matches(delivery.subject) && !was_reconfigured_)
    return "delivered although the consumer's filter excludes it";
  const uint64_t first = std::max(first_, keeps_start_ ? config_.start_sequence : 0);
  if (delivery.sequence < first || (must_skip_ && skipped_.contains(delivery.sequence)))
    return "delivered although the consumer starts after it";
  const auto found = pending_.find(delivery.sequence);
  if (found == pending_.end() || !found->second.is_certain) return nullptr;
  const Pending& pending = found->second;
  if (!delivery.redelivered) return "the consumer has forgotten that it delivered";
  if (IsExhausted(pending)) return "delivered more often than the consumer allows";
  if (!pending.may_be_early &&
      !now.MayHavePassed(config_.ack_wait_s * kMsPerSecond, pending.delivered))
    return "delivered again before the ack wait was over";
  return nullptr;
}

void JetstreamConsumer::Deliver(uint64_t sequence, const StepClock& now) {
  if (reset_ == ResetState::kFresh) reset_ = ResetState::kFollowedByDelivery;
  const bool is_doubtful =
      acknowledged_.erase(sequence) + recent_.erase(sequence) + doubtful_.erase(sequence) > 0;
  next_ = next_ == kUnknownPosition ? sequence + 1 : std::max(next_, sequence + 1);
  if (config_.ack_policy == ConsumerConfig::AckPolicy::kNone) {
    last_acknowledgement_ = now;
    return Finish(sequence, true);
  }
  Pending& pending = pending_[sequence];
  pending.delivered = pending.timer = now;
  // How often a message was delivered before its acknowledgement was lost is no longer known.
  pending.deliveries = is_doubtful ? config_.max_deliver : pending.deliveries + 1;
  pending.is_certain = pending.is_certain && !is_doubtful;
  pending.is_counted = pending.is_counted && !is_doubtful;
  pending.is_recorded = pending.is_due = pending.may_be_early = false;
  pending.is_known = true;
}

void JetstreamConsumer::Finish(uint64_t sequence, bool is_certain) {
  pending_.erase(sequence);
  if (is_certain) {
    doubtful_.erase(sequence);
    stored_acks_.erase(sequence);
    ack_times_[sequence] = last_acknowledgement_;
  }
  if (!IsAcknowledged(sequence)) (is_certain ? recent_ : doubtful_).insert(sequence);
}

std::vector<uint64_t> JetstreamConsumer::Undelivered(const MessageLog& log, uint64_t from,
                                                     uint64_t to) const {
  std::vector<uint64_t> sequences;
  for (auto at = log.live().lower_bound(from); at != log.live().end() && *at < to; ++at) {
    const bool was_delivered =
        pending_.contains(*at) || IsAcknowledged(*at) || doubtful_.contains(*at);
    if (!was_delivered && log.IsPresent(*at) && !skipped_.contains(*at) &&
        Matches(log.Find(*at)->subject))
      sequences.push_back(*at);
  }
  return sequences;
}

std::vector<uint64_t> JetstreamConsumer::Overdue(const MessageLog& log,
                                                 const StepClock& now) const {
  std::vector<uint64_t> sequences;
  const int64_t wait_ms = config_.ack_wait_s * kMsPerSecond + kRedeliveryDelayMs;
  for (const auto& [sequence, pending] : pending_) {
    if ((pending.is_due || now.HasPassed(wait_ms, pending.timer)) && !IsExhausted(pending) &&
        log.IsPresent(sequence))
      sequences.push_back(sequence);
  }
  return sequences;
}

bool JetstreamConsumer::HasTooManyPending(const MessageLog& log) const {
  if (pending_.size() <= PendingMax() || was_reconfigured_) return false;
  const auto count = std::ranges::count_if(pending_, [&](const auto& entry) {
    return entry.second.is_certain && !IsExhausted(entry.second) && log.IsPresent(entry.first);
  });
  return static_cast<uint64_t>(count) > PendingMax();
}

JetstreamConsumer::Faults JetstreamConsumer::Fetch(const std::vector<verdict::Delivery>& deliveries,
                                                   uint64_t max, const MessageLog& log,
                                                   const StepClock& now) {
  Faults faults;
  const uint64_t from = next_;
  for (const verdict::Delivery& delivery : deliveries) {
    if (IsAcknowledged(delivery.sequence)) faults.acknowledged.push_back(delivery.sequence);
    if (stored_acks_.erase(delivery.sequence) > 0) faults.stored.push_back(delivery.sequence);
    consumer_sequence_.reset();
    if (delivery.numbers) consumer_sequence_ = delivery.numbers->consumer_sequence;
    last_delivery_ = now;
    const char* fault = FaultOf(delivery, now);
    if (fault != nullptr && faults.other.sequences.empty()) faults.other.what = fault;
    if (fault == faults.other.what) faults.other.sequences.push_back(delivery.sequence);
    Deliver(delivery.sequence, now);
  }
  const bool has_room = deliveries.size() < max && !is_paused_;
  if (has_room && pending_.size() + doubtful_.size() < PendingMax()) {
    faults.missing = Undelivered(log, from, UINT64_MAX);
  } else if (auto skipped = Undelivered(log, from, next_); !skipped.empty()) {
    faults.other = {"skipped by the consumer", skipped};
    faults.skipped = std::move(skipped);
  }
  if (has_room) {
    const std::vector<uint64_t> overdue = Overdue(log, now);
    faults.were_delivered = faults.missing.empty();
    faults.missing.insert(faults.missing.begin(), overdue.begin(), overdue.end());
  }
  for (const uint64_t sequence : faults.missing) {
    Finish(sequence, false);
    next_ = std::max(next_, sequence + 1);
  }
  if (next_ != from && faults.other.sequences.empty() && HasTooManyPending(log))
    faults.other = {"delivered although too many messages are pending", {next_ - 1}};
  return faults;
}

std::vector<uint64_t> JetstreamConsumer::Reply(const scenario::AckFetched& step, bool is_confirmed,
                                               const StepClock& now) {
  using Kind = scenario::AckFetched::Reply;
  std::vector<uint64_t> finished;
  for (const uint64_t sequence : step.sequences) {
    const auto found = pending_.find(sequence);
    if (found == pending_.end() && !is_confirmed) continue;
    // A server ignores a reply to a delivery that it has forgotten, or has given up on.
    const bool has_effect = is_confirmed && found != pending_.end() && found->second.is_known &&
                            (step.reply == Kind::kAck || !IsExhausted(found->second));
    if (step.reply == Kind::kNak || step.reply == Kind::kProgress) {
      if (found == pending_.end()) continue;
      found->second.timer = now;
      found->second.is_due = step.reply == Kind::kNak && has_effect;
      found->second.may_be_early = found->second.may_be_early || step.reply == Kind::kNak;
      continue;
    }
    last_acknowledgement_ = now;
    const bool covers_earlier = config_.ack_policy == ConsumerConfig::AckPolicy::kAll;
    if (covers_earlier)
      finished.insert(finished.end(), doubtful_.begin(), doubtful_.lower_bound(sequence));
    while (covers_earlier && !pending_.empty() && pending_.begin()->first < sequence) {
      finished.push_back(pending_.begin()->first);
      Finish(finished.back(), has_effect && step.reply == Kind::kAck);
    }
    Finish(sequence, has_effect);
    finished.push_back(sequence);
  }
  return finished;
}

bool JetstreamConsumer::Interrupt(bool is_killed, const StepClock& now) {
  const bool may_forget =
      !recent_.empty() && (is_killed || !now.HasPassed(StepClock::kFlushMs, last_acknowledgement_));
  for (const auto& [sequence, time] : std::exchange(ack_times_, {})) {
    if (may_forget && recent_.contains(sequence) && now.HasPassed(StepClock::kStoredMs, time))
      stored_acks_.insert(sequence);
  }
  const int64_t stored_ms = is_killed ? StepClock::kStoredMs : StepClock::kFlushMs;
  if (last_delivery_ && !now.HasPassed(stored_ms, *last_delivery_)) consumer_sequence_.reset();
  last_delivery_.reset();
  (may_forget ? doubtful_ : acknowledged_).merge(recent_);
  recent_.clear();
  for (auto& [sequence, pending] : pending_) {
    pending.is_recorded = pending.is_recorded ||
                          (!is_killed && now.HasPassed(StepClock::kFlushMs, pending.delivered));
    if (!pending.is_recorded) pending.is_certain = pending.is_known = false;
    if (!pending.is_recorded && !now.HasPassed(stored_ms, pending.delivered))
      pending.is_counted = false;
    pending.is_due = false;
  }
  if (reset_ == ResetState::kFollowedByDelivery && !is_killed) reset_ = ResetState::kRecorded;
  keeps_start_ = false;  // A recovery takes a position beyond the end for a sign of lost messages.
  must_skip_ = false;    // Which messages were the last of their subjects is not recorded.
  return may_forget;
}

void JetstreamConsumer::DoubtWrites() {
  ack_times_.clear();
  stored_acks_.clear();
  consumer_sequence_.reset();
  for (auto& [sequence, pending] : pending_) pending.is_counted = false;
}

void JetstreamConsumer::Resume(const StepClock& now) {
  counted_ms_ = now.allowed_ms;
  for (auto& [sequence, pending] : pending_) pending.timer = now;
}

}  // namespace atrest::oracle
