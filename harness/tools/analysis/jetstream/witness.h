// What one copy of a stream can say about messages that it does not hold. conservation.h decides
// how much that counts.
// Memory: the subjects of the messages in question. Ownership: all is borrowed. Threads: one.
#pragma once

#include <cstdint>
#include <functional>
#include <map>
#include <string>
#include <vector>

#include "harness/stores/jetstream/meta_group.h"
#include "harness/stores/jetstream/sequences.h"
#include "harness/stores/jetstream/stream_files.h"
#include "harness/stores/jetstream/stream_log.h"
#include "harness/tools/analysis/jetstream/stream_contents.h"

namespace atrest::analysis::jetstream {

struct Witness {
  using Visitor = std::function<void(const stores::FoundMessage&)>;

  const StreamContents* contents = nullptr;
  const stores::jetstream::StreamFiles* files = nullptr;
  // Shows the held messages in ascending order.
  std::function<void(const Visitor&)> read = {};
  // These three are null unless the copy is on a cluster node that has them.
  const stores::jetstream::LogTail* log = nullptr;
  const stores::jetstream::MetaGroup* metadata = nullptr;
  const stores::jetstream::Assignment* assignment = nullptr;
  // Whether it has every consumer that decides what the stream keeps.
  bool has_all_consumers = true;
  bool is_misled = false;  // A consumer has a position that no delivery explains.
};

// Sorts the messages that a copy has passed and does not hold by what its files show of them.
struct Testimony {
  Proofs recorded = {};
  stores::jetstream::Sequences looks_purged = {};
  stores::jetstream::Sequences skipped = {};  // A block has records on both sides of these.
  stores::jetstream::Sequences cut = {};
  stores::jetstream::Sequences unreadable = {};  // The copy does not claim to have removed these.

  // Those that the copy counts as removed, without a record of that.
  stores::jetstream::Sequences Absent() const { return looks_purged.With(skipped).With(cut); }
};

// It reads no file.
Testimony TestimonyOn(const stores::jetstream::Sequences& messages, const StreamContents& contents);

// Returns those of MESSAGES, which HOLDER holds, that the Raft log, the consumers or the limits of
// WITNESS remove, whatever became of its blocks. It may read both copies.
Proofs ProofsByRules(const stores::jetstream::Sequences& messages, const Witness& holder,
                     const Witness& witness);

// A consumer passes a lost block as if it had acknowledged its messages. For each consumer of the
// queue WITNESS that has too few deliveries for its position, this returns the messages of HOLDER
// that it has passed in such gaps. It may read both copies.
std::map<std::string, stores::jetstream::Sequences> SkippedByConsumers(const Witness& holder,
                                                                       const Witness& witness);

// The size of the record of MESSAGE in a block.
uint64_t RecordBytesOf(const stores::FoundMessage& message);

}  // namespace atrest::analysis::jetstream
