// The releases of nats-server at which its treatment of a store changes, and the releases that can
// have written a store. Threads: values and pure functions.
#pragma once

#include <vector>

#include "harness/stores/jetstream/recovery.h"
#include "harness/tools/analysis/jetstream/stored_settings.h"
#include "harness/tools/analysis/releases.h"

namespace atrest::analysis::jetstream {

inline constexpr Releases kKnownReleases = {{2, 9, 0}, {2, 15, kAnyNumber}};

// The first releases with each behaviour.
inline constexpr Release kHasStreamIndex = {2, 10, 0};  // Also tombstones and compression.
inline constexpr Release kIgnoresTemporaryBlocks = {2, 10, 28};
inline constexpr Release kKeepsIndexedEnd = {2, 11, 4};  // Even if the blocks end earlier.
inline constexpr Release kLoadsKeyBeforeWriting = {2, 11, 6};
inline constexpr Release kConvertsCompressed = {2, 11, 7};
inline constexpr Release kChecksApiLevel = {2, 11, 9};  // It also rejects unknown settings.
inline constexpr Release kLoadsStreamsOverLimit = {2, 12, 5};
inline constexpr Release kLoadsConsumersOverLimit = {2, 12, 8};
// It deletes a stream of which it cannot recover a block, and resets consumers that are ahead.
inline constexpr Release kStrictRecovery = {2, 14, 0};

// These remove the directory of a consumer that they fail to load.
inline constexpr Releases kDeleteFailedConsumers = {{2, 11, 0}, {2, 14, kAnyNumber}};

// These crash if the cluster metadata has a configuration to which a stream cannot return.
inline constexpr Releases kCrashOnLockedStream = {{2, 9, 9}, {2, 9, 14}};

// Whether RELEASE replaces the meta.key of a stream that has no intact index.db.
bool ReplacesStreamKey(const Release& release);
// Whether RELEASE drops a stream from the cluster metadata when it replays an update of the stream.
// IS_CREATED_IN_LOG tells that no snapshot has the stream yet.
bool ForgetsUpdatedStream(const Release& release, bool is_created_in_log);
// Why RELEASE keeps a stream or consumer with SETTINGS offline; empty if it does not.
std::string WhyOffline(const StoredSettings& settings, const Release& release);

// Splits RELEASES into ranges within which all releases treat every store alike.
std::vector<Releases> AlikeRanges(const Releases& releases);
stores::jetstream::ServerRelease AsServerRelease(const Release& release);

// What the files of a store reveal about the last server that wrote to it.
struct WriterEvidence {
  Release at_least = kKnownReleases.first;
  int index_version = 0;           // The highest.
  bool has_block_indexes = false;  // Which every release since 2.10 removes.
  bool was_downgraded = false;     // A stream has both kinds of index.
  // A later release may have run too briefly to replace an index.
  bool lacks_index = false;

  void Add(const stores::jetstream::StreamFolder& folder,
           const stores::jetstream::StreamFiles& files, const StoredSettings& settings);
  Releases PossibleWriters() const;
};

}  // namespace atrest::analysis::jetstream
