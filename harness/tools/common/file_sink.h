// Takes whole files, whether they go to a folder or into an archive.
// Errors: a Status of whatever lies behind it. Threads: as the implementation says.
#pragma once

#include <string>

#include "reference/base/bytes.h"
#include "reference/base/status.h"

namespace atrest::rescue {

class FileSink {
 public:
  virtual ~FileSink() = default;
  // PATH is relative, with '/' between its parts.
  virtual Status Put(const std::string& path, ByteView bytes) = 0;
};

}  // namespace atrest::rescue
