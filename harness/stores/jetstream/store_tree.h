// The files of a JetStream store in a directory. A folder of `nats stream backup`, or one that
// holds only such folders, appears as a store with those streams in the default account.
// Errors: as file_tree.h and backup.h. Threads: after List, Read may be called by several at once.
#pragma once

#include <list>
#include <map>
#include <memory>
#include <mutex>
#include <string>
#include <utility>
#include <vector>

#include "harness/stores/file_tree.h"
#include "harness/stores/jetstream/backup.h"

namespace atrest::stores::jetstream {

// Whether FILES are those of one or more backups, with no store beside them.
bool IsBackup(const std::vector<TreeEntry>& files);

class StoreTree : public Tree {
 public:
  explicit StoreTree(std::string directory, PosixTree::Options options = {})
      : disk_(std::move(directory), std::move(options)) {}

  Result<std::vector<TreeEntry>> List() override;
  Result<Bytes> Read(const TreeEntry& entry, uint64_t from) override;
  // Known after List.
  bool is_backup() const { return !backups_.empty(); }

 private:
  using Unpacked = std::shared_ptr<const Bytes>;

  Status AddBackup(const TreeEntry& description, const TreeEntry& archive);
  Result<Unpacked> Unpack(const std::string& path);

  PosixTree disk_;
  std::list<Backup> backups_;
  std::map<std::string, std::pair<const Backup*, const Backup::File*>> archived_;  // By path.
  std::mutex mutex_;
  // Readers take a file in pieces, so the last few are kept, the newest first.
  std::list<std::pair<std::string, Unpacked>> recent_;
};

}  // namespace atrest::stores::jetstream
