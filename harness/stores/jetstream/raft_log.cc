#include "harness/stores/jetstream/raft_log.h"

#include <algorithm>
#include <charconv>
#include <utility>

namespace atrest::stores::jetstream {
namespace {

// A follower of 2.9 that catches up by a snapshot begins its log anew, but keeps a snapshot file
// with an older index. Returns the index that the new log follows, or 0 for any other log.
uint64_t IndexBeforeRestartedLog(const StreamFiles& files) {
  const auto first = files.block_indexes.find(1);
  if (first == files.block_indexes.end() || files.has_index_file) return 0;
  return std::max<uint64_t>(first->second.first.sequence, 1) - 1;
}

}  // namespace

RaftLog::RaftLog(const RaftFolder& group)
    : group_(group), next_block_(group.folder.blocks.begin()) {
  ReadSnapshots();
  if (snapshot_ && damaged_snapshot_index_ == 0) {
    state_.last_index = std::max(state_.last_index, IndexBeforeRestartedLog(group.files));
    state_.commit = std::max(state_.commit, state_.last_index);
  }
  entry_.index = state_.last_index;
  const StreamFolder& folder = group.folder;
  if (group.files.index)
    ExpectIndex(group.files.index->last.sequence, folder.PathOf("msgs/index.db"));
  for (const auto& [number, index] : group.files.block_indexes)
    ExpectIndex(index.last.sequence, folder.PathOf("msgs/" + std::to_string(number) + ".idx"));
}

void RaftLog::ReadSnapshots() {
  RaftGroup raft = ReadRaftGroup(*group_.tree, group_.folder);
  for (Snapshot& snapshot : raft.snapshots) {
    if (!snapshot.is_right || !SnapshotIndexOf("snapshots/" + snapshot.name)) continue;
    if (!snapshot_ || snapshot.index > snapshot_->index) snapshot_ = std::move(snapshot);
  }
  if (snapshot_) {
    state_.snapshot = "snapshots/" + snapshot_->name;
    state_.last_index = state_.commit = snapshot_->index;
    state_.last_term = snapshot_->term;
  }
  for (const auto& [path, entry] : group_.folder.files) {
    const uint64_t index = SnapshotIndexOf(path).value_or(0);
    if (index <= std::max(state_.last_index, damaged_snapshot_index_)) continue;
    damaged_snapshot_index_ = index;
    damaged_snapshot_ = entry.path;
  }
  if (!raft.commit) return;
  ExpectIndex(*raft.commit, group_.folder.PathOf("commit.idx"));
  state_.commit = std::max(state_.commit, *raft.commit);
}

bool RaftLog::OpenNextBlock() {
  while (next_block_ != group_.folder.blocks.end()) {
    block_ = *next_block_++;
    const TreeEntry& entry = *group_.folder.Find("msgs/" + std::to_string(block_) + ".blk");
    path_ = entry.path;
    const auto key = group_.files.block_keys.find(block_);
    const Seed* seed = nullptr;
    if (key != group_.files.block_keys.end()) {
      const KeyFile& key_file = key->second;
      if (!key_file.opened) {
        state_.is_locked = state_.is_locked || key_file.cipher.has_value();
        NoteDamage(path_ + " is encrypted, and " +
                   (key_file.cipher ? "none of the given keys decrypts it"
                                    : "its key file is damaged or missing"));
        continue;
      }
      seed = &key_file.opened->seed;
    }
    file_ = std::make_unique<BlockFile>(*group_.tree, entry, seed);
    walk_ = std::make_unique<BlockWalk>(file_->records(), group_.folder.stream, block_);
    return true;
  }
  return false;
}

bool RaftLog::Next() {
  std::optional<FoundMessage> record;
  std::optional<Unread> unread;
  while (walk_ || OpenNextBlock()) {
    const bool has_more = walk_->Next(record, unread);
    if (!file_->status().ok()) {
      NoteDamage(path_ + " cannot be read: " + file_->status().message());
      walk_.reset();
    } else if (!has_more) {
      walk_.reset();
    } else if (record) {
      if (Accept(*record)) return true;
    } else if (unread) {
      NoteDamage(path_ + ": " + unread->why);
    }
  }
  Finish();
  return false;
}

// Returns whether RECORD has become the current entry.
bool RaftLog::Accept(const FoundMessage& record) {
  if (!record.is_right) {
    NoteDamage(path_ + " has an entry with a wrong checksum");
    return false;
  }
  ExpectIndex(record.sequence, path_);
  if (record.kind != FoundKind::kMessage) return false;
  // In 2.9, a snapshot that a follower receives is named after the entry before the one it covers.
  const bool is_first_of_2_9 = snapshot_ && entry_.index == snapshot_->index && state_.is_intact &&
                               !group_.files.block_indexes.empty();
  if (is_first_of_2_9 && record.sequence == entry_.index + 2) ++state_.last_index;
  const bool follows_gap = record.sequence > state_.last_index + 1;
  // Indexes ascend within the log, so damage before this record cost no entry that is needed.
  if (!follows_gap && !entry_.follows_gap) damage_at_end_.clear();
  if (record.sequence <= entry_.index) return false;
  auto parts = ReadAppendEntry(record.payload);
  entry_ = {record.sequence, record.timestamp_ns, record.payload, {}, follows_gap};
  const KeyFile* key = group_.files.KeyOfBlock(block_);
  if (key != nullptr) entry_.opened_by = key->opened->by;
  if (parts) entry_.parts = std::move(*parts);
  const auto is_unknown = [](uint8_t type) { return type > kLastKnownEntryType; };
  if (!parts || std::ranges::any_of(entry_.parts.types, is_unknown)) NoteUnknownEntry();
  state_.commit = std::max(state_.commit, entry_.parts.commit);
  if (follows_gap) return true;
  // A server skips an entry that compaction has marked as deleted.
  if (group_.files.IsRemoved(block_, record.sequence)) state_.is_intact = false;
  state_.last_index = record.sequence;
  if (parts) state_.last_term = entry_.parts.term;
  return true;
}

void RaftLog::NoteUnknownSnapshot() {
  if (state_.unknown.empty()) state_.unknown = group_.folder.PathOf(state_.snapshot);
}

void RaftLog::NoteUnknownEntry() {
  if (state_.unknown.empty())
    state_.unknown = "entry " + std::to_string(entry_.index) + " in " + path_;
}

void RaftLog::ExpectIndex(uint64_t index, const std::string& file) {
  if (index <= expected_index_) return;
  expected_index_ = index;
  expected_by_ = file;
}

void RaftLog::NoteDamage(const std::string& what) {
  state_.is_intact = false;
  if (damage_at_end_.empty()) damage_at_end_ = what;
}

void RaftLog::Finish() {
  const StreamFolder& folder = group_.folder;
  // The key file of a compacted block may stay behind. A block that is missing between others
  // shows as a gap in the indexes, so only the last block needs a check of its own.
  const auto& keys = group_.files.block_keys;
  if (folder.blocks.empty() || (!keys.empty() && keys.rbegin()->first > *folder.blocks.rbegin()))
    NoteDamage("the last log file in " + folder.path + "msgs is missing");
  // Compaction leaves an index or a tombstone behind, so a log without either was emptied.
  if (expected_index_ == 0 && state_.last_index > 1)
    NoteDamage("the log files in " + folder.path + "msgs are empty");
  if (expected_index_ > state_.last_index) state_.is_intact = false;
  if (damaged_snapshot_index_ > state_.last_index) {
    state_.loss = damaged_snapshot_ + " is damaged";
  } else if (!damage_at_end_.empty()) {
    state_.loss = damage_at_end_;
  } else if (expected_index_ > state_.last_index) {
    state_.loss = expected_by_ + " refers to entry " + std::to_string(expected_index_) +
                  ", but neither a snapshot nor the log has entry " +
                  std::to_string(state_.last_index + 1);
  }
}

std::optional<uint64_t> SnapshotIndexOf(const std::string& path) {
  if (!path.starts_with("snapshots/snap.") || std::ranges::count(path, '.') != 2)
    return std::nullopt;
  uint64_t index = 0;
  const char* const end = path.data() + path.size();
  const auto parsed = std::from_chars(path.data() + path.rfind('.') + 1, end, index);
  return parsed.ec == std::errc() && parsed.ptr == end ? std::optional(index) : std::nullopt;
}

}  // namespace atrest::stores::jetstream
