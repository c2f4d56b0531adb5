#include "harness/stores/jetstream/cluster_nodes.h"

#include <algorithm>
#include <utility>

#include "harness/nats/json_members.h"
#include "harness/nats/settings.h"

namespace atrest::stores::jetstream {
namespace {

// Since 2.10 the configuration of a group's log names what the group replicates.
std::string LabelOfGroup(const RaftFolder& group) {
  const nlohmann::json json = nats::JsonOf(group.files.meta.json);
  const nlohmann::json& labels = nats::PartOf(json, "metadata");
  const std::string stream = nats::TextOf(labels, "stream");
  const std::string consumer = nats::TextOf(labels, "consumer");
  if (stream.empty()) return "";
  return QualifiedName(nats::TextOf(labels, "account"), stream) + (consumer.empty() ? "" : "/") +
         consumer;
}

// Moves the groups of NODE from `unassigned` to `groups` as far as their owners are known.
void AssignGroups(ClusterNode& node) {
  std::map<std::string, std::string> owners;   // By the name of the group.
  std::map<std::string, std::string> current;  // The name of the group, by its owner.
  if (!node.metadata.empty()) {
    for (const auto& [stream, assigned] : node.metadata.front().group.assignments) {
      current[stream] = assigned.stream.group;
      for (const auto& [name, consumer] : assigned.consumers)
        current[stream + "/" + name] = consumer.group;
    }
  }
  for (const auto& [owner, group] : current) owners[group] = owner;
  std::map<std::string, std::vector<ClusterNode::Group>> labelled;
  for (ClusterNode::Group& group : std::exchange(node.unassigned, {})) {
    const auto owner = owners.find(group->folder.name);
    if (owner != owners.end()) {
      node.groups[owner->second] = std::move(group);
    } else {
      labelled[LabelOfGroup(*group)].push_back(std::move(group));
    }
  }
  for (const auto& [label, groups] : labelled) {
    // If the metadata names another group, these belong to a deleted stream of the same name.
    if (current.contains(label)) continue;
    if (!label.empty() && groups.size() == 1) {
      node.groups[label] = groups.front();
    } else {
      node.unassigned.insert(node.unassigned.end(), groups.begin(), groups.end());
    }
  }
}

}  // namespace

const StreamAssignment* ClusterNode::FindAssignment(const std::string& stream) const {
  if (metadata.empty()) return nullptr;
  const Assignments& assignments = metadata.front().group.assignments;
  const auto found = assignments.find(stream);
  return found == assignments.end() ? nullptr : &found->second;
}

std::optional<std::string> NodeDirectoryOf(const StreamFolder& folder) {
  // ACCOUNT/streams/STREAM/ and ACCOUNT/_js_/GROUP/
  constexpr int kLevelsBelowNode = 3;
  if (std::ranges::count(folder.path, '/') < kLevelsBelowNode) return std::nullopt;
  std::string directory = folder.path;
  for (int level = 0; level < kLevelsBelowNode; ++level) {
    directory.pop_back();
    directory.resize(directory.rfind('/') + 1);
  }
  return directory;
}

bool IsGroupInMemory(const StreamFolder& folder) {
  const size_t dash = folder.name.find('-', 2);
  return folder.blocks.empty() && dash != std::string::npos && folder.name[dash - 1] == 'M';
}

bool IsReplicated(const std::string& configuration) {
  return nats::StreamSettings(configuration).is_replicated();
}

ClusterNodes::ClusterNodes(const StoreToRead& store, const std::vector<StreamFolder>& folders,
                           Keyring& keys) {
  for (const StreamFolder& folder : folders) {
    const auto directory = folder.is_raft ? NodeDirectoryOf(folder) : std::nullopt;
    if (!directory) continue;
    ClusterNode& node = nodes_[*directory];
    if (IsGroupInMemory(folder)) continue;
    const auto group = std::make_shared<const RaftFolder>(
        RaftFolder{&store.tree, folder, ReadStreamFiles(store.tree, folder, keys)});
    if (folder.name == kMetaGroupName) {
      node.metadata.push_back(
          {folder.path.substr(0, folder.path.size() - 1), ReadMetaGroup(*group), group});
    } else {
      node.unassigned.push_back(group);
    }
  }
  for (auto& [directory, node] : nodes_) {
    std::ranges::stable_sort(node.metadata, [](const auto& a, const auto& b) {
      return a.group.log.IsAheadOf(b.group.log);
    });
    AssignGroups(node);
  }
}

uint64_t ClusterNode::Metadata::ClusterSize() const {
  constexpr uint64_t kPeersBytesMax = 1 << 16;
  std::optional<Peers> peers;
  const TreeEntry* entry = files->folder.Find("peers.idx");
  if (entry != nullptr && entry->size <= kPeersBytesMax) {
    const Result<Bytes> bytes = files->tree->Read(*entry, 0);
    if (bytes.ok()) peers = ReadPeers(bytes.value());
  }
  if (!peers) peers = group.peers;
  return peers ? peers->cluster_size : 0;
}

const ClusterNode::Metadata* ClusterNodes::NewestMetadata() const {
  const ClusterNode::Metadata* newest = nullptr;
  for (const auto& [directory, node] : nodes_) {
    if (node.metadata.empty()) continue;
    if (newest == nullptr || node.metadata.front().group.log.IsAheadOf(newest->group.log))
      newest = &node.metadata.front();
  }
  return newest;
}

const ClusterNode* ClusterNodes::NodeOf(const StreamFolder& folder) const {
  const auto directory = NodeDirectoryOf(folder);
  const auto node = directory ? nodes_.find(*directory) : nodes_.end();
  return node == nodes_.end() ? nullptr : &node->second;
}

const StreamAssignment* ClusterNodes::AssignmentOf(const StreamFolder& stream) const {
  const ClusterNode* node = NodeOf(stream);
  return node == nullptr ? nullptr
                         : node->FindAssignment(QualifiedName(stream.account, stream.stream));
}

LogTail ClusterNodes::TailOf(const StreamFolder& stream, const StreamFiles& files,
                             const StoredStream& stored) const {
  const ClusterNode* node = NodeOf(stream);
  const std::string name = QualifiedName(stream.account, stream.stream);
  // A group that is left beside an unreplicated stream says nothing about that stream.
  if (node == nullptr || !node->groups.contains(name) ||
      (!files.meta.json.empty() && !IsReplicated(files.meta.json)))
    return ReadLogTail(nullptr, {}, stored);
  std::string configuration = files.meta.json;
  std::optional<std::vector<std::string>> consumers;
  if (const StreamAssignment* assigned = node->FindAssignment(name)) {
    if (configuration.empty()) configuration = assigned->stream.configuration;
    consumers.emplace();
    for (const auto& [unused, consumer] : assigned->consumers)
      consumers->push_back(consumer.configuration);
    if (!node->metadata.front().group.is_complete()) consumers.reset();
  }
  const ClusterNode::Group& group = node->groups.at(name);
  LogTail tail = ReadLogTail(group, ProposalRules(configuration, consumers), stored);
  if (tail.uncommitted == 0 && tail.uncommitted_removals.empty()) return tail;
  const uint64_t replicas = nats::StreamSettings(configuration).replicas();
  const uint64_t commit = CommitOfMajority(tail.log, LogsOf(name, group->folder.name, replicas));
  if (commit <= tail.log.commit) return tail;
  return ReadLogTail(group, ProposalRules(configuration, consumers), stored, commit);
}

std::vector<RaftLogState> ClusterNodes::LogsOf(const std::string& stream, const std::string& group,
                                               uint64_t replicas) const {
  std::vector<ClusterNode::Group> members;
  for (const auto& [directory, node] : nodes_) {
    const auto found = node.groups.find(stream);
    if (found != node.groups.end() && found->second->folder.name == group)
      members.push_back(found->second);
  }
  std::vector<RaftLogState> logs;
  if (members.size() != replicas) return logs;
  for (const ClusterNode::Group& member : members) {
    RaftLog log(*member);
    while (log.Next()) continue;
    logs.push_back(log.state());
  }
  return logs;
}

std::map<std::string, RaftLogState> ClusterNodes::ReplayConsumers(const StreamFolder& stream,
                                                                  StreamFiles& files) const {
  std::map<std::string, RaftLogState> logs;
  const ClusterNode* node = NodeOf(stream);
  if (node == nullptr) return logs;
  const std::string name = QualifiedName(stream.account, stream.stream);
  const StreamAssignment* assigned = node->FindAssignment(name);
  for (ConsumerFiles& consumer : files.consumers) {
    const auto group = node->groups.find(name + "/" + consumer.name);
    if (group == node->groups.end()) continue;
    std::string configuration = consumer.meta.json;
    if (configuration.empty() && assigned != nullptr && assigned->consumers.contains(consumer.name))
      configuration = assigned->consumers.at(consumer.name).configuration;
    // The meaning of an acknowledgement depends on the configuration.
    if (configuration.empty()) continue;
    ReplayedConsumer replayed =
        ReplayConsumerLog(*group->second, configuration, std::move(consumer.state));
    consumer.state = std::move(replayed.state);
    logs[consumer.name] = std::move(replayed.log);
  }
  return logs;
}

}  // namespace atrest::stores::jetstream
