// Reads the records of messages that an inspection has found. It reads ahead in the last slice.
// Errors: kIo. Ownership: the file system is borrowed. Threads: none shared.
#pragma once

#include <optional>
#include <string>
#include <utility>

#include "harness/stores/file_source.h"
#include "harness/stores/stan/inspection.h"

namespace atrest::rescue {

class RecordReader {
 public:
  // FOLDER: the path of the channel's.
  RecordReader(env::FileSystem& files, std::string folder)
      : files_(files), folder_(std::move(folder)) {}

  // Valid until the next call.
  Result<ByteView> Read(const inspect::StoredMessage& message);

 private:
  env::FileSystem& files_;
  const std::string folder_;
  uint64_t slice_ = 0;
  std::optional<inspect::FileSource> file_;
};

}  // namespace atrest::rescue
