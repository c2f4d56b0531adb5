// What the server writes to a stream by itself, and the step that waits for it.
#include <algorithm>
#include <iterator>

#include "harness/conformance/oracles/model/jetstream/stream.h"
#include "harness/conformance/oracles/model/jetstream/subjects.h"

namespace atrest::oracle {
namespace {

// An await_stream step lasts long enough for a message with this lifetime to expire.
constexpr int64_t kShortLifetimeMs = 2000;
// No run of a scenario lasts this long.
constexpr int64_t kDistantMs = 3'600'000;
// A schedule for a year before the first has fired, and one for the second or later never does.
constexpr std::string_view kPastSchedule = "@at 2025";
constexpr std::string_view kDistantSchedule = "@at 2090";
constexpr std::string_view kBeforeEveryMessage = "2020";

bool HasServerHeader(const MessageHeaders& headers) {
  return std::ranges::any_of(headers,
                             [](const auto& entry) { return IsServerHeader(entry.first); });
}

// A new message with the contents of ORIGINAL.
StreamMessage FreshCopy(const StreamMessage& original) {
  StreamMessage copy{original.subject, original.payload, original.headers};
  copy.has_server_headers = true;
  copy.is_payload_known = original.is_payload_known;
  copy.stored = original.stored;
  copy.is_encrypted = original.is_encrypted;
  return copy;
}

}  // namespace

// Mirrors and sources

// Links keep their indexes for good, because messages refer to them.
void JetstreamStream::LinkOrigins() {
  std::vector<scenario::StreamSource> wanted = config_.sources;
  if (config_.mirror) wanted.push_back(*config_.mirror);
  for (size_t index = 0; index < links_.size(); ++index) {
    Link& link = links_[index];
    if (!link.is_removed && std::erase(wanted, link.source) != 0) continue;
    link.is_removed = true;
    for (Arrival& arrival : arrivals_) {
      if (arrival.message.link == static_cast<int>(index) && !arrival.has_arrived)
        arrival.is_expected = false;
    }
  }
  for (const scenario::StreamSource& source : wanted) {
    Link link{source, now_.allowed_ms};
    link.next = std::max<uint64_t>(source.start_sequence, 1);
    // A source that replaces another of the same origin may resume where that one was.
    link.is_opaque = config_.allow_counters || std::ranges::any_of(links_, [&](const Link& other) {
                       return other.is_removed && other.source.name == source.name;
                     });
    // The model reads no clock, so it knows only that no message is older than this.
    if (source.start_time >= kBeforeEveryMessage) link.is_opaque = true;
    links_.push_back(std::move(link));
  }
}

std::vector<std::string> JetstreamStream::Origins() const {
  std::vector<std::string> names;
  names.reserve(links_.size());
  for (const Link& link : links_) names.push_back(link.source.name);
  return names;
}

void JetstreamStream::Pull(size_t index, const JetstreamStream* origin) {
  Link& link = links_[index];
  if (link.is_removed) return;
  if (origin != nullptr && link.origin_created_ms == 0 && origin->created_ms_ < link.since_ms)
    link.origin_created_ms = origin->created_ms_;
  link.is_opaque = link.is_opaque || origin == nullptr || !origin->IsComplete() ||
                   origin->created_ms_ != link.origin_created_ms || origin->may_reuse_sequences_;
  for (Arrival& arrival : arrivals_) {
    if (arrival.message.link != static_cast<int>(index) || arrival.has_arrived) continue;
    if (link.is_opaque || !origin->log_.IsPresent(arrival.message.origin_sequence))
      arrival.is_expected = false;
  }
  if (link.is_opaque) {
    is_opaque_ = true;
    return AllowMore();
  }
  const auto& messages = origin->log_.all();
  const uint64_t from = link.repeat_from != 0 ? std::exchange(link.repeat_from, 0) : link.next;
  for (auto entry = messages.lower_bound(from); entry != messages.end(); ++entry) {
    const auto& [sequence, message] = *entry;
    const bool is_new = sequence >= link.next;
    link.next = std::max(link.next, sequence + 1);
    const bool was_gone = message.presence == Presence::kGone && message.changed_ms < link.since_ms;
    const bool matches =
        link.source.filter.empty() || IsSubjectOf(link.source.filter, message.subject);
    if (matches && !was_gone && (is_new || sequence <= link.copied))
      Copy(index, sequence, message, is_new && message.presence == Presence::kPresent);
  }
}

void JetstreamStream::Copy(size_t index, uint64_t sequence, const StreamMessage& original,
                           bool is_expected) {
  const scenario::StreamSource& source = links_[index].source;
  Arrival arrival{Arrival::Kind::kCopy, FreshCopy(original), source.name};
  StreamMessage& copy = arrival.message;
  copy.link = static_cast<int>(index);
  copy.origin_sequence = sequence;
  arrival.is_expected = is_expected;
  if (!source.transform_to.empty()) {
    const auto subject =
        MapSubject(source.filter.empty() ? ">" : source.filter, source.transform_to, copy.subject);
    if (!subject) {
      is_opaque_ = true;
      return AllowMore();
    }
    copy.subject = *subject;
  }
  if (const std::string* id = FindHeader(copy.headers, "Nats-Msg-Id")) {
    if (!message_ids_.try_emplace(*id).second) arrival.is_expected = false;
  }
  Expect(std::move(arrival));
}

// A stream with sources finds its place in each origin again from the last copy that it holds. It
// copies the messages after that one again, also those whose copies were removed.
void JetstreamStream::Rewind() {
  if (config_.mirror) return;
  for (Link& link : links_) link.repeat_from = std::max<uint64_t>(link.source.start_sequence, 1);
  for (const uint64_t sequence : links_.empty() ? std::vector<uint64_t>() : log_.Select("")) {
    const StreamMessage& message = *log_.Find(sequence);
    if (message.link == StreamMessage::kNoLink || !log_.IsPresent(sequence)) continue;
    uint64_t& from = links_[static_cast<size_t>(message.link)].repeat_from;
    from = std::max(from, message.origin_sequence + 1);
  }
}

// Other arrivals

void JetstreamStream::Expect(Arrival arrival) {
  StreamMessage& message = arrival.message;
  const bool is_from_elsewhere = !arrival.origin.empty();
  if (is_from_elsewhere && config_.transform) {
    const std::string from = config_.transform->from.empty() ? ">" : config_.transform->from;
    const auto subject = IsSubjectOf(from, message.subject)
                             ? MapSubject(from, config_.transform->to, message.subject)
                             : message.subject;
    if (!subject) {
      is_opaque_ = true;
      return AllowMore();
    }
    message.subject = *subject;
  }
  const std::string* ttl = FindHeader(message.headers, "Nats-TTL");
  if (ttl != nullptr && config_.allow_ttl) message.ttl_ms = ParseDurationMs(*ttl).value_or(1);
  // Markers for arrivals that expire are not followed one by one.
  if (config_.delete_marker_ms != 0 && arrival.kind != Arrival::Kind::kMarker &&
      log_.LifetimeMs(message) != 0) {
    is_opaque_ = true;
    AllowMore();
  }
  const bool may_refuse =
      config_.sealed || config_.max_message_size != 0 ||
      (!log_.limits().discards_old && config_.max_messages + config_.max_bytes != 0) ||
      config_.discard == scenario::MakeStream::Discard::kNewPerSubject ||
      (message.headers.contains("Nats-Rollup") && !config_.allow_rollup) ||
      (ttl != nullptr && !config_.allow_ttl);
  if (may_refuse) arrival.is_expected = false;
  arrival.is_disturbed = config_.retention == scenario::MakeStream::Retention::kInterest;
  message.is_encrypted = message.is_encrypted && is_encrypting_;
  has_had_arrivals_ = true;
  arrivals_.push_back(std::move(arrival));
}

void JetstreamStream::ExpectFollowers(uint64_t sequence) {
  const StreamMessage& message = *log_.Find(sequence);
  const bool is_alone = log_.LiveOn(message.subject).size() == 1;
  for (auto arrival = arrivals_.rbegin(); arrival != arrivals_.rend(); ++arrival) {
    // The subject's earlier message is no longer its last, so it leaves no marker.
    if (arrival->kind != Arrival::Kind::kMarker || arrival->message.subject != message.subject)
      continue;
    arrival->is_expected = false;
    arrival->is_disturbed = true;
    break;
  }
  if (config_.delete_marker_ms != 0) ExpectMarker(sequence, is_alone);
  if (!config_.allow_schedules) return;
  if (const std::string* schedule = FindHeader(message.headers, "Nats-Schedule"))
    ExpectScheduled(sequence, *schedule);
  // A client cancels a schedule by naming its subject.
  if (const std::string* scheduler = FindHeader(message.headers, "Nats-Scheduler")) {
    for (const uint64_t cancelled : log_.Select(*scheduler)) log_.Doubt(cancelled);
  }
}

void JetstreamStream::ExpectMarker(uint64_t sequence, bool is_expected) {
  const StreamMessage& message = *log_.Find(sequence);
  const int64_t lifetime_ms = log_.LifetimeMs(message);
  if (lifetime_ms == 0 || lifetime_ms >= kDistantMs) return;
  Arrival arrival{Arrival::Kind::kMarker, {message.subject, ""}};
  arrival.message.has_server_headers = true;
  arrival.message.ttl_ms = config_.delete_marker_ms;
  arrival.message.stored = message.stored;
  arrival.message.is_encrypted = message.is_encrypted;
  arrival.replaces = sequence;
  arrival.is_expected =
      is_expected && IsShortLived(message) && !message.headers.contains("Nats-Marker-Reason");
  Expect(std::move(arrival));
}

void JetstreamStream::ExpectScheduled(uint64_t sequence, const std::string& schedule) {
  constexpr std::string_view kEvery = "@every ";
  const StreamMessage& message = *log_.Find(sequence);
  const bool is_once = schedule.starts_with("@at ");
  const int64_t period_ms = schedule.starts_with(kEvery)
                                ? ParseDurationMs(schedule.substr(kEvery.size())).value_or(0)
                                : 0;
  if ((is_once && schedule >= kDistantSchedule) || period_ms >= kDistantMs) return;
  if (is_once) log_.Doubt(sequence, /*is_unstable=*/true);
  const std::string* target = FindHeader(message.headers, "Nats-Schedule-Target");
  if (target == nullptr || config_.transform || message.headers.contains("Nats-Schedule-Source") ||
      message.headers.contains("Nats-Schedule-Rollup")) {
    is_opaque_ = true;
    return AllowMore();
  }
  Arrival arrival{Arrival::Kind::kScheduled, FreshCopy(message)};
  arrival.message.subject = *target;
  std::erase_if(arrival.message.headers,
                [](const auto& header) { return IsServerHeader(header.first); });
  if (const std::string* ttl = FindHeader(message.headers, "Nats-Schedule-TTL"))
    arrival.message.headers["Nats-TTL"] = *ttl;
  arrival.replaces = sequence;
  arrival.repeats = !is_once;
  arrival.is_expected =
      is_once ? schedule < kPastSchedule : period_ms != 0 && period_ms <= kShortLifetimeMs;
  Expect(std::move(arrival));
}

void JetstreamStream::Republish(const StreamMessage& message,
                                std::vector<StreamMessage>& republished) const {
  if (!config_.republish) return;
  const std::string from = config_.republish->from.empty() ? ">" : config_.republish->from;
  if (!IsSubjectOf(from, message.subject) || message.removal == Removal::kNoInterest) return;
  republished.push_back(FreshCopy(message));
  republished.back().subject =
      MapSubject(from, config_.republish->to, message.subject).value_or("");
}

void JetstreamStream::ReceiveRepublished(StreamMessage message, const std::string& origin) {
  Arrival arrival{Arrival::Kind::kRepublished, std::move(message), origin};
  // Its headers are instructions to this stream too.
  arrival.is_expected = !HasServerHeader(arrival.message.headers) && !config_.allow_counters;
  if (const std::string* id = FindHeader(arrival.message.headers, "Nats-Msg-Id"))
    message_ids_.try_emplace(*id);
  if (config_.allow_counters || config_.allow_schedules || config_.allow_atomic) {
    is_opaque_ = is_opaque_ || !arrival.is_expected;
    if (is_opaque_) AllowMore();
  }
  Expect(std::move(arrival));
}

// Arrivals and the messages that are already there

void JetstreamStream::Disturb(const std::string& pattern) {
  for (Arrival& arrival : arrivals_) {
    if (pattern.empty() || IsSubjectOf(pattern, arrival.message.subject))
      arrival.is_disturbed = true;
  }
}

void JetstreamStream::MakeRoomForArrivals() {
  const MessageLog::Limits& limits = log_.limits();
  if (arrivals_.empty()) return;
  constexpr uint64_t kCountless = uint64_t{1} << 32;
  MessageAmount amount;
  std::map<std::string, uint64_t> by_subject;
  std::set<std::string> rollups;
  for (const Arrival& arrival : arrivals_) {
    const StreamMessage& message = arrival.message;
    const uint64_t times = arrival.repeats ? kCountless : 1;
    amount.count += times;
    if (limits.bytes != 0) amount.bytes += arrival.repeats ? kCountless : message.MaxSize();
    // A marker is written only for a subject that has no other message.
    if (arrival.kind == Arrival::Kind::kMarker) continue;
    if (limits.per_subject != 0) by_subject[message.subject] += times;
    if (const std::string* rollup = FindHeader(message.headers, "Nats-Rollup"))
      rollups.insert(*rollup == "all" ? "" : message.subject);
  }
  const auto exceeds = [](uint64_t total, uint64_t limit) { return limit != 0 && total > limit; };
  const bool is_overfull = exceeds(log_.at_most().count + amount.count, limits.messages) ||
                           exceeds(log_.at_most().bytes + amount.bytes, limits.bytes);
  if (is_overfull && limits.discards_old) log_.DoubtForRoom(amount);
  for (const auto& [subject, count] : by_subject) log_.DoubtForRoom(subject, count);
  for (const std::string& pattern : rollups) {
    for (const uint64_t sequence : log_.Select(pattern)) log_.Doubt(sequence);
  }
  for (Arrival& arrival : arrivals_) {
    const std::string& subject = arrival.message.subject;
    const auto others = by_subject.find(subject);
    const bool is_crowded =
        others != by_subject.end() &&
        exceeds(others->second + log_.LiveOn(subject).size(), limits.per_subject);
    if (is_overfull || is_crowded || rollups.contains("") || rollups.contains(subject))
      arrival.is_disturbed = true;
  }
}

void JetstreamStream::NoteArrived(const Arrival& arrival) {
  if (arrival.kind == Arrival::Kind::kCopy) {
    uint64_t& copied = links_[static_cast<size_t>(arrival.message.link)].copied;
    copied = std::max(copied, arrival.message.origin_sequence);
  } else if (arrival.kind == Arrival::Kind::kScheduled && !arrival.repeats) {
    log_.Dismiss(arrival.replaces, Removal::kScheduleFired);
  } else if (arrival.kind == Arrival::Kind::kMarker && arrival.is_expected) {
    log_.Dismiss(arrival.replaces, Removal::kExpired);
  }
}

// Awaiting

// A mirror keeps the origin's sequences, and has everything up to LAST_SEQUENCE.
void JetstreamStream::SettleMirror(uint64_t last_sequence) {
  while (!arrivals_.empty() && arrivals_.front().message.origin_sequence <= last_sequence) {
    Arrival arrival = std::move(arrivals_.front());
    arrivals_.pop_front();
    NoteArrived(arrival);
    StreamMessage& message = arrival.message;
    if (!arrival.is_expected || arrival.is_disturbed) message.presence = Presence::kDoubtful;
    message.stored.waited_ms = now_.waited_ms;
    const uint64_t sequence = message.origin_sequence;
    Store(sequence, std::move(message));
  }
}

// The stream has reached LAST_SEQUENCE; 0 means that it has caught up with its origins.
void JetstreamStream::Settle(uint64_t last_sequence) {
  const bool is_counted = last_sequence != 0;
  if (config_.mirror) {
    for (const Arrival& arrival : arrivals_) {
      if (!is_counted && arrival.is_expected) last_sequence = arrival.message.origin_sequence;
    }
    return SettleMirror(last_sequence);
  }
  const bool is_exact = is_last_exact_ && !may_have_more_;
  if (is_counted && !(is_exact && last_sequence >= last_ + arrivals_.size())) return;
  // Arrivals from one origin keep their order, so then their sequences are known.
  bool is_ordered = is_exact;
  for (Arrival& arrival : arrivals_) {
    if (arrival.repeats) return;
    const Arrival& first = arrivals_.front();
    const bool is_in_line =
        &arrival == &first || (!arrival.origin.empty() && arrival.origin == first.origin &&
                               arrival.message.link == first.message.link);
    // Of two sources with one origin, the step sees only the one that is further ahead.
    const bool is_awaited =
        arrival.kind == Arrival::Kind::kCopy && std::ranges::count(Origins(), arrival.origin) == 1;
    is_ordered = is_ordered && is_in_line && (is_counted || (is_awaited && arrival.is_expected));
    if (!is_counted && !(is_awaited && arrival.is_expected)) continue;
    arrival.is_expected = arrival.has_arrived = true;
    arrival.message.stored.waited_ms = now_.waited_ms;
    NoteArrived(arrival);
  }
  if (!is_ordered) return;
  for (Arrival& arrival : std::exchange(arrivals_, {})) {
    if (arrival.is_disturbed) arrival.message.presence = Presence::kDoubtful;
    Store(last_ + 1, std::move(arrival.message));
  }
}

bool JetstreamStream::IsShortLived(const StreamMessage& message) const {
  const int64_t lifetime_ms = log_.LifetimeMs(message);
  return lifetime_ms != 0 && now_.HasPassed(lifetime_ms - kShortLifetimeMs, message.stored);
}

std::optional<uint64_t> JetstreamStream::EventualCount() const {
  if (may_have_more_) return std::nullopt;
  uint64_t count = 0;
  std::set<uint64_t> replaced;
  for (const Arrival& arrival : arrivals_) {
    const bool is_cancelled = arrival.replaces != 0 && !log_.live().contains(arrival.replaces);
    if (arrival.repeats) return std::nullopt;
    if (arrival.is_expected) replaced.insert(arrival.replaces);
    if (IsShortLived(arrival.message)) continue;
    if (!arrival.is_expected || arrival.is_disturbed || is_cancelled ||
        log_.LifetimeMs(arrival.message) != 0)
      return std::nullopt;
    ++count;
  }
  for (const uint64_t sequence : log_.live()) {
    const StreamMessage& message = *log_.Find(sequence);
    const bool leaves = message.presence == Presence::kLeaving || IsShortLived(message) ||
                        replaced.contains(sequence);
    if (!leaves && message.presence != Presence::kPresent) return std::nullopt;
    count += leaves ? 0 : 1;
  }
  return count;
}

// The least last sequence that the stream has once its background work is done.
uint64_t JetstreamStream::EventualLast() const {
  constexpr uint64_t kRepetitionsMin = 2;
  uint64_t last = config_.mirror || may_reuse_sequences_ ? 0 : last_;
  if (config_.mirror && log_.IsPresent(last_)) last = last_;
  for (const Arrival& arrival : arrivals_) {
    const bool is_cancelled = arrival.replaces != 0 && !log_.live().contains(arrival.replaces);
    if (!arrival.is_expected || is_cancelled) continue;
    if (config_.mirror) {
      last = std::max(last, arrival.message.origin_sequence);
    } else if (is_last_exact_) {
      last += arrival.repeats ? kRepetitionsMin : 1;
    }
  }
  return last;
}

bool JetstreamStream::MustReach(const scenario::AwaitStream& step) const {
  if (step.messages || step.last_sequence) {
    return (!step.messages || step.messages == EventualCount()) &&
           step.last_sequence.value_or(0) <= EventualLast();
  }
  // The step looks for the last copy from each source, so none may have been removed.
  const bool has_all = config_.mirror || log_.all().size() == log_.at_least().count;
  return !is_opaque_ && has_all && std::ranges::all_of(arrivals_, [&](const Arrival& arrival) {
    return arrival.kind != Arrival::Kind::kCopy ||
           (arrival.is_expected && (config_.mirror || !arrival.is_disturbed));
  });
}

std::optional<Objection> JetstreamStream::Await(const scenario::AwaitStream& step,
                                                const std::string& error) {
  if (!error.empty()) {
    MakeRoomForArrivals();
    if (!MustReach(step)) return std::nullopt;
    std::string goal = "catch up with its origins";
    if (step.last_sequence) goal = "reach the sequence " + std::to_string(*step.last_sequence);
    if (step.messages) goal = "come to hold " + std::to_string(*step.messages) + " messages";
    Objection late = AboutStream(name_, "", "does not " + goal + ": " + error);
    late.symptom = "does not catch up";
    return late;
  }
  if (step.last_sequence.value_or(0) != 0) Settle(*step.last_sequence);
  if (!step.last_sequence && !step.messages) Settle(0);
  const bool repeats = std::ranges::any_of(arrivals_, &Arrival::repeats);
  const uint64_t at_most = log_.at_most().count + arrivals_.size();
  if (step.messages == at_most && !arrivals_.empty() && !may_have_more_)
    Settle(config_.mirror ? UINT64_MAX : last_ + arrivals_.size());
  MakeRoomForArrivals();
  if (!step.messages) return Objection();
  const std::string holds = ": " + std::to_string(*step.messages);
  if (*step.messages < log_.at_least().count)
    return AboutStream(name_, "holds too few messages",
                       holds + " instead of at least " + std::to_string(log_.at_least().count),
                       is_copied() ? verdict::Check::kCopiedQueue : verdict::Check::kStreamRules);
  if (*step.messages > at_most && !may_have_more_ && !repeats)
    return AboutStream(name_, "holds too many messages",
                       holds + " instead of at most " + std::to_string(at_most));
  if (*step.messages > log_.at_least().count) return Objection();
  for (const uint64_t sequence : log_.Select("")) {
    if (!log_.IsPresent(sequence))
      log_.Set(sequence, Presence::kGone, log_.Find(sequence)->removal);
  }
  return Objection();
}

}  // namespace atrest::oracle
