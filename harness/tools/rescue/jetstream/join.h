// Puts the merge of a stream's copies (copies/jetstream/merge.h) into the report of a rescue, and
// compares that report with the metadata of the cluster.
// Threads: none shared.
#pragma once

#include <cstdint>
#include <vector>

#include "harness/tools/copies/jetstream/accounting.h"
#include "harness/tools/copies/jetstream/doubtful_messages.h"
#include "harness/tools/copies/jetstream/merge.h"
#include "harness/tools/copies/jetstream/settlement.h"
#include "harness/tools/copies/jetstream/stream_output.h"
#include "harness/tools/rescue/report.h"

namespace atrest::rescue {

struct JoinedStream {
  std::vector<const StreamCopy*> copies = {};  // At least one, with the preferred one first.
  MergeRemarks remarks = {};
  SettledDoubts doubts = {};
  std::vector<const StreamCopy*> unused = {};  // The copies of other streams of the same name.
  uint64_t dropped = 0;                        // The messages that the selection has left out.
};

void AddRemarks(const JoinedStream& joined, Rescued& outcome);
// Adds to OUTCOME what has become of each record, and fails if one is unaccounted for.
Status AddAccount(const JoinedStream& joined, const WrittenStream& written, Rescued& outcome);

// Adds to REPORT what the newest metadata of NODES lists and the store for a single server lacks.
void CompareWithMetadata(const NodeMetadata& nodes, Report& report);

}  // namespace atrest::rescue
