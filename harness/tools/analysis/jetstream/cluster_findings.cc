#include "harness/tools/analysis/jetstream/cluster_findings.h"

#include <algorithm>
#include <filesystem>
#include <map>
#include <set>
#include <string_view>
#include <utility>

#include "harness/tools/analysis/finding_ids.h"

namespace atrest::analysis::jetstream {
namespace {

namespace js = stores::jetstream;

// The streams ("ACCOUNT/STREAM") that have files, by the directory of their node.
using StoredByNode = std::map<std::string, std::set<std::string>>;

// A cluster of one node is not possible, so a lone node always has others.
bool AreAllNodes(const js::ClusterNodes& nodes, const js::MetaGroup& metadata) {
  const size_t given = nodes.nodes().size();
  return given > 1 && (!metadata.peers || given >= metadata.peers->cluster_size);
}

// A node that is behind may list a stream that the cluster has deleted since.
const js::ClusterNode* NewestNode(const js::ClusterNodes& nodes) {
  const js::ClusterNode* newest = nullptr;
  for (const auto& [directory, node] : nodes.nodes()) {
    if (node.metadata.empty() || !node.metadata.front().group.is_complete()) continue;
    if (newest == nullptr ||
        node.metadata.front().group.log.IsAheadOf(newest->metadata.front().group.log))
      newest = &node;
  }
  return newest;
}

class NodeCheck {
 public:
  NodeCheck(const js::ClusterNode& node, const std::set<std::string>& stored,
            const Request& request, Findings& findings)
      : node_(node), stored_(stored), request_(request), findings_(findings) {}

  // ANYWHERE are the streams that some of the NODES in the store has.
  void Run(const std::set<std::string>& anywhere, const js::ClusterNodes& nodes,
           bool has_own_config) {
    const bool is_only_node = nodes.nodes().size() == 1;
    for (const auto& [owner, group] : node_.groups) CheckFiles(*group);
    const bool is_complete = !node_.metadata.empty() && node_.metadata.front().group.is_complete();
    for (const auto& group : node_.unassigned) {
      // With complete metadata, this is what a deleted stream or consumer has left.
      if (is_complete) break;
      Add("raft-group-unknown", Effect::kNotUnderstood, group->folder,
          "Nothing tells which stream or consumer this Raft group replicates, so its log was not "
          "read. It may hold the newest changes.");
    }
    if (node_.metadata.empty()) return;
    for (const js::ClusterNode::Metadata& metadata : node_.metadata) CheckMetadata(metadata);
    if (is_only_node && !node_.groups.empty()) {
      Add("one-node-of-cluster", Effect::kHarmless, node_.metadata.front().files->folder,
          "This is one node of a cluster. If it was behind, the other nodes have newer messages, "
          "deletions and consumer positions.")
          .file.clear();
    }
    if (is_complete) CheckPlacement(node_.metadata.front(), anywhere, nodes);
    if (request_.config && !request_.config->ClusteredBy().empty())
      CheckConfiguration(*request_.config, has_own_config);
  }

 private:
  Finding& Add(const char* id, Effect effect, const js::StreamFolder& folder, std::string cause) {
    Finding& finding = findings_.emplace_back(Finding{id, effect});
    finding.folder = folder.path;
    finding.file = folder.path.substr(0, folder.path.size() - 1);
    finding.cause = std::move(cause);
    if (!IsSafe(effect)) RecommendSingleServer(request_.question.commands, finding);
    return finding;
  }

  // Damage that costs no entry, but that a server may not get past.
  void CheckFiles(const js::RaftFolder& group) {
    std::vector<stores::Unread> damage = js::ReadRaftGroup(*group.tree, group.folder).damage;
    for (const stores::Unread& unread : group.files.damage) {
      // A server rebuilds the indexes of a log, and does not read its configuration.
      // GroupKeyFindings judges meta.key.
      if (unread.file.ends_with(".key") && !unread.file.ends_with("meta.key"))
        damage.push_back(unread);
    }
    if (group.folder.Find("peers.idx") == nullptr && !group.folder.blocks.empty() &&
        group.folder.name == js::kMetaGroupName) {
      damage.push_back({"", group.folder.PathOf("peers.idx"), 0, 0, "the file is missing"});
    }
    for (const stores::Unread& unread : damage) {
      Finding& finding = Add("raft-file-damaged", Effect::kUnpredictable, group.folder,
                             "A file of a Raft group is damaged: " + unread.why +
                                 ". A server may fail to start, or discard the group's log.");
      finding.file = unread.file;
      finding.advice = "Repair the node into a new directory.";
      finding.command = request_.question.commands.Rescue();
    }
  }

