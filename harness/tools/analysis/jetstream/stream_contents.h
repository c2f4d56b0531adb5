// What a new store must take over from one stream, condensed from the scan on which the analysis
// of the stream is based.
// Memory: a few bits for each message. Threads: values and pure functions.
#pragma once

#include <cstdint>
#include <map>
#include <memory>
#include <optional>
#include <vector>

#include "harness/stores/jetstream/recovery.h"
#include "harness/stores/proof.h"
#include "harness/tools/analysis/jetstream/block_gaps.h"
#include "harness/tools/analysis/releases.h"

namespace atrest::analysis::jetstream {

// Removed messages by the proof of their removal. Of several proofs, the first in Proof counts.
class Proofs {
 public:
  using Sequences = stores::jetstream::Sequences;

  void Add(stores::Proof proof, const Sequences& messages);
  std::optional<stores::Proof> Of(uint64_t sequence) const;
  Sequences By(stores::Proof proof) const;
  Sequences All() const;
  Proofs About(const Sequences& messages) const;
  Proofs Without(const Sequences& messages) const;

  auto begin() const { return messages_.begin(); }
  auto end() const { return messages_.end(); }

 private:
  std::map<stores::Proof, Sequences> messages_;
};

struct StreamContents {
  using Sequences = stores::jetstream::Sequences;
  using Range = stores::jetstream::SequenceRange;

  // The intact messages that a server would serve or would lose only at its start.
  Sequences held = {};
  stores::jetstream::Doubts doubts = {};  // About some of those.
  // Those among them that a server removes at its start by the stream's own rules.
  Sequences expiring = {};
  Sequences removed = {};  // The other sequences that have a record of any kind.
  // Those among `removed` that only the positions of this copy's consumers remove.
  Sequences acknowledged = {};
  Sequences erased = {};     // A client has had their plaintext records overwritten.
  Sequences oversized = {};  // No server can load their records.
  Sequences missing = {};    // An index lists them, and no block has them.
  // The sequences that damaged or locked blocks may have held. An unknown start is 0.
  std::vector<Range> unreadable = {};
  std::vector<Range> unexplained = {};  // Gaps that a purge or a lost block can have left.
  std::vector<BlockGap> gaps = {};
  std::optional<UnreadEnd> unread_end = {};
  int64_t now_ns = 0;  // The time by which messages have expired.
  Sequences indexed = {};
  uint64_t indexed_up_to = 0;  // Up to here, a message that is not in `indexed` was removed.
  stores::jetstream::Place last = {};
  std::vector<stores::Unread> damage = {};  // Of blocks.

  // These are for the account of the records (accounting.h).
  Sequences recorded = {};  // All intact messages.
  // The further records that follow a higher or equal sequence: their sequences, and their number.
  Sequences repeated = {};
  uint64_t repeats = 0;
  // A message that leaves `held` must enter one of these three.
  Proofs proofs = {};  // It may also have messages of which this copy has no record.
  Sequences unselected = {};
  stores::jetstream::Doubts set_aside = {};

  bool ends_with_empty_block = false;
  // Set if `held` includes the messages that only the Raft log has.
  std::shared_ptr<const stores::jetstream::LogTail> tail = {};
  // These are set only where removals may be undone. `recorded` then includes the removed messages
  // that no block has any longer.
  std::shared_ptr<const stores::jetstream::LogHistory> history = {};
  Sequences only_in_history = {};

  bool has_compressed_blocks = false;
  bool has_index = false;          // One that can be read, current or not.
  bool has_block_indexes = false;  // Those of nats-server 2.9.
  // Whether the blocks are intact and match their index, so that a copy of these files is enough.
  bool is_settled = false;

  // Whether this copy takes the message for removed rather than for lost. That proves nothing.
  bool CountsAsRemoved(uint64_t sequence) const;
  // Whether a Raft log was applied, and lacks nothing.
  bool HasWholeLog() const;
  // Counts MESSAGES as removed from now on, and returns those that were held.
  Sequences Release(const Sequences& messages);
  // Undoes the removal of MESSAGES, whose records must be intact.
  void HoldAgain(const Sequences& messages);
  // Releases MESSAGES without saving them.
  void Discard(stores::Proof proof, const Sequences& messages);
};

// Whether the position of a consumer is damaged, so that it proves no acknowledgement. LAST is the
// last sequence of the stream.
bool HasImpossibleConsumer(const stores::jetstream::StreamFiles& files, uint64_t last);

// RELEASES are those that will open the new store, if the user has named them.
StreamContents ExamineContents(const stores::jetstream::StreamFolder& folder,
                               const stores::jetstream::StreamFiles& files,
                               const stores::jetstream::StreamScan& scan,
                               const std::optional<Releases>& releases);

// Returns STORED, the contents of the blocks, with all entries of the stream's Raft log applied.
// REQUIRES: SCAN has a log.
StreamContents WithLogApplied(StreamContents stored, const stores::jetstream::StreamFiles& files,
                              const stores::jetstream::StreamScan& scan);

}  // namespace atrest::analysis::jetstream
