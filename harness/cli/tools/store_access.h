// Finds the parts of a store directory that a command cannot read: symbolic links that it does not
// follow, and files that the user has no permission for. Such parts are not damage, and a command
// must not report success without them.
// Errors: CommandError. Threads: one.
#pragma once

#include <string>
#include <vector>

#include "harness/stores/file_tree.h"

namespace atrest::cli {

// Lists the directory once, because a store can have many thousands of files.
class StoreAccess {
 public:
  explicit StoreAccess(std::string directory);

  const std::string& directory() const { return directory_; }

  // Ends a command that follows no links if one in the store leads to data.
  void RefuseLinks() const;
  // Ends the command if the user may not read a file of the store.
  void RefuseUnreadableFiles() const;

  // Returns a sentence for each link whose data a reading command has left out. The readers of
  // JetStream follow links as its server does, so only a broken link is reported for such a store.
  std::vector<std::string> SkippedLinks(bool is_jetstream) const;
  // Returns the directories that the links in the store lead to.
  std::vector<std::string> LinkedDirectories() const;

 private:
  std::vector<std::string> Paths(stores::TreeEntry::Kind kind, bool follow_links) const;
  std::vector<std::string> UnfollowedLinks(bool follow_links) const;

  std::string directory_;
  std::vector<stores::TreeEntry> entries_;  // Without following links.
};

}  // namespace atrest::cli
