#include "harness/stores/raftlog/node_durables.h"

#include <utility>

#include "reference/base/assign.h"

namespace atrest::inspect {
namespace {

constexpr uint64_t kLogSizeMax = uint64_t{1} << 34;
constexpr int kLogReadsMax = 20;

std::vector<stores::SnapshotFiles> SnapshotsIn(env::FileSystem& files, const std::string& folder) {
  std::vector<stores::SnapshotFiles> snapshots;
  const auto listed = files.List(folder);
  if (!listed.ok()) return snapshots;
  for (const env::DirectoryEntry& entry : listed.value()) {
    if (!entry.is_directory || entry.name.ends_with(".tmp")) continue;
    const std::string path = folder + "/" + entry.name;
    auto meta = env::ReadWhole(files, path + "/meta.json", kLogSizeMax);
    auto state = env::ReadWhole(files, path + "/state.bin", kLogSizeMax);
    if (meta.ok() && state.ok())
      snapshots.push_back({entry.name, std::move(meta).value(), std::move(state).value()});
  }
  return snapshots;
}

}  // namespace

// A running node changes pages while they are read: it is read again until all fit together.
Result<DurablesByChannel> ReadNodeDurables(env::FileSystem& files, const std::string& directory,
                                           const std::vector<stores::Secret>& keys) {
  std::vector<stores::Opener> openers;
  openers.reserve(keys.size());
  for (const stores::Secret& key : keys)
    openers.emplace_back(stores::Derive(stores::Derivation::kPlain, AsText(key.view()), ""));
  stores::NodeSubscriptions found;
  for (int reads = 0; reads < kLogReadsMax; ++reads) {
    const auto snapshots = SnapshotsIn(files, directory + "/snapshots");
    ATREST_ASSIGN(const Bytes log, env::ReadWhole(files, directory + "/raft.log", kLogSizeMax));
    found = stores::ReadNodeSubscriptions(log, snapshots, openers);
    if (found.damage.empty()) break;
  }
  if (!found.damage.empty()) return Status(Code::kCorrupt, found.damage.front());
  if (found.locked == 0) return std::move(found.durables);
  return Status(Code::kInvalid, "the given keys cannot decrypt " + std::to_string(found.locked) +
                                    " entries of raft.log, which holds the durable subscriptions");
}

}  // namespace atrest::inspect
