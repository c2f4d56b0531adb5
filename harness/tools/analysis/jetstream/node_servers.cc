#include "harness/tools/analysis/jetstream/node_servers.h"

#include <algorithm>
#include <string_view>

namespace atrest::analysis::jetstream {
namespace {

bool IsUnderConfiguredKey(const KeyUse& use, const ServerConfig& config) {
  return std::ranges::any_of(use.opened, [&](const auto& by) {
    const std::string_view key = AsText(by.first->key.view());
    return key == config.encryption.key || key == config.encryption.previous_key;
  });
}

// A configuration that names its server and fits another node is probably only that node's.
bool IsOfOtherNode(const ServerConfig& config, const KeyUse& use,
                   const std::map<std::string, KeyUse>& uses) {
  const auto fits = [&](const auto& node) { return IsUnderConfiguredKey(node.second, config); };
  return !config.server_name.empty() && use.files > use.damaged &&
         !IsUnderConfiguredKey(use, config) && std::ranges::any_of(uses, fits);
}

Finding MissingConfiguration(const std::string& node) {
  return {
      .id = "node-without-configuration",
      .effect = Effect::kUnpredictable,
      .file = node,
      .cause = "The configuration has the key of another node, which does not decrypt this one.",
      .advice =
          "Run this command again with one --config for each node. A node that starts with "
          "another node's key cannot read its own store."};
}

}  // namespace

std::string NodeNameOf(const stores::jetstream::StreamFolder& folder) {
  constexpr std::string_view kLastLevel = "/jetstream/";
  std::string name = "/" + stores::jetstream::NodeDirectoryOf(folder).value_or("");
  name.resize(name.size() - (name.ends_with(kLastLevel) ? kLastLevel.size() : 1));
  return name.empty() ? name : name.substr(1);
}

NodeServers::NodeServers(const Request& request, const stores::NamedKeys& keys,
                         const std::map<std::string, KeyUse>& uses, size_t cluster_nodes,
                         Findings& findings) {
  for (const auto& [name, use] : uses) nodes_[name].use = use;
  const bool is_cluster = cluster_nodes > 1;
  if (nodes_.empty()) nodes_.try_emplace("");
  const bool opens_anything =
      std::ranges::any_of(uses, [](const auto& node) { return !node.second.opened.empty(); });
  for (auto& [name, node] : nodes_) {
    if (const auto own = request.node_configs.find(name); own != request.node_configs.end()) {
      node.given_config = &own->second;
      const auto is_same = [&](const auto& it) { return it.second.file == own->second.file; };
      node.has_own_config = std::ranges::count_if(request.node_configs, is_same) == 1;
    } else if (request.config && is_cluster && IsOfOtherNode(*request.config, node.use, uses)) {
      findings.push_back(MissingConfiguration(name));
    } else if (request.config) {
      node.given_config = &*request.config;
    }
    const ServerConfig* const given = node.given_config;
    node.request = {request.question};
    node.request.check_store_dir = request.check_store_dir;
    node.request.applies_only_limits = request.applies_only_limits;
    // An incomplete configuration yields its keys and its own findings, but none about the streams.
    if (given != nullptr && given->IsComplete()) node.request.config = *given;
    const bool is_applied = node.request.config && given->refusal.empty();
    node.server =
        AssumeServer(node.use, keys, is_applied && !request.applies_only_limits ? given : nullptr);
    node.server.config = is_applied ? given : nullptr;
    node.server.opens_anything = opens_anything;
    node.server.syncs_always =
        given != nullptr ? given->syncs_always : request.question.syncs_always;
    const auto key = std::ranges::find(keys, node.server.key, &stores::NamedKey::key);
    if (!node.server.key.empty() && key != keys.end()) node.key = &*key;
    if (node.use.opened.size() > 1) node.request.question.commands.DemandNewKey();
    if (!is_cluster) continue;
    node.request.question.commands = node.request.question.commands.OfNode(
        name, node.key == nullptr ? "" : node.key->name, given != nullptr ? given->file : "");
  }
}

}  // namespace atrest::analysis::jetstream
