// The folder that a rescue writes: a temporary one beside it, which gets its name when all is there
// and on the disk. What is not finished is removed again.
// Errors: kInvalid where the folder cannot be the one that is wanted, kIo from the disk.
// Ownership: FILES is borrowed. Threads: several may Put and Copy, where FILES allows it.
#pragma once

#include <memory>
#include <mutex>
#include <set>
#include <string>

#include "harness/stores/file_tree.h"
#include "reference/base/status.h"
#include "reference/env/env.h"

namespace atrest::rescue {

class OutFolder {
 public:
  // DIRECTORY must not exist, or be empty.
  static Result<std::unique_ptr<OutFolder>> Make(env::FileSystem& files,
                                                 const std::string& directory);
  ~OutFolder();
  OutFolder(const OutFolder&) = delete;
  OutFolder& operator=(const OutFolder&) = delete;

  // Where it is until then.
  const std::string& path() const { return path_; }
  // PATH: from the folder, with '/'; the folders above it are made.
  Status Put(const std::string& path, ByteView bytes);
  Status Copy(stores::Tree& from, const stores::TreeEntry& entry, const std::string& path);
  // For a file that is written in pieces. The caller syncs it.
  Result<std::unique_ptr<env::File>> Create(const std::string& path);
  Status Finish();

 private:
  OutFolder(env::FileSystem& files, std::string directory, std::string path)
      : files_(files), directory_(std::move(directory)), path_(std::move(path)) {}

  env::FileSystem& files_;
  const std::string directory_;
  const std::string path_;
  std::mutex mutex_;  // of folders_
  std::set<std::string> folders_;
  bool is_finished_ = false;
};

}  // namespace atrest::rescue
