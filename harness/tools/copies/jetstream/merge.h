// Merges the copies of a stream: the replicas on the nodes of a cluster, older copies and backups.
// export, rescue, backup and restore all use these rules. A copy that is behind may supply what
// another one has lost. Conserve (settlement.h) then decides about the messages that one
// copy holds and another one has removed.
// Of several versions of a sequence, the first in the copy with the newest message is kept. A
// stream or consumer that was created again needs checking, unless the metadata shows that only a
// minority of the nodes missed this. So do the jobs that a deleted consumer has made one node
// remove, which are kept if a current replica has them.
// Errors: none. Doubts are among the remarks.
// Ownership: the copies are borrowed and changed. Threads: none shared.
#pragma once

#include <map>
#include <set>
#include <string>
#include <vector>

#include "harness/tools/common/older_account.h"
#include "harness/tools/copies/jetstream/stream_copy.h"

namespace atrest::rescue {

// Clauses for the report of a stream.
struct MergeRemarks {
  std::vector<std::string> mended = {};
  std::vector<std::string> to_check = {};
  std::vector<std::string> notes = {};
  std::vector<std::string> doubts = {};  // What the files leave open.
};

struct MergedStream {
  // The preferred one comes first, and a MergedCursor reads their messages. It is empty if all
  // copies belong to a stream that the cluster has deleted.
  std::vector<StreamCopy*> copies = {};
  // The other copies: those of an earlier stream of the same name, and those of a stream that the
  // metadata of the cluster proves to be deleted.
  std::vector<StreamCopy*> earlier = {};
  std::vector<StreamCopy*> deleted = {};
  bool may_be_backup = false;  // Those in `deleted` need not be of nodes that only lag.
  // The cluster seems to have deleted the stream, but its metadata may have been lost instead.
  bool may_be_deleted = false;
  // The copies with a consumer position that no delivery explains.
  std::set<const StreamCopy*> misplaced = {};
  Naming naming = Naming::kNone;
  bool has_older_copies = false;  // See MayIncludeOlderCopies. In a named stream, any two copies.
  bool has_only_replicas = true;  // The copies are one for each replica, even in a named stream.
  bool is_only_in_older_copies = false;
  // By consumer, the messages that it may have passed without a delivery.
  std::map<std::string, stores::jetstream::Sequences> undelivered = {};
  // See UnprovenDeliveries. No record is left that could show how these were removed.
  stores::jetstream::Sequences plausibly_finished = {};
  std::map<const StreamCopy*, stores::jetstream::Sequences> abandoned = {};  // See CopyView.
  std::set<std::string> changed_settings = {};                               // See OlderAccount.
  std::set<std::string> rewound = {};  // The user has chosen the positions of these consumers.
  MergeRemarks remarks = {};

  bool is_named() const { return naming == Naming::kNamed; }
};

// Returns the metadata that a cluster of these NODES would go on with; null if there is none.
const stores::jetstream::MetaGroup* NewestOf(const NodeMetadata& nodes);

// COPIES are all that have one account and name, in any order. NODES are
// all that were given. With APPLIES_LOGS the result needs no Raft logs; without it, there must be
// only one copy. In a named stream, no copy is taken for a replica that merely lags.
MergedStream MergeCopies(std::vector<StreamCopy*> copies, const NodeMetadata& nodes,
                         bool applies_logs, Naming naming = Naming::kNone);

}  // namespace atrest::rescue
