#include "harness/drivers/server/raft_progress.h"

#include <algorithm>
#include <charconv>
#include <string_view>

#include "harness/stores/raftlog/bolt_file.h"

namespace atrest::driver {
namespace {

constexpr uint64_t kLogMax = 1u << 30;
constexpr std::string_view kUnfinished = ".tmp";

uint64_t IndexOf(ByteView key) {
  uint64_t index = 0;
  for (const auto byte : key) index = index << 8 | static_cast<uint8_t>(byte);
  return index;
}

// Of a snapshot's directory, TERM-INDEX-TIME; 0 for one that is still written.
uint64_t IndexOf(std::string_view name) {
  const size_t begin = name.find('-');
  if (begin == std::string_view::npos || name.ends_with(kUnfinished)) return 0;
  uint64_t index = 0;
  std::from_chars(name.data() + begin + 1, name.data() + name.size(), index);
  return index;
}

}  // namespace

RaftProgress ReadRaftProgress(env::FileSystem& files, const std::string& directory) {
  RaftProgress progress;
  if (const auto snapshots = files.List(directory + "/snapshots"); snapshots.ok()) {
    for (const env::DirectoryEntry& entry : snapshots.value())
      progress.snapshot = std::max(progress.snapshot, IndexOf(std::string_view(entry.name)));
  }
  progress.last = progress.snapshot;
  const auto bytes = env::ReadWhole(files, directory + "/raft.log", kLogMax);
  if (!bytes.ok()) return progress;
  stores::BoltFile bolt;
  stores::ReadBoltFile(bytes.value(), bolt);
  const auto logs = bolt.buckets.find("logs");
  if (logs == bolt.buckets.end() || logs->second.empty()) return progress;
  progress.first = IndexOf(logs->second.front().key);
  progress.last = std::max(progress.last, IndexOf(logs->second.back().key));
  return progress;
}

}  // namespace atrest::driver
