#include "harness/tools/analysis/jetstream/assumptions.h"

#include <algorithm>
#include <string>
#include <vector>

#include "harness/base/text.h"
#include "harness/tools/analysis/next_step.h"

namespace atrest::analysis::jetstream {
namespace {

const stores::NamedKey* KeyOfServer(const Premises& premises) {
  const auto found = std::ranges::find(premises.keys, premises.server.key, &stores::NamedKey::key);
  return premises.server.key.empty() || found == premises.keys.end() ? nullptr : &*found;
}

std::string KeyAssumption(const Premises& premises) {
  const AssumedServer& server = premises.server;
  const stores::NamedKey* key = KeyOfServer(premises);
  if (server.config == nullptr) {
    if (!server.has_key) return "The server has no key.";
    return key == nullptr ? "The server has the store's key, which was not given."
                          : "The server has " + key->name + ".";
  }
  if (!server.has_key) return "The server has no key, as its configuration says.";
  const bool is_given = key != nullptr && std::ranges::count(premises.given_keys, key->key,
                                                             &stores::NamedKey::key) > 0;
  return "The server has the key of its configuration" +
         (is_given ? ", which is " + key->name : "") +
         (server.previous_key.empty() ? "." : ", and its prev_key.");
}

std::string NodesAssumption(const stores::jetstream::ClusterNodes& nodes) {
  constexpr size_t kNodesShownMax = 9;
  if (nodes.nodes().empty()) return "The store belongs to a single server.";
  if (nodes.nodes().size() == 1)
    return "Only one node of the cluster was seen, and no other node is ahead of it.";
  std::vector<std::string> names;
  for (const auto& [directory, node] : nodes.nodes()) {
    if (names.size() < kNodesShownMax) names.push_back(directory.empty() ? "." : directory);
  }
  return "The cluster consists of the " + Counted(nodes.nodes().size(), "node") + " in " +
         Join(names) + (names.size() < nodes.nodes().size() ? " and more." : ".");
}

std::string SettingsAssumption(const ServerConfig* config) {
  if (config == nullptr) {
    return "The server has the accounts and the cipher of the store, and no limits, because no "
           "configuration was applied.";
  }
  const std::string source =
      config->file.empty() ? "the given options" : "the configuration in " + config->file;
  std::string text = "The server runs with " + source + ".";
  if (!config->not_understood.empty())
    text += " These settings were left out: " + Join(config->not_understood) + ".";
  if (!config->unset_variables.empty())
    text += " Its environment has the variables that are not set here.";
  if (config->operators) text += " Its clients have valid user JWTs.";
  return text;
}

// Returns the given key that decrypts the whole store, if the configuration lacks it.
const stores::NamedKey* KeyMissingFromConfiguration(const Premises& premises) {
  const KeyUse& use = premises.use;
  if (premises.server.config == nullptr || use.opened.size() != 1) return nullptr;
  const auto& [key, count] = *use.opened.begin();
  const bool is_configured =
      key->key == premises.server.key || key->key == premises.server.previous_key;
  return is_configured || count + use.damaged < use.files ? nullptr : key;
}

}  // namespace

void StateAssumptions(const Premises& premises, Analysis& analysis) {
  const Question& question = premises.request.question;
  analysis.assumptions = {
      KeyAssumption(premises),
      question.releases ? "The server is nats-server " + ToText(analysis.releases) + "."
                        : "The server is a release that can have written the store: " +
                              ToText(analysis.releases) + ".",
      NodesAssumption(premises.nodes), SettingsAssumption(premises.server.config)};
  if (const stores::NamedKey* missing = KeyMissingFromConfiguration(premises)) {
    analysis.next = {"Put " + missing->name +
                     " into the server's configuration as `key`, and run this command again. The "
                     "store itself needs no change for that."};
    return;
  }
  const stores::NamedKey* key = KeyOfServer(premises);
  const bool is_choice_of_keys =
      std::ranges::count_if(premises.keys, &stores::NamedKey::is_exact) > 1;
  if (premises.server.config == nullptr && key != nullptr && analysis.answer() == Answer::kSafe &&
      (is_choice_of_keys || !NextStepOf(analysis.findings)))
    analysis.next = ConfirmKey(key->name, question.commands);
}

}  // namespace atrest::analysis::jetstream
