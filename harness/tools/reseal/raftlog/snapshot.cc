#include "harness/tools/reseal/raftlog/snapshot.h"

#include <algorithm>
#include <filesystem>

#include "harness/stores/raftlog/node_snapshot.h"
#include "harness/tools/reseal/stan/cleaning.h"
#include "reference/base/assign.h"
#include "reference/raftlog/snapshot_meta.h"

namespace atrest::reseal {
namespace {

Bytes SnapshotChecksum(ByteView state) {
  Bytes checksum(sizeof(uint64_t));
  StoreBe64(checksum.data(), stores::Crc64(state));
  return checksum;
}

// REQUIRES: stores::ReadSnapshotState accepts STATE.
Bytes CleanSnapshotState(ByteView state) {
  RecordCleaner cleaner;
  Bytes result(sizeof(uint32_t));
  const ByteView record =
      cleaner.Clean(state.subspan(result.size(), LoadLe32(state.data())), stores::kSnapshotSchema);
  StoreLe32(result.data(), static_cast<uint32_t>(record.size()));
  Append(result, record);
  return result;
}

}  // namespace

Status CopySnapshot(Work& work, const stores::TreeEntry& meta) {
  const stores::StoreToRead& store = work.request.store;
  const std::filesystem::path folder = std::filesystem::path(meta.path).parent_path();
  const auto state =
      std::ranges::find(store.files, (folder / "state.bin").string(), &stores::TreeEntry::path);
  if (state == store.files.end() || state->kind != stores::TreeEntry::Kind::kStored ||
      folder.parent_path().filename() != "snapshots")
    return {};
  if (folder.extension() == ".tmp") {
    work.known.insert({meta.path, state->path});
    work.summary.notes.push_back("The unfinished snapshot " + folder.string() + " was not copied.");
    return {};
  }
  ATREST_ASSIGN(const Bytes old_meta, store.tree.Read(meta, 0));
  ATREST_ASSIGN(const Bytes old_state, store.tree.Read(*state, 0));
  auto decoded = raftlog::DecodeSnapshotMeta(AsText(old_meta));
  if (!decoded.ok() || !stores::ReadSnapshotState(old_state)) return {};
  raftlog::SnapshotMeta& description = decoded.value();
  const Bytes new_state = CleanSnapshotState(old_state);
  // A damaged snapshot must not get a valid checksum.
  if (description.crc == SnapshotChecksum(old_state)) {
    description.crc = SnapshotChecksum(new_state);
    description.size = static_cast<int64_t>(new_state.size());
  }
  ATREST_TRY(PutCleaned(work, *state, old_state, new_state));
  return PutCleaned(work, meta, old_meta, ToBytes(raftlog::EncodeSnapshotMeta(description)));
}

}  // namespace atrest::reseal
