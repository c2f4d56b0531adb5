// Applies the rule of conservation (analysis/jetstream/conservation.h) and the user's choice to the
// copies of a stream. accounting.h checks the result.
// What copies say about each other has the same effect in every command. Where a store's own files
// suggest that a message which its server would serve was removed, only rescue acts on that:
//  - It is set aside with exit code 0 if an index, a tombstone or a rollup proves its removal, or
//    if only a flipped bit brings it back.
//  - It is set aside with exit code 1 if an existing limit or a bucket's history left no room for
//    it, if it is over a limit and the record of deletions is lost, or if the consumers of a queue
//    have acknowledged it.
//  - It is kept with exit code 1 if the limit may be newer, it overflowed a queue under an existing
//    limit, or the consumers may have skipped it or given up on it.
// A limit counts as existing if meta.inf was last modified before the message was stored. An
// update, a key change and `cp -r` all give that file a later time. A work queue or an interest
// stream then raises no doubt, because acknowledgements make room there all the time.
// Errors: none. Doubts are among the remarks. Ownership: all is borrowed. Threads: one caller.
#pragma once

#include "harness/stores/jetstream/doubts.h"
#include "harness/tools/common/older_account.h"
#include "harness/tools/copies/jetstream/merge.h"

namespace atrest::rescue {

// What a command makes of the merged stream.
enum class Destination {
  kStream,
  kLines,        // No server has to load them, so no setting matters.
  kAllVersions,  // Lines that may also share a sequence.
};

struct DoubtPolicy {
  // These two say which further messages move to StreamContents::set_aside.
  bool sets_older_aside = false;     // Those that only an older copy has.
  bool sets_returned_aside = false;  // Those that their own store doubts, unless IsWeak holds.
  Destination destination = Destination::kStream;
  UndeleteWish wish = {};  // For a named stream.
};

struct SettledDoubts {
  stores::jetstream::Doubts kept = {};
  stores::jetstream::Doubts set_aside = {};
  OlderAccount older = {};  // Without the name of the stream.
};

// Afterwards, the stream consists of all messages that any of MERGED.copies holds.
SettledDoubts Conserve(MergedStream& merged, const DoubtPolicy& policy);

}  // namespace atrest::rescue
