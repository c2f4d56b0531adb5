#include "harness/tools/analysis/jetstream/quorum_findings.h"

#include <algorithm>
#include <cstdint>
#include <map>
#include <set>

#include "harness/nats/settings.h"

namespace atrest::analysis::jetstream {
namespace {

namespace js = stores::jetstream;

uint64_t MajorityOf(uint64_t members) { return members / 2 + 1; }

// Counts the nodes that have files of each "ACCOUNT/STREAM" and "ACCOUNT/STREAM/CONSUMER".
std::map<std::string, uint64_t> CountReplicas(const std::vector<js::StreamFolder>& folders) {
  std::map<std::string, uint64_t> replicas;
  for (const js::StreamFolder& folder : folders) {
    if (folder.is_raft) continue;
    const std::string name = js::QualifiedName(folder.account, folder.stream);
    ++replicas[name];
    for (const std::string& consumer : folder.consumers) ++replicas[name + "/" + consumer];
  }
  return replicas;
}

Finding LacksMajority(const char* id, const std::string& cause, const Commands& commands) {
  return {
      .id = id,
      .effect = Effect::kUnpredictable,
      .cause = cause,
      .advice =
          "If the other nodes will run too, add their stores and run this command again. If "
          "they are gone, keep these stores, start a new cluster on empty directories, and "
          "restore the streams into it.",
      .command = commands.Of("restore", "--to URL --target-config CONFIG_FILE --replicas NUMBER")};
}

}  // namespace

std::string QuorumText(const js::ClusterNodes& nodes) {
  const js::ClusterNode::Metadata* metadata = nodes.NewestMetadata();
  const uint64_t size = metadata == nullptr ? 0 : metadata->ClusterSize();
  if (size <= nodes.nodes().size()) return "";
  return "The cluster has " + std::to_string(size) + " nodes, of which " +
         std::to_string(MajorityOf(size)) + " must run to elect a leader.";
}

Findings QuorumFindings(const js::ClusterNodes& nodes, const std::vector<js::StreamFolder>& folders,
                        const Commands& commands) {
  const js::ClusterNode::Metadata* metadata = nodes.NewestMetadata();
  const uint64_t given = nodes.nodes().size();
  if (metadata == nullptr || given == 1) return {};
  const uint64_t size = metadata->ClusterSize();
  if (given >= size) return {};
  if (given < MajorityOf(size)) {
    return {LacksMajority("too-few-nodes",
                          QuorumText(nodes) + " Only " + std::to_string(given) +
                              " were given. By themselves they have no majority, and JetStream "
                              "stays unavailable.",
                          commands)};
  }
  Findings findings;
  std::map<std::string, uint64_t> replicas = CountReplicas(folders);
  const auto check = [&](const js::Assignment& assigned, const std::string& stream,
                         const std::string& consumer) {
    const uint64_t found = replicas[consumer.empty() ? stream : stream + "/" + consumer];
    if (assigned.is_in_memory || found >= MajorityOf(assigned.peers.size())) return true;
    Finding& finding = findings.emplace_back(LacksMajority(
        "too-few-replicas",
        "The given nodes lack a majority of the replicas of a stream or consumer. It has no leader "
        "and is not served unless further nodes of the cluster run.",
        commands));
    finding.stream = stream;
    finding.consumer = consumer;
    return false;
  };
  for (const auto& [stream, assigned] : metadata->group.assignments) {
    if (assigned.stream.is_in_memory || !check(assigned.stream, stream, "")) continue;
    for (const auto& [name, consumer] : assigned.consumers) {
      if (nats::ConsumerSettings(consumer.configuration).is_durable())
        check(consumer, stream, name);
    }
  }
  return findings;
}

Findings GroupLimitFindings(const js::ClusterNodes& nodes,
                            const std::vector<js::StreamFolder>& folders,
                            const NodeServers& servers, const Release& release) {
  if (release >= release::kStartsGroupsOverLimit) return {};
  Findings findings;
  for (const auto& named : nodes.nodes()) {
    const js::ClusterNode& node = named.second;
    if (node.metadata.empty()) continue;
    const js::StreamFolder& own = node.metadata.front().files->folder;
    const ServerConfig* config = servers.Of(own).server.config;
    if (config == nullptr || config->ClusteredBy().empty() || config->max_ha_assets <= 0) continue;
    std::set<std::string> listed;
    for (const auto& [stream, assigned] : node.metadata.front().group.assignments) {
      listed.insert(assigned.stream.group);
      for (const auto& [name, consumer] : assigned.consumers) listed.insert(consumer.group);
    }
    const int64_t groups = std::ranges::count_if(folders, [&](const js::StreamFolder& folder) {
      return folder.is_raft && listed.contains(folder.name) && nodes.NodeOf(folder) == &node;
    });
    if (groups <= config->max_ha_assets) continue;
    findings.push_back(
        {.id = "too-many-raft-groups",
         .effect = Effect::kUnpredictable,
         .file = NodeNameOf(own),
         .cause =
             "The node has more replicated streams and consumers than max_ha_assets allows. A "
             "server logs \"Maximum HA Assets limit reached\", and some of them get no leader.",
         .advice = "Raise max_ha_assets to at least " + std::to_string(groups) + "."});
  }
  return findings;
}

}  // namespace atrest::analysis::jetstream
