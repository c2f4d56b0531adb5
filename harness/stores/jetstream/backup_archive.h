// Reads the file stream.tar.s2 of `nats stream backup` entry by entry. It is an S2 stream around a
// tar archive of the stream's files or, from nats-server 2.15 on, around an archive that begins
// with "NATSARC1" and has an entry for each message.
// Memory: one S2 chunk, and what the caller takes. Errors: kCorrupt for a damaged or cut archive.
// Threads: none shared.
#pragma once

#include <cstdint>
#include <optional>
#include <string>

#include "harness/stores/tree_source.h"

namespace atrest::stores::jetstream {

struct ArchiveEntry {
  std::string name;       // A path, or the subject of a message.
  uint64_t size = 0;      // Of the contents, which follow.
  uint64_t sequence = 0;  // 0 unless it is a message, whose contents begin with its headers.
  int64_t timestamp_ns = 0;
  uint64_t header_size = 0;
};

class BackupArchive {
 public:
  struct Position {
    uint64_t chunk = 0;   // Its offset in the file.
    uint64_t within = 0;  // In its decompressed bytes.
  };

  // TREE is borrowed.
  BackupArchive(Tree& tree, const TreeEntry& file) : file_(tree, file) {}

  // Call this first. Returns whether the archive holds messages rather than files.
  Result<bool> Begin();
  // These return an empty value at the end. Take or skip the contents before the next call.
  Result<std::optional<ArchiveEntry>> NextFile();
  Result<std::optional<ArchiveEntry>> NextMessage();

  // Appends SIZE bytes to TO, or skips them if it is null.
  Status Take(uint64_t size, Bytes* to);
  Position position() const { return {chunk_at_, within_}; }
  Status Seek(const Position& position);

 private:
  Status LoadChunk(uint64_t offset);
  Result<uint64_t> TakeUvarint();
  Status TakeExtendedHeader(uint64_t size, std::string& path);

  TreeSource file_;
  Bytes chunk_;
  uint64_t chunk_at_ = 0;
  uint64_t next_chunk_at_ = 0;
  uint64_t within_ = 0;
  uint64_t padding_ = 0;  // Behind the contents of the last tar entry.
};

}  // namespace atrest::stores::jetstream
