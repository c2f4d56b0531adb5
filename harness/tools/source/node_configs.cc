#include "harness/tools/source/node_configs.h"

#include <algorithm>
#include <cctype>
#include <filesystem>
#include <functional>
#include <system_error>

#include "harness/base/text.h"
#include "harness/tools/analysis/jetstream/config/config_lookup.h"
#include "harness/tools/analysis/jetstream/config/config_text.h"

namespace atrest::source {
namespace {

namespace fs = std::filesystem;

// What a configuration of either server says about its node.
struct NodeIdentity {
  fs::path file;
  std::string name = {};
  fs::path store = {};
};

NodeIdentity IdentityIn(const std::string& file) {
  NodeIdentity node{file};
  std::vector<analysis::UnsetVariable> unset;
  const auto members = analysis::ReadConfigFile(file, unset);
  if (!members.ok()) return node;
  const server::ConfigValue top{members.value()};
  for (const auto* section :
       {&analysis::SectionIn(top, "streaming"), &analysis::SectionIn(top, "jetstream"), &top}) {
    if (node.store.empty())
      node.store = analysis::TextSettingIn(*section, "store_dir storedir dir");
    if (node.name.empty())
      node.name = analysis::TextSettingIn(analysis::SectionIn(*section, "cluster"), "node_id");
  }
  if (node.name.empty()) node.name = analysis::TextSettingIn(top, "server_name");
  if (!node.store.has_filename()) node.store = node.store.parent_path();
  return node;
}

bool IsStoreOf(const NodeIdentity& node, const std::string& directory) {
  if (node.store.empty()) return false;
  std::error_code error;
  const fs::path store =
      fs::exists(node.store, error) ? node.store : node.file.parent_path() / node.store;
  return fs::equivalent(store, directory, error) ||
         fs::equivalent(store / "jetstream", directory, error);
}

bool HasWholeName(const std::string& path, const std::string& name) {
  const auto is_in_word = [&](size_t at) {
    return at < path.size() && std::isalnum(static_cast<unsigned char>(path[at])) != 0;
  };
  if (name.empty()) return false;
  for (size_t at = path.find(name); at != std::string::npos; at = path.find(name, at + 1)) {
    if (!is_in_word(at - 1) && !is_in_word(at + name.size())) return true;
  }
  return false;
}

using PairingRule = std::function<bool(const NodeIdentity&, const std::string& directory)>;

// Moves each of UNPAIRED into FILES if RULE pairs it with one free directory, and with no other.
void PairBy(const PairingRule& rule, const std::vector<std::string>& directories,
            std::vector<NodeIdentity>& unpaired, std::vector<std::string>& files) {
  for (size_t i = 0; i < directories.size(); ++i) {
    const auto fits = [&](const NodeIdentity& node) { return rule(node, directories[i]); };
    if (!files[i].empty() || std::ranges::count_if(unpaired, fits) != 1) continue;
    const auto node = std::ranges::find_if(unpaired, fits);
    if (std::ranges::count_if(directories, [&](const auto& it) { return rule(*node, it); }) != 1)
      continue;
    files[i] = node->file;
    unpaired.erase(node);
  }
}

}  // namespace

Request WithConfig(Request request, const std::string& file) {
  request.node_configs.clear();
  request.server_options.at(1) = request.config_file = file;
  return request;
}

std::vector<Request> ForEachConfig(const Request& request) {
  if (request.node_configs.empty()) return {request};
  std::vector<Request> requests;
  requests.reserve(request.node_configs.size());
  for (const std::string& file : request.node_configs)
    requests.push_back(WithConfig(request, file));
  return requests;
}

Result<std::vector<Request>> ForEachNode(const Request& request,
                                         const std::vector<std::string>& directories) {
  const std::vector<std::string>& configs = request.node_configs;
  if (configs.empty()) return std::vector(directories.size(), request);
  if (configs.size() != directories.size()) {
    return Status(Code::kInvalid, "give either one --config or one for each node; there are " +
                                      Counted(configs.size(), "configuration") + " for " +
                                      Counted(directories.size(), "node"));
  }
  std::vector<NodeIdentity> unpaired;
  unpaired.reserve(configs.size());
  for (const std::string& file : configs) unpaired.push_back(IdentityIn(file));
  const PairingRule rules[] = {
      IsStoreOf, [](const auto& node, const auto& path) { return HasWholeName(path, node.name); },
      [](const auto& node, const auto& path) { return HasWholeName(path, node.store.filename()); },
      [](const auto& node, const auto& path) { return HasWholeName(path, node.file.stem()); },
      [](const auto& node, const auto& path) {
        return HasWholeName(path, node.file.parent_path().filename());
      }};
  std::vector<std::string> files(directories.size());
  for (const PairingRule& rule : rules) PairBy(rule, directories, unpaired, files);
  std::vector<Request> requests;
  requests.reserve(files.size());
  auto next = unpaired.begin();
  for (const std::string& file : files)
    requests.push_back(WithConfig(request, file.empty() ? (next++)->file.string() : file));
  return requests;
}

}  // namespace atrest::source
