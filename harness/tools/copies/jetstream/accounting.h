// Applies the rule of conservation (analysis/jetstream/conservation.h) to the copies of a stream,
// and checks it afterwards: each intact record is written, is set aside, is left out by the user's
// selection, or has a proof of its removal.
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
// Memory: about 100 bytes for each record whose sequence has several versions.
// Errors: kCorrupt if a record is unaccounted for, kIo if a copy has changed since it was examined.
// Ownership: all is borrowed. Threads: one caller.
#pragma once

#include <cstdint>
#include <functional>
#include <vector>

#include "harness/stores/jetstream/doubts.h"
#include "harness/tools/common/record_account.h"
#include "harness/tools/copies/jetstream/merge.h"
#include "harness/tools/copies/jetstream/stream_output.h"

namespace atrest::rescue {

// Which further messages move to StreamContents::set_aside.
struct DoubtPolicy {
  bool sets_older_aside = false;     // Those that only an older copy has.
  bool sets_returned_aside = false;  // Those that their own store doubts, unless IsWeak holds.
};

struct SettledDoubts {
  stores::jetstream::Doubts kept = {};
  stores::jetstream::Doubts set_aside = {};
  uint64_t stale = 0;  // The number of messages that only outdated copies still had.
};

// Afterwards, the stream consists of all messages that any of MERGED.copies holds.
SettledDoubts Conserve(MergedStream& merged, DoubtPolicy policy);

struct StreamAccount {
  RecordAccount records = {};
  // The records that lose to another message with the same sequence, or are out of order. They are
  // among `records.set_aside`.
  uint64_t other_versions = 0;
  stores::jetstream::Sequences contested = {};  // Their sequences.
};

// COPIES are those that WRITTEN was made from, in that order. UNUSED are the other copies of the
// stream. The records are read again only where they may differ.
Result<StreamAccount> AccountFor(const std::vector<const StreamCopy*>& copies,
                                 const std::vector<const StreamCopy*>& unused,
                                 const WrittenStream& written);

using SetAsideVisitor = std::function<Status(
    const StreamCopy& copy, const stores::FoundMessage& message, stores::jetstream::Doubt doubt)>;

// Shows VISIT each record of COPIES that is set aside. DIFFERING is that of the WrittenStream.
Status ForEachSetAside(const std::vector<const StreamCopy*>& copies,
                       const stores::jetstream::Sequences& differing, const SetAsideVisitor& visit);

}  // namespace atrest::rescue
