// Reads the log of a Raft group as a server does at its start: the newest intact snapshot, and then
// the entries that follow it.
// Errors: none. Damage and missing keys are part of the state.
// Memory: the group's snapshots and one entry. Threads: none shared.
#pragma once

#include <cstdint>
#include <memory>
#include <optional>
#include <set>
#include <string>

#include "harness/stores/jetstream/block.h"
#include "harness/stores/jetstream/block_file.h"
#include "harness/stores/jetstream/raft_group.h"
#include "harness/stores/jetstream/stream_files.h"

namespace atrest::stores::jetstream {

// The types of the parts of an AppendEntry. The others change the membership or the leader.
inline constexpr uint8_t kNormalEntry = 0;
inline constexpr uint8_t kOldSnapshotEntry = 1;
inline constexpr uint8_t kPeerStateEntry = 2;
inline constexpr uint8_t kSnapshotEntry = 6;
inline constexpr uint8_t kLastKnownEntryType = 6;

// The directory of one Raft group. The tree is borrowed.
struct RaftFolder {
  Tree* tree = nullptr;
  StreamFolder folder = {};
  StreamFiles files = {};
};

struct RaftEntry {
  uint64_t index = 0;
  int64_t timestamp_ns = 0;
  ByteView payload = {};
  AppendEntry parts = {};
  bool follows_gap = false;  // An earlier entry is missing, so a server would discard this one.
  const NamedKey* opened_by = nullptr;
};

struct RaftLogState {
  std::string snapshot = {};  // The newest intact one, as a path within the group, or empty.
  uint64_t last_index = 0;    // Of the last entry before any gap, or else of the snapshot.
  uint64_t last_term = 0;
  // The files prove that entries up to this index were committed. A node learns of a commit from
  // later entries, so the last entry usually lies beyond it.
  uint64_t commit = 0;
  bool is_intact = true;     // A server finds the same entries if the log is copied unchanged.
  bool is_locked = false;    // A log file seems intact, but none of the keys decrypts it.
  std::string loss = {};     // Why entries that this node had stored may be missing, or empty.
  std::string unknown = {};  // The first place whose format is unknown, or empty.

  // Whether Raft would prefer this log to OTHER in an election.
  bool IsAheadOf(const RaftLogState& other) const {
    return last_term != other.last_term ? last_term > other.last_term
                                        : last_index > other.last_index;
  }
};

class RaftLog {
 public:
  // GROUP is borrowed.
  explicit RaftLog(const RaftFolder& group);

  const std::optional<Snapshot>& snapshot() const { return snapshot_; }
  // Moves to the next intact entry. Returns false at the end.
  bool Next();
  // Valid until the next call of Next.
  const RaftEntry& entry() const { return entry_; }
  // Record that the caller cannot decode the snapshot, or the current entry.
  void NoteUnknownSnapshot();
  void NoteUnknownEntry();
  // Complete once Next has returned false.
  const RaftLogState& state() const { return state_; }

 private:
  void ReadSnapshots();
  bool OpenNextBlock();
  bool Accept(const FoundMessage& record);
  void ExpectIndex(uint64_t index, const std::string& file);
  void NoteDamage(const std::string& what);
  void Finish();

  const RaftFolder& group_;
  std::optional<Snapshot> snapshot_;
  std::set<uint64_t>::const_iterator next_block_;
  uint64_t block_ = 0;
  std::string path_;  // Of the current block.
  std::unique_ptr<BlockFile> file_;
  std::unique_ptr<BlockWalk> walk_;
  RaftEntry entry_;
  RaftLogState state_;
  uint64_t expected_index_ = 0;  // Some file shows that the log once reached this index.
  std::string expected_by_;
  uint64_t damaged_snapshot_index_ = 0;
  std::string damaged_snapshot_;
  std::string damage_at_end_;  // The first damage that no usable entry follows.
};

// The index in the path "snapshots/snap.TERM.INDEX"; nullopt for any other path.
std::optional<uint64_t> SnapshotIndexOf(const std::string& path);

}  // namespace atrest::stores::jetstream
