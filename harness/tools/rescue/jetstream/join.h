// Puts the merge of a stream's copies (copies/jetstream/merge.h) into the report of a rescue, and
// compares that report with the metadata of the cluster.
// Threads: none shared.
#pragma once

#include <cstdint>
#include <vector>

#include "harness/tools/copies/jetstream/merge.h"
#include "harness/tools/rescue/report.h"

namespace atrest::rescue {

struct JoinedStream {
  std::vector<const StreamCopy*> copies = {};  // At least one, with the preferred one first.
  MergeRemarks remarks = {};
  uint64_t dropped = 0;  // The messages that the selection has left out.
};

void AddRemarks(const JoinedStream& joined, Rescued& outcome);

// Adds to REPORT what the newest metadata of NODES lists and the store for a single server lacks.
void CompareWithMetadata(const NodeMetadata& nodes, Report& report);

}  // namespace atrest::rescue
