#include "harness/conformance/oracles/model/jetstream/admission.h"

#include <algorithm>
#include <vector>

#include "harness/conformance/oracles/model/jetstream/rules.h"

namespace atrest::oracle {
namespace {

using DiscardPolicy = scenario::MakeStream::Discard;

constexpr char kSubjectSequence[] = "Nats-Expected-Last-Subject-Sequence";
constexpr char kSubjectOfSequence[] = "Nats-Expected-Last-Subject-Sequence-Subject";

void Refuse(Admission& admission, bool may, bool must, const char* reason) {
  admission.may_refuse = admission.may_refuse || may || must;
  if (must && admission.must_refuse.empty()) admission.must_refuse = reason;
}

bool IsOver(uint64_t amount, uint64_t limit) { return limit != 0 && amount > limit; }

uint64_t SentSize(const StreamMessage& message) {
  return message.payload.size() + HeaderBlock(message.headers).size();
}

void AdmitBySize(const StreamMessage& message, const AdmissionState& state, Admission& admission) {
  const bool is_exact = state.server.is_exact();
  const uint64_t limit = state.config.max_message_size;
  const uint64_t most = message.has_server_headers ? message.MaxSize() : SentSize(message);
  const uint64_t least = is_exact ? SentSize(message) : message.payload.size();
  Refuse(admission, IsOver(most, limit), IsOver(least, limit),
         "it is larger than the stream allows");
  // No release reads a larger record from its files, and the newer ones therefore refuse it.
  constexpr uint64_t kRecordBytesMax = uint64_t{32} << 20;
  admission.may_refuse |= IsOver(message.MaxSize(), kRecordBytesMax);
  // nats-server accepts a message that is larger than the whole stream, and then discards it.
  admission.may_refuse |= !is_exact && IsOver(message.MaxSize(), state.config.max_bytes);
}

// Whether the check that precedes a proposal or a batch may find no room. Unlike a store, it
// ignores that a message replaces another. Both answers are right then, because the store's is the
// documented one.
bool MayLackRoomToPropose(const StreamMessage& message, MessageAmount added,
                          const AdmissionState& state) {
  const scenario::MakeStream& config = state.config;
  uint64_t on_subject = state.log.LiveOn(message.subject).size() + added.count;
  if (state.in_flight != nullptr) {
    added = {added.count + 1, added.bytes + state.in_flight->MaxSize()};
    on_subject += state.in_flight->subject == message.subject ? 1 : 0;
  }
  const bool counts_subject =
      config.discard == DiscardPolicy::kNewPerSubject && !message.headers.contains("Nats-Rollup");
  return IsOver(state.log.at_most().count + added.count, config.max_messages) ||
         IsOver(state.log.at_most().bytes + added.bytes, config.max_bytes) ||
         (counts_subject && IsOver(on_subject, config.max_messages_per_subject));
}

// Before 2.12, the store of each replica checked the limits of a stream that keeps its messages.
bool MayLeaderCheckLimits(const AdmissionState& state) {
  return state.config.replicas > 1 &&
         (!state.server.is_exact() || state.server.IsAtLeast(12) ||
          state.config.retention != scenario::MakeStream::Retention::kLimits);
}

// For a stream that discards new messages. A message that replaces the oldest one of its subject
// needs no room of its own, unless it is larger.
void AdmitByRoom(const StreamMessage& message, const AdmissionState& state, Admission& admission) {
  constexpr char kFull[] = "the stream is full and discards new messages";
  const scenario::MakeStream& config = state.config;
  const MessageLog& log = state.log;
  const bool is_exact = state.server.is_exact();
  const bool is_rollup = message.headers.contains("Nats-Rollup");
  const auto& on_subject = log.LiveOn(message.subject);
  const auto is_present = [&](uint64_t sequence) { return log.IsPresent(sequence); };
  const bool may_replace = IsOver(on_subject.size() + 1, config.max_messages_per_subject);
  const bool must_replace = may_replace && std::ranges::all_of(on_subject, is_present);
  const StreamMessage* replaced =
      must_replace && is_exact ? log.Find(*on_subject.begin()) : nullptr;
  if (config.discard == DiscardPolicy::kNewPerSubject &&
      !(is_rollup && state.server.IsAtLeast(14))) {
    Refuse(admission, may_replace || !state.last,
           must_replace && !is_rollup && !state.may_be_unwanted,
           "its subject is full and the stream discards new messages");
  }

  const uint64_t bytes_max = log.at_most().bytes + message.MaxSize();
  const bool may_grow = replaced == nullptr || message.MaxSize() > replaced->MinSize();
  admission.may_refuse |=
      (!state.last && config.max_messages + config.max_bytes != 0) ||
      (!must_replace && IsOver(log.at_most().count + 1, config.max_messages)) ||
      (may_grow && IsOver(bytes_max, config.max_bytes)) ||
      (MayLeaderCheckLimits(state) && MayLackRoomToPropose(message, {1, message.MaxSize()}, state));
  const bool keeps_size =
      !config.memory && replaced != nullptr && message.MaxSize() == replaced->MinSize();
  admission.fits_exactly = is_exact && (bytes_max == config.max_bytes ||
                                        (keeps_size && IsOver(bytes_max, config.max_bytes)));

  // nats-server stores a rollup before it removes anything.
  if (!state.last || state.may_be_unwanted || (is_rollup && !is_exact)) return;
  Refuse(admission, false, !may_replace && IsOver(log.at_least().count + 1, config.max_messages),
         kFull);
  const bool must_grow = !may_replace || (replaced != nullptr && state.server.IsAtLeast(10, 5) &&
                                          message.MinSize() > replaced->MaxSize());
  Refuse(admission, false,
         must_grow && IsOver(log.at_least().bytes + message.MinSize(), config.max_bytes), kFull);
}

// The sequence of the last message that Nats-Expected-Last-Subject-Sequence refers to, or 0, if
// that is known.
std::optional<uint64_t> LastSubjectSequence(const StreamMessage& message,
                                            const AdmissionState& state) {
  const std::string* other = FindHeader(message.headers, kSubjectOfSequence);
  // For ">", a server tries only its last sequence, whose message may be gone.
  if (other != nullptr && (!state.server.IsAtLeast(11) || other->empty() || *other == ">"))
    return std::nullopt;
  const std::vector<uint64_t> live = state.log.Select(other != nullptr ? *other : message.subject);
  if (!state.last || (!live.empty() && !state.log.IsPresent(live.back()))) return std::nullopt;
  return live.empty() ? 0 : live.back();
}

void AdmitByCondition(const StreamMessage& message, const std::string& name,
                      const std::string& value, const AdmissionState& state, Admission& admission) {
  const auto expect = [&](std::optional<uint64_t> actual) {
    // The documentation does not say whether 0 is an expectation.
    const bool differs = actual && std::to_string(*actual) != value;
    Refuse(admission, !actual || differs, differs && (value != "0" || state.server.is_exact()),
           "it expects another last sequence");
  };
  if (name == "Nats-Expected-Stream") {
    Refuse(admission, false, value != state.config.stream, "it expects another stream");
  } else if (name == "Nats-Expected-Last-Sequence") {
    expect(state.last);
  } else if (name == kSubjectSequence) {
    expect(LastSubjectSequence(message, state));
  } else if (name == kSubjectOfSequence) {
    const bool is_alone = !message.headers.contains(kSubjectSequence);
    Refuse(admission, is_alone, is_alone && !value.empty() && state.server.IsAtLeast(14),
           "it names a subject, but expects no sequence of it");
  } else if (name == "Nats-Expected-Last-Msg-Id" && state.last_id && !value.empty()) {
    Refuse(admission, state.may_forget_last_id, value != *state.last_id,
           "it expects another last ID");
  } else {
    admission.may_refuse = true;
  }
}

// The model does not parse the times of schedules, so only the plainest form must be accepted.
void AdmitSchedule(const StreamMessage& message, const AdmissionState& state,
                   Admission& admission) {
  const std::string* schedule = FindHeader(message.headers, "Nats-Schedule");
  const std::string* target = FindHeader(message.headers, "Nats-Schedule-Target");
  const bool is_once = schedule != nullptr && schedule->starts_with("@at ");
  const bool is_allowed = state.config.allow_schedules && target != nullptr &&
                          *target != message.subject && Captures(state.config, *target);
  Refuse(admission, !is_once || !is_allowed, is_once && !is_allowed && state.server.IsAtLeast(12),
         "the stream allows no such schedule");
}

void AdmitIncrement(const StreamMessage& message, const std::string& value,
                    const AdmissionState& state, Admission& admission) {
  const bool has_counters = state.server.IsAtLeast(12);
  const bool has_conflict = std::ranges::any_of(message.headers, [](const auto& header) {
    return header.first == "Nats-Rollup" || header.first.starts_with("Nats-Expected-");
  });
  const bool is_wrong = !state.config.allow_counters || has_conflict ||
                        value.find_first_not_of("+-0123456789") != std::string::npos;
  Refuse(admission, is_wrong || (!has_counters && message.headers.size() > 1),
         is_wrong && has_counters && !value.empty(), "the stream allows no such increment");
}

// A release that lacks a feature stores its header like any other.
void AdmitByHeader(const StreamMessage& message, const std::string& name, const std::string& value,
                   const AdmissionState& state, Admission& admission) {
  const scenario::MakeStream& config = state.config;
  if (name == "Nats-Rollup") {
    // A server ignores the letter case of the two values, both of which have three letters.
    Refuse(admission, false, !config.allow_rollup, "the stream allows no rollups");
    Refuse(admission, value != "sub" && value != "all", value.size() > 3 && state.server.is_exact(),
           "there is no such rollup");
  } else if (name.starts_with("Nats-Expected-")) {
    AdmitByCondition(message, name, value, state, admission);
  } else if (name == "Nats-TTL") {
    // The model understands only some of Go's notations for a duration.
    const int64_t ttl_ms = ParseDurationMs(value).value_or(0);
    const bool is_wrong = !config.allow_ttl || (ttl_ms >= 0 && ttl_ms < kMsPerSecond);
    Refuse(admission, is_wrong, is_wrong && ttl_ms != 0 && state.server.IsAtLeast(11),
           "the stream allows no such TTL");
  } else if (name == "Nats-Incr") {
    AdmitIncrement(message, value, state, admission);
  } else if (name == "Nats-Schedule" || name == "Nats-Schedule-Target") {
    AdmitSchedule(message, state, admission);
  } else if (name != "Nats-Msg-Id") {
    admission.may_refuse |= IsServerHeader(name);  // Any release may give it a meaning.
  }
}

}  // namespace

Admission Admit(const StreamMessage& message, const AdmissionState& state) {
  Admission admission;
  Refuse(admission, false, state.config.sealed, "the stream is sealed");
  Refuse(admission, false,
         state.config.allow_counters &&
             (!message.headers.contains("Nats-Incr") || !message.payload.empty()),
         "the stream takes only increments of counters");
  AdmitBySize(message, state, admission);
  if (state.config.discard != DiscardPolicy::kOld) AdmitByRoom(message, state, admission);
  for (const auto& [name, value] : message.headers)
    AdmitByHeader(message, name, value, state, admission);
  return admission;
}

Admission AdmitOnAnyRelease(StreamMessage message, const AdmissionState& state) {
  message.record = RecordKind::kUnknown;
  return Admit(message,
               {state.config, state.log, state.last, {}, state.in_flight, state.may_be_unwanted});
}

Admission AdmitBatch(const scenario::Publish& publish, StreamMessage message,
                     const AdmissionState& state) {
  using Batch = scenario::Publish::Batch;
  constexpr size_t kAtomicBatchMax = 1000;  // A server's configuration can raise this.
  const scenario::MakeStream& config = state.config;
  const bool is_exact = state.server.is_exact();
  Admission admission;
  if (publish.batch == Batch::kNone) return admission;
  const bool is_fast = publish.batch == Batch::kFast;
  const bool is_denied = !(is_fast ? config.allow_fast_batches : config.allow_atomic);
  Refuse(admission, is_denied || (!is_fast && publish.payloads.size() > kAtomicBatchMax),
         is_denied && is_exact, "the stream allows no such batch");
  // Each message repeats the headers, and releases differ in which ones a batch may have.
  admission.may_refuse |= std::ranges::any_of(publish.headers, [](const auto& header) {
    return IsServerHeader(header.first) && header.first != "Nats-Incr";
  });
  MessageAmount amount;
  for (const std::string& payload : publish.payloads) {
    message.payload = payload;
    amount = {amount.count + 1, amount.bytes + message.MaxSize()};
    admission.may_refuse |=
        IsOver(is_exact ? message.MaxSize() : UINT64_MAX, config.max_message_size);
  }
  const bool may_be_full =
      config.discard != DiscardPolicy::kOld &&
      config.max_messages + config.max_bytes + config.max_messages_per_subject != 0;
  // The messages of a fast batch overlap, so a leader may count any of them twice.
  const bool is_counted = is_exact && state.last && !(is_fast && config.replicas > 1);
  admission.may_refuse |=
      may_be_full && (!is_counted || MayLackRoomToPropose(message, amount, state));
  return admission;
}

}  // namespace atrest::oracle
