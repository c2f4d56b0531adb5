#include "harness/conformance/oracles/model/jetstream/rules.h"

#include <algorithm>

#include "harness/conformance/oracles/model/jetstream/clock.h"
#include "harness/conformance/oracles/model/jetstream/subjects.h"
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

// Every release that has these options refuses them together. `c` is effective.
bool HasContradiction(const StreamConfig& c) {
  constexpr int64_t kDurationMinMs = 100;
  const auto is_below = [](int64_t ms, int64_t least) { return ms != 0 && ms < least; };
  const bool has_own_messages = !c.subjects.empty() || !c.sources.empty() || c.allow_atomic ||
                                c.allow_fast_batches || c.allow_counters || c.allow_schedules;
  const bool suits_counters = c.discard == StreamConfig::Discard::kOld && !c.allow_ttl &&
                              !c.allow_schedules && c.retention == StreamConfig::Retention::kLimits;
  const bool conflicts[] = {
      HasOverlap(c.subjects),
      is_below(c.max_age_ms, std::max(kDurationMinMs, c.duplicate_window_ms)),
      is_below(c.duplicate_window_ms, kDurationMinMs),
      is_below(c.delete_marker_ms, kMsPerSecond),
      c.discard == StreamConfig::Discard::kNewPerSubject && c.max_messages_per_subject == 0,
      c.allow_rollup && c.deny_purge,
      c.mirror && has_own_messages,
      c.allow_counters && !suits_counters,
      c.async_persist && (c.memory || c.replicas > 1 || c.allow_atomic),
  };
  return std::ranges::any_of(conflicts, [](bool conflict) { return conflict; });
}

// These checks were added within a series.
bool HasLaterContradiction(const StreamConfig& c) {
  return (c.mirror && (c.delete_marker_ms != 0 || c.first_sequence != 0)) ||
         (c.allow_schedules && (!c.sources.empty() || c.discard != StreamConfig::Discard::kOld));
}

bool IsWorkQueue(const StreamConfig& config) {
  return config.retention == StreamConfig::Retention::kWorkQueue;
}

}  // namespace

bool Captures(const StreamConfig& config, const std::string& pattern) {
  return std::ranges::any_of(config.subjects,
                             [&](const std::string& own) { return MayOverlap(own, pattern); });
}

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

// Whether a republished message would come back depends on functions that the model does not know.
bool IsValidConfig(const StreamConfig& config, uint64_t nodes) {
  const StreamConfig c = EffectiveConfig(config);
  return c.replicas <= nodes && scenario::OtherOptionsOf(c).empty() && !HasContradiction(c) &&
         !HasLaterContradiction(c) && !(c.republish && Captures(c, c.republish->to));
}

bool IsForbiddenConfig(const StreamConfig& config, const KnownServer& server) {
  StreamConfig c = config;
  c.sealed = false;  // A server checks the options before it applies the seal to them.
  c = EffectiveConfig(c);
  return (server.is_exact() && HasContradiction(c)) ||
         (server.HasChange({12, 15}, {14, 5}) && HasLaterContradiction(c));
}

bool IsValidUpdate(const StreamConfig& from, const StreamConfig& to, const KnownServer& server) {
  const auto keeps = [&](bool StreamConfig::* option) { return !(from.*option) || to.*option; };
  const auto keeps_option = [&](const char* name) {
    return from.options.contains(name) == to.options.contains(name);
  };
  // In a cluster, a change of the retention also depends on the replicas of the consumers.
  const bool may_change_retention =
      server.IsAtLeast(10, 27) && !server.is_cluster && !IsWorkQueue(from) && !IsWorkQueue(to);
  return keeps_option("max_consumers") && keeps_option("consumer_limits") && !from.sealed &&
         from.memory == to.memory && (from.retention == to.retention || may_change_retention) &&
         (from.mirror == to.mirror || (!to.mirror && server.IsAtLeast(12, 15))) &&
         (from.republish == to.republish || server.IsAtLeast(10, 27)) &&
         from.first_sequence == to.first_sequence && from.allow_counters == to.allow_counters &&
         from.async_persist == to.async_persist &&
         (from.allow_ttl == to.allow_ttl || (to.allow_ttl && server.IsAtLeast(11, 17))) &&
         keeps(&StreamConfig::deny_delete) && keeps(&StreamConfig::deny_purge) &&
         keeps(&StreamConfig::allow_schedules);
}

