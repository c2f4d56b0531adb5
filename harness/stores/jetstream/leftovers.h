// Recognises the files that a server leaves behind when it is stopped in the middle of some work,
// and that it removes or ignores at its next start. They belong to no stream.
// Threads: values.
#pragma once

#include <map>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "harness/stores/file_tree.h"

namespace atrest::stores::jetstream {

enum class Leftover {
  kAtomicBatch,    // STREAM/batches/ID: a batch that is being staged.
  kDeletedStream,  // streams/.NAME, and the same for a Raft group.
  kRestore,        // A backup that was being unpacked.
  kPurge,          // The blocks that a purge was removing.
  kTemporary,      // A file that was to replace another, or a test for write access.
};

// A noun phrase, such as "an atomic batch that was not committed".
const char* Describe(Leftover leftover);

class LeftoverFinder {
 public:
  // FILES and PLACE are as in StoreToRead. What is named as the top itself is never a leftover.
  LeftoverFinder(const std::vector<TreeEntry>& files, const std::string& place);

  std::optional<Leftover> KindOf(const std::string& path) const;
  // Whether the stream in FOLDER, which is empty or ends with a slash, has an unfinished purge.
  bool IsPurging(const std::string& folder) const { return purges_.contains(folder); }
  // Returns where a file that is no leftover will be once a server has finished the purges.
  static std::string PathAfterPurge(const std::string& path);

 private:
  // What a purge has moved to the stream's new message folder.
  struct Purge {
    bool has_new_block = false;
    std::set<std::string> keyless_blocks = {};  // "N.blk" for each "N.key".
  };

  bool IsPurged(const std::string& path) const;

  std::string top_name_;
  std::map<std::string, Purge> purges_;  // By the folder of the stream.
};

}  // namespace atrest::stores::jetstream
