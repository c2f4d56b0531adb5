#include "harness/tools/analysis/jetstream/known_releases.h"

#include <algorithm>
#include <set>

namespace atrest::analysis::jetstream {

int64_t ApiLevelOf(const Release& release) {
  return std::ranges::upper_bound(release::kApiLevels, release) - release::kApiLevels.begin() - 1;
}

bool ReplacesStreamKey(const Release& release) {
  return (release >= release::kHasStreamIndex && release < release::kKeepsStreamKey11) ||
         (release >= release::kSeries12 && release < release::kKeepsStreamKey12);
}

bool ForgetsUpdatedStream(const Release& release, bool is_created_in_log) {
  if (release < release::kDefersCreations || release >= release::kKeepsUpdatedStreams) return false;
  return is_created_in_log || release >= release::kDefersSnapshot12 ||
         (release >= release::kDefersSnapshot11 && release < release::kSeries12);
}

std::string WhyOffline(const StoredSettings& settings, const Release& release) {
  if (release < release::kChecksApiLevel) return "";
  if (settings.api_level > ApiLevelOf(release)) {
    const auto level = static_cast<size_t>(settings.api_level);
    return "needs API level " + std::to_string(level) + ", which " +
           (level < release::kApiLevels.size()
                ? "nats-server has since " +
                      ToText({release::kApiLevels.at(level), release::kApiLevels.at(level)})
                : "no release up to " + ToText(release::kNewestKnown) + " has");
  }
  // The members are known up to 2.14. A later one comes with its API level, which was checked.
  if (!settings.unknown_member.empty() && settings.api_level < ApiLevelOf(release::kSeries15)) {
    return "has the setting \"" + settings.unknown_member + "\", which no release knows";
  }
  if (release < settings.newest_member_since) {
    return "has the setting \"" + settings.newest_member + "\", which only later releases know";
  }
  return settings.has_template && release >= release::kStrictRecovery
             ? "belongs to a stream template, which 2.14 no longer supports"
             : "";
}

std::vector<Releases> AlikeRanges(const Releases& releases) {
  std::set<Release> starts(release::kRecoveryChanges.begin(), release::kRecoveryChanges.end());
  starts.insert(release::kOtherChanges.begin(), release::kOtherChanges.end());
  std::vector<Releases> ranges = {releases};
  for (const Release& start : starts) {
    if (start <= releases.first || releases.last < start) continue;
    ranges.back() = release::UpTo(ranges.back().first, start);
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
  // No server writes an index without blocks. The store tools add one to a stream of 2.9.
  const bool is_placeholder = files.is_index_intact && files.index->blocks.empty();
  const bool has_index = files.has_index_file && !is_placeholder;
  if (files.is_index_intact && has_index)
    index_version = std::max<int>(index_version, files.index->version);
  has_block_indexes |= !folder.indexed_blocks.empty() || is_placeholder;
  was_downgraded |= !folder.indexed_blocks.empty() && has_index;
  lacks_index |= !files.is_index_intact && !folder.is_raft;
  raise(has_index, release::kHasStreamIndex);
  raise(folder.Find("msgs/thw.db") != nullptr || settings.has_api_level, release::kApiLevels[1]);
  raise(folder.Find("msgs/sched.db") != nullptr, release::kSeries12);
  raise(folder.Find("sources.db") != nullptr || folder.Find("commit.idx") != nullptr,
        release::kSeries15);
  raise(true, settings.newest_member_since);
  if (files.meta.json.empty() && !files.consumers.empty()) {
    const StoredSettings consumer = ConsumerSettingsOf(files.consumers.front().meta.json);
    raise(consumer.has_api_level, release::kApiLevels[1]);
  }
  const auto level = std::clamp<int64_t>(settings.api_level, 0, release::kApiLevels.size() - 1);
  raise(true, release::kApiLevels.at(static_cast<size_t>(level)));
}

Releases WriterEvidence::PossibleWriters() const {
  Releases writers = {at_least, release::kKnownReleases.last};
  if (was_downgraded) return release::kKnownReleases;
  if (has_block_indexes && at_least < release::kHasStreamIndex) {
    return release::UpTo(at_least, release::kHasStreamIndex);
  }
  if (index_version < 1 || static_cast<size_t>(index_version) > release::kIndexWriters.size())
    return writers;
  const Releases& of_index = release::kIndexWriters.at(static_cast<size_t>(index_version) - 1);
  writers.first = std::max(writers.first, of_index.first);
  if (!lacks_index && writers.first <= of_index.last) writers.last = of_index.last;
  return writers;
}

}  // namespace atrest::analysis::jetstream
