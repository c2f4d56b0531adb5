// Checks the result of a merge (settlement.h): each intact record is written, is set aside, is left
// out by the user's selection, or has a record of its removal.
// Memory: about 100 bytes for each record whose sequence has several versions.
// Errors: kCorrupt if a record is unaccounted for, kIo if a copy has changed since it was examined.
// Ownership: all is borrowed. Threads: one caller.
#pragma once

#include <cstdint>
#include <functional>
#include <vector>

#include "harness/stores/jetstream/doubts.h"
#include "harness/tools/common/record_account.h"
#include "harness/tools/copies/jetstream/stream_output.h"

namespace atrest::rescue {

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
