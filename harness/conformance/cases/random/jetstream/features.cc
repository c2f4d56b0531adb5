#include "harness/conformance/cases/random/jetstream/features.h"

#include <algorithm>
#include <iterator>
#include <string>
#include <variant>

#include "harness/nats/release.h"

namespace atrest::generate {
namespace {

struct FeatureRow {
  const char* name;
  int series = kOldestRelease.minor;
};

// In the order of Feature.
constexpr FeatureRow kFeatureRows[] = {
    {"headers"},
    {"large_payloads"},
    {"full_blocks"},
    {"accounts"},
    {"buckets"},
    {"objects"},
    {"limits"},
    {"retention"},
    {"expiry"},
    {"memory"},
    {"compression", 10},
    {"mirrors"},
    {"sources"},
    {"transforms"},
    {"updates"},
    {"stream_removals"},
    {"deletes"},
    {"erasure"},
    {"purges"},
    {"rollups"},
    {"backups"},
    {"message_ttl", 11},
    {"atomic_batches", 12},
    {"fast_batches", 14},
    {"counters", 12},
    {"schedules", 12},
    {"async_persist", 12},
    {"consumers"},
    {"redeliveries"},
    {"pauses", 11},
    {"mqtt"},
    {"lookups"},
    {"refusals"},
    {"resets", 14},
    {"rare_options"},
    {"old_stores"},
    {"settings"},
    {"step_downs"},
    {"node_restarts"},
    {"topology"},
    {"idle_time", 10},
    {"tuning"},
    {"stops"},
    {"kills"},
    {"cipher_changes"},
    {"key_changes", 10},
    {"late_encryption"},
    {"upgrades"},
};
static_assert(std::size(kFeatureRows) == kFeatureCount);

constexpr size_t kLargePayloadMin = 100'000;
constexpr size_t kFullBlockBytes = size_t{2} << 20;

// Collects the features of one step.
class FeatureFinder {
 public:
  FeatureFinder(const scenario::Step& step, const scenario::Settings* previous)
      : is_of_one_node_(!step.node.empty()), previous_(previous) {
    std::visit([this](const auto& action) { Look(action); }, step.action);
  }
  const Features& found() const { return found_; }

 private:
  void Add(Feature feature, bool is_used = true) {
    if (is_used) found_.insert(feature);
  }

