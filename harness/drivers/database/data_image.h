// The files of a private database instance: the folder that holds them, and an image in memory of a
// new data directory. The image is copied for each instance, and tells later what the instance has
// written, which is a small part of its files.
// Errors: kIo with the path and the reason.
// Threads: an image may be shared.
#pragma once

#include <sys/types.h>

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "reference/base/bytes.h"
#include "reference/base/status.h"

namespace atrest::driver {

struct FileOwner {
  uid_t user = 0;
  gid_t group = 0;
};

// A private temporary folder that is removed with the object, or with the process however it ends.
// It lies in TMPDIR, unless that is too long for the path of a socket or closed to other users.
class DatabaseFolder {
 public:
  static Result<DatabaseFolder> Make();
  DatabaseFolder(DatabaseFolder&& other) noexcept : path_(std::exchange(other.path_, {})) {}
  ~DatabaseFolder();

  const std::string& path() const { return path_; }
  Status GiveTo(const std::optional<FileOwner>& owner) const;

 private:
  explicit DatabaseFolder(std::string path) : path_(std::move(path)) {}

  std::string path_;
};

struct WrittenFile {
  std::string path;  // It is relative to the data directory.
  // The blocks that differ from the image and are not all zeros, joined in their order.
  Bytes bytes;
};

class DataImage {
 public:
  enum class Part { kMain, kDeferred };

  // The files whose paths begin with `deferred_prefix` form the part kDeferred, unless it is empty.
  static Result<DataImage> Capture(const std::string& directory,
                                   const std::string& deferred_prefix);

  // For kMain, the directory must not exist yet.
  Status Copy(const std::string& directory, Part part, const std::optional<FileOwner>& owner) const;
  // Returns the files of a copy that have changed or are new, sorted by path.
  Result<std::vector<WrittenFile>> Differences(const std::string& directory) const;

 private:
  std::vector<std::string> directories_;
  std::map<std::string, Bytes> files_;
  std::string deferred_prefix_;
};

}  // namespace atrest::driver
