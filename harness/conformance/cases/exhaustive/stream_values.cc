#include "harness/conformance/cases/exhaustive/stream_values.h"

#include "harness/conformance/cases/exhaustive/histories.h"
#include "harness/scenario/jetstream/buckets.h"
#include "harness/scenario/jetstream/neutral_options.h"
#include "harness/scenario/jetstream/old_stores.h"

namespace atrest::enumeration {
namespace {

using Stream = scenario::MakeStream;
using Consumer = scenario::MakeConsumer;

constexpr int64_t kHourInMs = kHourInSeconds * 1000;

template <auto kMember, auto kValue = true, typename Config>
void Set(Config& config) {
  config.*kMember = kValue;
}

template <typename Config>
void SetDescription(Config& config) {
  config.description = "what it is for";
}

template <typename Config>
void SetMetadata(Config& config) {
  config.metadata = {{"owner", "the first team"}};
}

template <typename Config>
void SetNeutralOption(Config& config) {
  config.options = scenario::NeutralOptionsFor(config).front().options;
}

// A full stream would refuse the steps that are paired with it, so it has room for all.
template <Stream::Discard kDiscard>
void SetDiscard(Stream& config) {
  config.discard = kDiscard;
  config.max_bytes = 0;
  if (kDiscard == Stream::Discard::kNewPerSubject) config.max_messages_per_subject = 100;
}

void MakeBucket(Stream& config) {
  config.stream.insert(0, scenario::kBucketPrefix);
  config.subjects.clear();
  config.bucket = true;
  config.max_bytes = 0;
}

// The server rewrites each message, so its size is unknown.
void MakeCounter(Stream& config) {
  config.allow_counters = true;
  config.max_bytes = 0;
}

// A replicated stream cannot.
void PersistLater(Stream& config) {
  config.async_persist = true;
  config.replicas = 1;
}

void DenyPurge(Stream& config) {
  config.deny_purge = true;
  config.allow_rollup = false;
}

void SetDeleteMarkers(Stream& config) {
  config.allow_ttl = true;
  config.delete_marker_ms = kHourInMs;
}

void SetRepublish(Stream& config) {
  config.republish = {config.stream + ".>", "again." + config.stream + ".>"};
}

void SetTransform(Stream& config) {
  config.transform = {config.stream + ".b.>", config.stream + ".t.>"};
}

}  // namespace

std::span<const MemberValue<Stream>> StreamValues() {
  using enum Stream::Discard;
  using enum Stream::Retention;
  constexpr Traits kNoRoom = kLimitsCount | kSchedulesMessage;
  static constexpr MemberValue<Stream> kValues[] = {
      {"memory", Set<&Stream::memory>, 9, kFollowsRestart | kReplacesStream, kNeedsOneServer},
      {"retention=workqueue", Set<&Stream::retention, kWorkQueue>, 9,
       kReadsSelectively | kCopiesStream},
      {"retention=interest", Set<&Stream::retention, kInterest>, 9, kCopiesStream},
      {"compressed", Set<&Stream::compressed>, 10},
      {"replicas", Set<&Stream::replicas, 1U>, 9, kMovesLeader, kNeedsCluster},
      {"max_messages", Set<&Stream::max_messages, 4U>},
      {"max_bytes", Set<&Stream::max_bytes, 1'000'000'000U>},
      {"max_age_ms", Set<&Stream::max_age_ms, kHourInMs>, 9, kExpiresMessages},
      {"max_messages_per_subject", Set<&Stream::max_messages_per_subject, 1U>},
      {"max_message_size", Set<&Stream::max_message_size, 1'000'000U>},
      {"discard=new", SetDiscard<kNew>, 9, kNoRoom},
      {"discard=new_per_subject", SetDiscard<kNewPerSubject>, 9, kNoRoom},
      {"duplicate_window_ms", Set<&Stream::duplicate_window_ms, scenario::kShortestWindowMs>, 9,
       kRepeatsMessage},
      {"first_sequence", Set<&Stream::first_sequence, 100U>, 10},
      {"bucket", MakeBucket, 9, kNoRoom | kDeletesMessages | kExpiresMessages},
      {"allow_rollup=false", Set<&Stream::allow_rollup, false>, 9, kSendsInstructions},
      {"allow_direct", Set<&Stream::allow_direct>},
      {"deny_delete", Set<&Stream::deny_delete>, 9, kDeletesMessages},
      {"deny_purge", DenyPurge, 9, kPurgesMessages},
      {"allow_ttl", Set<&Stream::allow_ttl>, 11},
      {"delete_marker_ms", SetDeleteMarkers, 11, kExpiresMessages},
      {"allow_atomic", Set<&Stream::allow_atomic>, 12},
      {"allow_fast_batches", Set<&Stream::allow_fast_batches>, 14},
      {"allow_counters", MakeCounter, 12, kSendsInstructions | kStoresMuch},
      {"allow_schedules", Set<&Stream::allow_schedules>, 12},
      {"async_persist", PersistLater, 12, kSendsAtomicBatch | kMovesLeader},
      {"description", SetDescription<Stream>},
      {"metadata", SetMetadata<Stream>, 10},
      {"republish", SetRepublish},
      {"transform", SetTransform, 10},
      {"options", SetNeutralOption<Stream>}};
  return kValues;
}

std::span<const MemberValue<Consumer>> ConsumerValues() {
  using Deliver = Consumer::Deliver;
  using AckPolicy = Consumer::AckPolicy;
  constexpr Traits kSkips = kReadsSelectively;
  static constexpr MemberValue<Consumer> kValues[] = {
      {"ack_wait_s", Set<&Consumer::ack_wait_s, 2 * kHourInSeconds>},
      {"filters", [](Consumer& it) { it.filters = {".a.>"}; }},
      {"filters=several", [](Consumer& it) { it.filters = {".a.>", ".b.0"}; }, 10},
      {"deliver=last", Set<&Consumer::deliver, Deliver::kLast>, 9, kResetsConsumer, kSkips},
      {"deliver=new", Set<&Consumer::deliver, Deliver::kNew>, 9, kResetsConsumer, kSkips},
      // nats-server answers one pull with nothing for each of its first messages that is gone.
      {"deliver=last_per_subject", Set<&Consumer::deliver, Deliver::kLastPerSubject>, 9,
       kResetsConsumer | kExpiresMessages | kLimitsCount, kSkips},
      {"start_sequence", Set<&Consumer::start_sequence, 2U>, 9, kResetsConsumer, kSkips},
      {"ack_policy=all", Set<&Consumer::ack_policy, AckPolicy::kAll>, 9, 0, kSkips},
      {"ack_policy=none", Set<&Consumer::ack_policy, AckPolicy::kNone>, 9, kRepliesToMessage,
       kSkips},
      {"max_deliver", Set<&Consumer::max_deliver, 5U>},
      {"max_ack_pending", Set<&Consumer::max_ack_pending, 10U>},
      {"description", SetDescription<Consumer>},
      {"metadata", SetMetadata<Consumer>, 10},
      {"memory", Set<&Consumer::memory>, 9, kFollowsRestart, kNeedsOneServer},
      {"replicas", Set<&Consumer::replicas, 1U>, 9, 0, kSkips},
      {"ephemeral", Set<&Consumer::ephemeral>, 9, kFollowsRestart, kNeedsOneServer},
      {"options", SetNeutralOption<Consumer>}};
  return kValues;
}

}  // namespace atrest::enumeration
