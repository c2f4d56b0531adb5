// The features of JetStream that a generated history (history.h) can use, the release of
// nats-server that introduced each, and the features that a given step uses.
// Threads: values and pure functions.
#pragma once

#include <cstddef>
#include <cstdint>
#include <optional>
#include <set>
#include <string_view>

#include "harness/nats/newest_series.h"
#include "harness/nats/release.h"
#include "harness/scenario/scenario.h"

namespace atrest::generate {

using nats::Release;
inline constexpr Release kOldestRelease = {2, 9, 0};
inline constexpr Release kNewestRelease = {nats::kNewestSeries.major, nats::kNewestSeries.minor,
                                           9999};

// Parses a text such as "nats-server: v2.14.5". A text without a version gives kOldestRelease.
Release ReleaseIn(std::string_view version);

enum class Feature {
  // What clients do.
  kHeaders,
  kLargePayloads,
  kFullBlocks,
  kAccounts,
  kBuckets,
  kObjects,
  kLimits,
  kRetention,
  kExpiry,
  kMemory,
  kCompression,
  kMirrors,
  kSources,
  kTransforms,
  kUpdates,
  kStreamRemovals,
  kDeletes,
  kErasure,
  kPurges,
  kRollups,
  kBackups,
  kMessageTtl,
  kAtomicBatches,
  kFastBatches,
  kCounters,
  kSchedules,
  kAsyncPersist,
  kConsumers,
  kRedeliveries,
  kPauses,
  kMqtt,
  kLookUps,
  kRefusals,
  kResets,
  kRareOptions,
  kOldStores,
  // What operators do while the server runs.
  kSettings,
  kStepDowns,
  kNodeRestarts,
  kTopology,
  kIdleTime,
  kTuning,
  // What happens between two runs of the server.
  kStops,
  kKills,
  kCipherChanges,
  kKeyChanges,
  kLateEncryption,
  kUpgrades,
};
inline constexpr size_t kFeatureCount = static_cast<size_t>(Feature::kUpgrades) + 1;
inline constexpr size_t kFirstRestartFeature = static_cast<size_t>(Feature::kStops);

// A server that starts loads only the blocks within a stream's duplicate window. A stream with this
// window is old, in that sense, once the second time has passed.
inline constexpr int64_t kOldStoreWindowMs = 100;
inline constexpr int64_t kAgeingMs = 150;

using Features = std::set<Feature>;

Features AllFeatures();

// "large_payloads", as the option --features and the coverage table spell it.
const char* NameOf(Feature feature);
std::optional<Feature> FeatureNamed(std::string_view name);

Release IntroducedIn(Feature feature);

// Returns `features` and the features without which they cannot be used.
Features WithPrerequisites(Features features);

// The features that `step` uses. `previous` holds the settings of the last start before it, and is
// null if there was none.
Features FeaturesOf(const scenario::Step& step, const scenario::Settings* previous);

}  // namespace atrest::generate
