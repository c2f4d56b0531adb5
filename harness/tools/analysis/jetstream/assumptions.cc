#include "harness/tools/analysis/jetstream/assumptions.h"

#include <algorithm>
#include <set>
#include <string>
#include <vector>

#include "harness/base/text.h"
#include "harness/tools/analysis/jetstream/quorum_findings.h"
#include "harness/tools/analysis/next_step.h"

namespace atrest::analysis::jetstream {
namespace {

std::string NodeInWords(const std::string& name) {
  return "node in " + (name.empty() ? "." : name);
}

// ASSUME returns a sentence about a server without its subject. It is said of each node, unless it
// is the same for all.
template <typename Assume>
std::string OfEachNode(const NodeServers& servers, const Assume& assume) {
  std::set<std::string> distinct;
  std::vector<std::string> sentences;
  for (const auto& [name, node] : servers.all())
    sentences.push_back("The " + NodeInWords(name) + " " + *distinct.insert(assume(node)).first);
  return distinct.size() == 1 ? "The server " + *distinct.begin() : Join(sentences, " ");
}

std::string KeyAssumption(const NodeServer& node, const stores::NamedKeys& given_keys) {
  const AssumedServer& server = node.server;
  const stores::NamedKey* key = node.key;
  if (server.config == nullptr || node.request.applies_only_limits) {
    if (!server.has_key) return "has no key.";
    return key == nullptr ? "has the store's key, which was not given." : "has " + key->name + ".";
  }
  if (!server.has_key) return "has no key, as its configuration says.";
  const bool is_given =
      key != nullptr && std::ranges::contains(given_keys, key->key, &stores::NamedKey::key);
  return "has the key of its configuration" + (is_given ? ", which is " + key->name : "") +
         (server.previous_key.empty() ? "." : ", and its prev_key.");
}

std::string NodesAssumption(const stores::jetstream::ClusterNodes& nodes) {
  constexpr size_t kNodesShownMax = 9;
  if (nodes.nodes().empty()) return "The store belongs to a single server.";
  const std::string quorum = QuorumText(nodes);
  if (nodes.nodes().size() == 1) {
    return "Only one node of the cluster was seen, and no other node is ahead of it." +
           (quorum.empty() ? "" : " " + quorum);
  }
  std::vector<std::string> names;
  for (const auto& [directory, node] : nodes.nodes()) {
    if (names.size() < kNodesShownMax) names.push_back(directory.empty() ? "." : directory);
  }
  return (quorum.empty() ? "The cluster consists of the " : quorum + " It runs with the ") +
         Counted(nodes.nodes().size(), "node") + " in " + Join(names) +
         (names.size() < nodes.nodes().size() ? " and more." : ".");
}

std::string SettingsAssumption(const NodeServer& node) {
  const ServerConfig* config = node.server.config;
  if (config == nullptr) {
    return "has the accounts and the cipher of the store, and no limits, because no "
           "configuration was applied.";
  }
  const std::string source =
      config->file.empty() ? "the given options" : "the configuration in " + config->file;
  std::string text = "runs with " + source + ".";
  if (!config->not_understood.empty())
    text += " These settings were left out: " + Join(config->not_understood) + ".";
  if (!config->unset_variables.empty())
    text += " Its environment has the variables that are not set here.";
  if (config->operators) text += " Its clients have valid user JWTs.";
  return text;
}

// Returns the given key that decrypts the whole store of NODE, if its configuration lacks it.
const stores::NamedKey* KeyMissingFromConfiguration(const NodeServer& node) {
  const KeyUse& use = node.use;
  if (node.server.config == nullptr || use.opened.size() != 1) return nullptr;
  const auto& [key, count] = *use.opened.begin();
  const bool is_configured = key->key == node.server.key || key->key == node.server.previous_key;
  return is_configured || count + use.damaged < use.files ? nullptr : key;
}

std::optional<NextStep> StepForMissingKeys(const NodeServers& servers) {
  std::set<const stores::NamedKey*> keys;
  std::vector<std::string> changes;
  for (const auto& [name, node] : servers.all()) {
    const stores::NamedKey* missing = KeyMissingFromConfiguration(node);
    keys.insert(missing);
    if (missing != nullptr)
      changes.push_back(missing->name + " into the configuration of the " + NodeInWords(name));
  }
  if (changes.empty()) return std::nullopt;
  if (keys.size() > 1) {
    return NextStep{"Put " + Join(changes, ", and ") +
                    ", and run this command again with one --config for each node. The stores "
                    "themselves need no change for that."};
  }
  return NextStep{"Put " + (*keys.begin())->name +
                  " into the server's configuration as `key`, and run this command again. The "
                  "store itself needs no change for that."};
}

}  // namespace

void StateAssumptions(const Premises& premises, Analysis& analysis) {
  const Question& question = premises.request.question;
  const NodeServers& servers = premises.servers;
  const bool has_recent_syntax = std::ranges::any_of(servers.all(), [](const auto& node) {
    return node.second.given_config != nullptr && node.second.given_config->has_recent_syntax;
  });
  const std::string by_syntax = has_recent_syntax ? ", or that can parse its configuration" : "";
  analysis.assumptions = {
      OfEachNode(servers,
                 [&](const auto& node) { return KeyAssumption(node, premises.given_keys); }),
      question.releases ? "The server is nats-server " + ToText(analysis.releases) + "."
                        : "The server is a release that can have written the store" + by_syntax +
                              ": " + ToText(analysis.releases) + ".",
      NodesAssumption(premises.nodes), OfEachNode(servers, SettingsAssumption)};
  analysis.next = StepForMissingKeys(servers);
  std::set<const stores::NamedKey*> keys;
  for (const auto& [name, node] : servers.all()) {
    if (node.server.config == nullptr && node.key != nullptr) keys.insert(node.key);
  }
  const bool is_choice_of_keys =
      std::ranges::count_if(premises.keys, &stores::NamedKey::is_exact) > 1;
  if (keys.empty() || analysis.answer() != Answer::kSafe ||
      (!is_choice_of_keys && NextStepOf(analysis.findings)))
    return;
  analysis.next = ConfirmKey((*keys.begin())->name, question.commands);
  if (keys.size() == 1) return;
  analysis.next->advice =
      "Configure each node with its own key, as assumed above, unless it has that key already. To "
      "check the configurations, run this command with one --config for each node:";
}

}  // namespace atrest::analysis::jetstream
