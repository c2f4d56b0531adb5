// Writes one slice of a channel, with its index. Where slices begin is decided first, so that each
// can have a thread.
// Memory: a buffer for each file. Errors: a Status of the folder.
// Ownership: all is borrowed. Threads: none shared.
#pragma once

#include <cstdint>
#include <memory>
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

// The record of an empty message, as servers put in the place of one that they skipped.
Bytes EmptyRecord(uint64_t sequence, int64_t timestamp_ns, const std::string& channel);

class SliceWriter {
 public:
  SliceWriter(const stores::Checksum& checksum, OutFolder& out, const std::string& folder,
              uint64_t number);

  // RECORD: the message as it is stored, without size and checksum.
  void Add(uint64_t sequence, int64_t timestamp_ns, ByteView record);
  void AddEmpty(uint64_t sequence, int64_t timestamp_ns, const std::string& channel);

  struct Files {
    stores::TreeEntry data;
    stores::TreeEntry index;
  };
  // Syncs both files. It also reports the first failure of an earlier write.
  Result<Files> Finish();

 private:
  struct Output {
    stores::TreeEntry entry = {};  // Its size excludes the buffer.
    std::unique_ptr<env::File> file = {};
    Bytes buffer = {1, 0, 0, 0};  // The version.
  };

  Status Flush(Output& output);

  const stores::Checksum& checksum_;
  OutFolder& out_;
  Output data_;
  Output index_;
  Status status_;
};

}  // namespace atrest::rescue
