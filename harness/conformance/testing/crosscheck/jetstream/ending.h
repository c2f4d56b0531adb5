// Endings for a history. They leave states that matter to the store tools and that a random cut
// rarely reaches, because they last for seconds, need two files to be lost, or need several
// particular steps in a row.
// Threads: pure functions.
#pragma once

#include <string>
#include <vector>

#include "harness/conformance/cases/random/jetstream/features.h"
#include "harness/scenario/scenario.h"
#include "reference/base/random.h"

namespace atrest::crosscheck {

enum class Ending {
  kExpiry,
  kLostMessages,
  kLostBlock,
  kCopyAhead,        // A mirror or a source is ahead of an origin that was restored from a backup.
  kReturnedMessage,  // A message that a limit has removed returns after a kill. It needs 2.10.
  kOpenBatch,        // It needs 2.12.
  kStaleNode,        // A node is down while the others delete and remove. It needs a cluster.
  kEmptiedStreams,   // Streams without messages have consumers with and without a filter.
  // These four keep an older copy of the store, for a merge.
  kLaggingNode,      // A node is down while whole blocks are removed. It needs a cluster.
  kDamagedReplicas,  // One or two nodes have also cut off a block. It needs a cluster.
  kOlderCopy,        // A single server removes the same, and may have cut off a block.
  kAccidents,        // See accidents.h.
};
inline constexpr const char* kEndingNames[] = {
    "expiry",           "lost-messages",    "lost-block", "copy-ahead",
    "returned-message", "open-batch",       "stale-node", "emptied-streams",
    "lagging-node",     "damaged-replicas", "older-copy", "accidents"};

// The label of the stop after which the store is copied.
inline constexpr char kOlderCopyLabel[] = "older";
// The label of a later step that removes messages of kBusyStream, possibly by accident.
inline constexpr char kAccidentLabel[] = "accident";
// The same, if the files need not tell the removal from an erasure, which a merge undoes only on
// request.
inline constexpr char kPartialPurgeLabel[] = "partial";

// The stream that an ending fills. If a removed message of it returns, its files prove that.
inline constexpr char kEndingStream[] = "ENDING";
// The stream that loses messages after the older copy was made.
inline constexpr char kBusyStream[] = "ENDING_BUSY";

// Whether a cluster or a single server of `release` can run `ending`.
bool IsPossible(Ending ending, const generate::Release& release, bool is_cluster);
Ending ChooseEnding(const generate::Release& release, bool is_cluster, Random& random);

// Returns steps for running servers that fill new streams in `account`. They end with a stop or a
// kill, which damage may follow. A start among them has no settings yet.
std::vector<scenario::Step> StepsOf(Ending ending, const generate::Release& release,
                                    const std::string& account, bool is_cluster, Random& random);

}  // namespace atrest::crosscheck
