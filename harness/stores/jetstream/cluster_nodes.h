// The Raft groups in a store, by node, and the stream or consumer that each one replicates. A store
// may hold several nodes.
// Errors: none. Damage is part of the results.
// Ownership: the tree is borrowed. Threads: the const functions may run concurrently if the tree
// allows it.
#pragma once

#include <map>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "harness/stores/jetstream/consumer_log.h"
#include "harness/stores/jetstream/meta_group.h"
#include "harness/stores/jetstream/stream_log.h"

namespace atrest::stores::jetstream {

struct ClusterNode {
  using Group = std::shared_ptr<const RaftFolder>;
  struct Metadata {
    std::string path = {};  // Of the directory "_meta_", without a final slash.
    MetaGroup group = {};
    Group files = {};

    // The number of nodes of which a leader needs the majority; 0 if no file records it.
    uint64_t ClusterSize() const;
  };

  // Several if the system account was renamed. The one that is furthest comes first.
  std::vector<Metadata> metadata = {};
  // The groups that have a log on disk, by "ACCOUNT/STREAM" or "ACCOUNT/STREAM/CONSUMER".
  std::map<std::string, Group> groups = {};
  std::vector<Group> unassigned = {};  // Those whose stream or consumer is not known.

  // Null if the metadata does not list STREAM, which is "ACCOUNT/STREAM".
  const StreamAssignment* FindAssignment(const std::string& stream) const;
};

// The directory that holds the accounts of FOLDER's server, within the store and with a final
// slash; empty for the top. nullopt if the store is only a part of that directory.
std::optional<std::string> NodeDirectoryOf(const StreamFolder& folder);

// A group in memory, such as "S-R3M-x", has no log on disk.
bool IsGroupInMemory(const StreamFolder& folder);

// Whether CONFIGURATION, a stream's as JSON, asks for several replicas.
bool IsReplicated(const std::string& configuration);

class ClusterNodes {
 public:
  // Reads the metadata of each node. FOLDERS are those of STORE.
  ClusterNodes(const StoreToRead& store, const std::vector<StreamFolder>& folders, Keyring& keys);

  // By NodeDirectoryOf. A server without Raft groups is not listed.
  const std::map<std::string, ClusterNode>& nodes() const { return nodes_; }
  // The metadata that the cluster goes on with; null if no node has any.
  const ClusterNode::Metadata* NewestMetadata() const;
  // Null if the server of FOLDER has no Raft groups.
  const ClusterNode* NodeOf(const StreamFolder& folder) const;
  // Null if the metadata of its node does not list STREAM.
  const StreamAssignment* AssignmentOf(const StreamFolder& stream) const;

  // What the Raft log adds to the blocks of a stream.
  LogTail TailOf(const StreamFolder& stream, const StreamFiles& files,
                 const StoredStream& stored) const;
  // Brings the position of each replicated consumer in FILES up to date with its Raft log, and
  // returns the states of these logs by the name of the consumer.
  std::map<std::string, RaftLogState> ReplayConsumers(const StreamFolder& stream,
                                                      StreamFiles& files) const;

 private:
  // Returns the logs of STREAM's Raft GROUP if all its REPLICAS are in the store, and else none.
  std::vector<RaftLogState> LogsOf(const std::string& stream, const std::string& group,
                                   uint64_t replicas) const;

  std::map<std::string, ClusterNode> nodes_;
};

}  // namespace atrest::stores::jetstream
