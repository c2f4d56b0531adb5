#include "harness/conformance/oracles/model/jetstream/stream.h"

#include <algorithm>
#include <charconv>
#include <string_view>

#include "harness/conformance/oracles/model/finding.h"
#include "harness/conformance/oracles/model/jetstream/rules.h"
#include "harness/conformance/oracles/model/jetstream/subjects.h"

namespace atrest::oracle {
namespace {

using PublishBatch = scenario::Publish::Batch;

constexpr int64_t kDefaultDuplicateWindowMs = 120'000;
constexpr std::string_view kCounterPrefix = R"({"val":")";

// Counters have any number of digits; the model follows those that fit comfortably in 64 bits.
std::optional<int64_t> ParseCounter(std::string_view text) {
  constexpr int64_t kCounterMax = INT64_MAX / 2;
  if (text.starts_with('+')) text.remove_prefix(1);
  int64_t value = 0;
  const auto parsed = std::from_chars(text.data(), text.data() + text.size(), value);
  if (parsed.ec != std::errc() || value > kCounterMax || value < -kCounterMax) return std::nullopt;
  return value;
}

}  // namespace

JetstreamStream::JetstreamStream(const scenario::MakeStream& config, std::string name,
                                 const StepClock& now)
    : name_(std::move(name)),
      config_(EffectiveConfig(config)),
      created_ms_(now.allowed_ms),
      now_(now),
      last_(std::max<uint64_t>(config.first_sequence, 1) - 1) {
  log_.Advance(now);
  SetLimits();
  LinkOrigins();
}

bool JetstreamStream::Takes(const std::string& subject) const {
  return std::ranges::any_of(config_.subjects,
                             [&](const auto& own) { return IsSubjectOf(own, subject); });
}

std::vector<StoredMessage> JetstreamStream::Stored() const {
  using Fate = StoredMessage::Fate;
  std::vector<StoredMessage> stored;
  for (const auto& [sequence, message] : log_.all()) {
    Fate fate = Fate::kUnknown;
    if (message.is_removal_recorded)
      fate = message.removal == Removal::kErased ? Fate::kErased : Fate::kDeleted;
    if (message.presence == Presence::kPresent && message.is_payload_known) fate = Fate::kStored;
    // Only reads judge these.
    if (fate == Fate::kStored && (is_copied() || CheckThatKeeps(sequence) != verdict::Check::kNone))
      fate = Fate::kUnknown;
    // The nodes of a replicated stream may have their latest changes only in their Raft logs.
    if (config_.replicas > 1 && message.changed_ms > flushed_ms_) fate = Fate::kUnknown;
    stored.push_back({sequence, message.subject, message.payload, fate, message.is_encrypted});
    if (!message.has_server_headers) stored.back().header = HeaderBlock(message.headers);
  }
  return stored;
}

StoredStream JetstreamStream::StoredIn(const std::string& account) const {
  StoredStream stored{account, config_.stream, Stored(), &config_,
                      may_reuse_sequences_ ? 0 : last_};
  stored.is_complete = IsComplete() && !HasArrivals() && !config_.allow_counters;
  for (const auto& [name, consumer] : consumers_) stored.consumers[name] = consumer.acknowledged();
  stored.settings = &definitions_.settings();
  return stored;
}

verdict::Check JetstreamStream::CheckThatKeeps(uint64_t sequence) const {
  if (const auto kept = kept_by_.find(sequence); kept != kept_by_.end()) return kept->second;
  return IsWantedOnlyByUnplaced(sequence) ? verdict::Check::kNarrowDoubts : verdict::Check::kNone;
}

void JetstreamStream::KeepBy(verdict::Check check, const std::string& pattern) {
  for (const uint64_t sequence : log_.Select(pattern)) kept_by_[sequence] = check;
}

void JetstreamStream::Advance(const StepClock& now, bool is_encrypting) {
  now_ = now;
  is_encrypting_ = is_encrypting;
  log_.Advance(now);
  if (is_opaque_) AllowMore();
}

void JetstreamStream::AllowMore(bool may_displace) {
  may_have_more_ = true;
  is_last_exact_ = false;
  const MessageLog::Limits& limits = log_.limits();
  const bool has_limits =
      limits.messages + limits.bytes + limits.per_subject != 0 || config_.allow_rollup;
  if (!may_displace || !has_limits) return;
  for (const uint64_t sequence : log_.Select("")) log_.Doubt(sequence, is_opaque_);
  Disturb("");
}