std::string WhyUpdateIsForbidden(const StreamConfig& from, const StreamConfig& to,
                                 const KnownServer& server) {
  const StreamConfig effective = EffectiveConfig(to);
  if (from.memory != to.memory) return "its kind of storage cannot change";
  if (from.sealed && !to.sealed) return "it is sealed";
  if (from.deny_delete && !effective.deny_delete) return "it denies deletes for good";
  if (!server.is_exact()) return "";
  if (from.deny_purge && !effective.deny_purge) return "it denies purges for good";
  if (IsWorkQueue(from) != IsWorkQueue(to)) return "it cannot become or cease to be a work queue";
  if (to.mirror && from.mirror != to.mirror) return "what it mirrors cannot change";
  if (from.allow_ttl && !effective.allow_ttl) return "it allows TTLs for good";
  if (from.allow_schedules && !to.allow_schedules) return "it allows schedules for good";
  if (from.allow_counters != to.allow_counters) return "its use for counters cannot change";
  if (from.async_persist != to.async_persist) return "its mode of persistence cannot change";
  return IsForbiddenConfig(to, server) ? "its options contradict each other" : "";
}

bool SuitsWorkQueue(const scenario::MakeConsumer& consumer) {
  return consumer.ack_policy == scenario::MakeConsumer::AckPolicy::kExplicit &&
         consumer.deliver == scenario::MakeConsumer::Deliver::kAll &&
         consumer.start_sequence == 0 && !consumer.options.contains("deliver_policy");
}

bool IsValidConsumer(const scenario::MakeConsumer& consumer, const StreamConfig& stream,
                     const KnownServer& server) {
  using Consumer = scenario::MakeConsumer;
  const bool has_acks = consumer.ack_policy != Consumer::AckPolicy::kNone;
  const bool keeps_all = stream.retention == StreamConfig::Retention::kLimits;
  // Older releases want a filter that matches the stream's own subjects.
  const bool has_foreign_filter = std::ranges::any_of(consumer.filters, [&](const auto& filter) {
    return !stream.subjects.empty() && !Captures(stream, filter);
  });
  const bool conflicts[] = {
      stream.sealed,
      IsWorkQueue(stream) && !SuitsWorkQueue(consumer),
      consumer.replicas > stream.replicas,
      !keeps_all && stream.replicas > 1 && (consumer.replicas != 0 || consumer.ephemeral),
      !has_acks && consumer.max_ack_pending != 0,
      consumer.deliver == Consumer::Deliver::kLastPerSubject && consumer.filters.empty(),
      has_foreign_filter && !server.IsAtLeast(10, 27),
      stream.options.contains("consumer_limits") && (!has_acks || consumer.max_ack_pending != 0),
      HasOverlap(consumer.filters),
  };
  return std::ranges::none_of(conflicts, [](bool conflict) { return conflict; });
}

bool IsForbiddenUpdate(const scenario::MakeConsumer& from, const scenario::MakeConsumer& to) {
  return from.deliver != to.deliver || from.start_sequence != to.start_sequence ||
         from.ack_policy != to.ack_policy;
}

// Releases differ in whether a consumer's storage, and each of the other options, can change.
bool IsValidUpdate(const scenario::MakeConsumer& from, const scenario::MakeConsumer& to,
                   const KnownServer& server) {
  return server.IsAtLeast(10, 27) && !IsForbiddenUpdate(from, to) && from.memory == to.memory &&
         from.replicas == to.replicas && !from.ephemeral && !to.ephemeral &&
         from.options == to.options;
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
