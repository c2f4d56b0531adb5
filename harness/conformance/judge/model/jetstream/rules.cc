#include "harness/conformance/judge/model/jetstream/rules.h"

#include <algorithm>

#include "harness/conformance/judge/model/jetstream/subjects.h"
#include "harness/scenario/jetstream/buckets.h"
#include "harness/scenario/jetstream/neutral_options.h"
#include "harness/scenario/kinds.h"

namespace atrest::oracle {
namespace {

using StreamConfig = scenario::MakeStream;

bool HasOverlap(const std::vector<std::string>& patterns) {
  for (size_t i = 0; i < patterns.size(); ++i) {
    for (size_t j = 0; j < i; ++j) {
      if (MayOverlap(patterns[i], patterns[j])) return true;
    }
  }
  return false;
}

bool Captures(const StreamConfig& config, const std::string& pattern) {
  return std::ranges::any_of(config.subjects,
                             [&](const std::string& own) { return MayOverlap(own, pattern); });
}

void Refuse(Admission& admission, bool may, bool must, const char* reason) {
  admission.may_refuse = admission.may_refuse || may || must;
  if (must && admission.must_refuse.empty()) admission.must_refuse = reason;
}

void AdmitByLimits(const StreamMessage& message, const AdmissionState& state,
                   Admission& admission) {
  const StreamConfig& config = state.config;
  const auto exceeds = [](uint64_t amount, uint64_t limit) { return limit != 0 && amount > limit; };
  const uint64_t size = message.payload.size() + HeaderBlock(message.headers).size();
  Refuse(admission,
         exceeds(message.has_server_headers ? message.MaxSize() : size, config.max_message_size),
         exceeds(message.payload.size(), config.max_message_size),
         "it is larger than the stream allows");
  admission.may_refuse = admission.may_refuse || exceeds(message.MaxSize(), config.max_bytes);
  if (config.discard == StreamConfig::Discard::kOld) return;
  const MessageLog& log = state.log;
  const auto& on_subject = log.LiveOn(message.subject);
  const bool is_unknown = !state.last;
  const bool is_rollup = message.headers.contains("Nats-Rollup");
  const uint64_t per_subject = config.max_messages_per_subject;
  const bool may_replace = exceeds(on_subject.size() + 1, per_subject);
  const bool must_replace = may_replace && std::ranges::all_of(on_subject, [&](uint64_t sequence) {
                              return log.IsPresent(sequence);
                            });
  if (config.discard == StreamConfig::Discard::kNewPerSubject) {
    Refuse(admission, may_replace || is_unknown, must_replace && !is_rollup,
           "its subject is full and the stream discards new messages");
  }
  // A message that replaces another on its subject needs no room of its own.
  const bool needs_room = !may_replace && !is_rollup && !is_unknown;
  const auto is_full = [&](const MessageAmount& amount, uint64_t bytes, bool counts) {
    return (counts && exceeds(amount.count + 1, config.max_messages)) ||
           exceeds(amount.bytes + bytes, config.max_bytes);
  };
  Refuse(admission,
         is_full(log.at_most(), message.MaxSize(), !must_replace) ||
             (is_unknown && config.max_messages + config.max_bytes != 0),
         needs_room && is_full(log.at_least(), message.MinSize(), true),
         "the stream is full and discards new messages");
}

// The sequence of the last message on SUBJECT, or 0, if that is known.
std::optional<uint64_t> LastSequenceOn(const std::string& subject, const AdmissionState& state) {
  const auto& live = state.log.LiveOn(subject);
  if (!state.last || (!live.empty() && !state.log.IsPresent(*live.rbegin()))) return std::nullopt;
  return live.empty() ? 0 : *live.rbegin();
}

bool IsPlainSchedule(const StreamMessage& message, const StreamConfig& config) {
  const std::string* schedule = FindHeader(message.headers, "Nats-Schedule");
  const std::string* target = FindHeader(message.headers, "Nats-Schedule-Target");
  return config.allow_schedules && schedule != nullptr && schedule->starts_with("@at ") &&
         target != nullptr && *target != message.subject && Captures(config, *target);
}

void AdmitByHeader(const StreamMessage& message, const std::string& name, const std::string& value,
                   const AdmissionState& state, Admission& admission) {
  const StreamConfig& config = state.config;
  const auto expect = [&](std::optional<uint64_t> actual) {
    // Older releases take an expected sequence of 0 for no expectation.
    const bool differs = actual && std::to_string(*actual) != value;
    Refuse(admission, !actual || differs, differs && value != "0",
           "it expects another last sequence");
  };
  if (name == "Nats-Rollup") {
    Refuse(admission, value != "sub" && value != "all", !config.allow_rollup,
           "the stream allows no rollups");
  } else if (name == "Nats-Expected-Stream") {
    Refuse(admission, false, value != config.stream, "it expects another stream");
  } else if (name == "Nats-Expected-Last-Sequence") {
    expect(state.last);
  } else if (name == "Nats-Expected-Last-Subject-Sequence") {
    const bool is_of_other = message.headers.contains(name + "-Subject");
    expect(is_of_other ? std::nullopt : LastSequenceOn(message.subject, state));
  } else if (name == "Nats-TTL") {
    const int64_t ttl_ms = ParseDurationMs(value).value_or(0);
    admission.may_refuse |= !config.allow_ttl || (ttl_ms >= 0 && ttl_ms < kMsPerSecond);
  } else if (name == "Nats-Incr") {
    admission.may_refuse |= !config.allow_counters || message.headers.size() > 1 ||
                            value.find_first_not_of("+-0123456789") != std::string::npos;
  } else if (name == "Nats-Schedule" || name == "Nats-Schedule-Target") {
    admission.may_refuse |= !IsPlainSchedule(message, config);
  } else if (name != "Nats-Msg-Id") {
    admission.may_refuse |= IsServerHeader(name);
  }
}

}  // namespace

StreamConfig EffectiveConfig(const StreamConfig& config) {
  StreamConfig effective = scenario::Resolved(config);
  if (effective.delete_marker_ms != 0) effective.allow_ttl = true;
  if (effective.delete_marker_ms != 0 || effective.allow_schedules) {
    effective.allow_rollup = true;
    effective.deny_purge = false;
  }
  if (effective.sealed) {
    effective.max_age_ms = 0;
    effective.deny_delete = effective.deny_purge = true;
    effective.discard = StreamConfig::Discard::kNew;
  }
  return effective;
}

bool IsValidConfig(const StreamConfig& config, uint64_t nodes) {
  constexpr int64_t kDurationMinMs = 100;
  const StreamConfig c = EffectiveConfig(config);
  const auto is_below = [](int64_t ms, int64_t least) { return ms != 0 && ms < least; };
  const bool discards_old = c.discard == StreamConfig::Discard::kOld;
  const bool has_own_messages = !c.subjects.empty() || !c.sources.empty() || c.allow_atomic ||
                                c.allow_fast_batches || c.allow_counters || c.allow_schedules ||
                                c.delete_marker_ms != 0 || c.first_sequence != 0;
  const bool suits_counters = discards_old && !c.allow_ttl && !c.allow_schedules &&
                              c.retention == StreamConfig::Retention::kLimits;
  const bool conflicts[] = {
      c.replicas > nodes,
      !scenario::OtherOptionsOf(c).empty(),
      HasOverlap(c.subjects),
      is_below(c.max_age_ms, std::max(kDurationMinMs, c.duplicate_window_ms)),
      is_below(c.duplicate_window_ms, kDurationMinMs),
      is_below(c.delete_marker_ms, kMsPerSecond),
      c.discard == StreamConfig::Discard::kNewPerSubject && c.max_messages_per_subject == 0,
      c.allow_rollup && c.deny_purge,
      c.mirror && has_own_messages,
      c.allow_counters && !suits_counters,
      c.allow_schedules && (!c.sources.empty() || !discards_old),
      c.async_persist && (c.memory || c.replicas > 1 || c.allow_atomic),
      c.republish && Captures(c, c.republish->to),
  };
  return std::ranges::none_of(conflicts, [](bool conflict) { return conflict; });
}

bool IsValidUpdate(const StreamConfig& from, const StreamConfig& to) {
  const auto keeps = [&](bool StreamConfig::*option) { return !(from.*option) || to.*option; };
  const auto keeps_option = [&](const char* name) {
    return from.options.contains(name) == to.options.contains(name);
  };
  return keeps_option("max_consumers") && keeps_option("consumer_limits") && !from.sealed &&
         from.memory == to.memory && from.retention == to.retention && from.mirror == to.mirror &&
         from.republish == to.republish && from.first_sequence == to.first_sequence &&
         from.allow_counters == to.allow_counters && from.async_persist == to.async_persist &&
         from.allow_ttl == to.allow_ttl && keeps(&StreamConfig::deny_delete) &&
         keeps(&StreamConfig::deny_purge) && keeps(&StreamConfig::allow_schedules);
}

std::string WhyUpdateIsForbidden(const StreamConfig& from, const StreamConfig& to) {
  if (from.memory != to.memory) return "its kind of storage cannot change";
  if (from.sealed && !to.sealed) return "it is sealed";
  if (from.deny_delete && !EffectiveConfig(to).deny_delete) return "it denies deletes for good";
  return "";
}

bool IsValidConsumer(const scenario::MakeConsumer& consumer, const StreamConfig& stream) {
  using Consumer = scenario::MakeConsumer;
  const bool has_acks = consumer.ack_policy != Consumer::AckPolicy::kNone;
  const bool suits_queue = consumer.ack_policy == Consumer::AckPolicy::kExplicit &&
                           consumer.deliver == Consumer::Deliver::kAll &&
                           consumer.start_sequence == 0 &&
                           !consumer.options.contains("deliver_policy");
  const bool keeps_all = stream.retention == StreamConfig::Retention::kLimits;
  // Older releases want a filter that matches the stream's own subjects.
  const bool has_foreign_filter = std::ranges::any_of(consumer.filters, [&](const auto& filter) {
    return !stream.subjects.empty() && !Captures(stream, filter);
  });
  const bool conflicts[] = {
      stream.sealed,
      stream.retention == StreamConfig::Retention::kWorkQueue && !suits_queue,
      consumer.replicas > stream.replicas,
      !keeps_all && stream.replicas > 1 && (consumer.replicas != 0 || consumer.ephemeral),
      !has_acks && consumer.max_ack_pending != 0,
      consumer.deliver == Consumer::Deliver::kLastPerSubject && consumer.filters.empty(),
      has_foreign_filter,
      stream.options.contains("consumer_limits") && (!has_acks || consumer.max_ack_pending != 0),
      HasOverlap(consumer.filters),
  };
  return std::ranges::none_of(conflicts, [](bool conflict) { return conflict; });
}

Admission Admit(const StreamMessage& message, const AdmissionState& state) {
  Admission admission;
  Refuse(admission, false, state.config.sealed, "the stream is sealed");
  Refuse(admission, false,
         state.config.allow_counters &&
             (!message.headers.contains("Nats-Incr") || !message.payload.empty()),
         "the stream takes only increments of counters");
  AdmitByLimits(message, state, admission);
  for (const auto& [name, value] : message.headers)
    AdmitByHeader(message, name, value, state, admission);
  return admission;
}

bool MayRefuseBatch(const scenario::Publish& publish, const StreamConfig& config) {
  using Batch = scenario::Publish::Batch;
  constexpr size_t kAtomicBatchMax = 1000;
  if (publish.batch == Batch::kNone) return false;
  const bool is_allowed = publish.batch == Batch::kFast
                              ? config.allow_fast_batches
                              : config.allow_atomic && publish.payloads.size() <= kAtomicBatchMax;
  const bool has_conditions = std::ranges::any_of(publish.headers, [](const auto& header) {
    return IsServerHeader(header.first) && header.first != "Nats-Incr";
  });
  const bool may_be_full =
      config.discard != StreamConfig::Discard::kOld &&
      config.max_messages + config.max_bytes + config.max_messages_per_subject != 0;
  return !is_allowed || has_conditions || may_be_full || config.max_message_size != 0;
}

bool HasUnknownOptions(const scenario::Action& action) {
  const StreamConfig* config = scenario::As<scenario::UpdateStream>(action);
  if (config == nullptr) config = scenario::As<StreamConfig>(action);
  if (config != nullptr) {
    const scenario::ServerOptions others = scenario::OtherOptionsOf(*config);
    return others.size() > others.count("placement");
  }
  const auto* consumer = scenario::As<scenario::MakeConsumer>(action);
  return consumer != nullptr && !scenario::OtherOptionsOf(*consumer).empty();
}

}  // namespace atrest::oracle
