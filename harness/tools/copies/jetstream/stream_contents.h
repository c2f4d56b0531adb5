// What a new store must take over from one stream, condensed from the scan on which the analysis
// of the stream is based.
// Memory: a few bits for each message. Threads: values and pure functions.
#pragma once

#include <cstdint>
#include <memory>
#include <optional>
#include <vector>

#include "harness/stores/jetstream/recovery.h"
#include "harness/tools/analysis/releases.h"

namespace atrest::rescue {

struct StreamContents {
  using Sequences = stores::jetstream::Sequences;
  using Range = stores::jetstream::SequenceRange;

  // Sequences without a record, which a server may have cut off (cut_messages.h).
  struct OpenGap {
    Range range = {};
    bool looks_purged = false;  // A purge is the more likely cause.
  };

  // The intact messages that a server would serve or would lose only at its start.
  Sequences held = {};
  stores::jetstream::Doubts doubts = {};  // About some of those.
  // Those among them that a server removes at its start by the stream's own rules.
  Sequences expiring = {};
  Sequences removed = {};  // The other sequences that have a record of any kind.
  // Those among `removed` that only the positions of this copy's consumers remove.
  Sequences acknowledged = {};
  Sequences missing = {};  // An index or another replica lists them, and no block has them.
  // The sequences that damaged or locked blocks may have held. An unknown start is 0.
  std::vector<Range> unreadable = {};
  std::vector<Range> unexplained = {};  // Gaps that a purge or a lost block can have left.
  std::vector<OpenGap> open_gaps = {};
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
  Sequences gone = {};  // The store itself has removed them.
  Sequences unselected = {};
  stores::jetstream::Doubts set_aside = {};

  bool ends_with_empty_block = false;
  // Set if `held` includes the messages that only the Raft log has.
  std::shared_ptr<const stores::jetstream::LogTail> tail = {};

  bool has_compressed_blocks = false;
  bool has_index = false;          // One that can be read, current or not.
  bool has_block_indexes = false;  // Those of nats-server 2.9.
  // Whether the blocks are intact and match their index, so that a copy of these files is enough.
  bool is_settled = false;

  // Whether the files show that the stream had this message and removed it.
  bool WasRemoved(uint64_t sequence) const;
  // The same, but a mere gap in the blocks does not count.
  bool RecordsRemovalOf(uint64_t sequence) const;
  // Counts MESSAGES as removed from now on, and returns those that were held.
  Sequences Release(const Sequences& messages);
  // Releases MESSAGES as gone.
  void Discard(const Sequences& messages);
};

// RELEASES are those that will open the new store, if the user has named them.
StreamContents ContentsOf(const stores::jetstream::StreamFolder& folder,
                          const stores::jetstream::StreamFiles& files,
                          const stores::jetstream::StreamScan& scan,
                          const std::optional<analysis::Releases>& releases);

// Returns STORED, the contents of the blocks, with all entries of the stream's Raft log applied.
// REQUIRES: SCAN has a log.
StreamContents WithLogApplied(StreamContents stored, const stores::jetstream::StreamFiles& files,
                              const stores::jetstream::StreamScan& scan);

}  // namespace atrest::rescue
