// A bolt database file read byte by byte, as far as Raft logs need it (cluster.md 1.1): both metas,
// branch and leaf pages with their overflow, inline buckets, and every page that nothing reaches
// any more, whose old contents linger. A page is good if it lies between page 1 and the high-water
// mark, begins within the file as do its overflow pages, says its own id, is a branch or leaf page,
// was not reached before, is at most 64 levels deep, and if each of its elements lies within it and
// has a key.
// A meta is bad if its magic, version or checksum are, or if its page size is no power of two from
// 1024 to 2^24; where meta 0 is bad, meta 1 is looked for at each of these sizes. Of the good ones
// that with the larger transaction counts. What lies after the end of the file is taken for zeros.
// Bytes are foreign: nothing here fails or recurses without bound, the work is linear in them, and
// what the format does not explain is named as damage while reading goes on.
// Ownership: keys and values are views of the bytes given, which must outlive them, or of the
// BoltFile where the file ends within a page.
// Threads: none shared.
#pragma once

#include <array>
#include <cstdint>
#include <functional>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "reference/base/bytes.h"

namespace atrest::stores {

inline constexpr uint64_t kNoFreelist = UINT64_MAX;

struct BoltMeta {
  bool is_whole =
      false;  // magic, version and checksum are right; else nothing below means anything
  uint32_t page_size = 0;
  uint64_t root = 0;
  uint64_t freelist = 0;
  uint64_t high_water = 0;  // the first page that was never allocated
  uint64_t transaction = 0;
};

struct BoltPair {
  ByteView key;
  ByteView value;
  uint64_t page = 0;
  uint64_t offset = 0;  // of the key in the file; the value follows it
};

// Contiguous pages that the current state does not reach: free ones, and those behind the
// high-water mark.
struct UnusedPages {
  uint64_t offset = 0;
  uint64_t size = 0;
};

struct BoltDamage {
  uint64_t offset = 0;
  uint64_t page = 0;
  std::string what;
  // Readers pass over it, but no server writes it like this.
  bool is_odd = false;
};

struct BoltLeaf {
  uint64_t page = 0;
  std::vector<BoltPair> pairs;  // those of inline buckets, too
};

struct BoltFile {
  std::array<BoltMeta, 2> metas;
  const BoltMeta* meta = nullptr;  // the one in force, of METAS; nullptr if neither is whole
  std::map<std::string, std::vector<BoltPair>> buckets;  // at the top; pairs by key, ascending
  std::vector<UnusedPages> unused;                       // ascending
  std::vector<BoltDamage> damages;
  // Set by ReadBoltOutline: the leaf pages of each bucket that has a tree, in key order.
  std::map<std::string, std::vector<uint64_t>> leaves;
  Bytes filled;  // the file with zeros up to a whole page, where it ends within one

  BoltFile() = default;
  BoltFile(const BoltFile&) = delete;
  BoltFile& operator=(const BoltFile&) = delete;

  // Whether OFFSET is in unused pages.
  bool IsUnused(uint64_t offset) const;
};

// Reads FILE into INTO, which must be new.
void ReadBoltFile(ByteView file, BoltFile& into);

// Like ReadBoltFile, but memory does not grow with the number of pairs: INTO.buckets holds only the
// pairs of inline buckets, and LeafPairs reads the others. If a large file ends within a page, that
// page counts as missing.
void ReadBoltOutline(ByteView file, BoltFile& into);

// Returns the pairs of one of BOLT.leaves, or nullopt if the page has been overwritten since.
std::optional<std::vector<BoltPair>> LeafPairs(ByteView file, const BoltFile& bolt, uint64_t page);

// Visits the good leaf pages, whatever became of their overflow, among those that nothing reaches.
// FILE is as it was read into BOLT.
void ForEachFreeLeaf(ByteView file, const BoltFile& bolt,
                     const std::function<void(const BoltLeaf&)>& visit);

}  // namespace atrest::stores
