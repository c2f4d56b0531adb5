// Evidence for whether newer messages have emptied a block of a stream that limits its messages per
// subject, such as a key-value bucket. A server writes no record of such removals.
// Ownership: the scan is borrowed. Threads: values.
#pragma once

#include <cstdint>
#include <map>
#include <vector>

#include "harness/stores/jetstream/stream_scan.h"

namespace atrest::stores::jetstream {

class Overwrites {
 public:
  // The most messages at each end of a block that are examined.
  static constexpr size_t kEdgeMax = 8;

  // INDEX is null if the stream has no intact one.
  Overwrites(const StreamIndex* index, const StreamScan& scan);

  // Counts the subjects that the index places in BLOCKS, and that have fewer messages than it says.
  // An overwrite never lowers that number.
  uint64_t ShrunkenSubjects(const SequenceRange& blocks) const;
  // Whether the first or the last COUNT messages of BLOCK were all overwritten or deleted.
  bool BeginsRemoved(const BlockScan& block, size_t count) const;
  bool EndsRemoved(const BlockScan& block, size_t count) const;

 private:
  // How many messages at each end of a block were removed, without one between them that was not.
  struct Edges {
    size_t front = 0;
    size_t back = 0;
  };
  using Counts = std::map<uint64_t, uint64_t>;  // Of messages, by the hash of their subject.

  // Adds the messages of BLOCK to NEWER, which has those of the later blocks.
  Edges EdgesOf(const BlockScan& block, Counts& newer) const;
  void FindShrunkenSubjects(const StreamIndex& index, const Counts& held);

  const StreamScan& scan_;
  const uint64_t kept_;  // How many messages of a subject are sure to outlive an overwrite.
  std::map<uint64_t, Edges> edges_;      // By block.
  std::vector<SequenceRange> shrunken_;  // The first and last block of each such subject.
};

}  // namespace atrest::stores::jetstream
