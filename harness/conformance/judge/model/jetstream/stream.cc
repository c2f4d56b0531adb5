#include "harness/conformance/judge/model/jetstream/stream.h"

#include <algorithm>
#include <string_view>
#include <utility>

#include "harness/conformance/judge/model/finding.h"

namespace atrest::oracle {
namespace {

constexpr int64_t kMsPerSecond = 1000;
constexpr int64_t kRemembersMs = 500;  // an ack, at the latest
constexpr int64_t kSlackMs = 2000;     // a server hands out again soon after the time, not at once

std::string_view TakeToken(std::string_view& rest) {
  const size_t dot = std::min(rest.find('.'), rest.size());
  const std::string_view token = rest.substr(0, dot);
  rest.remove_prefix(std::min(dot + 1, rest.size()));
  return token;
}

bool Has(const std::vector<verdict::Delivery>& deliveries, uint64_t sequence) {
  return std::ranges::find(deliveries, sequence, &verdict::Delivery::sequence) != deliveries.end();
}

}  // namespace

bool IsSubjectOf(const std::string& pattern, const std::string& subject) {
  std::string_view wanted = pattern;
  std::string_view given = subject;
  while (!wanted.empty() && !given.empty()) {
    const std::string_view token = TakeToken(wanted);
    if (token == ">") return true;
    const std::string_view own = TakeToken(given);
    if (token != "*" && token != own) return false;
  }
  return wanted.empty() && given.empty();
}

bool JetstreamStream::Takes(const std::string& subject) const {
  if (made_.bucket) return IsSubjectOf("$KV." + made_.stream.substr(3) + ".>", subject);
  if (made_.subjects.empty()) return subject == made_.stream;
  return std::ranges::any_of(made_.subjects,
                             [&](const auto& own) { return IsSubjectOf(own, subject); });
}

size_t JetstreamStream::message_count() const {
  return static_cast<size_t>(std::ranges::count_if(
      messages_, [](const auto& entry) { return entry.second.state == State::kThere; }));
}

StoredStream JetstreamStream::Stored() const {
  StoredStream stored{"", made_.stream, {}};
  for (const auto& [sequence, message] : messages_) {
    const auto fate =
        message.state == State::kThere ? StoredMessage::Fate::kStored : message.once_gone;
    stored.messages.push_back(
        {sequence, message.subject, message.payload, fate, message.is_encrypted});
  }
  return stored;
}

// A stream that keeps what somebody is interested in drops what nobody is.
void JetstreamStream::Publish(const std::string& subject, const std::string& payload,
                              bool is_encrypted) {
  const bool is_dropped =
      made_.retention == scenario::MakeStream::Retention::kInterest && consumers_.empty();
  messages_[++last_] = {subject, payload, is_dropped ? State::kGoing : State::kThere, is_encrypted};
  if (made_.bucket) KeepLastOf(subject);
  KeepLimits();
}

void JetstreamStream::KeepLastOf(const std::string& subject) {
  for (auto& [sequence, message] : messages_) {
    if (sequence != last_ && message.subject == subject) message.state = State::kGone;
  }
}

// The oldest goes first. One that may be there makes the next one doubtful, and what a message
// takes in a file is not known to the byte.
void JetstreamStream::KeepLimits() {
  constexpr uint64_t kAroundMax = 64;
  uint64_t bytes = 0;
  for (auto entry = messages_.rbegin(); made_.max_bytes != 0 && entry != messages_.rend();
       ++entry) {
    Message& message = entry->second;
    if (message.state == State::kGone) continue;
    bytes += message.payload.size() + message.subject.size() + kAroundMax;
    if (bytes > made_.max_bytes) message.state = State::kMaybe;
  }
  if (made_.max_messages == 0) return;
  uint64_t certain = 0;
  uint64_t possible = 0;
  for (auto entry = messages_.rbegin(); entry != messages_.rend(); ++entry) {
    State& state = entry->second.state;
    if (state == State::kGone) continue;
    if (certain >= made_.max_messages) {
      state = State::kGone;
    } else if (possible >= made_.max_messages) {
      state = State::kMaybe;
    }
    certain += state == State::kThere ? 1 : 0;
    ++possible;
  }
}

void JetstreamStream::Remove(const std::vector<uint64_t>& sequences, bool erase) {
  for (const uint64_t sequence : sequences) {
    const auto entry = messages_.find(sequence);
    if (entry == messages_.end()) continue;
    entry->second.state = State::kGone;
    entry->second.once_gone = erase ? StoredMessage::Fate::kErased : StoredMessage::Fate::kDeleted;
  }
}

void JetstreamStream::Purge(const scenario::Purge& purge) {
  uint64_t kept = 0;
  for (auto entry = messages_.rbegin(); entry != messages_.rend(); ++entry) {
    auto& [sequence, message] = *entry;
    if (!purge.subject.empty() && !IsSubjectOf(purge.subject, message.subject)) continue;
    if (message.state == State::kGone) continue;
    if (kept >= purge.keep) {
      message.state = State::kGone;
      message.once_gone = StoredMessage::Fate::kDeleted;
    }
    kept += message.state == State::kThere ? 1 : 0;
  }
}

void JetstreamStream::DoubtRemoval(const std::vector<uint64_t>& sequences) {
  for (const uint64_t sequence : sequences) {
    const auto entry = messages_.find(sequence);
    if (entry != messages_.end() && entry->second.state == State::kThere)
      entry->second.state = State::kMaybe;
  }
}

void JetstreamStream::DoubtAll() {
  for (auto& [sequence, message] : messages_) {
    if (message.state == State::kThere) message.state = State::kMaybe;
  }
  may_have_more_ = true;
}

void JetstreamStream::Make(const scenario::MakeConsumer& consumer) {
  consumers_.try_emplace(consumer.consumer,
                         Consumer{consumer.ack_wait_s * kMsPerSecond, 0, {}, {}, {}});
}

void JetstreamStream::Ack(const scenario::AckFetched& acked, int64_t now_ms) {
  const auto found = consumers_.find(acked.consumer);
  if (found == consumers_.end()) return;
  found->second.last_ack_ms = now_ms;
  for (const uint64_t sequence : acked.sequences) {
    found->second.awaited.erase(sequence);
    found->second.acked_now.insert(sequence);
    const auto entry = messages_.find(sequence);
    if (entry != messages_.end() && entry->second.state != State::kGone && !IsWanted(sequence))
      entry->second.state = State::kGoing;
  }
}

void JetstreamStream::DoubtAcks(const scenario::AckFetched& acked) {
  const auto found = consumers_.find(acked.consumer);
  if (found == consumers_.end()) return;
  for (const uint64_t sequence : acked.sequences) found->second.awaited.erase(sequence);
  if (made_.retention != scenario::MakeStream::Retention::kLimits) DoubtRemoval(acked.sequences);
}

// Whether a message that was acked stays.
bool JetstreamStream::IsWanted(uint64_t sequence) const {
  using Retention = scenario::MakeStream::Retention;
  if (made_.retention == Retention::kLimits) return true;
  return std::ranges::any_of(consumers_,
                             [&](const auto& entry) { return !entry.second.IsAcked(sequence); });
}

void JetstreamStream::BeginRun(int64_t now_ms) {
  for (auto& [name, consumer] : consumers_) {
    for (auto& [sequence, when] : consumer.awaited) when = now_ms;
  }
}

void JetstreamStream::EndRun(bool is_killed, int64_t now_ms) {
  bool may_forget = is_killed;
  for (auto& [name, consumer] : consumers_) {
    const bool is_late =
        !consumer.acked_now.empty() && now_ms - consumer.last_ack_ms < kRemembersMs;
    if (!is_killed && !is_late) consumer.acked.merge(consumer.acked_now);
    consumer.acked_now.clear();
    may_forget = may_forget || is_late;
  }
  for (auto& [sequence, message] : messages_) {
    if (message.state == State::kGoing) message.state = may_forget ? State::kMaybe : State::kGone;
  }
}

std::string JetstreamStream::Name(uint64_t sequence) const {
  return made_.stream + ":" + std::to_string(sequence);
}

std::string JetstreamStream::Listed(const char* what,
                                    const std::vector<uint64_t>& sequences) const {
  if (sequences.empty()) return "";
  std::string text = what;
  text += ": " + Name(sequences.front());
  const auto entry = messages_.find(sequences.front());
  if (entry != messages_.end())
    text += ", " + Show(entry->second.payload) + " on " + entry->second.subject;
  if (sequences.size() > 1) text += ", and " + std::to_string(sequences.size() - 1) + " more";
  return text;
}

// Of a message that is or was there; "" where it is as it was published.
std::string JetstreamStream::JudgeDelivery(const verdict::Delivery& delivery) const {
  const auto entry = messages_.find(delivery.sequence);
  const std::string came =
      Name(delivery.sequence) + " came as " + Show(delivery.payload) + " on " + delivery.subject;
  if (entry == messages_.end()) return may_have_more_ ? "" : "published by nobody: " + came;
  const Message& message = entry->second;
  if (message.payload == delivery.payload && message.subject == delivery.subject) return "";
  return "not as published: " + came + ", and was " + Show(message.payload) + " on " +
         message.subject;
}

std::string JetstreamStream::JudgeRead(const scenario::Read& read, const verdict::Read& seen) {
  using From = scenario::From;
  if (read.from != From::kFirst && read.from != From::kSequence) return "";
  const uint64_t from = read.from == From::kSequence ? read.sequence : 1;
  const bool is_cut = seen.deliveries.size() >= read.max;
  const uint64_t to = is_cut && !seen.deliveries.empty() ? seen.deliveries.back().sequence : last_;
  std::vector<uint64_t> lost;
  std::vector<uint64_t> back;
  for (const auto& [sequence, message] : messages_) {
    if (sequence < from || sequence > to) continue;
    const bool came = Has(seen.deliveries, sequence);
    if (!came && message.state == State::kThere) lost.push_back(sequence);
    if (came && message.state == State::kGone) back.push_back(sequence);
  }
  std::string wrong = Listed("acked and lost", lost);
  if (wrong.empty()) wrong = Listed("removed and back", back);
  uint64_t before = 0;
  for (const verdict::Delivery& delivery : seen.deliveries) {
    if (wrong.empty()) wrong = JudgeDelivery(delivery);
    if (wrong.empty() && delivery.sequence <= before)
      wrong = "out of order: " + Name(delivery.sequence) + " came after " + Name(before);
    before = delivery.sequence;
  }
  Adopt(from, seen, is_cut);
  return wrong;
}

void JetstreamStream::Adopt(uint64_t from, const verdict::Read& seen, bool is_cut) {
  for (const verdict::Delivery& delivery : seen.deliveries) {
    Message& message = messages_[delivery.sequence];
    const State state = message.state == State::kGoing ? State::kGoing : State::kThere;
    message = {delivery.subject, delivery.payload, state, message.is_encrypted};
    last_ = std::max(last_, delivery.sequence);
  }
  if (is_cut) return;
  for (auto& [sequence, message] : messages_) {
    if (sequence >= from && !Has(seen.deliveries, sequence)) message.state = State::kGone;
  }
  if (from == 1) may_have_more_ = false;
}

// What the consumer has to hand out now.
std::vector<uint64_t> JetstreamStream::Owed(const Consumer& consumer, int64_t now_ms) const {
  std::vector<uint64_t> owed;
  for (const auto& [sequence, message] : messages_) {
    if (message.state != State::kThere || consumer.IsAcked(sequence)) continue;
    const auto awaited = consumer.awaited.find(sequence);
    const bool is_due = awaited != consumer.awaited.end() &&
                        now_ms - awaited->second >= consumer.ack_wait_ms + kSlackMs;
    if (sequence > consumer.last || is_due) owed.push_back(sequence);
  }
  return owed;
}

std::string JetstreamStream::JudgeFetch(const scenario::Fetch& fetch, const verdict::Read& seen,
                                        int64_t now_ms) {
  Consumer& consumer = consumers_.at(fetch.consumer);
  std::vector<uint64_t> again;
  std::vector<uint64_t> back;
  std::vector<uint64_t> missing;
  for (const verdict::Delivery& delivery : seen.deliveries) {
    const auto entry = messages_.find(delivery.sequence);
    if (consumer.IsAcked(delivery.sequence)) {
      again.push_back(delivery.sequence);
    } else if (entry != messages_.end() && entry->second.state == State::kGone) {
      back.push_back(delivery.sequence);
    }
  }
  if (seen.deliveries.size() < fetch.max) {
    for (const uint64_t sequence : Owed(consumer, now_ms)) {
      if (!Has(seen.deliveries, sequence)) missing.push_back(sequence);
    }
  }
  std::string wrong = Listed("acked and handed out again", again);
  if (wrong.empty()) wrong = Listed("removed and back", back);
  if (wrong.empty()) wrong = Listed("not handed out", missing);
  for (const verdict::Delivery& delivery : seen.deliveries) {
    if (wrong.empty()) wrong = JudgeDelivery(delivery);
    consumer.acked.erase(delivery.sequence);
    consumer.acked_now.erase(delivery.sequence);
    consumer.awaited[delivery.sequence] = now_ms;
    consumer.last = std::max(consumer.last, delivery.sequence);
  }
  for (const uint64_t sequence : missing) {
    consumer.awaited.erase(sequence);
    consumer.last = std::max(consumer.last, sequence);
  }
  return wrong;
}

}  // namespace atrest::oracle
