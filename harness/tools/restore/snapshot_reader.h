// Decodes the snapshot of a stream while a server sends it, in either format.
// Unlike the reader of stored backups it cannot seek, and damage outside a block ends it.
// Errors: kIo for a snapshot that is not valid, since the next one may be; those of the visitor.
// Memory: one message block, or the index. Threads: one.
#pragma once

#include <cstdint>
#include <functional>
#include <map>
#include <string>
#include <utility>
#include <vector>

#include "harness/stores/store.h"

namespace atrest::restore {

class SnapshotReader {
 public:
  // Gets every intact message record. In the older format these include deleted messages.
  using Visitor = std::function<Status(const stores::FoundMessage&)>;

  SnapshotReader(std::string stream, Visitor visit)
      : stream_(std::move(stream)), visit_(std::move(visit)) {}

  // Takes the next bytes of the snapshot, which may end anywhere.
  Status Add(ByteView bytes);
  // Fails unless the snapshot was complete.
  Status Finish() const;
  // The sequence of the first message record in each block. The newer format has no blocks.
  const std::vector<uint64_t>& block_starts() const { return block_starts_; }
  // False if a block that may hold messages has bytes that are no intact record.
  bool is_all_read() const { return unread_blocks_.empty(); }
  // The last sequence of a message in each such block, as far as the snapshot's index tells.
  std::vector<uint64_t> SequencesInUnreadBlocks() const;

 private:
  enum class Format { kUnknown, kFiles, kMessages };

  Status TakeEntries();
  // These return how many of BYTES the next entry has taken, or 0 if it is incomplete.
  Result<size_t> TakeFile(ByteView bytes);
  Result<size_t> TakeMessage(ByteView bytes);
  Status VisitBlock(ByteView records, uint64_t number);
  void TakeIndex(ByteView file);

  const std::string stream_;
  const Visitor visit_;
  Bytes compressed_;
  Bytes entries_;
  uint64_t skipped_ = 0;  // What is still to come of a file that is of no interest.
  Format format_ = Format::kUnknown;
  bool has_ended_ = false;
  stores::FoundMessage message_;
  std::vector<uint64_t> block_starts_;
  std::map<uint64_t, uint64_t> unread_blocks_;  // By number, a sequence in the block or 0.
};

}  // namespace atrest::restore