  void CheckMetadata(const js::ClusterNode::Metadata& metadata) {
    const js::RaftLogState& log = metadata.group.log;
    const js::StreamFolder& folder = metadata.files->folder;
    CheckFiles(*metadata.files);
    if (!log.unknown.empty()) {
      Finding& finding = Add(
          "cluster-metadata-unknown", Effect::kUnpredictable, folder,
          "The cluster metadata was not understood: " + log.unknown + " has an unknown format.");
      finding.advice = "Use a release of atrest that knows this server.";
      finding.command.clear();
    } else if (!log.loss.empty()) {
      Add("cluster-metadata-incomplete", Effect::kUnpredictable, folder,
          "The cluster metadata is incomplete: " + log.loss +
              ". Unless most nodes have it intact, the cluster may DELETE streams about 30 "
              "seconds after the start.");
      if (log.is_locked) Recommend(Step::kFindKey, request_.question.commands, findings_.back());
    }
  }

  // No file has the ID of its own node, but the node is a peer of every stream that it has.
  std::set<std::string> PossibleIds(const js::MetaGroup& metadata) const {
    std::set<std::string> ids;
    if (metadata.peers) ids.insert(metadata.peers->ids.begin(), metadata.peers->ids.end());
    for (const auto& [name, assigned] : metadata.assignments)
      ids.insert(assigned.stream.peers.begin(), assigned.stream.peers.end());
    for (const auto& entry : metadata.assignments) {
      if (!stored_.contains(entry.first)) continue;
      std::erase_if(ids, [&](const auto& id) { return !entry.second.stream.peers.contains(id); });
    }
    return ids;
  }

  void CheckPlacement(const js::ClusterNode::Metadata& metadata,
                      const std::set<std::string>& anywhere, const js::ClusterNodes& nodes) {
    const std::set<std::string> ids = PossibleIds(metadata.group);
    for (const auto& [name, assigned] : metadata.group.assignments) {
      if (stored_.contains(name) || assigned.stream.is_in_memory) continue;
      const bool belongs_here = node_.groups.contains(name) ||
                                (!ids.empty() && std::ranges::includes(assigned.stream.peers, ids));
      if (belongs_here) {
        Add(ids::kStreamMissingOnNode, Effect::kMissing, metadata.files->folder,
            "The cluster metadata places this stream on the node, but its directory is missing. "
            "Only another node can supply its messages.");
      } else if (!anywhere.contains(name) && AreAllNodes(nodes, metadata.group)) {
        if (&node_ != NewestNode(nodes)) continue;
        Add("stream-on-no-node", Effect::kMissing, metadata.files->folder,
            "The cluster metadata lists this stream, but no node has its directory. The cluster "
            "creates it again, without its messages.");
        findings_.back().advice =
            "Look for the stream in a backup or an older copy of a node, and pass that to `atrest "
            "restore`.";
        findings_.back().command.clear();
      } else if (!anywhere.contains(name)) {
        Add("stream-on-other-nodes", Effect::kHarmless, metadata.files->folder,
            "The cluster also has this stream, but its files are not among those that were given.");
      } else {
        continue;
      }
      findings_.back().stream = name;
    }
  }

  void CheckConfiguration(const ServerConfig& config, bool is_own) {
    const js::ClusterNode::Metadata& metadata = node_.metadata.front();
    const js::StreamFolder& folder = metadata.files->folder;
    const std::string account = config.system_account.empty() ? "$SYS" : config.system_account;
    const auto& peers = metadata.group.peers;
    if (folder.account != account) {
      Finding& finding = Add("cluster-system-account-changed", Effect::kDeleted, folder,
                             "The Raft groups are stored under the account " + folder.account +
                                 ", but the configured system account is " + account +
                                 ". The cluster starts without its metadata and DELETES all "
                                 "streams about 30 seconds later.");
      finding.advice = "Keep the system account that the store was written with.";
      finding.command.clear();
    } else if (is_own && !stored_.empty() && !config.server_name.empty() && peers &&
               !PossibleIds(metadata.group).empty() &&
               !PossibleIds(metadata.group).contains(PeerIdOf(config.server_name))) {
      Finding& finding = Add(
          "cluster-node-renamed", Effect::kDeleted, folder,
          "The cluster knows this node by another server_name than " + config.server_name +
              ". A renamed node DELETES its streams, because they are assigned to other names.");
      finding.advice = "Keep the server_name that the store was written with.";
      finding.command.clear();
    }
  }

