#include "harness/tools/common/jetstream/cluster_check.h"

#include <algorithm>
#include <filesystem>
#include <nlohmann/json.hpp>

#include "harness/base/parse_json.h"
#include "reference/base/assign.h"

namespace atrest::rescue {
namespace {

namespace fs = std::filesystem;
using stores::jetstream::Assignments;
using Stored = std::map<std::string, std::set<std::string>>;

constexpr size_t kNamesMax = 10;
// ACCOUNT/streams/STREAM/ and ACCOUNT/_js_/GROUP/
constexpr int kLevelsBelowNode = 3;

// Null if CONFIGURATION has no such member.
nlohmann::json SettingOf(const std::string& configuration, const char* name) {
  const auto json = ParseJsonMessage(configuration);
  return json.ok() && json.value().contains(name) ? json.value().at(name) : nlohmann::json();
}

// The directory for Raft groups shows that this is a node even if all files in it are gone.
bool HasRaftDirectory(const fs::path& node) {
  std::error_code error;
  fs::directory_iterator account(node, error);
  for (const fs::directory_iterator end; !error && account != end; account.increment(error)) {
    std::error_code ignored;
    if (fs::is_directory(account->path() / "_js_", ignored)) return true;
  }
  return false;
}

// The streams and consumers of STORED that ASSIGNED lacks, as a list for people.
std::string ListUnassigned(const Stored& stored, const Assignments& assigned) {
  std::string list;
  size_t count = 0;
  const auto add = [&](const std::string& name) {
    if (++count <= kNamesMax) list += (list.empty() ? "" : ", ") + name;
  };
  for (const auto& [stream, consumers] : stored) {
    const auto known = assigned.find(stream);
    if (known == assigned.end()) {
      add("stream " + stream);
      continue;
    }
    for (const std::string& consumer : consumers) {
      if (!known->second.consumers.contains(consumer)) add("consumer " + stream + "/" + consumer);
    }
  }
  return count > kNamesMax ? list + " and " + std::to_string(count - kNamesMax) + " more" : list;
}

}  // namespace

Status ClusterCheck::Add(const StreamCopy& copy) {
  const stores::jetstream::StreamFolder& folder = copy.folder;
  // A single stream or account that was picked out of a store is not a node.
  if (std::ranges::count(folder.path, '/') < kLevelsBelowNode) return {};
  fs::path directory = fs::path(folder.path).parent_path();
  for (int level = 0; level < kLevelsBelowNode; ++level) directory = directory.parent_path();
  const auto [position, is_new] = nodes_.try_emplace(directory.string());
  Node& node = position->second;
  if (is_new && !copy.store->place.empty())
    node.is_clustered = HasRaftDirectory(copy.store->place / directory);
  if (folder.is_raft) {
    node.is_clustered = true;
    if (folder.name != stores::jetstream::kMetaGroupName) return {};
    auto group = stores::jetstream::ReadMetaGroup({&copy.store->tree, folder, copy.files});
    if (!group.log.unknown.empty()) group.log.loss = group.log.unknown + " has an unknown format";
    node.metadata.push_back({folder.path.substr(0, folder.path.size() - 1),
                             std::move(group.assignments), group.log.loss});
    return {};
  }
  const nlohmann::json replicas = SettingOf(copy.files.meta.json, "num_replicas");
  if (replicas.is_number() && replicas > 1) node.is_clustered = true;
  auto& durables =
      node.stored[(folder.account.empty() ? "$G" : folder.account) + "/" + folder.stream];
  for (const stores::jetstream::ConsumerFiles& consumer : copy.files.consumers) {
    if (SettingOf(consumer.meta.json, "durable_name").is_string()) durables.insert(consumer.name);
  }
  return {};
}

std::vector<std::string> ClusterCheck::Problems() const {
  std::vector<std::string> problems;
  for (const auto& [directory, node] : nodes_) {
    if (node.is_clustered && node.metadata.empty()) {
      problems.push_back((nodes_.size() > 1 ? directory : "This store") +
                         " belongs to a cluster node, but the cluster metadata (_js_/_meta_) is "
                         "missing. A cluster without it deletes " +
                         ListUnassigned(node.stored, {}));
    }
    for (const Metadata& metadata : node.metadata) {
      if (!metadata.loss.empty())
        problems.push_back("The cluster metadata is incomplete: " + metadata.loss);
      const std::string unassigned = ListUnassigned(node.stored, metadata.assignments);
      if (unassigned.empty()) continue;
      problems.push_back("A cluster deletes what its metadata does not list, and " + metadata.path +
                         " does not list " + unassigned);
    }
  }
  return problems;
}

}  // namespace atrest::rescue