void JetstreamStream::DoubtAll(const std::string& pattern, uint64_t before) {
  for (const uint64_t sequence : log_.Select(pattern, before)) log_.Doubt(sequence);
  Disturb(pattern);
  AllowMore(/*may_displace=*/pattern.empty() && before == 0);
}

void JetstreamStream::SetLimits() {
  log_.SetLimits({config_.max_messages, config_.max_bytes, config_.max_messages_per_subject,
                  config_.max_age_ms, config_.discard == scenario::MakeStream::Discard::kOld,
                  config_.allow_ttl},
                 server_);
  int64_t window_ms = config_.duplicate_window_ms;
  if (window_ms == 0 && config_.sources.empty()) {
    window_ms = kDefaultDuplicateWindowMs;
    if (config_.max_age_ms != 0) window_ms = std::min(window_ms, config_.max_age_ms);
  }
  duplicate_window_ms_ = std::min(duplicate_window_ms_, window_ms);
}

// Publishing

StreamMessage JetstreamStream::MessageOf(const scenario::Publish& publish,
                                         const std::string& subject) const {
  StreamMessage message{subject, "", publish.headers};
  message.stored = now_;
  message.is_encrypted = is_encrypting_;
  message.has_server_headers = publish.batch != PublishBatch::kNone ||
                               std::ranges::any_of(publish.headers, [&](const auto& header) {
                                 const std::string& name = header.first;
                                 const bool is_kept =
                                     name.starts_with("Nats-Expected-") ||
                                     (name == "Nats-TTL" && config_.delete_marker_ms == 0);
                                 return IsServerHeader(name) && name != "Nats-Msg-Id" &&
                                        name != "Nats-Rollup" && !(is_kept && server_.is_exact());
                               });
  // The headers that a server writes differ between releases, and some hold times or random names.
  if (server_.has_stock_records && !message.has_server_headers)
    message.record = config_.memory ? RecordKind::kMemory : RecordKind::kFile;
  const std::string* ttl = FindHeader(publish.headers, "Nats-TTL");
  if (ttl == nullptr || !config_.allow_ttl) return message;
  const std::optional<int64_t> ttl_ms = ParseDurationMs(*ttl);
  message.ttl_ms = ttl_ms.value_or(0);
  if (!ttl_ms) {
    message.presence = Presence::kDoubtful;
    message.is_unstable = true;
  }
  // A message outlives the markers, so that none is missed, unless it replaces them anyway.
  if (message.ttl_ms > 0 && config_.max_messages_per_subject != 1)
    message.ttl_ms = std::max(message.ttl_ms, config_.delete_marker_ms);
  return message;
}

AdmissionState JetstreamStream::StateFor(const StreamMessage& message) const {
  const bool is_known = IsComplete() && is_last_exact_;
  AdmissionState state{config_, log_, is_known ? std::optional(last_) : std::nullopt, server_};
  state.may_be_unwanted = config_.retention == scenario::MakeStream::Retention::kInterest &&
                          !IsWanted(last_ + 1, message.subject);
  const StreamMessage* previous = log_.Find(last_);
  if (previous == nullptr) return state;
  if (config_.replicas > 1 && previous->stored.allowed_ms > flushed_ms_ &&
      !now_.HasPassed(StepClock::kFlushMs, previous->stored))
    state.in_flight = previous;
  if (!is_known || HasArrivals() || !server_.is_exact_and_alone()) return state;
  const std::string* id = FindHeader(previous->headers, "Nats-Msg-Id");
  state.last_id = id != nullptr ? *id : "";
  // A start finds the ID only in a stored message within the duplicate window.
  state.may_forget_last_id =
      previous->stored.allowed_ms <= run_began_ms_ &&
      (!log_.IsPresent(last_) || now_.MayHavePassed(duplicate_window_ms_, previous->stored));
  return state;
}

