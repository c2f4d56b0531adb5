// What the blocks of one stream hold, found in one pass over them, and what its indexes list but
// the blocks lack. None of this depends on a release; recovery.h tells what a release makes of it.
// Memory: one byte for each message, four more if the stream limits its bytes, eight more if it
// limits its messages per subject or allows rollups, and one block for each worker. A stream with
// limits or rollups also takes 16 bytes for each tombstone and erased record.
// Errors: what cannot be read is in StreamScan::damage.
// Threads: the blocks are shared among the store's workers. Several streams may be scanned at once
// if the store has a single worker.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "harness/stores/format.h"
#include "harness/stores/jetstream/block_form.h"
#include "harness/stores/jetstream/sequences.h"
#include "harness/stores/jetstream/stream_files.h"
#include "harness/stores/jetstream/stream_log.h"
#include "harness/stores/jetstream/stream_rules.h"

namespace atrest::stores::jetstream {

// Releases up to 2.10.27 store a larger record, but every release takes its size for damage.
inline constexpr uint64_t kLoadableRecordBytesMax = 32 << 20;

// What the rules of its stream say about one message at the time of the scan.
struct MessageMarks {
  bool is_too_old : 1 = false;  // By max_age.
  bool is_past_its_ttl : 1 = false;
  bool lives_forever : 1 = false;  // By "Nats-TTL: never".
  // These two are set only in an interest stream or a work queue.
  bool is_acknowledged : 1 = false;
  bool is_below_ack_floor : 1 = false;
  // By the header Nats-Rollup.
  bool rolls_up_subject : 1 = false;
  bool rolls_up_all : 1 = false;
  // By the time of meta.inf, the stream has had its present limits since before this message.
  bool is_newer_than_limits : 1 = false;

  // See Acknowledgements::IsDeadLetter.
  bool is_dead_letter() const { return is_below_ack_floor && !is_acknowledged; }
};

// A tombstone and its place among the messages of its block.
struct Deletion {
  uint64_t sequence = 0;
  uint64_t after = 0;  // The sequence of the message before it, or 0.
};

struct ErasedRecord {
  uint64_t sequence = 0;
  uint32_t size = 0;
};

// The first bad record of a block. A server that rebuilds its index cuts the block off there.
struct BlockDamage {
  uint64_t offset = 0;
  uint64_t sequence_before = 0;  // Of the last intact message before it, or 0.
  // The same for the first bytes that are no record at all, which also stop a server that has an
  // index. Empty if only checksums are wrong.
  std::optional<uint64_t> sequence_before_garbage = {};
  Sequences tombstones_behind = {};
};

struct BlockScan {
  uint64_t number = 0;
  uint64_t file_bytes = 0;
  bool is_locked = false;  // It is encrypted, and its key file is damaged, missing or not opened.
  bool is_compressed = false;
  uint64_t intact_records = 0;  // Of every kind.
  Bytes last_hash = {};         // The last 8 bytes of the decrypted file; zeros if it is shorter.
  std::optional<BlockDamage> damage = {};

  Sequences messages = {};              // The intact ones, whether or not they were removed later.
  Sequences before_subject_start = {};  // Those whose subject begins in a later block by index.db.
  Sequences oversized = {};             // Those above kLoadableRecordBytesMax.
  uint64_t digest = 0;  // On a cluster node, the sum of QuickDigest over the messages.
  Sequences erased = {};
  Sequences tombstones = {};
  Place last = {};     // The highest sequence of a message, erased or not.
  Place highest = {};  // The same, including tombstones.
  bool has_rollup = false;
  bool has_rollup_of_all = false;

  // These have an element for each of `messages`, or none if the stream's rules do not need them.
  std::vector<MessageMarks> marks = {};
  std::vector<uint32_t> sizes = {};
  std::vector<uint64_t> subject_hashes = {};
  // These are in the order of the file, and empty unless the stream's rules can evict a message.
  // The second always has the records that once had contents.
  std::vector<Deletion> deletions = {};
  std::vector<ErasedRecord> erased_records = {};

