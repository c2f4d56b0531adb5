// The one table of the releases of nats-server at which its treatment of a store changes. The store
// tools predict from it; the conformance harness has its own, so that it stays independent.
// Threads: constants and pure functions.
#pragma once

#include <algorithm>
#include <array>
#include <cstdlib>

#include "harness/nats/newest_series.h"
#include "harness/nats/release.h"

namespace atrest::release {

// As the minor or patch number of the end of a range, this stands for every later number.
inline constexpr int kAnyNumber = 9999;

using nats::Release;

// The releases from `first` to `last`, both included. The default value holds all releases.
struct Releases {
  Release first = {};
  Release last = {kAnyNumber, kAnyNumber, kAnyNumber};

  bool empty() const { return last < first; }
  bool Contains(const Release& release) const { return first <= release && release <= last; }
  bool Contains(const Releases& other) const { return first <= other.first && other.last <= last; }
  bool Overlaps(const Releases& other) const { return !Intersection(other).empty(); }
  Releases Intersection(const Releases& other) const {
    return {std::max(first, other.first), std::min(last, other.last)};
  }
  friend bool operator==(const Releases&, const Releases&) = default;
};

constexpr Releases Series(int minor) { return {{2, minor, 0}, {2, minor, kAnyNumber}}; }

// The releases at which the recovery of a stream changes (recovery.h), and those at which only
// something else does. Between two of them, all releases treat every store alike.
inline constexpr auto kRecoveryChanges = std::to_array<Release>({{2, 9, 7},
                                                                 {2, 9, 16},
                                                                 {2, 9, 18},
                                                                 {2, 10, 0},
                                                                 {2, 10, 14},
                                                                 {2, 10, 28},
                                                                 {2, 11, 0},
                                                                 {2, 11, 2},
                                                                 {2, 11, 4},
                                                                 {2, 11, 8},
                                                                 {2, 11, 12},
                                                                 {2, 12, 0},
                                                                 {2, 12, 3},
                                                                 {2, 12, 9},
                                                                 {2, 12, 10},
                                                                 {2, 14, 0},
                                                                 {2, 14, 1},
                                                                 {2, 14, 2}});
inline constexpr auto kOtherChanges = std::to_array<Release>({{2, 9, 0},
                                                              {2, 9, 9},
                                                              {2, 9, 15},
                                                              {2, 10, 16},
                                                              {2, 10, 21},
                                                              {2, 10, 23},
                                                              {2, 11, 6},
                                                              {2, 11, 7},
                                                              {2, 11, 9},
                                                              {2, 11, 11},
                                                              {2, 12, 2},
                                                              {2, 12, 4},
                                                              {2, 12, 5},
                                                              {2, 12, 8},
                                                              {2, 15, 0}});

// These do not compile for a release that the lists above lack.
consteval Release RecoverySince(int minor, int patch) {
  if (!std::ranges::contains(kRecoveryChanges, Release{2, minor, patch})) std::abort();
  return {2, minor, patch};
}
consteval Release Since(int minor, int patch) {
  if (!std::ranges::contains(kOtherChanges, Release{2, minor, patch}))
    return RecoverySince(minor, patch);
  return {2, minor, patch};
}

// The first release with each behaviour of the recovery. A suffix names the series of a backport.
inline constexpr Release kPurgesUpToAckFloor = RecoverySince(9, 7);  // Of an interest stream.
inline constexpr Release kChecksEachInterest = RecoverySince(9, 16);
inline constexpr Release kPurgesUpToSequence = RecoverySince(9, 18);  // In a replayed Raft log.
// Also tombstones, first_seq and compression.
inline constexpr Release kHasStreamIndex = RecoverySince(10, 0);
inline constexpr Release kChecksQueuesInCluster = RecoverySince(10, 14);
inline constexpr Release kKeepsFirstSequence10 = RecoverySince(10, 28);
inline constexpr Release kMessageTtl = RecoverySince(11, 0);
// It also leaves max_age to delete markers.
inline constexpr Release kKeepsFirstSequence11 = RecoverySince(11, 2);
inline constexpr Release kKeepsIndexedEnd =
    RecoverySince(11, 4);  // Even if the blocks end earlier.
inline constexpr Release kChecksAllBlocks = RecoverySince(11, 8);
inline constexpr Release kSingleAcks11 = RecoverySince(11, 12);
inline constexpr Release kIndexVersion3 = RecoverySince(12, 0);
inline constexpr Release kSingleAcks12 = RecoverySince(12, 3);
inline constexpr Release kKeepsDeadLetters12 = RecoverySince(12, 9);
inline constexpr Release kBoundsInitialPurge12 = RecoverySince(12, 10);
inline constexpr Release kIndexVersion4 = RecoverySince(14, 0);
inline constexpr Release kKeepsDeadLetters14 = RecoverySince(14, 1);
inline constexpr Release kBoundsInitialPurge14 = RecoverySince(14, 2);

// The first release with each other behaviour.
inline constexpr Release kHasConsumerLimits = Since(10, 0);
inline constexpr Release kWorkQueueDeliversAll = Since(10, 0);
// A source without a position resumes by time only if the stream has lost its first message.
inline constexpr Release kRestartsSources = Since(10, 16);
inline constexpr Release kRebuildsStaleIndex = Since(10, 21);  // Instead of adding the last block.
inline constexpr Release kDefersCreations = Since(10, 23);  // Until the metadata log is replayed.
inline constexpr Release kIgnoresTemporaryBlocks = Since(10, 28);
inline constexpr Release kMisplacesTombstoneBlocks = Since(10, 28);
// It can therefore write to an empty encrypted block.
inline constexpr Release kLoadsKeyBeforeWriting = Since(11, 6);
inline constexpr Release kConvertsCompressed = Since(11, 7);
inline constexpr Release kChecksApiLevel = Since(11, 9);  // It also rejects unknown settings.
inline constexpr Release kDefersSnapshot11 = Since(11, 11);
inline constexpr Release kKeepsStreamKey11 = Since(11, 12);
inline constexpr Release kSeries12 = Since(12, 0);
inline constexpr Release kWritesBlocksLate = Since(12, 0);
inline constexpr Release kDefersSnapshot12 = Since(12, 2);
inline constexpr Release kKeepsUpdatedStreams = Since(12, 3);
inline constexpr Release kKeepsStreamKey12 = Since(12, 4);
inline constexpr Release kLoadsStreamsOverLimit = Since(12, 5);
inline constexpr Release kPlacesTombstoneBlocks = Since(12, 5);
inline constexpr Release kLoadsConsumersOverLimit = Since(12, 8);
// It deletes a stream of which it cannot recover a block, and resets consumers that are ahead.
inline constexpr Release kStrictRecovery = Since(14, 0);
inline constexpr Release kSeries15 = Since(15, 0);
// With `sync_interval: always`, it cuts a replica back to its snapshot, and replays the Raft log.
inline constexpr Release kRebuildsFromLog = Since(15, 0);
inline constexpr Release kStartsGroupsOverLimit = Since(15, 0);    // Regardless of max_ha_assets.
inline constexpr Release kRefusesLoneKey = {2, 9, 22};             // At the end of a configuration.
inline constexpr Release kReadsUnitAndDigitAsText = Since(15, 0);  // Such as the key 3e7f0a.
// It does not return to an older configuration of a stream while it replays the metadata log.
inline constexpr Release kKeepsRaisedLimits = Since(15, 0);
inline constexpr Release kWritesMessageArchives = Since(15, 0);
// It keeps their positions in sources.db, and recognises an origin by its creation time.
inline constexpr Release kTracksSources = Since(15, 0);

// The releases from FIRST up to the one before END. There is no series 2.13.
constexpr Releases UpTo(const Release& first, const Release& end) {
  if (end.patch > 0) return {first, {end.major, end.minor, end.patch - 1}};
  return {first, {end.major, end.minor - (end == kStrictRecovery ? 2 : 1), kAnyNumber}};
}

inline constexpr Releases kNewestKnown = Series(nats::kNewestSeries.minor);
inline constexpr Releases kKnownReleases = {Since(9, 0), kNewestKnown.last};
inline constexpr Releases kNeverReleased = Series(13);
// These remove the directory of a consumer that they fail to load.
inline constexpr Releases kDeleteFailedConsumers = UpTo(Since(11, 0), Since(15, 0));
// These crash if the cluster metadata has a configuration to which a stream cannot return.
inline constexpr Releases kCrashOnLockedStream = UpTo(Since(9, 9), Since(9, 15));

// The first release of each API level, and the writers of each version of index.db from 1 on.
inline constexpr std::array kApiLevels = {Since(9, 0),  Since(11, 0), Since(12, 0),
                                          Since(12, 5), Since(14, 0), Since(15, 0)};
inline constexpr std::array kIndexWriters = {
    UpTo(kHasStreamIndex, kMessageTtl), UpTo(kMessageTtl, kIndexVersion3),
    UpTo(kIndexVersion3, kIndexVersion4), Releases{kIndexVersion4, kKnownReleases.last}};

}  // namespace atrest::release
