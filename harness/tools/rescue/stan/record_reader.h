// Reads the records that a rescue has chosen from one copy of a channel.
// Errors: kIo. Ownership: the file system is borrowed. Threads: none shared.
#pragma once

#include <functional>
#include <optional>
#include <string>
#include <utility>

#include "harness/stores/file_source.h"
#include "harness/tools/rescue/stan/message_runs.h"

namespace atrest::rescue {

class RecordReader {
 public:
  // RECORD is valid only during the call.
  using Visit = std::function<Status(const stores::Message& message, ByteView record)>;

  // FOLDER is the path of the channel's directory.
  RecordReader(env::FileSystem& files, std::string folder)
      : files_(files), folder_(std::move(folder)) {}

  Status Read(const ChosenRun& part, const Visit& visit);

 private:
  Result<ByteView> BytesAt(uint64_t offset, size_t size);
  Status Changed() const;

  env::FileSystem& files_;
  const std::string folder_;
  uint64_t slice_ = 0;
  std::optional<inspect::FileSource> file_;
};

}  // namespace atrest::rescue