  const js::ClusterNode& node_;
  const std::set<std::string>& stored_;
  const Request& request_;
  Findings& findings_;
};

}  // namespace

bool HasRaftDirectory(const std::string& directory) {
  namespace fs = std::filesystem;
  std::error_code error;
  fs::directory_iterator account(directory, error);
  for (const fs::directory_iterator end; !error && account != end; account.increment(error)) {
    std::error_code ignored;
    if (fs::is_directory(account->path() / "_js_", ignored)) return true;
  }
  return false;
}

std::string PeerIdOf(const std::string& server_name) {
  constexpr std::string_view kDigits =
      "0123456789ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz";
  constexpr size_t kIdLength = 8;
  const stores::Digest32 hash = stores::Sha256({AsBytes(server_name)});
  std::string id;
  for (size_t i = 0; i < kIdLength; ++i) id += kDigits[hash[i] % kDigits.size()];
  return id;
}

void RecommendSingleServer(const Commands& commands, Finding& finding) {
  finding.advice =
      "Start no node on its only store. Move all stores aside, start the cluster on empty "
      "directories, and run `" +
      commands.Of("restore", "--to URL --target-config CONFIG_FILE") +
      "`. Or write a store for a single server with the command below. Either command needs the "
      "directories of all nodes.";
  finding.command = commands.RescueForSingleServer();
}

std::vector<uint64_t> EmptyBlocksWithoutKey(const js::StreamFolder& group,
                                            const js::StreamFiles& files) {
  std::vector<uint64_t> numbers;
  if (!files.meta.key) return numbers;
  for (const uint64_t number : group.blocks) {
    const js::KeyFile* key = files.KeyOfBlock(number);
    // A server that accepts the index does not open the empty block at which it ends.
    const bool ends_index = files.is_index_intact && !files.is_index_clear &&
                            files.index->last_block == number && number == *group.blocks.rbegin();
    if (group.BlockEntry(number).size == 0 && (key == nullptr || !key->cipher) && !ends_index)
      numbers.push_back(number);
  }
  return numbers;
}

Findings GroupBlockFindings(const js::StreamFolder& group, const js::StreamFiles& files,
                            const AssumedServer& server, const Release& release,
                            const Commands& commands) {
  if (release < release::kStrictRecovery || !server.has_key) return {};
  if (server.config != nullptr && server.config->ClusteredBy().empty()) return {};
  const bool is_metadata = group.name == js::kMetaGroupName;
  Findings findings;
  for (const uint64_t number : EmptyBlocksWithoutKey(group, files)) {
    // A damaged key file has its own finding.
    if (files.KeyOfBlock(number) != nullptr) continue;
    Finding& finding = findings.emplace_back(
        Finding{"raft-block-without-key", is_metadata ? Effect::kNoStart : Effect::kNotServed});
    finding.file = group.BlockEntry(number).path;
    finding.folder = group.path;
    finding.cause =
        std::string(
            "The node was killed as it began a new block of a Raft log, before it wrote the "
            "block's key file. At its next start it logs \"corrupt state file\" and ") +
        (is_metadata ? "exits." : "leaves its replica of the stream or consumer offline.");
    Recommend(Step::kRescue, commands, finding);
  }
  return findings;
}

void AddNodeFindings(const js::ClusterNodes& nodes, const std::vector<js::StreamFolder>& folders,
                     const NodeServers& servers, Findings& findings) {
  StoredByNode stored;
  std::map<std::string, const NodeServer*> server_of;
  std::set<std::string> anywhere;
  for (const js::StreamFolder& folder : folders) {
    const auto directory = js::NodeDirectoryOf(folder);
    if (directory) server_of[*directory] = &servers.Of(folder);
    if (!directory || folder.is_raft) continue;
    const std::string name = js::QualifiedName(folder.account, folder.stream);
    stored[*directory].insert(name);
    anywhere.insert(name);
  }
  const bool is_only_node = nodes.nodes().size() == 1;
  for (const auto& [directory, node] : nodes.nodes()) {
    const NodeServer& own = *server_of.at(directory);
    // A server without a cluster reads no Raft group.
    if (own.request.config && own.request.config->ClusteredBy().empty()) continue;
    NodeCheck(node, stored[directory], own.request, findings)
        .Run(anywhere, nodes, is_only_node || own.has_own_config);
  }
}

}  // namespace atrest::analysis::jetstream
