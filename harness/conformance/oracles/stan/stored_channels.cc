#include "harness/conformance/oracles/stan/stored_channels.h"

#include <algorithm>
#include <string_view>
#include <vector>

#include "harness/stores/content_digest.h"
#include "harness/stores/stan/frames.h"
#include "harness/stores/stan/store_files.h"

namespace atrest::judge {
namespace {

// A server trusts an index that is well formed and not empty, and rebuilds any other
// (standalone.md 1.7).
void AddStoredSlice(uint64_t number, ByteView data, ByteView index_bytes, StoredChannel& channel) {
  const stores::Checksum checksum(stores::Checksum::kIeee);
  stores::MemorySource source(index_bytes);
  stores::IndexFile index;
  stores::ReadIndex(source, checksum, index);
  const bool is_trusted =
      !index.entries.empty() && std::ranges::all_of(index.strays, [](const stores::Stray& stray) {
        return stray.kind == stores::Stray::Kind::kPadding;
      });
  std::vector<uint64_t> offsets;
  for (const stores::IndexEntry& entry : index.entries) {
    offsets.push_back(entry.offset);
    if (entry.offset < data.size()) channel.listed.insert(entry.sequence);
  }
  std::ranges::sort(offsets);
  stores::DataFile file;
  stores::ReadRecords(data, checksum, offsets, file);
  uint64_t last = 0;
  for (const stores::StoredRecord& record : file.records) {
    if (!record.whole || (is_trusted && !std::ranges::binary_search(offsets, record.offset)))
      continue;
    const ByteView bytes = data.subspan(record.offset, stores::kFrameHeaderBytes + record.size);
    channel.records[record.sequence] += disktruth::ContentDigest(bytes) + number + record.offset;
    channel.listed.insert(record.sequence);
    last = record.sequence;
  }
  channel.last = std::max(channel.last, last);
}

}  // namespace

StoredChannels ChannelsIn(const std::map<std::string, std::string>& files) {
  StoredChannels channels;
  for (const auto& [path, contents] : files) {
    const size_t slash = path.rfind('/');
    if (slash == std::string::npos) continue;
    const std::string channel = path.substr(0, slash);
    const std::string name = path.substr(slash + 1);
    if (name == stores::kSubscriptionsFile)
      channels[channel].subscriptions = disktruth::ContentDigest(AsBytes(contents));
    const auto slice = stores::SliceFileOf(name);
    if (!slice || slice->is_index) continue;
    const auto index = files.find(stores::SliceName(channel, slice->number, stores::kIndexSuffix));
    AddStoredSlice(slice->number, AsBytes(contents),
                   index == files.end() ? ByteView() : AsBytes(index->second), channels[channel]);
  }
  return channels;
}

StoredChannels ChannelsIn(env::FileSystem& files, const std::string& directory) {
  constexpr uint64_t kSliceBytesMax = uint64_t{1} << 30;
  const std::string prefix = directory + "/";
  const auto folders = files.List(directory);
  if (!folders.ok()) return {};
  std::map<std::string, std::string> contents;
  for (const env::DirectoryEntry& folder : folders.value()) {
    const auto entries = files.List(prefix + folder.name);
    if (!entries.ok()) continue;
    for (const env::DirectoryEntry& entry : entries.value()) {
      if (entry.name != stores::kSubscriptionsFile && !stores::SliceFileOf(entry.name)) continue;
      const std::string path = folder.name + "/" + entry.name;
      const auto bytes = env::ReadWhole(files, prefix + path, kSliceBytesMax);
      if (bytes.ok()) contents.emplace(path, AsText(bytes.value()));
    }
  }
  return ChannelsIn(contents);
}

std::set<uint64_t> ChangedSequences(const StoredChannel& before, const StoredChannel& after) {
  std::set<uint64_t> changed;
  for (const auto& [sequence, digest] : before.records) {
    const auto found = after.records.find(sequence);
    if (found == after.records.end() || found->second != digest) changed.insert(sequence);
  }
  for (const auto& [sequence, digest] : after.records) {
    if (!before.records.contains(sequence)) changed.insert(sequence);
  }
  return changed;
}

}  // namespace atrest::judge