Objection JetstreamStream::Publish(const scenario::Publish& publish, const verdict::Published& seen,
                                   std::vector<StreamMessage>& republished) {
  std::optional<std::string> subject = publish.channel;
  if (const auto& mapping = config_.transform) {
    const std::string from = mapping->from.empty() ? ">" : mapping->from;
    if (IsSubjectOf(from, publish.channel))
      subject = MapSubject(from, mapping->to, publish.channel);
  }
  const bool is_open_batch = publish.batch == PublishBatch::kOpen;
  if (!subject || (is_open_batch && !config_.allow_atomic)) {
    AllowMore();
    return {};
  }
  StreamMessage message = MessageOf(publish, *subject);
  const std::string* id = FindHeader(publish.headers, "Nats-Msg-Id");
  const size_t acked = std::min<size_t>(seen.acked, publish.payloads.size());
  const bool has_sequences = seen.sequences.size() == acked;
  uint64_t duplicates = seen.duplicates;
  Objection objection;
  const std::string denial = AdmitBatch(publish, message, StateFor(message)).must_refuse;
  if (acked > 0 && !denial.empty())
    objection = {.text = "a batch for " + name_ + " is accepted although " + denial,
                 .symptom = "batch accepted"};
  for (size_t i = 0; i < acked; ++i) {
    message.payload = publish.payloads[i];
    const uint64_t sequence = has_sequences ? seen.sequences[i] : 0;
    const auto earlier = id == nullptr ? message_ids_.end() : message_ids_.find(*id);
    const bool repeats_sequence =
        earlier != message_ids_.end() && earlier->second.sequence == sequence;
    const bool is_duplicate = duplicates > 0 && (repeats_sequence || duplicates == acked - i);
    duplicates -= is_duplicate ? 1 : 0;
    Objection found = is_duplicate ? AcceptDuplicate(message, sequence) : Accept(message, sequence);
    if (!objection) objection = std::move(found);
    if (!is_duplicate) Republish(*log_.Find(last_), republished);
  }
  MakeRoomForArrivals();
  if (acked == publish.payloads.size() || (is_open_batch && seen.error.empty())) return objection;
  message.payload = publish.payloads[acked];
  Objection refusal = JudgeRefusal(publish, message, seen.error);
  return refusal ? refusal : objection;
}

Objection JetstreamStream::JudgeRefusal(const scenario::Publish& publish,
                                        const StreamMessage& message, const std::string& error) {
  const AdmissionState state = StateFor(message);
  const Admission admission = Admit(message, state);
  // A leader does not evaluate a condition on a subject for which a message is in flight.
  const bool is_too_early = state.in_flight != nullptr && error.ends_with("(10164)") &&
                            message.headers.contains("Nats-Expected-Last-Subject-Sequence");
  if (!admission.may_refuse && !is_too_early && !AdmitBatch(publish, message, state).may_refuse) {
    if (admission.fits_exactly && IsApiError(error)) {
      return {.text = "a message for " + name_ + " is refused although it fits exactly: " + error,
              .check = verdict::Check::kExactRules,
              .symptom = "fits exactly"};
    }
    const bool is_exact = AdmitOnAnyRelease(message, state).may_refuse;
    const bool is_absent = error.starts_with("No responders");
    auto impacts = ImpactsOf(is_absent ? verdict::Effect::kStreamLost : verdict::Effect::kNone);
    // A stream without a leader has no responders either.
    for (verdict::Impact& impact : impacts) impact.may_be_late = true;
    is_absent ? DoubtAll() : AllowMore();
    KeepBy(verdict::Check::kNarrowDoubts);
    return {.text = "a message for " + name_ + " is refused: " + error,
            .check = is_exact ? verdict::Check::kExactRules : verdict::Check::kStreams,
            .symptom = "is refused",
            .impacts = std::move(impacts)};
  }
  if (!IsApiError(error) || publish.batch == PublishBatch::kFast) AllowMore();
  // A cluster may remember the ID of a message that it goes on to refuse.
  const std::string* id = FindHeader(message.headers, "Nats-Msg-Id");
  if (id != nullptr && !(server_.is_exact_and_alone() && IsApiError(error)))
    message_ids_.try_emplace(*id);
  return {};
}

// An ID may outlast its window, because a start or an update sets the timer that removes it again.
Objection JetstreamStream::AcceptDuplicate(const StreamMessage& message,
                                           uint64_t acked_sequence) const {
  const std::string* id = FindHeader(message.headers, "Nats-Msg-Id");
  const auto earlier = id == nullptr ? message_ids_.end() : message_ids_.find(*id);
  const uint64_t original = earlier == message_ids_.end() ? 0 : earlier->second.sequence;
  if (server_.is_exact_and_alone() && IsComplete() && !HasArrivals() && log_.IsPresent(original) &&
      acked_sequence != original)
    return {"a duplicate of " + NameOf(original) + " is acknowledged as " + NameOf(acked_sequence),
            verdict::Check::kExactRules, "duplicate of another message"};
  if (id != nullptr && (message_ids_.contains(*id) || may_have_more_)) return {};
  return {.text = "a message for " + name_ +
                  " is dropped as a duplicate, but none had its ID: " + Show(message.payload),
          .symptom = "dropped as a duplicate"};
}

