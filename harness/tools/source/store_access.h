// Finds the parts of a store directory that a command cannot read: symbolic links that it does not
// follow, and files that the user has no permission for. Such parts are not damage, and a command
// must not report success without them.
// Errors: a Status that names the file and the remedy. Threads: values.
#pragma once

#include <string>
#include <vector>

#include "harness/stores/file_tree.h"
#include "reference/base/status.h"

namespace atrest::source {

// Lists the directory once, because a store can have many thousands of files.
class StoreAccess {
 public:
  // A path that is no directory on the disk has no such parts.
  static Result<StoreAccess> Of(const std::string& directory);

  const std::string& directory() const { return directory_; }

  // For a command that follows no links: fails if one in the store leads to data.
  Status CheckHasNoLinks() const;
  // Fails if the user may not read a file of the store.
  Status CheckIsReadable() const;

  // Returns a sentence for each link whose data a command that follows no links leaves out.
  std::vector<std::string> SkippedLinks() const;
  // Returns the directories that the links in the store lead to.
  std::vector<std::string> LinkedDirectories() const;

 private:
  std::string PathOf(const stores::TreeEntry& entry) const;
  std::vector<std::string> Links() const;

  std::string directory_;
  std::vector<stores::TreeEntry> entries_;  // Without following links.
};

}  // namespace atrest::source
