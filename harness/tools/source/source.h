// Opens the input of any store tool, and finds out what it is. No other code decides that.
// Errors: a Status that a user can act on, which never contains a password.
// Threads: one, before any other reads, because archives are mounted for the whole process.
#pragma once

#include <cstdint>
#include <memory>
#include <string>
#include <vector>

#include "harness/stores/format.h"
#include "harness/stores/jetstream/store_tree.h"
#include "harness/stores/sql/rows.h"
#include "harness/tools/common/folder.h"
#include "harness/tools/source/request.h"

namespace atrest::source {

enum class Kind {
  kStanFiles,
  kStanSql,  // A dump or a live database.
  kJetStream,
  kRaftLog,     // The Raft directory of a NATS Streaming node.
  kOtherStore,  // It can only be read through the Store interface.
  kEmpty,       // An empty directory.
  kNoStore,
};

struct Source {
  // The path to read through stores::archive::SourceFileSystem. For a live database it is the data
  // source without its password.
  std::string name = {};
  Kind kind = Kind::kNoStore;
  // For a NATS Streaming node: its own Raft directory, followed by those of other nodes.
  std::vector<std::string> raft_logs = {};
  diagnosis::Folder folder = {};
  std::shared_ptr<stores::sql::Rows> rows = {};  // Set for Kind::kStanSql.
  Status trouble = {};                           // Why the path could not be examined.

  bool is_live() const { return rows && rows->tables().is_live; }
  bool is_file() const { return folder.kind == diagnosis::FolderKind::kFile; }
  // The error of a tool that cannot use this source: what it is, and what may have been meant.
  Status Refusal() const;
};

struct Sources {
  std::vector<Source> named = {};  // One for each path. An SQL store is always the only one.

  // The rest is set only by a search for NATS Streaming nodes, below all paths.
  std::vector<Source> nodes = {};           // The file stores.
  std::vector<std::string> raft_logs = {};  // Each is where a raft.log is or was.
  std::vector<Source> others = {};          // The paths that contain neither.
  bool is_of_cluster = false;  // Whether there is a Raft directory, or a path is above a node.
};

// How far the paths are searched.
enum class Reach {
  kDirectories,  // They are taken as they are.
  kStores,       // An archive stands for the store in it.
  kNodes,        // The stores and Raft directories of NATS Streaming nodes are also found.
  // In addition, a missing directory that follows a store stands for its lost Raft directory.
  kNodesWithLostLog,
};

// A path that cannot be examined is no error here; see Source::trouble.
Result<Sources> Open(const Request& request, Reach reach);
// A directory that needs no search, such as a store that a tool has written.
Source At(const std::string& directory);

// The files of a JetStream store, for the readers and the analysis.
class ListedStore {
 public:
  ListedStore(const Source& source, const Request& request, bool follows_links);

  Status List();  // Call this once, before store().
  const stores::StoreToRead& store() const { return store_; }
  stores::StoreToRead& store() { return store_; }
  bool is_backup() const { return tree_.is_backup(); }

 private:
  stores::jetstream::StoreTree tree_;
  stores::StoreToRead store_;
};

// Gives access to the messages of SOURCE, including those in its own Raft log.
Result<std::unique_ptr<stores::Store>> OpenMessages(const Source& source,
                                                    const stores::OpenOptions& options);
// The same, but a JetStream store is read as the RELEASES read it when they start at NOW_NS.
Result<std::unique_ptr<stores::Store>> OpenMessagesAs(const Source& source,
                                                      const stores::OpenOptions& options,
                                                      const analysis::Releases& releases,
                                                      int64_t now_ns);

}  // namespace atrest::source