Objection JetstreamStream::Accept(StreamMessage message, uint64_t acked_sequence) {
  Objection objection;
  const AdmissionState state = StateFor(message);
  if (const std::string reason = Admit(message, state).must_refuse; !reason.empty()) {
    objection.text = "a message for " + name_ + " is accepted although " + reason;
    objection.symptom = "message accepted";
    if (AdmitOnAnyRelease(message, state).must_refuse.empty())
      objection.check = verdict::Check::kExactRules;
    // The server has room, or another last message, if it has lost one of these.
    for (const uint64_t sequence : log_.live()) {
      const verdict::Check keeper = CheckThatKeeps(sequence);
      if (IsHeldToEnd(keeper) && objection.check != verdict::Check::kNarrowDoubts)
        objection.check = keeper;
    }
  }
  const uint64_t sequence = SequenceFor(acked_sequence);
  if (const std::string* id = FindHeader(message.headers, "Nats-Msg-Id")) {
    // After a restart, a server knows only the IDs of the messages that it still has.
    MessageId& earlier = message_ids_[*id];
    const bool is_in_memory = server_.is_exact_and_alone() && earlier.sequence != 0 &&
                              earlier.stored.allowed_ms > run_began_ms_;
    if ((is_in_memory || log_.IsPresent(earlier.sequence)) &&
        !now_.MayHavePassed(duplicate_window_ms_, earlier.stored)) {
      objection.text = "a duplicate of " + NameOf(earlier.sequence) +
                       " is stored within the duplicate window, as " + NameOf(sequence);
      objection.symptom = "duplicate stored";
      objection.check = log_.IsPresent(earlier.sequence) ? verdict::Check::kStreamRules
                                                         : verdict::Check::kExactRules;
    }
    earlier = {sequence, now_};
  }
  if (config_.allow_counters) Increment(message);
  Store(sequence, std::move(message));
  ExpectFollowers(sequence);
  return objection;
}

uint64_t JetstreamStream::SequenceFor(uint64_t acked_sequence) {
  const uint64_t next = last_ + 1;
  if (acked_sequence == 0) return next;
  if (std::exchange(may_reuse_sequences_, false) && acked_sequence < next) {
    for (const uint64_t sequence : log_.Select("")) {
      if (sequence >= acked_sequence) log_.Remove(sequence, Removal::kUnknown);
    }
    last_ = acked_sequence - 1;
  } else if (acked_sequence < next || (acked_sequence > next && IsComplete() && is_last_exact_)) {
    if (!late_objection_) {
      late_objection_.symptom = "sequences do not continue";
      late_objection_.text = "the sequences of " + name_ + " do not continue: after " +
                             std::to_string(last_) + ", a message is acknowledged as " +
                             std::to_string(acked_sequence);
      if (acked_sequence < next) {
        late_objection_.impacts = ImpactsOf(verdict::Effect::kSequenceReused);
        late_objection_.impacts.front().sequences = {acked_sequence};
        if (acked_sequence + 1 == next)
          late_objection_.impacts.front().bounds.insert(verdict::Bound::kOneMessage);
      }
    }
    return next;
  }
  is_last_exact_ = IsComplete() || (is_last_exact_ && acked_sequence == next);
  return acked_sequence;
}

void JetstreamStream::Increment(StreamMessage& message) const {
  const auto& earlier = log_.LiveOn(message.subject);
  std::optional<int64_t> value = 0;
  if (!earlier.empty()) {
    const StreamMessage& previous = *log_.Find(*earlier.rbegin());
    const bool is_known = previous.presence == Presence::kPresent && previous.is_payload_known &&
                          previous.payload.starts_with(kCounterPrefix);
    value = is_known ? ParseCounter(previous.payload.substr(kCounterPrefix.size())) : std::nullopt;
  }
  const std::string* text = FindHeader(message.headers, "Nats-Incr");
  const std::optional<int64_t> increment = text == nullptr ? std::nullopt : ParseCounter(*text);
  message.is_payload_known = value && increment && IsComplete();
  if (value && increment)
    message.payload = std::string(kCounterPrefix) + std::to_string(*value + *increment) + "\"}";
}

