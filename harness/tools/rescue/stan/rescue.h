// A file store of NATS Streaming that a server opens, from one or several that are damaged: every
// message that any of them has, sealed with one key, with the subscriptions that can be read.
// With the nodes' Raft directories, it is a store for a single server or the directories of a new
// cluster (rescue_cluster.cc).
// What was written is read again and compared before it is called done.
// Errors: a Status of the disk; kCorrupt where what was written reads otherwise. What cannot be had
// back is in the report.
// Memory: see message_runs.h; each thread also holds the index of one slice.
// Ownership: all is borrowed. Threads: none shared.
#pragma once

#include <algorithm>
#include <cstdint>
#include <deque>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "harness/stores/format.h"
#include "harness/stores/raftlog/cluster_history.h"
#include "harness/stores/stan/inspect.h"
#include "harness/tools/common/out_folder.h"
#include "harness/tools/rescue/raftlog/raft_directory.h"
#include "harness/tools/rescue/report.h"
#include "harness/tools/rescue/stan/conflicts.h"
#include "harness/tools/rescue/stan/message_runs.h"
#include "harness/tools/rescue/stan/right_versions.h"
#include "reference/env/env.h"

namespace atrest::rescue {

struct StanClusterRequest {
  std::vector<std::string> raft_logs = {};  // Each is where a raft.log is or was.
  std::vector<std::string> nodes = {};      // The new members; by default the old ones.
  std::string cluster_id = {};              // Needed only if no file shows it.
  bool for_single_server = false;
  int64_t now_ns = 0;
};

// The directories of a node, within the output.
std::string StoreOfNode(const std::string& node);
std::string RaftOfNode(const std::string& node);

struct StanRequest {
  std::vector<std::string> directories;  // the first is preferred where they differ
  stores::NamedKeys keys;
  uint32_t crc_polynomial = stores::Checksum::kIeee;  // reversed notation
  stores::Workers workers = {};
  // Without it, the new store of a node still needs the node's old Raft directory.
  std::optional<StanClusterRequest> cluster = {};
  selection::MessageSelection selection = {};
  // The key for the new store. Without it, only one key may decrypt the messages of a store.
  std::optional<stores::KeyNumber> configured_key = {};
};

class LostAndFound;

class StanRescue {
 public:
  StanRescue(const StanRequest& request, env::FileSystem& files, OutFolder& out)
      : request_(request),
        files_(files),
        given_(files),
        out_(out),
        checksum_(request.crc_polynomial) {}

  // kUnsupported if the request does not fit the input.
  Result<Report> Run();
  // The nodes that Run has written. It is empty if the output is one store.
  const std::vector<std::string>& nodes() const { return cluster_.members; }
  // The key of the first store that Run has written. It is null if no key decrypts anything.
  const stores::NamedKey* output_key() const {
    return standing_ == 0 ? nullptr : &request_.keys[standing_ - 1];
  }
  // Call this after Run.
  Status SaveUnplaced(LostAndFound& lost) const;

 private:
  // A longer gap more likely comes from a damaged sequence number than from lost messages.
  static constexpr uint64_t kCountedGapMax = 1 << 20;

