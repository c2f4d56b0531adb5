// Writes a stream's messages into blocks of its own, with an index that every server since 2.10
// reads and 2.9 does not need. Deleted messages are not written: what is not there cannot return.
// Memory: one block, and what the index says.
// Errors: a Status of the folder. Ownership: folder and sealer are borrowed. Threads: none shared.
#pragma once

#include <optional>
#include <string>

#include "harness/stores/format.h"
#include "harness/stores/jetstream/sealed_file.h"
#include "harness/tools/common/jetstream/index_writer.h"
#include "harness/tools/common/jetstream/sealer.h"
#include "harness/tools/common/out_folder.h"

namespace atrest::rescue {

class StreamWriter {
 public:
  struct Place {
    std::string folder;   // "jetstream/$G/streams/ORDERS/"
    std::string account;  // "$G"
    std::string stream;   // "ORDERS"
  };
  // SEALER: null for a stream in clear.
  StreamWriter(OutFolder& out, Place place, JetstreamSealer* sealer, stores::Cipher cipher,
               uint8_t index_version);

  // REQUIRES: its sequence is higher than that of the one before.
  Status Add(const stores::FoundMessage& message);
  // LAST: the highest sequence that the stream ever had, and its time. META: what the index is
  // sealed with; nullopt for a stream in clear.
  Status Finish(const stores::jetstream::Place& last,
                const std::optional<stores::jetstream::Seed>& meta);

 private:
  Status Begin(uint64_t sequence);
  Status EndBlock();
  void AppendErased(const stores::jetstream::Place& at);
  void AppendRecord(const stores::FoundMessage& message, uint64_t flags);

  OutFolder& out_;
  const Place place_;
  JetstreamSealer* const sealer_;
  const stores::Cipher cipher_;
  IndexOfStream index_;
  Bytes block_;
};

}  // namespace atrest::rescue
