// The files of a JetStream store in a directory, which may lie in a mounted archive. A folder of
// `nats stream backup`, or one that holds only such folders, appears as a store with those streams.
// Their account is the default one, unless they lie in several directories: ACCOUNT/STREAM.
// Errors: as file_tree.h and backup.h. Threads: after List, Read may be called by several at once.
#pragma once

#include <list>
#include <map>
#include <memory>
#include <string>
#include <utility>
#include <vector>

#include "harness/stores/file_tree.h"
#include "harness/stores/jetstream/backup.h"
#include "harness/stores/jetstream/source_notes.h"

namespace atrest::stores::jetstream {

// Whether FILES are those of one or more backups, with no store beside them.
bool IsBackup(const std::vector<TreeEntry>& files);

class StoreTree : public NotedTree {
 public:
  explicit StoreTree(std::string directory, PosixTree::Options options = {});

  Result<std::vector<TreeEntry>> List() override;
  Result<Bytes> Read(const TreeEntry& entry, uint64_t from) override;
  const SourceNotes& notes() const override { return notes_; }
  // Known after List.
  bool is_backup() const { return !backups_.empty(); }

 private:
  // ACCOUNT is empty if the directories do not tell it.
  Status AddBackup(Backup opened, const std::string& account, const std::string& parent_name);

  const std::string directory_;
  const std::unique_ptr<Tree> source_;
  std::list<Backup> backups_;
  std::map<std::string, std::pair<const Backup*, const Backup::File*>> archived_;  // By path.
  SourceNotes notes_;
};

}  // namespace atrest::stores::jetstream
