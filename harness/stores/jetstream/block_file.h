// One file of messages, N.blk, as BlockWalk takes it: decrypted where it has a key, and
// decompressed where it is compressed. What is not compressed is read a piece at a time.
// Errors: status() of the file; what is wrong with compressed data is trouble().
// Threads: none shared.
#pragma once

#include <cstdint>
#include <memory>
#include <optional>
#include <string>

#include "harness/stores/file_tree.h"
#include "harness/stores/jetstream/s2.h"
#include "harness/stores/jetstream/sealed_file.h"
#include "harness/stores/source.h"

namespace atrest::stores::jetstream {

bool IsCompressed(Tree& tree, const TreeEntry& entry, const Seed* seed);

class BlockFile {
 public:
  // TREE is borrowed. SEED: null where the block is in clear.
  BlockFile(Tree& tree, const TreeEntry& entry, const Seed* seed);

  // The records; offsets are those of the decompressed block.
  Source& records();
  // Reads a block of the usual size at once. False where that fails.
  bool ReadAhead();
  const Status& status() const { return file_->status(); }
  // The first place that could not be decompressed: "" if there is none.
  const S2Stream& trouble() const { return s2_; }

 private:
  void Decompress();

  std::unique_ptr<PieceSource> file_;
  std::unique_ptr<MemorySource> records_;
  S2Stream s2_;
};

}  // namespace atrest::stores::jetstream
