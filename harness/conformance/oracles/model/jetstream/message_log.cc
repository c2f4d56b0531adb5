#include "harness/conformance/oracles/model/jetstream/message_log.h"

#include <algorithm>
#include <utility>

#include "harness/conformance/oracles/model/jetstream/subjects.h"

namespace atrest::oracle {
namespace {

// Even a busy server removes a message within this time after it has expired.
constexpr int64_t kExpiryDelayMs = 10'000;

bool IsOrdered(Presence presence) {
  return presence == Presence::kPresent || presence == Presence::kAtLimit;
}

bool IsRecorded(Removal why) {
  return why == Removal::kDeleted || why == Removal::kErased || why == Removal::kPurged ||
         why == Removal::kRollup;
}

}  // namespace

const MessageLog::Sequences& MessageLog::LiveOn(const std::string& subject) const {
  static const Sequences kNone;
  const auto found = by_subject_.find(subject);
  return found == by_subject_.end() ? kNone : found->second;
}

std::vector<uint64_t> MessageLog::Select(const std::string& pattern, uint64_t before) const {
  const bool is_literal = !pattern.empty() && pattern.find_first_of("*>") == std::string::npos;
  std::vector<uint64_t> selected;
  for (const uint64_t sequence : is_literal ? LiveOn(pattern) : live_) {
    if (before != 0 && sequence >= before) break;
    if (is_literal || pattern.empty() || IsSubjectOf(pattern, all_.at(sequence).subject))
      selected.push_back(sequence);
  }
  return selected;
}

const StreamMessage* MessageLog::Find(uint64_t sequence) const {
  const auto found = all_.find(sequence);
  return found == all_.end() ? nullptr : &found->second;
}

bool MessageLog::IsPresent(uint64_t sequence) const {
  const StreamMessage* message = Find(sequence);
  return message != nullptr && message->presence == Presence::kPresent;
}

int64_t MessageLog::LifetimeMs(const StreamMessage& message) const {
  if (message.ttl_ms == StreamMessage::kNeverExpires) return 0;
  if (message.ttl_ms == 0 || limits_.age_ms == 0) return message.ttl_ms + limits_.age_ms;
  return std::min(message.ttl_ms, limits_.age_ms);
}

void MessageLog::Count(uint64_t sequence, const StreamMessage& message, bool adds) {
  if (message.presence == Presence::kGone) return;
  const auto change = [&](MessageAmount& amount, uint64_t bytes) {
    amount.count = adds ? amount.count + 1 : amount.count - 1;
    amount.bytes = adds ? amount.bytes + bytes : amount.bytes - bytes;
  };
  const uint64_t least = message.MinSize();
  const uint64_t most = message.MaxSize();
  if (message.presence == Presence::kPresent) change(present_, least);
  if (IsOrdered(message.presence)) change(ordered_, least);
  change(possible_, most);
  if (sequence >= window_start_) change(window_, most);
  if (adds) {
    live_.insert(sequence);
    by_subject_[message.subject].insert(sequence);
  } else {
    live_.erase(sequence);
    by_subject_[message.subject].erase(sequence);
  }
}

void MessageLog::Set(uint64_t sequence, Presence presence, Removal why) {
  StreamMessage& message = all_.at(sequence);
  Count(sequence, message, false);
  // A limit may have removed a doubtful message first, and that leaves no record.
  message.is_removal_recorded =
      presence == Presence::kGone && IsRecorded(why) && message.presence == Presence::kPresent;
  message.presence = presence;
  message.removal = why;
  message.changed_ms = now_.allowed_ms;
  Count(sequence, message, true);
}

void MessageLog::Remove(uint64_t sequence, Removal why) {
  if (live_.contains(sequence)) Set(sequence, Presence::kGone, why);
}

void MessageLog::Doubt(uint64_t sequence, bool is_unstable) {
  if (!live_.contains(sequence)) return;
  StreamMessage& message = all_.at(sequence);
  message.is_unstable = message.is_unstable || is_unstable;
  if (IsOrdered(message.presence)) Set(sequence, Presence::kDoubtful, message.removal);
}

void MessageLog::Dismiss(uint64_t sequence, Removal why) {
  if (live_.contains(sequence)) Set(sequence, Presence::kLeaving, why);
}

void MessageLog::Put(uint64_t sequence, StreamMessage message) {
  const auto [entry, is_new] = all_.try_emplace(sequence);
  if (!is_new) Count(sequence, entry->second, false);
  const bool is_scheduled = !is_new && entry->second.presence != Presence::kGone &&
                            entry->second.stored.allowed_ms == message.stored.allowed_ms;
  entry->second = std::move(message);
  entry->second.changed_ms = now_.allowed_ms;
  Count(sequence, entry->second, true);
  if (sequence < window_start_ && entry->second.presence == Presence::kPresent) {
    window_start_ = 0;
    window_ = possible_;
  }
  if (!is_scheduled) Schedule(sequence, entry->second);
  Advance(now_);
}

void MessageLog::Schedule(uint64_t sequence, const StreamMessage& message) {
  const int64_t lifetime = LifetimeMs(message);
  if (lifetime == 0) return;
  may_expire_at_.emplace(message.stored.allowed_ms + lifetime - StepClock::kStallMs, sequence);
  expired_at_.emplace(message.stored.waited_ms + lifetime + kExpiryDelayMs, sequence);
}

void MessageLog::Advance(const StepClock& now) {
  now_ = now;
  while (!may_expire_at_.empty() && may_expire_at_.begin()->first <= now.allowed_ms) {
    const uint64_t sequence = may_expire_at_.extract(may_expire_at_.begin()).mapped();
    StreamMessage& message = all_.at(sequence);
    message.may_expire = true;
    // Where messages have TTLs of their own, they do not expire in order.
    if (IsOrdered(message.presence))
      Set(sequence, limits_.allows_ttl ? Presence::kDoubtful : Presence::kAtLimit,
          Removal::kExpired);
  }
  while (!expired_at_.empty() && expired_at_.begin()->first <= now.waited_ms)
    Remove(expired_at_.extract(expired_at_.begin()).mapped(), Removal::kExpired);
}

void MessageLog::SetLimits(const Limits& limits, const KnownServer& server) {
  limits_ = limits;
  may_expire_at_.clear();
  expired_at_.clear();
  for (const uint64_t sequence : live_) {
    StreamMessage& message = all_.at(sequence);
    message.may_expire = false;
    Schedule(sequence, message);
  }
  Advance(now_);
  // An update applies the total limits first. A replica may get it before some of the messages.
  if (limits_.discards_old && server.is_exact_and_alone()) RemoveOldest();
  EnforceAllLimits();
  // Earlier releases apply a lower limit even to a stream that discards new messages.
  if (!limits_.discards_old && !server.IsAtLeast(10, 6)) DoubtForRoom({});
}

bool MessageLog::Exceeds(uint64_t count, uint64_t bytes) const {
  return (limits_.messages != 0 && count > limits_.messages) ||
         (limits_.bytes != 0 && bytes > limits_.bytes);
}

void MessageLog::EnforceLimits(const std::string& subject) {
  if (limits_.per_subject != 0 && LiveOn(subject).size() > limits_.per_subject) {
    const Sequences& live = LiveOn(subject);
    KeepNewest({live.begin(), live.end()}, limits_.per_subject, Removal::kSubjectLimit);
  }
  if (!limits_.discards_old) return;
  RemoveOldest();
  DoubtForRoom({});
}

void MessageLog::EnforceAllLimits() {
  window_start_ = 0;
  window_ = possible_;
  // The limit on all messages may have been applied first, and then it has removed more than would
  // be left to remove after the limit per subject.
  if (limits_.discards_old) DoubtForRoom({});
  for (const auto& entry : by_subject_) {
    const Sequences& live = entry.second;
    if (limits_.per_subject != 0 && live.size() > limits_.per_subject)
      KeepNewest({live.begin(), live.end()}, limits_.per_subject, Removal::kSubjectLimit);
  }
  if (limits_.discards_old) RemoveOldest();
}

// If the oldest message were there, all in `ordered_` would be there too.
void MessageLog::RemoveOldest() {
  while (!live_.empty()) {
    const uint64_t oldest = *live_.begin();
    const StreamMessage& message = all_.at(oldest);
    MessageAmount amount = ordered_;
    if (!IsOrdered(message.presence)) amount = {amount.count + 1, amount.bytes + message.MinSize()};
    if (!Exceeds(amount.count, amount.bytes)) return;
    Remove(oldest, Exceeds(amount.count, 0) ? Removal::kMessageLimit : Removal::kByteLimit);
  }
}

void MessageLog::DoubtForRoom(const MessageAmount& others) {
  while (window_.count > 0 && Exceeds(window_.count + others.count, window_.bytes + others.bytes)) {
    const uint64_t oldest = *live_.lower_bound(window_start_);
    const StreamMessage& message = all_.at(oldest);
    const bool is_count = Exceeds(window_.count + others.count, 0);
    if (message.presence == Presence::kPresent)
      Set(oldest, Presence::kAtLimit, is_count ? Removal::kMessageLimit : Removal::kByteLimit);
    window_ = {window_.count - 1, window_.bytes - message.MaxSize()};
    window_start_ = oldest + 1;
  }
}

void MessageLog::DoubtForRoom(const std::string& subject, uint64_t others) {
  if (limits_.per_subject == 0) return;
  const std::vector<uint64_t> live(LiveOn(subject).begin(), LiveOn(subject).end());
  for (size_t i = 0; i < live.size() && live.size() - i + others > limits_.per_subject; ++i)
    Doubt(live[i]);
}

void MessageLog::KeepNewest(const std::vector<uint64_t>& sequences, uint64_t keep, Removal why) {
  uint64_t at_least = 0;
  uint64_t at_most = 0;
  for (auto sequence = sequences.rbegin(); sequence != sequences.rend(); ++sequence) {
    const bool is_ordered = IsOrdered(all_.at(*sequence).presence);
    if (at_least >= keep) {
      Remove(*sequence, why);
    } else if (at_most >= keep && is_ordered) {
      Set(*sequence, Presence::kDoubtful, why);
    }
    // One that was doubted just now is missing only if enough newer ones are there.
    at_least += is_ordered ? 1 : 0;
    ++at_most;
  }
}

void MessageLog::Rewrite(bool is_encrypted) {
  for (auto& [sequence, message] : all_) {
    message.is_encrypted = is_encrypted;
    message.is_removal_recorded = false;
  }
}

}  // namespace atrest::oracle
