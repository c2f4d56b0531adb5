// Decodes the snapshot of a stream while a server sends it, in either format.
// Unlike the reader of stored backups it cannot seek, and any damage ends it.
// Errors: kIo for a snapshot that is not valid, since the next one may be; those of the visitor.
// Memory: one message block. Threads: one.
#pragma once

#include <cstdint>
#include <functional>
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

 private:
  enum class Format { kUnknown, kFiles, kMessages };

  Status TakeEntries();
  // These return how many of BYTES the next entry has taken, or 0 if it is incomplete.
  Result<size_t> TakeFile(ByteView bytes);
  Result<size_t> TakeMessage(ByteView bytes);
  Status VisitBlock(ByteView records, uint64_t number);

  const std::string stream_;
  const Visitor visit_;
  Bytes compressed_;
  Bytes entries_;
  uint64_t skipped_ = 0;  // What is still to come of a file that is of no interest.
  Format format_ = Format::kUnknown;
  bool has_ended_ = false;
  stores::FoundMessage message_;
  std::vector<uint64_t> block_starts_;
};

}  // namespace atrest::restore
