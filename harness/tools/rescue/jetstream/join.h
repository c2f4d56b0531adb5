// Prepares the copies of each stream for a new store: it fills in what the cluster metadata knows,
// sets aside copies of another stream of the same name, and, for a single server, applies the Raft
// logs that the new store will not have.
// Ownership: the copies are borrowed and changed. Threads: none shared.
#pragma once

#include <string>
#include <vector>

#include "harness/tools/common/jetstream/stream_copy.h"
#include "harness/tools/rescue/report.h"

namespace atrest::rescue {

struct JoinedStream {
  std::vector<const StreamCopy*> copies = {};  // At least one, with the preferred one first.
  Rescued remarks = {};                        // What the report of the stream must add.
};

// COPIES are all that have one account and name, in the order in which they were given.
JoinedStream JoinCopies(std::vector<StreamCopy*> copies, bool is_single_server);

// Adds REMARKS to OUTCOME.
void AddRemarks(const Rescued& remarks, Rescued& outcome);

// Adds to REPORT what the newest of METADATA lists and the store for a single
// server lacks, and what that store has although the cluster had deleted it.
void CompareWithMetadata(const std::vector<stores::jetstream::MetaGroup>& metadata, Report& report);

}  // namespace atrest::rescue
