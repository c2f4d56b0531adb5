#include "harness/stores/keys/store_summary.h"

#include <algorithm>

#include "harness/stores/stan/layout.h"
#include "reference/base/assign.h"

namespace atrest::diagnosis {
namespace {

constexpr size_t kGapsMax = 20;

void CountMessages(const inspect::Channel& channel, const inspect::Tally& all,
                   ChannelSummary& summary) {
  summary.sealed = all.sealed;
  summary.opened = all.opened;
  summary.in_clear = all.in_clear;
  summary.first_ns = all.first_ns;
  summary.last_ns = all.last_ns;
  const auto is_indexed = [](const inspect::Slice& slice) {
    return slice.records == slice.index_records;
  };
  summary.is_uniform = all.sequences.size() == 1 && all.unindexed == 0 &&
                       (all.sealed == 0 || all.sealed == all.messages) &&
                       std::ranges::all_of(channel.slices, is_indexed);
  summary.has_one_key = std::ranges::count(all.opened_by, all.messages) > 0;
}

void CountSequences(const inspect::Channel& channel, inspect::NumberRuns runs,
                    ChannelSummary& summary) {
  const uint64_t read = inspect::CountOf(inspect::UnionOf(runs));
  for (const inspect::Slice& slice : channel.slices) {
    for (const uint64_t sequence : slice.lost) inspect::AppendRun(runs, {0, sequence, sequence});
  }
  runs = inspect::UnionOf(std::move(runs));
  summary.stored = inspect::CountOf(runs);
  summary.lost = summary.stored - read;
  if (runs.empty()) return;
  summary.first = runs.front().first;
  summary.last = runs.back().last;
  for (size_t i = 1; i < runs.size() && summary.gaps.size() < kGapsMax; ++i)
    summary.gaps.push_back({runs[i - 1].last + 1, runs[i].first - 1});
}

void CheckSlices(const inspect::Channel& channel, ChannelSummary& summary) {
  for (size_t i = 0; i < channel.slices.size(); ++i) {
    const inspect::Slice& slice = channel.slices[i];
    const inspect::Tally& tally = channel.tallies[i];
    const std::string name = stores::SliceName(channel.name, slice.number, stores::kIndexSuffix);
    if (!slice.index_size) {
      summary.missing_indexes.push_back(name);
    } else if (tally.unindexed > 0 || !slice.lost.empty()) {
      summary.short_indexes.push_back(name);
    }
    if (tally.messages > 0 || slice.data_size <= stores::kFirstOffset) continue;
    summary.unread_slices.push_back(
        stores::SliceName(channel.name, slice.number, stores::kDataSuffix));
    if (slice.index_size) summary.unread_slices.push_back(name);
  }
}

// An index without its data file is among the files that belong to nothing.
std::vector<std::string> MissingData(const std::vector<std::string>& other_files) {
  const std::string slice = std::string("/") + stores::kSlicePrefix;
  const std::string suffix = stores::kIndexSuffix;
  std::vector<std::string> missing;
  for (const std::string& file : other_files) {
    if (file.find(slice) == std::string::npos || !file.ends_with(suffix)) continue;
    missing.push_back(file.substr(0, file.size() - suffix.size()) + stores::kDataSuffix);
  }
  return missing;
}

template <typename Member>
uint64_t Sum(const std::vector<ChannelSummary>& channels, Member member) {
  uint64_t sum = 0;
  for (const ChannelSummary& channel : channels) sum += channel.*member;
  return sum;
}

}  // namespace

uint64_t StoreSummary::stored() const { return Sum(channels, &ChannelSummary::stored); }
uint64_t StoreSummary::lost() const { return Sum(channels, &ChannelSummary::lost); }
uint64_t StoreSummary::sealed() const { return Sum(channels, &ChannelSummary::sealed); }
uint64_t StoreSummary::opened() const { return Sum(channels, &ChannelSummary::opened); }
uint64_t StoreSummary::in_clear() const { return Sum(channels, &ChannelSummary::in_clear); }

Result<StoreSummary> Summarise(env::FileSystem& files, const std::string& directory,
                               const std::vector<stores::Secret>& keys,
                               const inspect::InspectOptions& options, bool keep_messages) {
  StoreSummary summary;
  summary.opened_by.resize(keys.size());
  inspect::InspectOptions counting = options;
  counting.keep_messages = keep_messages;
  counting.on_channel = [&](inspect::Channel& channel) {
    ChannelSummary& added = summary.channels.emplace_back();
    added.name = channel.name;
    added.subscriptions = channel.subscriptions.size();
    inspect::Tally all(keys.size());
    for (const inspect::Tally& tally : channel.tallies) all.Add(tally);
    for (size_t i = 0; i < keys.size(); ++i) summary.opened_by[i] += all.opened_by[i];
    CountMessages(channel, all, added);
    CountSequences(channel, all.sequences, added);
    CheckSlices(channel, added);
  };
  ATREST_ASSIGN(summary.found, inspect::Inspect(files, directory, keys, counting));
  summary.missing_data = MissingData(summary.found.other_files);
  ATREST_ASSIGN(const auto layout, inspect::ReadLayout(files, directory));
  for (const auto& [name, channel] : layout.channels) {
    const bool is_empty = !channel.subscriptions && channel.slices.empty();
    if (is_empty) summary.empty_channels.push_back(name);
  }
  return summary;
}

}  // namespace atrest::diagnosis
