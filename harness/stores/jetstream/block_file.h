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
#include "harness/stores/jetstream/block.h"
#include "harness/stores/jetstream/block_form.h"
#include "harness/stores/jetstream/miswritten.h"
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

struct StreamFiles;
struct StreamFolder;

// It borrows TREE and the seed.
class BlockFile final : private RecordSource {
 public:
  // Reads only the forms that a server reads. SEED: null where the block is in clear.
  BlockFile(Tree& tree, const TreeEntry& entry, const Seed* seed);
  // Also tries the forms in which a server is known to write a block by mistake (miswritten.h).
  // IS_PLAINTEXT: it begins in plaintext, although IDENTITY may have a seed.
  BlockFile(Tree& tree, const TreeEntry& entry, BlockIdentity identity, bool is_plaintext);
  // The same for a block of a stream, with the seed of its key file. REQUIRES: it is not locked.
  BlockFile(Tree& tree, const StreamFolder& folder, const StreamFiles& files, uint64_t number);

  // The records; offsets are those of the decompressed block.
  RecordSource& records() { return *this; }
  // Reads a block of the usual size at once. Returns whether all records are in memory.
  bool ReadAhead();
  bool is_compressed() const { return is_compressed_; }
  // The last bytes of the decrypted file, which an index repeats; zeros if the file is shorter.
  Bytes LastHash();
  const Status& status() const {
    return stored_->status().ok() ? file_->status() : stored_->status();
  }
  // The first place that could not be decompressed: "" if there is none.
  const S2Stream& trouble() const { return s2_; }

  // These two can change during a walk, when it arrives at the first record concerned.
  BlockForm form() const { return form_; }
  // Whether an encrypted block ends with records in plaintext.
  bool has_plaintext_tail() const { return has_plaintext_tail_; }

 private:
  uint64_t size() const override;
  ByteView At(uint64_t offset, size_t size) override;
  bool DecodeAgainFrom(uint64_t offset) override;

  void Decompress();
  void TryOtherForms();
  void Salvage(PieceSource& file, size_t begin, std::optional<uint64_t> size);
  void AddAppendedRecords(size_t end_of_stream);
  void TryOverwrittenHeader();

  const Seed* const seed_;
  std::unique_ptr<PieceSource> file_;    // Decrypted.
  std::unique_ptr<PieceSource> stored_;  // As it is on disk.
  std::optional<BlockIdentity> identity_;
  S2Stream s2_;  // Its bytes are the records, if they are in memory.
  bool is_in_memory_ = false;
  bool is_compressed_ = false;
  bool has_plaintext_tail_ = false;
  BlockForm form_ = BlockForm::kRegular;
  int decodings_left_ = 8;
};

}  // namespace atrest::stores::jetstream
