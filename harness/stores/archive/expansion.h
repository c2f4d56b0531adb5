// Random access to the decompressed contents of a file. The first pass notes where each piece of
// 64 KiB or more begins, so that it can be decompressed again.
// Memory: all expansions of the process share one cache of 48 MiB.
// Errors: damage is data, and is listed in flaws(). A Status comes from the disk, or is kInvalid if
// the contents exceed the limit.
// Threads: one until Finish has returned; then any number.
#pragma once

#include <cstdint>
#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "harness/stores/file_tree.h"

namespace atrest::stores::archive {

// These hold for the whole process. Set them before the first archive is opened.
struct ArchiveSettings {
  // By default, an archive may expand to 200 times its size, or to 1 GiB if that is more.
  std::optional<uint64_t> expanded_max = {};
  // Told how many bytes of an archive the first pass has read, of how many.
  std::function<void(uint64_t, uint64_t)> on_progress = [](uint64_t, uint64_t) {};
};
ArchiveSettings& Settings();

// Fails if an archive of FILE_SIZE bytes may not expand to EXPANDED bytes.
Status CheckExpandedSize(uint64_t file_size, uint64_t expanded);

// A place where the compressed data is damaged.
struct Flaw {
  uint64_t at = 0;    // In the contents.
  uint64_t size = 0;  // Of the contents that may be wrong. Any amount may be missing after them.
  std::string why;    // A clause that names the place in the file.
  bool is_corrected = false;  // The contents are known to be right all the same.
  uint64_t unchecked = 0;     // Of a cut: how many bytes before it no checksum covers.
};

// Pieces of bytes that can be made again. The least recently used ones are forgotten.
class PieceCache {
 public:
  using Piece = std::shared_ptr<const Bytes>;

  PieceCache();
  // Returns null if the piece is not in the cache.
  Piece Find(uint64_t number) const;
  Piece Put(uint64_t number, Bytes bytes) const;

 private:
  const uint64_t id_;
};

class Expansion {
 public:
  virtual ~Expansion() = default;

  // Returns SIZE bytes from OFFSET on, or fewer at the end.
  virtual Result<Bytes> Read(uint64_t offset, uint64_t size) = 0;
  // Completes the first pass, and returns the size of the contents.
  virtual Result<uint64_t> Finish() = 0;

  // Those in what has been read so far, in order.
  const std::vector<Flaw>& flaws() const { return flaws_; }
  // Returns the first flaw that may have changed bytes from BEGIN up to END, or null.
  const Flaw* FlawIn(uint64_t begin, uint64_t end) const;

 protected:
  void AddFlaw(Flaw flaw) { flaws_.push_back(std::move(flaw)); }

 private:
  std::vector<Flaw> flaws_;
};

// The base of the decompressors. TREE is borrowed.
class PiecewiseExpansion : public Expansion {
 public:
  PiecewiseExpansion(Tree& tree, TreeEntry file) : tree_(tree), file_(std::move(file)) {}

  Result<Bytes> Read(uint64_t offset, uint64_t size) final;
  Result<uint64_t> Finish() final;

 protected:
  static constexpr uint64_t kPieceBytes = 1 << 20;

  // Returns the piece that begins at expanded(), or nothing at the end. Sets CONSUMED to the number
  // of bytes of the file that have been used.
  virtual Result<Bytes> ExpandNext(uint64_t& consumed) = 0;
  virtual Result<Bytes> ExpandAgain(size_t number) = 0;

  // Returns fewer than SIZE bytes only at the end of the file.
  Result<Bytes> ReadFile(uint64_t offset, uint64_t size) const;
  uint64_t file_size() const { return file_.size; }
  uint64_t expanded() const { return bounds_.back(); }

 private:
  Status ExpandPast(uint64_t offset);

  Tree& tree_;
  const TreeEntry file_;
  PieceCache cache_;
  std::vector<uint64_t> bounds_ = {0};  // Piece N lies between the elements N and N + 1.
  bool is_at_end_ = false;
};

// TREE is borrowed.
std::unique_ptr<Expansion> OpenUncompressed(Tree& tree, const TreeEntry& file);

}  // namespace atrest::stores::archive