  // Its key file opens, but yields no record: the block was written under a key that was replaced.
  bool is_undecipherable = false;
  uint64_t duplicates = 0;    // Further copies of records, which are not in `messages`.
  uint64_t out_of_order = 0;  // Other messages that follow a higher or equal sequence.
  Sequences repeated = {};    // The sequences of both.

  // The records of an irregular form count as intact, although a server cannot read them.
  BlockForm form = BlockForm::kRegular;
  uint64_t last_regular = 0;  // The highest sequence before the first of those records.
};

// The messages that seem to have been evicted, although no tombstone or index shows it.
struct Evictions {
  Sequences likely = {};
  Sequences rolled_up = {};  // Those among `likely` that a later message proves to be removed.
  // Others, which a limit has evicted only if the stream had that limit at the time, or whose place
  // was freed in a queue.
  Sequences possible = {};
};

// Messages that an index lists in a block, and that are neither there nor known to be removed.
struct MissingMessages {
  enum class Cause { kNoFile, kEmptyFile, kShortFile, kDamage };
  uint64_t block = 0;
  Cause cause = Cause::kNoFile;
  Sequences sequences = {};  // Empty if the index of a missing block cannot be read.
};

// What the Raft log of a replicated stream adds to the blocks.
struct LogScan {
  LogTail tail = {};
  BlockScan block = {};  // The messages that only the log has.
  // The messages that the log removes, by the last sequence of the stream at that time. In a long
  // log, that sequence is rounded up to the end of a stage of `stage_width` sequences.
  std::map<uint64_t, Sequences> stages = {};
  uint64_t stage_width = 1;
  Sequences removed_if_committed = {};  // Those whose removal is not known to be committed.
  Sequences removed_by_snapshot = {};
  Sequences initially_purged = {};  // The messages in blocks that match LogTail::initial_purges.
};

struct StreamScan {
  StreamRules rules = {};
  int64_t now_ns = 0;
  std::vector<BlockScan> blocks = {};  // By number.
  // The first places in each block that are damaged or locked. `is_tail` marks bytes at the end of
  // the last block, which is what an interrupted write leaves.
  std::vector<Unread> damage = {};
  Sequences tombstones = {};  // Of all blocks.
  Sequences indexed = {};     // The messages that an intact index lists as present.
  Evictions evictions = {};
  Place last = {};  // The highest sequence in any block or intact index.
  // Whether the blocks were written to after index.db, as is usual after a kill.
  bool has_grown = false;
  std::vector<MissingMessages> missing = {};
  // Gaps before a block that nothing explains. A server that was killed can leave them after a
  // purge by subject, but so does the loss of a block that no current index lists. A gap above
  // `last` means that the last block is full, as if a later one had been begun.
  std::vector<SequenceRange> unexplained_gaps = {};
  // Blocks that begin later than index.db says, as after a purge that was interrupted.
  std::vector<uint64_t> rewritten_blocks = {};
  LogScan log = {};

  uint64_t OutOfOrderCount() const;
  // The sequences of the records that follow a higher or equal sequence.
  Sequences Repeated() const;
  // The messages that index.db lists, but hides from a search by subject.
  Sequences Misindexed() const;
};

// As the time of a scan, this lets no message expire, and excuses missing blocks that may have.
inline constexpr int64_t kTimeUnknown = 0;

class ClusterNodes;

// FILES is what ReadStreamFiles returned for FOLDER. NOW_NS decides what has expired. The Raft log
// of the stream is read only if NODES is set.
StreamScan ScanStream(const StoreToRead& store, const StreamFolder& folder,
                      const StreamFiles& files, int64_t now_ns,
                      const ClusterNodes* nodes = nullptr);

// A hash of the sequence, subject, headers and payload, which is valid only within one process.
uint64_t QuickDigest(const FoundMessage& message);

// Describes MISSING as damage of its block file.
Unread AsUnread(const StreamFolder& folder, const MissingMessages& missing);

}  // namespace atrest::stores::jetstream
