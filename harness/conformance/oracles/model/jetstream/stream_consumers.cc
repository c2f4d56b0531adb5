// The consumers of a stream, and the messages that their acknowledgements remove.
#include <algorithm>

#include "harness/conformance/oracles/model/jetstream/state_rules.h"
#include "harness/conformance/oracles/model/jetstream/stream.h"
#include "harness/conformance/oracles/model/jetstream/subjects.h"

namespace atrest::oracle {
namespace {

using StreamRetention = scenario::MakeStream::Retention;

bool FiltersOverlap(const scenario::MakeConsumer& a, const scenario::MakeConsumer& b) {
  return a.filters.empty() || b.filters.empty() ||
         std::ranges::any_of(a.filters, [&](const std::string& one) {
           return std::ranges::any_of(
               b.filters, [&](const std::string& other) { return MayOverlap(one, other); });
         });
}

}  // namespace

Objection JetstreamStream::MakeConsumer(const scenario::MakeConsumer& step,
                                        const std::string& error) {
  const auto existing = consumers_.find(step.consumer);
  const auto former = former_consumers_.find(step.consumer);
  const bool is_unknown = former != former_consumers_.end() && !former->second;
  const bool is_new = existing == consumers_.end();
  const bool is_queue = config_.retention == StreamRetention::kWorkQueue;
  const bool overlaps = std::ranges::any_of(consumers_, [&](const auto& other) {
    return other.first != step.consumer && FiltersOverlap(step, other.second.config());
  });
  if (!error.empty()) {
    const auto is_valid = [&](const KnownServer& server) {
      return IsValidConsumer(step, config_, server) &&
             (is_new || IsValidUpdate(existing->second.config(), step, server));
    };
    if (is_unknown || (is_queue && (has_unknown_consumers_ || overlaps)) || !is_valid(server_))
      return {};
    return AboutConsumer(step.consumer, name_, "cannot be made", ": " + error,
                         is_valid({}) ? verdict::Check::kStreams : verdict::Check::kExactRules);
  }
  if (unplaced_.contains(step.consumer) && unplaced_.at(step.consumer).config() != step)
    ForgetConsumer(step.consumer);
  if (is_unknown) return {};  // It may have kept any part of its state.
  Objection objection;
  if (!is_new && server_.is_exact() && IsForbiddenUpdate(existing->second.config(), step)) {
    objection = AboutConsumer(step.consumer, name_, "is updated",
                              " although its start and its ack policy cannot change",
                              verdict::Check::kExactRules);
  }
  // Earlier releases notice only a filter that contains another.
  if (is_new && is_queue && server_.is_exact() &&
      (!SuitsWorkQueue(step) || (overlaps && server_.IsAtLeast(10, 27))))
    objection = AboutConsumer(step.consumer, name_, "is made",
                              " although the work queue forbids it", verdict::Check::kExactRules);
  if (!is_new) {
    const bool has_other_filters = existing->second.config().filters != step.filters;
    const bool has_other_limit = existing->second.config().max_deliver != step.max_deliver;
    for (const uint64_t sequence : log_.Select("")) {
      if ((has_other_filters || has_other_limit) && existing->second.HasGivenUp(sequence) &&
          config_.retention != StreamRetention::kLimits)
        log_.Doubt(sequence, /*is_unstable=*/true);
    }
    existing->second.Update(step, last_);
    if (has_other_filters) ReleaseAll();
    return objection;
  }
  former_consumers_.erase(step.consumer);
  consumers_.try_emplace(step.consumer, step, log_, last_, IsComplete() && is_last_exact_, server_);
  consumers_.at(step.consumer).Resume(now_);
  // The new consumer may be in time to keep what is leaving.
  if (config_.retention == StreamRetention::kInterest) DoubtLeaving();
  return objection;
}

Objection JetstreamStream::RemoveConsumer(const std::string& consumer, const std::string& error) {
  if (unplaced_.contains(consumer)) ForgetConsumer(consumer);
  if (!error.empty()) {
    if (!HasConsumer(consumer)) return {};
    ForgetConsumer(consumer);
    return AboutConsumer(consumer, name_, "cannot be deleted", ": " + error);
  }
  const auto removed = consumers_.extract(consumer);
  former_consumers_[consumer] = true;
  // A server releases what the consumer was still owed. A replica may miss that moment.
  if (removed && config_.retention == StreamRetention::kInterest && server_.is_exact_and_alone()) {
    for (const uint64_t sequence : log_.Select("")) {
      const auto interest = removed.mapped().InterestIn(sequence, log_.Find(sequence)->subject);
      if (interest == JetstreamConsumer::Interest::kYes) Release(sequence, /*is_new=*/false);
    }
  }
  ReleaseAll();
  return {};
}

Objection JetstreamStream::PauseConsumer(const scenario::PauseConsumer& step,
                                         const std::string& error) {
  const auto found = consumers_.find(step.consumer);
  if (found == consumers_.end()) return {};
  if (error.empty()) {
    found->second.Pause(!step.resume);
    return {};
  }
  ForgetConsumer(step.consumer);
  return AboutConsumer(step.consumer, name_, step.resume ? "cannot be resumed" : "cannot be paused",
                       ": " + error);
}

// Only a consumer that begins at the first message can be reset to any sequence.
Objection JetstreamStream::ResetConsumer(const scenario::ResetConsumer& step,
                                         const std::string& error) {
  if (unplaced_.contains(step.consumer)) ForgetConsumer(step.consumer);
  const auto found = consumers_.find(step.consumer);
  if (found == consumers_.end()) return {};
  const scenario::MakeConsumer& config = found->second.config();
  const bool is_plain = config.deliver == scenario::MakeConsumer::Deliver::kAll &&
                        config.start_sequence == 0 && !config.options.contains("deliver_policy") &&
                        config_.retention == StreamRetention::kLimits;
  if (is_plain && error.empty()) {
    found->second.Reset(step.start_sequence, last_);
    return {};
  }
  ForgetConsumer(step.consumer);
  if (!is_plain) return {};
  return AboutConsumer(step.consumer, name_, "cannot be reset", ": " + error);
}

std::vector<std::string> JetstreamStream::ConsumerNames() const {
  std::vector<std::string> names;
  names.reserve(consumers_.size());
  for (const auto& [name, consumer] : consumers_) names.push_back(name);
  return names;
}

bool JetstreamStream::HasForgotten(const std::string& consumer) const {
  const auto former = former_consumers_.find(consumer);
  return former != former_consumers_.end() && !former->second;
}

uint64_t JetstreamStream::ReplicasOf(const std::string& consumer) const {
  const auto found = consumers_.find(consumer);
  if (found == consumers_.end()) return config_.replicas;
  const scenario::MakeConsumer& config = found->second.config();
  return config.replicas != 0 ? config.replicas : config.ephemeral ? 1 : config_.replicas;
}

void JetstreamStream::ForgetConsumer(const std::string& consumer) {
  consumers_.erase(consumer);
  unplaced_.erase(consumer);
  former_consumers_[consumer] = false;
  has_unknown_consumers_ = true;
  ReleaseAll();
}

// Without acknowledgements, or with a last delivery, a message can leave unseen by any client.
void JetstreamStream::ForgetPosition(const std::string& consumer) {
  if (auto known = consumers_.extract(consumer)) unplaced_.insert(std::move(known));
  if (!unplaced_.contains(consumer)) return ForgetConsumer(consumer);
  const scenario::MakeConsumer& config = unplaced_.at(consumer).config();
  if (config.ack_policy == scenario::MakeConsumer::AckPolicy::kNone || config.max_deliver != 0 ||
      config.memory || config.ephemeral)
    return ForgetConsumer(consumer);
  former_consumers_[consumer] = false;
  has_unknown_consumers_ = true;
  ReleaseAll();
}

void JetstreamStream::NoteCopier(const std::string& filter) {
  if (config_.retention == StreamRetention::kLimits) return;
  has_unknown_consumers_ = true;
  copied_filters_.push_back(filter.empty() ? ">" : filter);
  for (const uint64_t sequence : log_.Select(filter)) log_.Doubt(sequence, /*is_unstable=*/true);
}

bool JetstreamStream::IsCopied(uint64_t sequence) const {
  return is_copied() && MatchesAny(copied_filters_, log_.Find(sequence)->subject);
}

void JetstreamStream::DoubtWrites() {
  for (auto& [name, consumer] : consumers_) consumer.DoubtWrites();
}

void JetstreamStream::Reply(const scenario::AckFetched& step, const std::string& error) {
  const auto found = consumers_.find(step.consumer);
  if (found != consumers_.end()) {
    for (const uint64_t sequence : found->second.Reply(step, error.empty(), now_))
      Release(sequence, /*is_new=*/false);
  } else if (config_.retention != StreamRetention::kLimits) {
    const auto unplaced = unplaced_.find(step.consumer);
    const bool covers_earlier =
        unplaced != unplaced_.end() && !step.sequences.empty() &&
        unplaced->second.config().ack_policy == scenario::MakeConsumer::AckPolicy::kAll;
    for (const uint64_t sequence :
         covers_earlier ? log_.Select("", std::ranges::max(step.sequences) + 1) : step.sequences)
      log_.Doubt(sequence, /*is_unstable=*/true);
  }
}

// Applies the retention policy to a message that was just stored, or that a consumer is done with.
void JetstreamStream::Release(uint64_t sequence, bool is_new) {
  using Interest = JetstreamConsumer::Interest;
  if (config_.retention == StreamRetention::kLimits || !log_.live().contains(sequence)) return;
  if (IsCopied(sequence)) return log_.Doubt(sequence, /*is_unstable=*/true);
  const bool is_queue = config_.retention == StreamRetention::kWorkQueue;
  if (is_queue ? is_new : IsWanted(sequence, log_.Find(sequence)->subject)) return;
  Interest interest = has_unknown_consumers_ && !is_queue ? Interest::kMaybe : Interest::kNo;
  for (const auto& [name, consumer] : consumers_) {
    // A message stays after its last delivery.
    if (consumer.HasGivenUp(sequence) &&
        consumer.config().ack_policy == scenario::MakeConsumer::AckPolicy::kExplicit) {
      kept_by_[sequence] = server_.is_cluster ? verdict::Check::kNarrowDoubts
                                              : server_.CheckOfFix({12, 15}, {14, 5});
      return;
    }
    interest = std::max(interest, consumer.InterestIn(sequence, log_.Find(sequence)->subject));
  }
  if (interest == Interest::kMaybe) {
    if (!is_new && log_.IsPresent(sequence))
      log_.Set(sequence, Presence::kDoubtful, Removal::kAcknowledged);
    log_.Doubt(sequence, /*is_unstable=*/true);
  } else if (interest == Interest::kNo && is_new) {
    log_.Remove(sequence, Removal::kNoInterest);
  } else if (interest == Interest::kNo) {
    log_.Dismiss(sequence, Removal::kAcknowledged);
  }
}

bool JetstreamStream::IsWanted(uint64_t sequence, const std::string& subject) const {
  const auto wants_it = [&](const auto& entry) {
    return entry.second.InterestIn(sequence, subject) == JetstreamConsumer::Interest::kYes;
  };
  return std::ranges::any_of(consumers_, wants_it) || std::ranges::any_of(unplaced_, wants_it);
}

bool JetstreamStream::IsDeadLetter(uint64_t sequence) const {
  return config_.retention != StreamRetention::kLimits &&
         std::ranges::any_of(consumers_,
                             [&](const auto& it) { return it.second.HasGivenUp(sequence); });
}

bool JetstreamStream::IsWantedOnlyByUnplaced(uint64_t sequence) const {
  const StreamMessage* const message = log_.Find(sequence);
  return !unplaced_.empty() && config_.retention == StreamRetention::kInterest &&
         message != nullptr && std::ranges::none_of(consumers_, [&](const auto& entry) {
           return entry.second.InterestIn(sequence, message->subject) ==
                  JetstreamConsumer::Interest::kYes;
         });
}

// A message that has lost its consumers in another way stays until a periodic check or a start.
void JetstreamStream::DoubtIfUnwanted(uint64_t sequence) {
  const bool is_wanted = IsWanted(sequence, log_.Find(sequence)->subject);
  const bool needs_interest = config_.retention == StreamRetention::kInterest;
  if (IsCopied(sequence) || (needs_interest && !is_wanted))
    log_.Doubt(sequence, /*is_unstable=*/true);
}

// The consumers or the policy have changed.
void JetstreamStream::ReleaseAll() {
  for (const uint64_t sequence : log_.Select("")) DoubtIfUnwanted(sequence);
}

// What is leaving may stay after all.
void JetstreamStream::DoubtLeaving() {
  for (const uint64_t sequence : log_.Select("")) {
    const StreamMessage& message = *log_.Find(sequence);
    if (message.presence != Presence::kLeaving) continue;
    log_.Set(sequence, Presence::kDoubtful, message.removal);
    log_.Doubt(sequence, /*is_unstable=*/true);
  }
}

// Returns whether acknowledgements may be lost.
bool JetstreamStream::InterruptConsumers(RunEnd end) {
  bool may_forget = false;
  std::vector<std::string> transient;
  for (auto& [name, consumer] : consumers_) {
    may_forget |= consumer.Interrupt(end == RunEnd::kKill || end == RunEnd::kNodeKill, now_);
    if (consumer.config().memory || consumer.config().ephemeral || consumer.may_lose_reset())
      transient.push_back(name);
  }
  for (const std::string& name : transient) ForgetConsumer(name);
  return may_forget;
}

}  // namespace atrest::oracle