void JetstreamStream::Store(uint64_t sequence, StreamMessage message) {
  last_ = std::max(last_, sequence);
  if (fleeting_.contains(sequence)) message.presence = Presence::kDoubtful;
  kept_by_.erase(sequence);
  log_.Put(sequence, std::move(message));
  const StreamMessage& stored = *log_.Find(sequence);
  Release(sequence, /*is_new=*/true);
  log_.EnforceLimits(stored.subject);
  ApplyRollup(sequence, stored);
}

void JetstreamStream::ApplyRollup(uint64_t sequence, const StreamMessage& message) {
  const std::string* header = FindHeader(message.headers, "Nats-Rollup");
  const bool is_schedule = config_.allow_schedules && message.headers.contains("Nats-Schedule");
  if (header == nullptr && !is_schedule) return;
  const std::string pattern = header != nullptr && *header == "all" ? "" : message.subject;
  // A copy of a rollup may never have arrived, or may be ignored.
  const bool is_certain =
      config_.allow_rollup && (message.link == StreamMessage::kNoLink || log_.IsPresent(sequence));
  for (const uint64_t older : log_.Select(pattern, sequence))
    is_certain ? log_.Remove(older, Removal::kRollup) : log_.Doubt(older);
  if (message.link == StreamMessage::kNoLink) Disturb(pattern);
}

// Removing

Objection JetstreamStream::Remove(const scenario::RemoveMessages& step, const std::string& error) {
  const MessageLog::Sequences distinct(step.sequences.begin(), step.sequences.end());
  const bool are_present =
      distinct.size() == step.sequences.size() &&
      std::ranges::all_of(distinct, [&](uint64_t sequence) { return log_.IsPresent(sequence); });
  if (config_.deny_delete && IsApiError(error)) return {};
  std::vector<verdict::Delivery> deleted;
  // A replica that has nothing to delete may still confirm the request.
  if (error.empty() && server_.is_exact_and_alone()) {
    for (const uint64_t sequence : distinct) deleted.push_back({sequence, "", ""});
  }
  Objection back = JudgeGone(deleted);
  for (const uint64_t sequence : step.sequences) {
    if (log_.Find(sequence) == nullptr) Disturb("");
    if (!error.empty()) log_.Doubt(sequence);
    if (error.empty()) log_.Remove(sequence, step.erase ? Removal::kErased : Removal::kDeleted);
  }
  if (!error.empty() && are_present)
    return {.text = "messages of " + name_ + " that it holds cannot be deleted: " + error,
            .symptom = "messages cannot be deleted",
            .impacts = ImpactsOf(verdict::Effect::kMessagesNotFound, step.sequences)};
  if (error.empty() && config_.deny_delete && !distinct.empty())
    return {.text = "messages of " + name_ + " are deleted although its configuration denies that",
            .symptom = "messages deleted"};
  return back;
}

Objection JetstreamStream::Purge(const scenario::Purge& step, const std::string& error) {
  if (config_.deny_purge && IsApiError(error)) return {};
  if (!error.empty()) {
    DoubtAll(step.subject, step.before);
    KeepBy(verdict::Check::kNarrowDoubts);
    return AboutStream(name_, "cannot be purged", ": " + error);
  }
  if (step.before == 1) KeepBy(server_.CheckOfFix({12, 10}, {14, 2}), step.subject);
  const bool is_vague = step.keep != 0 && !IsComplete();
  log_.KeepNewest(log_.Select(step.subject, step.before), step.keep, Removal::kPurged);
  if (is_vague) {
    for (const uint64_t sequence : log_.Select(step.subject)) log_.Doubt(sequence);
  }
  // A purge of all subjects beyond the end moves the end there. The leader of a replicated stream
  // counts its sequences apart from its store.
  if (step.before > last_ + 1) {
    is_last_exact_ = is_last_exact_ && server_.is_exact_and_alone() && !HasArrivals();
    if (is_last_exact_ && (step.subject.empty() || step.subject == ">")) last_ = step.before - 1;
  }
  Disturb(step.subject);
  if (!config_.deny_purge) return {};
  return AboutStream(name_, "is purged", " although its configuration denies that");
}

