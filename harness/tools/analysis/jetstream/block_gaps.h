// Describes what the blocks of a stream lack. A server that meets damage truncates or empties the
// block, and then writes an index and a Raft snapshot without those messages. Neither of these
// therefore proves a removal in a gap that reaches the end of a block.
// Threads: values and pure functions.
#pragma once

#include <cstdint>
#include <optional>
#include <vector>

#include "harness/stores/jetstream/sequences.h"
#include "harness/stores/jetstream/stream_files.h"
#include "harness/stores/jetstream/stream_scan.h"

namespace atrest::analysis::jetstream {

// Sequences before, between or after the blocks.
struct BlockGap {
  enum class Shape {
    kCut,          // Damage leaves this, and so do some removals.
    kLooksPurged,  // A purge is the more likely cause.
    kPurged,       // It lies within a run of recorded removals.
  };
  stores::jetstream::SequenceRange range = {};
  Shape shape = Shape::kCut;
};

// REMOVED are the sequences whose removal the files record. The result is ordered.
std::vector<BlockGap> BlockGapsOf(const stores::jetstream::StreamScan& scan,
                                  const stores::jetstream::Sequences& removed);

// Bytes after the last intact message that cannot be read, and that no current index describes.
struct UnreadEnd {
  uint64_t first = 0;  // The sequence at which they begin; 0 if that is unknown.
  uint64_t bytes = 0;
  uint64_t last_block = 0;
  bool is_torn = false;  // The file ends within a record, so it may have been longer.
};

std::optional<UnreadEnd> UnreadEndOf(const stores::jetstream::StreamFolder& folder,
                                     const stores::jetstream::StreamFiles& files,
                                     const stores::jetstream::StreamScan& scan);

}  // namespace atrest::analysis::jetstream