  struct Copy {
    std::string directory;
    inspect::Inspection found;
    std::map<std::string, std::string> folders;     // of channels whose folder was renamed
    std::map<std::string, RunCollector> runs = {};  // by channel
    stores::KeyNumber key = 0;                      // For its new store; 0 if none decrypts it.
    bool is_of_logs = false;                        // See logged_messages.h.
    std::string node_id() const { return found.server ? found.server->node_id : ""; }
    bool is_of_single_server() const { return found.server && found.server->node_id.empty(); }
    std::string FolderOf(const std::string& channel) const {
      const auto renamed = folders.find(channel);
      return renamed == folders.end() ? channel : renamed->second;
    }
    // Returns null if there is none. REQUIRES: the channels are sorted by name.
    const inspect::Channel* ChannelNamed(const std::string& name) const {
      const auto& all = found.channels;
      const auto channel = std::ranges::lower_bound(all, name, {}, &inspect::Channel::name);
      return channel == all.end() || channel->name != name ? nullptr : &*channel;
    }
  };
  struct NewSlice {
    std::string channel;
    uint64_t number = 0;
    std::vector<ChosenRun> parts = {};
    uint64_t bytes = 0;  // An upper bound.
    // If not 0, an empty message with this sequence is written to one more slice.
    uint64_t placeholder = 0;
    bool is_sealed_anew = false;
  };
  // Messages that the new store cannot hold beside the others.
  struct SetAside {
    std::string channel;
    ChosenRun part;
    const char* why = "";
  };
  // A store to write.
  struct Target {
    std::string prefix;  // Of its paths in the output.
    std::string node;
    stores::KeyNumber key = 0;
  };

  bool writes_cluster() const { return request_.cluster && !request_.cluster->for_single_server; }
  RunCollector CollectorFor(const std::string& channel) const;
  std::vector<stores::Secret> Keys() const;
  inspect::InspectOptions Options() const;
  Status ReadCopy(const std::string& directory);
  Status FindRenamed(Copy& copy) const;
  Status ChooseKey(Copy& copy);
  Status WriteJournals(const Target& target);
  Status PlanChannel(const std::string& name);
  Status AccountFor(const ChannelCopies& copies, const Selection& selection, Rescued& outcome);
  void SetAsideEarlierChannel(const Copy& copy, RunCollector runs);
  void PlanEnd(const std::string& name, const Selection& selection,
               std::vector<stores::Subscription>& subscriptions, Rescued& outcome);
  void PlanSlices(const std::string& name, const Selection& selection, Rescued& outcome);
  inspect::NumberRuns IndexedSequences(const std::string& name) const;
  inspect::NumberRuns LoggedSequences(const std::string& name, const Selection& selection) const;
  void ReportMessages(const std::string& name, const Selection& selection, Rescued& outcome);
  Status WriteTarget(const Target& target);
  Status WriteSlice(const Target& target, NewSlice& slice) const;
  void AddAdvice();
  void SayDamage(const std::string& name, Rescued& outcome) const;
  void ReportUnindexedDamage(const std::string& name, uint64_t last, Rescued& outcome) const;
  void SayOfSubscriptions(const std::string& name, Rescued& outcome) const;
  std::vector<stores::Subscription> MergeSubscriptions(const std::string& name,
 Rescued& outcome) const;
  Status VerifySlice(const std::string& file, const stores::Digest32& expected) const;

  Status ReadHistory();
  void LeaveOutDeletedChannels(Copy& copy);
  Status FindClusterId();
  Status FindMembers();
  Status PlanTargets();
  void JudgeHistory();
  void AddClusterAdvice();

  const StanRequest& request_;
  env::FileSystem& files_;
  mutable RightVersions given_;  // the same, for what is only read
  OutFolder& out_;
  const stores::Checksum checksum_;
  std::vector<Copy> copies_;
  std::vector<NewSlice> slices_;
  std::vector<SetAside> set_aside_;
  std::deque<RunCollector> earlier_channels_;  // Some of set_aside_ point into these.
  std::vector<std::pair<std::string, Bytes>> subscription_files_;  // Paths and contents.
  std::map<std::string, uint64_t> opened_;  // messages, by the name of the key
  stores::KeyNumber standing_ = 0;
  std::optional<stores::ServerInfo> server_;
  std::vector<Target> targets_;
  stores::ClusterHistory history_;
  std::unique_ptr<OutFolder> scratch_;  // Holds the copy that is_of_logs.
  std::set<std::string> doubtful_;      // See LoggedMessages.
  NewCluster cluster_;
  Report report_;
};

}  // namespace atrest::rescue
