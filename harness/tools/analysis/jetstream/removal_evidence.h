// What one copy of a stream shows about messages that it does not hold. conservation.h decides
// how much that counts.
// Memory: the subjects of the messages in question. Ownership: all is borrowed. Threads: one.
#pragma once

#include <cstdint>
#include <functional>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "harness/stores/jetstream/meta_group.h"
#include "harness/stores/jetstream/sequences.h"
#include "harness/stores/jetstream/stream_files.h"
#include "harness/stores/jetstream/stream_log.h"
#include "harness/tools/analysis/jetstream/stream_contents.h"

namespace atrest::analysis::jetstream {

struct CopyView {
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

  // Only a merge sets the rest. Without the first, the copies are the replicas of one cluster.
  bool is_among_older_copies = false;
  bool is_backup = false;
  // Shows every intact record, including those of removed messages.
  std::function<void(const Visitor&)> read_records = {};
  // If it is not 0, the stream may have been created again at this time.
  int64_t recreated_ns = 0;
  uint64_t forks_after = UINT64_MAX;  // Later sequences may mean other messages in other copies.
  // A consumer may have passed these without a delivery.
  stores::jetstream::Sequences undelivered = {};
  // An interest stream may have removed these only because their consumer was lost or changed.
  stores::jetstream::Sequences abandoned = {};
};

// Sorts the messages that a copy has passed and does not hold by what its files show of them.
struct RemovalEvidence {
  Proofs recorded = {};
  stores::jetstream::Sequences looks_purged = {};
  stores::jetstream::Sequences skipped = {};  // A block has records on both sides of these.
  stores::jetstream::Sequences cut = {};
  stores::jetstream::Sequences unreadable = {};  // The copy does not claim to have removed these.

  // Those that the copy counts as removed, without a record of that.
  stores::jetstream::Sequences Absent() const { return looks_purged.With(skipped).With(cut); }
};

// It reads no file.
RemovalEvidence EvidenceIn(const stores::jetstream::Sequences& messages,
                           const StreamContents& contents);

// Returns those of MESSAGES, which HOLDER holds, that the Raft log, the consumers or the limits of
// OTHER remove, whatever became of its blocks. Among older copies, only the settings that both
// have count, and a purge in the log is told from a deletion. It may read both copies.
Proofs ProofsByRules(const stores::jetstream::Sequences& messages, const CopyView& holder,
                     const CopyView& other);

// Returns those of MESSAGES, for which ProofsByRules has no proof, that the settings of OTHER
// would remove if HOLDER had them too. It may read both copies.
stores::jetstream::Sequences RemovedByChangedSettings(const stores::jetstream::Sequences& messages,
                                                      const CopyView& holder,
                                                      const CopyView& other);

// A consumer passes lost or purged messages as if it had acknowledged them. For each consumer of
// the queue OTHER whose deliveries do not match its position, this returns the messages of HOLDER
// in a gap of its blocks that it may have passed so. It may read both copies.
std::map<std::string, stores::jetstream::Sequences> SkippedByConsumers(const CopyView& holder,
                                                                       const CopyView& other);

// Returns the messages that CONSUMER, one of HOLDER, has yet to acknowledge. It reads HOLDER.
stores::jetstream::Sequences OwedTo(const stores::jetstream::ConsumerFiles& consumer,
                                    const CopyView& holder);

using BySubject = std::map<std::string, stores::jetstream::Sequences>;
stores::jetstream::Sequences MatchingAny(const std::vector<std::string>& filters,
                                         const BySubject& messages);

// Returns how many messages a consumer can at most have delivered for the first time since BEFORE.
uint64_t FirstDeliveries(const stores::jetstream::ConsumerState& before,
                         const stores::jetstream::ConsumerState& now);

// If MESSAGE describes an object that exists, returns the subject of its chunks.
std::optional<std::string> ChunksOfObject(const stores::FoundMessage& message);
// Whether a client or the server has written MESSAGE to show that its key is gone.
bool IsDeleteMarker(const stores::FoundMessage& message);

// The size of the record of MESSAGE in a block.
uint64_t RecordBytesOf(const stores::FoundMessage& message);

}  // namespace atrest::analysis::jetstream
