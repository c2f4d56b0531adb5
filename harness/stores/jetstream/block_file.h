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

inline constexpr size_t kLastHashBytes = 8;

bool IsCompressed(Tree& tree, const TreeEntry& entry, const Seed* seed);

// Whether the block holds plaintext records of STREAM, whatever key file lies beside it.
bool IsPlaintextBlock(Tree& tree, const TreeEntry& entry, const std::string& stream,
                      uint64_t number);

// Whether a file of any name begins like a plaintext block. Without the name of its stream no
// checksum can be verified, so this goes by the size and the time in the first record's header.
bool BeginsLikePlaintextBlock(Tree& tree, const TreeEntry& entry);

class BlockFile {
 public:
  // TREE is borrowed. SEED: null where the block is in clear.
  BlockFile(Tree& tree, const TreeEntry& entry, const Seed* seed);

  // The records; offsets are those of the decompressed block.
  Source& records();
  // Reads a block of the usual size at once. Returns whether all records are in memory.
  bool ReadAhead();
  bool is_compressed() const { return records_ != nullptr; }
  // The last bytes of the decrypted file, which an index repeats; zeros if the file is shorter.
  Bytes LastHash();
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
