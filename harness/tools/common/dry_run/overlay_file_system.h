// A directory as if it could be written: names and contents are those of the file system below, and
// every change stays in memory. It lets a store be opened by a server's rules, which repair and
// append, without touching a byte of the original, not even a lock.
// Not for anything outside that directory, which does not exist here, and not a snapshot: what of
// the original changes while this is in use may be seen half old and half new.
// Names are read when it is made; of contents only what was changed is in memory, from the first
// changed byte of a file on.
// Ownership: borrows the file system below; open files share what they need.
// Errors: those of env.h, with the same texts.
// Threads: one.
#pragma once

#include <cstdint>
#include <map>
#include <memory>
#include <string>
#include <utility>
#include <vector>

#include "reference/env/env.h"

namespace atrest::forecast {

class OverlayFileSystem : public env::FileSystem {
 public:
  // The directories of BELOW from ROOT on, at any depth; links to directories are not followed.
  static Result<std::unique_ptr<OverlayFileSystem>> Make(env::FileSystem& below,
                                                         const std::string& root);

  Result<std::unique_ptr<env::File>> Open(const std::string& path, Mode mode) override;
  Result<std::unique_ptr<env::File>> CreateTemporary(const std::string& directory,
                                                     const std::string& prefix,
                                                     std::string* path) override;
  Result<std::vector<env::DirectoryEntry>> List(const std::string& directory) override;
  bool Exists(const std::string& path) override;
  Status MakeDirectories(const std::string& directory) override;
  Status Remove(const std::string& path) override;
  Status RemoveAll(const std::string& path) override;
  Status SyncDirectory(const std::string& directory) override;
  Status Rename(const std::string& from, const std::string& to) override;

  struct Node;  // a file or a directory
  class OpenFiles;

 private:
  using Nodes = std::map<std::string, std::shared_ptr<Node>>;  // by clean path

  explicit OverlayFileSystem(env::FileSystem& below) : below_(below) {}
  bool HasParent(const std::string& path) const;
  // What is below DIRECTORY, at any depth.
  std::pair<Nodes::iterator, Nodes::iterator> Below(const std::string& directory);

  env::FileSystem& below_;
  std::string root_;
  Nodes nodes_;
  uint64_t temporaries_ = 0;
  std::shared_ptr<OpenFiles> open_files_;
};

}  // namespace atrest::forecast
