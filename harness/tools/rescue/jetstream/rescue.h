// A JetStream store that a server opens, from one or several that none opens any more: whatever the
// given keys open is sealed with one of them, lost configurations are made again, damaged blocks
// and indexes written anew. Several stores (nodes of a cluster, older copies) give one for a single
// server, with the messages that any of them has.
// What was written is read again and compared before it is called done.
// Errors: a Status of the disk; kCorrupt where what was written reads otherwise. What cannot be had
// back is in the report.
// Ownership: all is borrowed. Threads: none shared.
#pragma once

#include <deque>
#include <map>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "harness/stores/format.h"
#include "harness/stores/jetstream/keyring.h"
#include "harness/tools/common/jetstream/sealer.h"
#include "harness/tools/common/jetstream/stream_copy.h"
#include "harness/tools/common/out_folder.h"
#include "harness/tools/rescue/jetstream/bit_repair.h"
#include "harness/tools/rescue/jetstream/configuration.h"
#include "harness/tools/rescue/report.h"
#include "reference/env/env.h"

namespace atrest::rescue {

struct JetstreamRequest {
  // All with the same keys; the first is preferred where they differ.
  std::vector<stores::StoreToRead> stores;
  std::vector<std::string> names;  // as the stores were given
  // The key that is to stand, as it was given, then what it may stand for; empty: none was given.
  stores::NamedKeys standing;
  std::vector<GivenConfiguration> configurations;
};

class JetstreamRescue {
 public:
  JetstreamRescue(const JetstreamRequest& request, OutFolder& out, env::Entropy& entropy)
      : request_(request), out_(out), entropy_(entropy) {}

  Result<Report> Run();

 private:
  using Group = std::pair<std::string, std::string>;  // account and stream

  Status ReadAll();
  void RepairStore(size_t first, RepairedTree& tree, stores::jetstream::Keyring& keys);
  void CountKeys(const StreamCopy& copy);
  bool HasOpened(const stores::NamedKey& key) const;
  void ChooseStanding();
  Status WriteStreams();
  Status CheckCluster();
  Status WriteRaftGroups();
  std::vector<std::string> TakenIn(const Group& but) const;
  Status Verify();
  void SayUnused();
  void SayNext();

  const JetstreamRequest& request_;
  OutFolder& out_;
  env::Entropy& entropy_;
  std::deque<RepairedTree> trees_;          // of the given ones
  std::deque<stores::StoreToRead> stores_;  // with them
  std::vector<StreamCopy> copies_;
  std::map<Group, std::vector<const StreamCopy*>> streams_;
  std::vector<const StreamCopy*> raft_groups_;
  std::map<std::string, uint64_t> opened_;  // key files, by the name of the key
  const stores::NamedKey* standing_ = nullptr;
  std::optional<JetstreamSealer> sealer_;
  std::map<std::string, ContentSum> written_;  // by the folder in the new store
  bool is_merged_ = false;                     // the input holds several nodes or copies
  bool is_single_server_ = false;
  bool is_metadata_unsafe_ = false;  // a cluster that relied on this node could delete streams
  bool is_sealed_ = false;           // something in the new store is
  Report report_;
};

}  // namespace atrest::rescue