  void Look(const scenario::Start& start) {
    const scenario::Settings& now = start.settings;
    Add(Feature::kSettings, now.key_source || now.key_spelling || now.log || now.sync_interval);
    Add(Feature::kTuning, now.tuning.has_value());
    if (previous_ == nullptr) return;
    const bool was_encrypted = previous_->key_option.has_value();
    Add(Feature::kCipherChanges, was_encrypted && now.cipher != previous_->cipher);
    Add(Feature::kKeyChanges, now.previous_key && now.key_option != previous_->key_option);
    Add(Feature::kLateEncryption, !was_encrypted && now.key_option);
    Add(Feature::kUpgrades, previous_->server && !now.server);
  }
  void Look(const scenario::Stop&) {
    Add(is_of_one_node_ ? Feature::kNodeRestarts : Feature::kStops);
  }
  void Look(const scenario::Kill&) {
    Add(is_of_one_node_ ? Feature::kNodeRestarts : Feature::kKills);
  }
  void Look(const scenario::Publish& publish) {
    using Batch = scenario::Publish::Batch;
    for (const auto& [name, value] : publish.headers) {
      Add(Feature::kHeaders, !name.starts_with("Nats-") && !name.starts_with("KV-"));
      Add(Feature::kRefusals, name.starts_with("Nats-Expected-"));
    }
    size_t small_bytes = 0;
    for (const std::string& payload : publish.payloads) {
      Add(Feature::kLargePayloads, payload.size() >= kLargePayloadMin);
      if (payload.size() < kLargePayloadMin) small_bytes += payload.size();
    }
    Add(Feature::kFullBlocks, small_bytes > kFullBlockBytes);
    Add(Feature::kRollups, publish.headers.contains("Nats-Rollup"));
    Add(Feature::kMessageTtl, publish.headers.contains("Nats-TTL"));
    Add(Feature::kCounters, publish.headers.contains("Nats-Incr"));
    Add(Feature::kSchedules, publish.headers.contains("Nats-Schedule"));
    Add(Feature::kAtomicBatches, publish.batch == Batch::kCommit || publish.batch == Batch::kOpen);
    Add(Feature::kFastBatches, publish.batch == Batch::kFast);
  }
  void Look(const scenario::JetstreamStep& step) {
    std::visit([this](const auto& action) { Look(action); }, step);
  }
  void Look(const scenario::MakeStream& made) {
    Add(Feature::kBuckets, made.bucket);
    Add(Feature::kLimits,
        made.max_messages != 0 || (made.max_messages_per_subject != 0 && !made.bucket));
    Add(Feature::kRetention, made.retention != scenario::MakeStream::Retention::kLimits);
    Add(Feature::kExpiry, made.max_age_ms != 0);
    Add(Feature::kMemory, made.memory);
    Add(Feature::kCompression, made.compressed);
    Add(Feature::kMirrors, made.mirror.has_value());
    Add(Feature::kSources, !made.sources.empty());
    Add(Feature::kTransforms, made.transform || made.republish);
    Add(Feature::kAsyncPersist, made.async_persist);
    Add(Feature::kRareOptions, !made.options.empty());
    Add(Feature::kOldStores, made.duplicate_window_ms == kOldStoreWindowMs);
  }
  void Look(const scenario::UpdateStream&) { Add(Feature::kUpdates); }
  void Look(const scenario::RemoveStream&) { Add(Feature::kStreamRemovals); }
  void Look(const scenario::RemoveMessages& removed) {
    Add(removed.erase ? Feature::kErasure : Feature::kDeletes);
  }
  void Look(const scenario::Purge&) { Add(Feature::kPurges); }
  void Look(const scenario::RestoreStream&) { Add(Feature::kBackups); }
  void Look(const scenario::Fetch&) { Add(Feature::kConsumers); }
  void Look(const scenario::AckFetched& acked) {
    Add(Feature::kRedeliveries, acked.reply == scenario::AckFetched::Reply::kNak);
  }
  void Look(const scenario::PauseConsumer&) { Add(Feature::kPauses); }
  void Look(const scenario::PutObject&) { Add(Feature::kObjects); }
  void Look(const scenario::UseAccount&) { Add(Feature::kAccounts); }
  void Look(const scenario::MqttPublish&) { Add(Feature::kMqtt); }
  void Look(const scenario::StepDown&) { Add(Feature::kStepDowns); }
  void Look(const scenario::RemovePeer&) { Add(Feature::kTopology); }
  void Look(const scenario::MoveStream&) { Add(Feature::kTopology); }
  void Look(const scenario::LookUp&) { Add(Feature::kLookUps); }
  void Look(const scenario::ListStream&) { Add(Feature::kLookUps); }
  void Look(const scenario::ResetConsumer&) { Add(Feature::kResets); }
  void Look(const scenario::Wait& wait) { Add(Feature::kIdleTime, wait.ms > kAgeingMs); }
  template <typename Other>
  void Look(const Other&) {}

  const bool is_of_one_node_;
  const scenario::Settings* const previous_;
  Features found_;
};

}  // namespace

Release ReleaseIn(std::string_view version) {
  return std::max(nats::ServerReleaseIn(version).value_or(kOldestRelease), kOldestRelease);
}

Features AllFeatures() {
  Features all;
  for (size_t i = 0; i < kFeatureCount; ++i) all.insert(static_cast<Feature>(i));
  return all;
}

const char* NameOf(Feature feature) { return kFeatureRows[static_cast<size_t>(feature)].name; }

std::optional<Feature> FeatureNamed(std::string_view name) {
  for (const Feature feature : AllFeatures()) {
    if (name == NameOf(feature)) return feature;
  }
  return std::nullopt;
}

Release IntroducedIn(Feature feature) {
  return {2, kFeatureRows[static_cast<size_t>(feature)].series, 0};
}

Features WithPrerequisites(Features features) {
  for (const Feature feature :
       {Feature::kRetention, Feature::kRedeliveries, Feature::kPauses, Feature::kResets}) {
    if (features.contains(feature)) features.insert(Feature::kConsumers);
  }
  if (features.contains(Feature::kIdleTime)) features.insert(Feature::kSettings);
  return features;
}

Features FeaturesOf(const scenario::Step& step, const scenario::Settings* previous) {
  return FeatureFinder(step, previous).found();
}

}  // namespace atrest::generate
