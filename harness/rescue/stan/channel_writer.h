// Writes the messages of one channel as slices with their indexes. Servers read on over a gap in
// the sequences only between two slices, so each gap begins a new one.
// Memory: one slice. Errors: a Status of the folder.
// Ownership: all is borrowed. Threads: none shared.
#pragma once

#include <cstdint>
#include <string>

#include "harness/rescue/out_folder.h"
#include "harness/stores/checksum.h"

namespace atrest::rescue {

class ChannelWriter {
 public:
  ChannelWriter(OutFolder& out, std::string channel, const stores::Checksum& checksum)
      : out_(out), channel_(std::move(channel)), checksum_(checksum) {}

  // RECORD: the message as it is stored, without size and checksum. REQUIRES: SEQUENCE is higher
  // than that of the one before.
  Status Add(uint64_t sequence, int64_t timestamp_ns, ByteView record);
  // An empty message, as servers put in the place of one that they skipped.
  Status AddEmpty(uint64_t sequence, int64_t timestamp_ns);
  // Ends the slice; what is added later begins the next.
  Status Finish() { return EndSlice(); }

 private:
  Status EndSlice();

  OutFolder& out_;
  const std::string channel_;
  const stores::Checksum& checksum_;
  uint64_t slice_ = 0;
  uint64_t last_ = 0;  // sequence
  Bytes data_;
  Bytes index_;
};

}  // namespace atrest::rescue