// Changes to the stream as a whole

void JetstreamStream::Update(const scenario::MakeStream& config) {
  const scenario::MakeStream before = std::exchange(config_, EffectiveConfig(config));
  former_limits_.push_back(log_.limits());
  SetLimits();
  if (before.retention != config_.retention) ReleaseAll();
  if (before.replicas != config_.replicas || before.options != config_.options) {
    InterruptConsumers(RunEnd::kHandover);
    BeginRun();
  }
  // What was stored before these options changed may or may not follow them.
  const bool has_ttls = std::ranges::any_of(log_.live(), [&](uint64_t sequence) {
    return log_.Find(sequence)->headers.contains("Nats-TTL");
  });
  const bool may_expire = config_.max_age_ms != 0 || config_.allow_ttl;
  if (before.allow_ttl != config_.allow_ttl && has_ttls) {
    for (const uint64_t sequence : log_.Select("")) log_.Doubt(sequence, /*is_unstable=*/true);
  }
  if (config_.delete_marker_ms != 0 && may_expire) {
    for (const uint64_t sequence : log_.Select("")) ExpectMarker(sequence, /*is_expected=*/false);
  }
  for (Arrival& arrival : arrivals_) {
    if (arrival.kind == Arrival::Kind::kMarker) arrival.is_expected = false;
  }
  LinkOrigins();
  Rewind();
}

void JetstreamStream::BackUp(bool with_consumers) {
  DoubtLeaving();
  EndRun(RunEnd::kStop);
  if (with_consumers) return;
  consumers_.clear();
  unplaced_.clear();
  former_consumers_.clear();
  if (config_.retention != scenario::MakeStream::Retention::kInterest) return;
  for (const uint64_t sequence : log_.Select("")) log_.Doubt(sequence, /*is_unstable=*/true);
}

void JetstreamStream::Restore(std::string name, const StepClock& now, bool is_encrypting) {
  name_ = std::move(name);
  created_ms_ = now.allowed_ms;
  flushed_ms_ = 0;
  Advance(now, is_encrypting);
  log_.Rewrite(is_encrypting);
  BeginRun();
}

void JetstreamStream::EndRun(RunEnd end) {
  if (InterruptConsumers(end) || end != RunEnd::kStop) DoubtLeaving();
  for (const uint64_t sequence : log_.Select("")) {
    const StreamMessage& message = *log_.Find(sequence);
    if (message.presence == Presence::kLeaving) log_.Remove(sequence, message.removal);
  }
  for (Arrival& arrival : arrivals_) {
    if (arrival.kind == Arrival::Kind::kRepublished && !arrival.has_arrived)
      arrival.is_expected = false;
  }
  const bool is_killed = end == RunEnd::kKill || end == RunEnd::kNodeKill;
  if (is_killed && config_.async_persist) LoseUnflushed();
  // After a kill, a server may have to repeat the removals that it had made by itself.
  for (const auto& [sequence, message] : log_.all()) {
    const bool is_repeated =
        message.removal == Removal::kAcknowledged ||
        (message.removal == Removal::kExpired && log_.LifetimeMs(message) != 0);
    if (!is_killed || !is_repeated || message.changed_ms <= flushed_ms_) continue;
    log_.Set(sequence, Presence::kDoubtful, message.removal);
    log_.Doubt(sequence, /*is_unstable=*/message.removal == Removal::kAcknowledged);
  }
  if (end == RunEnd::kStop) flushed_ms_ = now_.allowed_ms;
}

// Whatever happened to the stream since it was last stopped in order may be undone.
void JetstreamStream::LoseUnflushed() {
  for (const auto& [sequence, message] : log_.all()) {
    if (message.changed_ms > flushed_ms_) log_.Set(sequence, Presence::kDoubtful, message.removal);
  }
  Disturb("");
  may_reuse_sequences_ = true;
  is_last_exact_ = false;
  for (auto& [id, earlier] : message_ids_) earlier.sequence = 0;
  while (!unplaced_.empty()) ForgetConsumer(std::string(unplaced_.begin()->first));
  while (!consumers_.empty()) ForgetConsumer(std::string(consumers_.begin()->first));
}

void JetstreamStream::BeginRun() {
  run_began_ms_ = now_.allowed_ms;
  for (auto& [name, consumer] : consumers_) consumer.Resume(now_);
  Rewind();
}

}  // namespace atrest::oracle
