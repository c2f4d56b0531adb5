// A file system in which the files of file stores begin with the one version that there is,
// whatever they begin with: a wrong version hides all records behind it. Where a folder has one
// index without a slice, and one slice without a number, that slice has the number of the index.
// Ownership: the file system below is borrowed. Threads: several may Open at once.
#pragma once

#include <map>
#include <memory>
#include <mutex>
#include <set>
#include <string>
#include <vector>

#include "reference/env/env.h"

namespace atrest::rescue {

class RightVersions : public env::FileSystem {
 public:
  explicit RightVersions(env::FileSystem& below) : below_(below) {}

  // Files that had another version and were opened.
  const std::set<std::string>& wrong() const { return wrong_; }
  // The true paths of slices that were listed under another, by that.
  const std::map<std::string, std::string>& renamed() const { return renamed_; }

  Result<std::unique_ptr<env::File>> Open(const std::string& path, Mode mode) override;
  Result<std::unique_ptr<env::File>> CreateTemporary(const std::string& directory,
                                                     const std::string& prefix,
                                                     std::string* path) override {
    return below_.CreateTemporary(directory, prefix, path);
  }
  Result<std::vector<env::DirectoryEntry>> List(const std::string& directory) override;
  bool Exists(const std::string& path) override { return below_.Exists(path); }
  Status MakeDirectories(const std::string& path) override { return below_.MakeDirectories(path); }
  Status Remove(const std::string& path) override { return below_.Remove(path); }
  Status RemoveAll(const std::string& path) override { return below_.RemoveAll(path); }
  Status SyncDirectory(const std::string& path) override { return below_.SyncDirectory(path); }
  Status Rename(const std::string& from, const std::string& to) override {
    return below_.Rename(from, to);
  }

 private:
  env::FileSystem& below_;
  std::mutex mutex_;  // of wrong_
  std::set<std::string> wrong_;
  std::map<std::string, std::string> renamed_;
};

}  // namespace atrest::rescue
