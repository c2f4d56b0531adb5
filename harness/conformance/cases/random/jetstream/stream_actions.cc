// Actions that create, update, back up, restore and remove streams.
#include <algorithm>
#include <string>
#include <tuple>
#include <utility>
#include <vector>

#include "harness/conformance/cases/random/jetstream/actions.h"
#include "harness/conformance/cases/random/jetstream/known_defects.h"
#include "harness/conformance/cases/random/jetstream/thresholds.h"
#include "harness/scenario/series.h"

namespace atrest::generate::history {
namespace {

using scenario::MakeStream;

constexpr size_t kStreamsMax = 6;
constexpr size_t kSharedStreamsMax = 3;
constexpr int64_t kShortAgeMs = 100;

enum class StreamKind {
  kPlain,
  kLarge,
  kBucket,
  kObjects,
  kQueue,
  kExpiring,
  kCounters,
  kMirror,
  kSourcing
};

// The streams of `account` that another one may copy.
std::vector<const StreamState*> OriginsIn(const Draft& draft, const std::string& account) {
  std::vector<const StreamState*> origins;
  for (const StreamState& stream : draft.streams) {
    const MakeStream& config = stream.config;
    if (stream.account == account && stream.is_writable() && stream.is_tracked && !config.memory &&
        config.retention == MakeStream::Retention::kLimits && config.max_bytes != 0 &&
        !config.async_persist && !config.allow_schedules && !config.allow_ttl &&
        !stream.has_conditions && !config.options.contains("consumer_limits"))
      origins.push_back(&stream);
  }
  return origins;
}

StreamKind AnyStreamKind(Draft& draft, bool has_origins) {
  std::vector<StreamKind> kinds = {StreamKind::kPlain, StreamKind::kPlain};
  const auto offer = [&](Feature feature, StreamKind kind, size_t weight) {
    if (draft.Has(feature)) kinds.insert(kinds.end(), weight, kind);
  };
  // A large or an expiring stream would hold up the other histories of a shared server.
  const size_t unless_shared = draft.is_shared() ? 0 : 1;
  offer(Feature::kLargePayloads, StreamKind::kLarge, unless_shared);
  offer(Feature::kBuckets, StreamKind::kBucket, 1);
  offer(Feature::kObjects, StreamKind::kObjects, 1);
  offer(Feature::kRetention, StreamKind::kQueue, 2);
  offer(Feature::kExpiry, StreamKind::kExpiring, unless_shared);
  offer(Feature::kCounters, StreamKind::kCounters, 1);
  offer(Feature::kMirrors, StreamKind::kMirror, has_origins ? 2 : 0);
  offer(Feature::kSources, StreamKind::kSourcing, has_origins ? 2 : 0);
  return draft.AnyIn(kinds);
}

// Names are used again, in other accounts and after a removal.
std::string FreeStreamName(Draft& draft, const std::string& account, StreamKind kind) {
  constexpr const char* kNames[] = {"ORDERS", "IMAGES", "users",  "files", "JOBS",
                                    "TICKS",  "TOTALS", "MIRROR", "DIGEST"};
  const char* prefix = kind == StreamKind::kBucket    ? "KV_"
                       : kind == StreamKind::kObjects ? "OBJ_"
                                                      : "";
  const std::string first = prefix + draft.Own(kNames[static_cast<size_t>(kind)]);
  std::string name = first;
  for (size_t number = 2; draft.Find(account, name) != nullptr; ++number)
    name = first + std::to_string(number);
  return name;
}

void ChooseLimits(Draft& draft, MakeStream& made) {
  const uint64_t choice = draft.random.Below(100);
  if (choice < 50) {
    made.max_messages = draft.Between(5, 200);
    if (choice < 15) made.discard = MakeStream::Discard::kNew;
  } else {
    made.max_messages_per_subject = draft.Between(1, 20);
    if (choice < 60) made.discard = MakeStream::Discard::kNewPerSubject;
  }
  if (draft.Chance(20)) made.max_message_size = 64'000;
  if (draft.Chance(20)) made.duplicate_window_ms = kHourMs / 6;
}

void ChoosePlainOptions(Draft& draft, MakeStream& made, const std::string& prefix) {
  if (draft.Uses(Feature::kLimits, 60)) ChooseLimits(draft, made);
  if (draft.Uses(Feature::kExpiry, 30)) made.max_age_ms = kHourMs;
  if (draft.IsAtLeast(10) && draft.Chance(10))
    made.first_sequence =
        draft.options.extremes ? AnyFirstSequence(draft) : draft.Between(2, 100'000);
  // A high sequence would hang the whole server of 2.10 at a conversion (js-144).
  if (draft.is_shared() && !draft.IsAtLeast(11)) made.first_sequence %= 2 * kSequencesPerNode;
  made.allow_direct = draft.Chance(draft.Has(Feature::kLookUps) ? 75 : 20);
  made.memory = draft.Uses(Feature::kMemory, 25);
  if (draft.Uses(Feature::kTransforms, 40))
    made.republish = {prefix + ".>", "republished." + prefix + ".>"};
  // The remaining options are refused, or hard to predict, in a stream that refuses messages.
  if (made.discard != MakeStream::Discard::kOld) return;
  made.allow_rollup = draft.Uses(Feature::kRollups, 70);
  made.allow_ttl = draft.Uses(Feature::kMessageTtl, 60);
  made.allow_atomic = draft.Uses(Feature::kAtomicBatches, 60);
  made.allow_fast_batches = draft.Uses(Feature::kFastBatches, 60);
  made.allow_schedules = draft.Uses(Feature::kSchedules, 60);
  if (made.allow_schedules) made.allow_rollup = true;
  made.async_persist = !made.allow_atomic && !made.memory && draft.Uses(Feature::kAsyncPersist, 50);
  if (made.async_persist) made.replicas = 1;
  made.deny_purge = !made.allow_rollup && draft.Chance(5);
  if (draft.IsAtLeast(10) && !made.allow_schedules && draft.Uses(Feature::kTransforms, 40))
    made.transform = {prefix + ".item.>", prefix + ".kept.>"};
}

void ChooseBucketOptions(Draft& draft, MakeStream& made) {
  made.bucket = true;
  made.max_messages_per_subject = draft.OneOf<uint64_t>({0, 2, 5});
  if (draft.Uses(Feature::kExpiry, 30)) made.max_age_ms = kHourMs;
  made.allow_ttl = draft.Uses(Feature::kMessageTtl, 60);
  if (made.allow_ttl && draft.Chance(50)) made.delete_marker_ms = kHourMs;
}

scenario::StreamSource AnySource(Draft& draft, const StreamState& origin) {
  scenario::StreamSource source{origin.config.stream};
  if (draft.Chance(25)) source.filter = origin.Filter(draft.Between(1, draft.subjects));
  if (!origin.messages.empty() && draft.Chance(20)) {
    source.start_sequence = draft.AnyIn(origin.messages).first;
  } else if (draft.Uses(Feature::kRareOptions, 30)) {
    source.start_time = "2000-01-01T00:00:00Z";
  }
  return source;
}

void ChooseSources(Draft& draft, MakeStream& made, const std::vector<const StreamState*>& origins) {
  for (const StreamState* origin : origins) {
    // Two servers would interleave several sources differently.
    if (!made.sources.empty() && (draft.is_shared() || draft.Chance(40))) continue;
    scenario::StreamSource source = AnySource(draft, *origin);
    if (draft.IsAtLeast(10) && !origin->config.bucket && draft.Uses(Feature::kTransforms, 40)) {
      source.filter = origin->prefix + ".>";
      source.transform_to = "copied." + source.filter;
    }
    made.sources.push_back(source);
  }
}

void ChooseCommonOptions(Draft& draft, MakeStream& made) {
  // Before 2.12, a copy stalls at a rollup message unless it allows rollups itself.
  if ((made.mirror || !made.sources.empty()) && !draft.IsAtLeast(12))
    made.allow_rollup = draft.Has(Feature::kRollups);
  // Without a second limit, such a stream is no obstacle to a kill (known_defects.h).
  if ((made.bucket || made.max_messages_per_subject != 0) && !draft.options.extremes &&
      draft.Uses(Feature::kKills, 60))
    made.max_bytes = 0;
  made.compressed = !made.memory && draft.Uses(Feature::kCompression, 60);
  if (draft.Chance(25)) made.description = draft.Text("stream description");
  if (draft.IsAtLeast(10) && draft.Chance(20)) made.metadata["owner"] = draft.Text("stream owner");
  if (draft.Uses(Feature::kOldStores, 80)) made.duplicate_window_ms = kOldStoreWindowMs;
  if (draft.Uses(Feature::kRareOptions, 50))
    made.options = draft.SomeOf(scenario::NeutralOptionsFor(made));
}

MakeStream AnyStream(Draft& draft, const std::string& account, StreamKind kind,
                     const std::string& name) {
  const auto origins = OriginsIn(draft, account);
  MakeStream made{name};
  const std::string prefix = StreamState(account, made).prefix;
  made.max_bytes = kSmallBlocksLimit;
  if (draft.options.cluster && draft.Chance(75)) made.replicas = kClusterNodes;
  switch (kind) {
    case StreamKind::kPlain:
      ChoosePlainOptions(draft, made, prefix);
      break;
    case StreamKind::kLarge:
      made.max_bytes = 0;
      break;
    case StreamKind::kBucket:
      ChooseBucketOptions(draft, made);
      break;
    case StreamKind::kObjects:
      made.object_store = true;
      if (!MayReplicate(draft, made)) made.replicas = 1;
      if (draft.Uses(Feature::kLargePayloads, 30)) made.max_bytes = 0;
      break;
    case StreamKind::kQueue:
      made.retention =
          draft.OneOf({MakeStream::Retention::kWorkQueue, MakeStream::Retention::kInterest});
      break;
    case StreamKind::kExpiring:
      made.max_age_ms = kShortAgeMs;
      break;
    case StreamKind::kCounters:
      made.allow_counters = true;
      break;
    case StreamKind::kMirror: {
      const StreamState& origin = *draft.AnyIn(origins);
      made.mirror = AnySource(draft, origin);
      made.allow_direct = origin.config.allow_direct || origin.config.bucket;
      break;
    }
    case StreamKind::kSourcing:
      ChooseSources(draft, made, origins);
      break;
  }
  if (!made.bucket && !made.object_store && !made.mirror && made.sources.empty())
    made.subjects = {prefix + ".>"};
  ChooseCommonOptions(draft, made);
  return made;
}

// Turns on what the store has not been set up for, or changes a limit that most updates keep.
void ChangeRareOption(Draft& draft, StreamState& stream) {
  MakeStream& config = stream.config;
  const bool may_enable = draft.IsAtLeast(12) && !draft.IsOrigin(stream) &&
                          config.retention == MakeStream::Retention::kLimits;
  if (may_enable && !config.allow_ttl && draft.Uses(Feature::kMessageTtl, 40)) {
    config.allow_ttl = true;
  } else if (may_enable && !config.allow_schedules && !config.transform && !config.deny_purge &&
             draft.Uses(Feature::kSchedules, 40)) {
    config.allow_schedules = config.allow_rollup = stream.is_approximate = true;
  } else if (draft.Uses(Feature::kExpiry, 40)) {
    config.max_age_ms = config.max_age_ms == 0 ? kHourMs : 0;
  } else if (config.max_bytes == kSmallBlocksLimit && draft.Uses(Feature::kLimits, 50)) {
    config.max_bytes = draft.Between(kSmallBlocksLimit / 2, kSmallBlocksLimit - 1);
  } else if (!draft.IsOrigin(stream)) {
    config.allow_direct = !config.allow_direct;
  }
}

// Changes one option that the server allows to be changed.
void ChangeOption(Draft& draft, StreamState& stream) {
  MakeStream& config = stream.config;
  const bool is_plain = stream.is_writable() && stream.is_tracked && !config.bucket &&
                        config.discard == MakeStream::Discard::kOld;
  const uint64_t choice = draft.random.Below(100);
  if (is_plain && draft.Uses(Feature::kRareOptions, 40)) {
    ChangeRareOption(draft, stream);
  } else if (choice < 25 && is_plain && draft.Has(Feature::kLimits)) {
    config.max_messages = draft.Between(1, stream.messages.size() + 10);
  } else if (choice < 40 && is_plain && draft.Has(Feature::kLimits) &&
             MayChangeLimitPerSubject(draft, stream)) {
    config.max_messages_per_subject = draft.Between(1, 10);
  } else if (choice < 60 && !config.memory && draft.Has(Feature::kCompression)) {
    config.compressed = !config.compressed;
    stream.was_compressed = true;
  } else if (choice < 75 && draft.options.cluster && !config.async_persist) {
    config.replicas = config.replicas == 1 && MayReplicate(draft, config) ? kClusterNodes : 1;
    if (config.replicas > 1) stream.has_new_replicas = true;
  } else if (choice >= 95 && is_plain) {
    config.deny_delete = true;
  } else if (choice >= 90 && is_plain && stream.was_written && !config.allow_schedules &&
             !config.allow_ttl && config.retention == MakeStream::Retention::kLimits) {
    config.sealed = true;
  } else {
    config.description = draft.Text("stream description");
  }
}

scenario::ServerOptions AnyBackupOptions(Draft& draft) {
  scenario::ServerOptions options;
  if (draft.Chance(60)) options["jsck"] = "true";
  if (draft.Chance(50)) options["chunk_size"] = draft.OneOf({"2048", "1000000"});
  if (draft.IsAtLeast(14) && draft.Chance(40)) options["window_size"] = "65536";
  return options;
}

void AddStream(Draft& draft, const std::string& account, const MakeStream& made) {
  StreamState& stream = draft.streams.emplace_back(account, made);
  stream.is_approximate = made.allow_atomic || made.allow_fast_batches || made.allow_schedules ||
                          made.allow_counters || made.delete_marker_ms != 0;
  draft.AddFor(stream, made);
  if (made.retention != MakeStream::Retention::kLimits) CreateConsumer(draft, stream);
  if (draft.options.extremes) return;
  if (draft.Chance(85)) Write(draft, stream);
  if (stream.is_old() && draft.Chance(85)) CloseBlocks(draft, stream);
}

}  // namespace

void CreateStream(Draft& draft) {
  if (draft.streams.size() >= (draft.is_shared() ? kSharedStreamsMax : kStreamsMax)) return;
  const std::string account = draft.AnyIn(draft.accounts);
  const StreamKind kind = AnyStreamKind(draft, !OriginsIn(draft, account).empty());
  AddStream(draft, account, AnyStream(draft, account, kind, FreeStreamName(draft, account, kind)));
}

void CreateMainStream(Draft& draft) {
  const StreamKind kind =
      draft.Uses(Feature::kRetention, 35) ? StreamKind::kQueue : StreamKind::kPlain;
  AddStream(draft, draft.account, AnyStream(draft, draft.account, kind, draft.options.owner));
}

// A server compacts a block at once only if it has more than 2 MiB. Encrypted blocks get that large
// only in a stream with a limit, and this limit gives them 4 MiB.
void FillAndCompactBlock(Draft& draft) {
  constexpr uint64_t kMediumBlocksLimit = 20'000'000;
  constexpr uint64_t kMessageBytes = 90'000;
  const std::string account = draft.AnyIn(draft.accounts);
  MakeStream made{draft.Own("ARCHIVE")};
  made.subjects = {StreamState(account, made).prefix + ".>"};
  if (draft.Find(account, made.stream) != nullptr) return;
  made.max_bytes = kMediumBlocksLimit;
  made.compressed = draft.Uses(Feature::kCompression, 60);
  if (draft.Uses(Feature::kOldStores, 80)) made.duplicate_window_ms = kOldStoreWindowMs;
  StreamState& stream = draft.streams.emplace_back(account, made);
  draft.AddFor(stream, made);
  scenario::Publish publish{stream.Subject(1), {}};
  const uint64_t count = draft.Between(40, 55);
  publish.payloads = scenario::PayloadsOf(
      {"archived message", count, kMessageBytes, draft.payloads + 1, /*noise=*/true});
  draft.payloads += count;
  for (const std::string& payload : publish.payloads) stream.Store(publish, payload);
  draft.AddFor(stream, std::move(publish));
  const uint64_t removed = draft.Between(28, 38);
  if (draft.Uses(Feature::kPurges, 50)) {
    const scenario::Purge purge{made.stream, "", 0, removed + 1};
    stream.Purge(purge);
    draft.AddFor(stream, purge);
  } else if (draft.Has(Feature::kDeletes)) {
    scenario::RemoveMessages removal{made.stream, {}};
    for (uint64_t sequence = 2; sequence <= removed + 1; ++sequence) {
      removal.sequences.push_back(sequence);
      stream.Remove(sequence);
    }
    draft.AddFor(stream, std::move(removal));
  }
}

void CreateAgain(Draft& draft, StreamState& stream) {
  if (!stream.config.sealed) draft.AddFor(stream, stream.config);
}

void UpdateStream(Draft& draft, StreamState& stream) {
  if (stream.config.sealed) return;
  const auto limits = [&config = stream.config] {
    return std::tuple(config.max_messages, config.max_bytes, config.max_messages_per_subject);
  };
  const auto old_limits = limits();
  ChangeOption(draft, stream);
  if (stream.was_limited && limits() != old_limits) stream.has_regained_room = true;
  stream.ApplyLimits();
  draft.AddFor(stream, scenario::UpdateStream{stream.config});
}

void BackUp(Draft& draft, StreamState& stream) {
  const MakeStream& config = stream.config;
  if (config.memory || config.sealed || config.async_persist || stream.copies()) return;
  const std::string name = draft.Own("backup") + std::to_string(draft.backups.size() + 1);
  const bool with_consumers =
      config.retention != MakeStream::Retention::kLimits || draft.Chance(70);
  scenario::BackUpStream backup{config.stream, name, with_consumers};
  if (draft.Uses(Feature::kRareOptions, 80)) backup.options = AnyBackupOptions(draft);
  draft.AddFor(stream, std::move(backup));
  StreamState& copy = draft.backups.emplace(name, stream).first->second;
  copy.has_index = false;
  copy.plain_index = StreamState::PlainIndex::kYes;
  if (!with_consumers) copy.consumers.clear();
  for (auto& [consumer_name, consumer] : copy.consumers) {
    consumer.fetched.clear();
    consumer.is_uncertain = true;
  }
}

void Restore(Draft& draft) {
  if (draft.backups.empty() || !MayRestore(draft)) return;
  const auto& [name, copy] = draft.AnyIn(draft.backups);
  const std::string account = draft.Chance(70) ? copy.account : draft.AnyIn(draft.accounts);
  if (StreamState* present = draft.Find(account, copy.config.stream)) {
    if (draft.IsOrigin(*present)) return;
    RemoveStream(draft, *present);
  }
  StreamState& stream = draft.streams.emplace_back(copy);
  stream.account = account;
  draft.AddFor(stream, scenario::RestoreStream{stream.config.stream, name});
}

void RemoveUnlessOrigin(Draft& draft, StreamState& stream) {
  if (!draft.IsOrigin(stream)) RemoveStream(draft, stream);
}

void RemoveStream(Draft& draft, StreamState& stream) {
  draft.AddFor(stream, scenario::RemoveStream{stream.config.stream});
  draft.streams.remove_if([&](const StreamState& other) { return &other == &stream; });
}

}  // namespace atrest::generate::history
