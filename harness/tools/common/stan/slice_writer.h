// Writes one slice of a channel, with its index. Where slices begin is decided first, so that each
// can have a thread.
// Memory: the slice. Errors: a Status of the folder.
// Ownership: all is borrowed. Threads: none shared.
#pragma once

#include <cstdint>
#include <string>

#include "harness/stores/checksum.h"
#include "harness/tools/common/out_folder.h"

namespace atrest::rescue {

// Servers read on over a gap in the sequences only between two slices, so each gap begins one.
class SliceCutter {
 public:
  // Whether the next message, whose record has SIZE bytes, begins a slice. The first does.
  bool Begins(uint64_t sequence, uint64_t size);

 private:
  uint64_t last_ = 0;
  uint64_t bytes_ = 0;
};

class SliceWriter {
 public:
  // BYTES: about how many its data file will have.
  SliceWriter(const stores::Checksum& checksum, uint64_t bytes);

  // RECORD: the message as it is stored, without size and checksum.
  void Add(uint64_t sequence, int64_t timestamp_ns, ByteView record);
  // An empty message, as servers put in the place of one that they skipped.
  void AddEmpty(uint64_t sequence, int64_t timestamp_ns, const std::string& channel);

  struct Files {
    stores::TreeEntry data;
    stores::TreeEntry index;
  };
  Result<Files> Put(OutFolder& out, const std::string& folder, uint64_t number) const;

 private:
  const stores::Checksum& checksum_;
  Bytes data_ = {1, 0, 0, 0};  // the version
  Bytes index_ = data_;
};

}  // namespace atrest::rescue
