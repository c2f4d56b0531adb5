#include "harness/tools/analysis/jetstream/known_releases.h"

#include <algorithm>
#include <array>
#include <set>

namespace atrest::analysis::jetstream {
namespace {

constexpr Release kKeepsStreamKey11 = {2, 11, 12};
constexpr Release kSeries12 = {2, 12, 0};
constexpr Release kKeepsStreamKey12 = {2, 12, 4};
constexpr Release kDefersCreations = {2, 10, 23};  // Until the whole metadata log is replayed.
constexpr Release kDefersSnapshot11 = {2, 11, 11};
constexpr Release kDefersSnapshot12 = {2, 12, 2};
constexpr Release kKeepsUpdatedStreams = {2, 12, 3};
constexpr Release kSeries15 = {2, 15, 0};

// The first release of each API level, and of each version of index.db from 1 on.
constexpr std::array<Release, 6> kApiLevels = {
    {{2, 9, 0}, {2, 11, 0}, {2, 12, 0}, {2, 12, 5}, {2, 14, 0}, {2, 15, 0}}};
constexpr std::array<Releases, 4> kIndexWriters = {{{{2, 10, 0}, {2, 10, kAnyNumber}},
                                                    {{2, 11, 0}, {2, 11, kAnyNumber}},
                                                    {{2, 12, 0}, {2, 12, kAnyNumber}},
                                                    {{2, 14, 0}, kKnownReleases.last}}};

int64_t ApiLevelOf(const Release& release) {
  return std::ranges::upper_bound(kApiLevels, release) - kApiLevels.begin() - 1;
}

// There is no series 2.13.
Release ReleaseBefore(const Release& release) {
  if (release.patch > 0) return {release.major, release.minor, release.patch - 1};
  return {release.major, release.minor - (release == kStrictRecovery ? 2 : 1), kAnyNumber};
}

}  // namespace

bool ReplacesStreamKey(const Release& release) {
  return (release >= kHasStreamIndex && release < kKeepsStreamKey11) ||
         (release >= kSeries12 && release < kKeepsStreamKey12);
}

bool ForgetsUpdatedStream(const Release& release, bool is_created_in_log) {
  if (release < kDefersCreations || release >= kKeepsUpdatedStreams) return false;
  return is_created_in_log || release >= kDefersSnapshot12 ||
         (release >= kDefersSnapshot11 && release < kSeries12);
}

std::string WhyOffline(const StoredSettings& settings, const Release& release) {
  if (release < kChecksApiLevel) return "";
  if (settings.api_level > ApiLevelOf(release)) {
    const auto level = static_cast<size_t>(settings.api_level);
    return "needs API level " + std::to_string(level) + ", which " +
           (level < kApiLevels.size()
                ? "nats-server has since " + ToText({kApiLevels.at(level), kApiLevels.at(level)})
                : "no release up to 2.15 has");
  }
  // The members are known up to 2.14. A later one comes with its API level, which was checked.
  if (!settings.unknown_member.empty() && settings.api_level < ApiLevelOf(kSeries15)) {
    return "has the setting \"" + settings.unknown_member + "\", which no release knows";
  }
  if (release < settings.newest_member_since) {
    return "has the setting \"" + settings.newest_member + "\", which only later releases know";
  }
  return settings.has_template && release >= kStrictRecovery
             ? "belongs to a stream template, which 2.14 no longer supports"
             : "";
}

stores::jetstream::ServerRelease AsServerRelease(const Release& release) {
  return {release.minor, release.patch};
}

std::vector<Releases> AlikeRanges(const Releases& releases) {
  std::set<Release> starts = {
      kHasStreamIndex,     kKeepsIndexedEnd,         kLoadsKeyBeforeWriting,
      kConvertsCompressed, kChecksApiLevel,          kKeepsStreamKey11,
      kKeepsStreamKey12,   kLoadsConsumersOverLimit, kIgnoresTemporaryBlocks};
  starts.insert({kDefersCreations, kDefersSnapshot11, kDefersSnapshot12, kKeepsUpdatedStreams});
  starts.insert({kCrashOnLockedStream.first, {2, 9, kCrashOnLockedStream.last.patch + 1}});
  starts.insert(kApiLevels.begin(), kApiLevels.end());
  for (const auto& [minor, patch] : stores::jetstream::ReleasesToTry(
           AsServerRelease(releases.first), AsServerRelease(releases.last))) {
    starts.insert({releases.first.major, minor, patch});
  }
  std::vector<Releases> ranges = {releases};
  for (const Release& start : starts) {
    if (start <= releases.first || releases.last < start) continue;
    ranges.back().last = ReleaseBefore(start);
    ranges.push_back({start, releases.last});
  }
  return ranges;
}

void WriterEvidence::Add(const stores::jetstream::StreamFolder& folder,
                         const stores::jetstream::StreamFiles& files,
                         const StoredSettings& settings) {
  const auto raise = [&](bool applies, const Release& release) {
    if (applies) at_least = std::max(at_least, release);
  };
  if (files.is_index_intact) index_version = std::max<int>(index_version, files.index->version);
  has_block_indexes |= !folder.indexed_blocks.empty();
  was_downgraded |= !folder.indexed_blocks.empty() && files.has_index_file;
  lacks_index |= !files.is_index_intact && !folder.is_raft;
  raise(files.has_index_file, kHasStreamIndex);
  raise(folder.Find("msgs/thw.db") != nullptr || settings.has_api_level, kApiLevels[1]);
  raise(folder.Find("msgs/sched.db") != nullptr, kSeries12);
  raise(folder.Find("sources.db") != nullptr || folder.Find("commit.idx") != nullptr, kSeries15);
  raise(true, settings.newest_member_since);
  if (files.meta.json.empty() && !files.consumers.empty()) {
    const StoredSettings consumer = ConsumerSettingsOf(files.consumers.front().meta.json);
    raise(consumer.has_api_level, kApiLevels[1]);
  }
  const auto level = std::clamp<int64_t>(settings.api_level, 0, kApiLevels.size() - 1);
  raise(true, kApiLevels.at(static_cast<size_t>(level)));
}

Releases WriterEvidence::PossibleWriters() const {
  Releases writers = {at_least, kKnownReleases.last};
  if (was_downgraded) return kKnownReleases;
  if (has_block_indexes && at_least < kHasStreamIndex) {
    return {at_least, ReleaseBefore(kHasStreamIndex)};
  }
  if (index_version < 1 || static_cast<size_t>(index_version) > kIndexWriters.size())
    return writers;
  const Releases& of_index = kIndexWriters.at(static_cast<size_t>(index_version) - 1);
  writers.first = std::max(writers.first, of_index.first);
  if (!lacks_index && writers.first <= of_index.last) writers.last = of_index.last;
  return writers;
}

}  // namespace atrest::analysis::jetstream
