// What an audit has covered, apart from the bytes that it has read: the nodes, the files that the
// user has left out, and the server's configuration.
// Errors: none. Threads: one.
#pragma once

#include <cstdint>
#include <map>
#include <set>
#include <string>
#include <vector>

#include "harness/stores/file_tree.h"

namespace atrest::audit {

struct Directory;

struct Coverage {
  std::vector<std::string> exclusions = {};       // The patterns of --exclude.
  std::map<std::string, uint64_t> excluded = {};  // The sizes of the files that match, by path.

  bool is_of_cluster = false;
  // The identity of each cluster node, by its directory. Copies of a node have the same one.
  std::map<std::string, std::string> nodes = {};
  uint64_t cluster_size = 0;  // It is 0 if no file that was read records it.
  // The stream or consumer that each Raft group of JetStream replicates, by the group's name.
  std::map<std::string, std::string> replicated = {};

  std::set<std::string> empty_stores = {};  // The named directories that have no stream.
  bool lacks_configured_key = false;        // A configuration was given, and it has no key.
};

// Moves those of FILES that match an exclusion into COVERAGE. A pattern without a slash matches a
// name at any depth. Any other is a path from DIRECTORY or from the working directory. A directory
// stands for all files in it.
void TakeExcluded(const Directory& directory, std::vector<stores::TreeEntry>& files,
                  Coverage& coverage);

}  // namespace atrest::audit
