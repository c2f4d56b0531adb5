// Folders for temporary files, made where the user wants them.
// Errors: kIo, with the path and why.
// Threads: none may change the environment meanwhile.
#pragma once

#include <string>
#include <utility>

#include "reference/base/status.h"

namespace atrest::driver {

// TMPDIR; /tmp where that is not set, or empty.
std::string TemporaryParent();

// A new, empty folder in PARENT. Whoever asked for it removes it.
Result<std::string> MakeTemporaryFolder(const std::string& parent = TemporaryParent());

// One that is removed, with all that is in it, when its owner goes.
class TemporaryFolder {
 public:
  static Result<TemporaryFolder> Make(const std::string& parent = TemporaryParent());
  TemporaryFolder() = default;  // none
  TemporaryFolder(TemporaryFolder&& other) noexcept : path_(std::exchange(other.path_, {})) {}
  TemporaryFolder& operator=(TemporaryFolder&& other) noexcept {
    std::swap(path_, other.path_);
    return *this;
  }
  ~TemporaryFolder();

  const std::string& path() const { return path_; }

 private:
  std::string path_;
};

}  // namespace atrest::driver
