// Checks that a cluster would keep the streams of a node. A cluster deletes every stream and
// consumer that its metadata does not list, so a copy of a node is only as good as its metadata.
// Errors: a Status of the tree. Threads: none shared.
#pragma once

#include <map>
#include <set>
#include <string>
#include <vector>

#include "harness/stores/jetstream/meta_group.h"
#include "harness/tools/common/jetstream/stream_copy.h"

namespace atrest::rescue {

class ClusterCheck {
 public:
  // Call this for every stream and every Raft group of one store. The store may hold several nodes.
  Status Add(const StreamCopy& copy);

  // One sentence, without its full stop, for each reason why a cluster could delete data. The list
  // is empty for an intact node and for the store of a single server.
  std::vector<std::string> Problems() const;

 private:
  struct Metadata {
    std::string path;
    stores::jetstream::Assignments assignments;
    std::string loss;
  };
  struct Node {
    bool is_clustered = false;
    // The streams on its disk, and their durable consumers.
    std::map<std::string, std::set<std::string>> stored;
    std::vector<Metadata> metadata;  // several if the system account was renamed
  };

  std::map<std::string, Node> nodes_;  // by the directory that holds the accounts
};

}  // namespace atrest::rescue
