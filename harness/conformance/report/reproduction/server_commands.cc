#include "harness/conformance/report/reproduction/server_commands.h"

#include <utility>

#include "harness/base/text.h"
#include "harness/drivers/jetstream/launch.h"
#include "harness/drivers/server/cluster_driver.h"
#include "harness/drivers/server/command_line.h"
#include "harness/drivers/server/fill_in.h"
#include "reference/base/assign.h"

namespace atrest::reproduction {
namespace {

using driver::Replaced;

// Quotes an argument, and turns its placeholder for a port into a variable.
std::string WordWithPort(const std::string& argument) {
  const auto quoted = [](const std::string& part) { return part.empty() ? "" : BashWord(part); };
  for (const std::string name : {"port", "cluster_port"}) {
    const size_t at = argument.find("{" + name + "}");
    if (at == std::string::npos) continue;
    return quoted(argument.substr(0, at)) + "\"$" + name + "\"" +
           quoted(argument.substr(at + name.size() + 2));
  }
  return BashWord(argument);
}

// The driver escapes all but letters and digits, which people cannot read.
std::string WithLegible(const std::string& value, const std::string& configuration) {
  if (!IsPrintableAscii(value) || value.find_first_of("\"\\${") != std::string::npos)
    return configuration;
  return Replaced(configuration, driver::QuotedForNats(value), '"' + value + '"');
}

}  // namespace

std::string ConfigurationName(size_t number) {
  return number == 1 ? "server.conf" : "server-" + std::to_string(number) + ".conf";
}

std::vector<std::string> NodeNamesOf(const std::optional<scenario::Cluster>& cluster) {
  std::vector<std::string> names;
  for (size_t i = 0; cluster && i < cluster->nodes; ++i)
    names.emplace_back(1, static_cast<char>('a' + i));
  return names;
}

std::string ServerCommands::AddConfiguration(const std::string& text) {
  size_t number = 1;
  while (files_.try_emplace(ConfigurationName(number), text).first->second != text) ++number;
  return ConfigurationName(number);
}

Status ServerCommands::ConfigureJetstream(const std::string& store, scenario::Settings& settings,
                                          std::vector<std::string>& environment) {
  settings.log_file.reset();  // The script collects the server's output in a file anyway.
  ATREST_ASSIGN(
      const driver::JetstreamLaunch launch,
      driver::LaunchOf(target_, settings, failure_.keys, {store, "", target_.key_variable}));
  const driver::Configuration& made = launch.configuration;
  // With the port -1, the server chooses a free one for MQTT or monitoring.
  std::string text = WithLegible(store, Replaced(made.text, "127.0.0.1:0\"", "127.0.0.1:-1\""));
  for (const auto& [name, key] : failure_.keys) text = WithLegible(key, text);
  for (const auto& [name, included] : made.included)
    text = Replaced(text, '"' + name + '"', '"' + AddConfiguration(included) + '"');
  for (const auto& [name, value] : made.environment) environment.push_back(name + "=" + value);
  settings = launch.options;
  if (!target_.config.empty()) settings.config = text;
  return {};
}

std::vector<std::string> ServerCommands::JetstreamNodeArguments(const std::string& node) const {
  const auto route = [](const std::string& name) {
    return "nats://127.0.0.1:$((cluster_port + " + std::to_string(name.front() - 'a') + "))";
  };
  std::vector<std::string> routes = NodeNamesOf(failure_.cluster);
  for (std::string& each : routes) each = route(each);
  return {"--name " + node, std::string("--cluster_name ") + driver::kClusterOfNodes,
          "--cluster " + route(node), "--routes " + Join(routes, ",")};
}

void ServerCommands::ConfigureStanNode(const std::string& node,
                                       scenario::Settings& settings) const {
  const driver::ClusterFile cluster = target_.cluster.value_or(driver::ClusterFile());
  const std::vector<std::string> nodes = NodeNamesOf(failure_.cluster);
  const auto add = [&](const std::vector<std::string>& templates) {
    const auto filled = driver::FillIn(templates, {{"node", node},
                                                   {"peers", Join(nodes, ",")},
                                                   {"raft", "store/" + node + "/raft"},
                                                   {"nats_port", "{cluster_port}"}});
    settings.arguments.insert(settings.arguments.begin(), filled.begin(), filled.end());
  };
  if (!settings.cluster_id) settings.cluster_id = driver::kClusterOfNodes;
  if (failure_.cluster && failure_.cluster->partitions) return add(cluster.partition);
  if (settings.cluster_sync.value_or(false)) add(cluster.sync);
  if (settings.cluster_peers.value_or(true)) add(nodes.size() == 1 ? cluster.alone : cluster.peers);
  add(cluster.arguments);
  if (!settings.config && settings.channels.empty() && !cluster.config.empty())
    settings.config = cluster.config;
}

Result<ServerCommand> ServerCommands::For(scenario::Settings settings, const std::string& node) {
  if (settings.standby.value_or(false) || settings.external_nats.value_or(false) ||
      settings.leaf_node.value_or(false))
    return Status(Code::kUnsupported, "it cannot start the second server that this mode needs");
  const bool is_jetstream = driver::IsJetstream(target_);
  driver::Place place{node.empty() ? "store" : "store/" + node, ".", ++starts_};
  place.node = node;
  std::vector<std::string> words;
  if (is_jetstream) {
    ATREST_TRY(ConfigureJetstream(place.store, settings, words));
  } else if (!node.empty()) {
    place.store += "/store";
    ConfigureStanNode(node, settings);
  }
  if (settings.key_variable)
    words.push_back(target_.key_variable + "=" + failure_.keys.at(*settings.key_variable));
  for (std::string& variable : words) variable = BashWord(variable);
  if (!words.empty()) words.insert(words.begin(), "env");
  words.emplace_back("\"$server\"");

  ATREST_ASSIGN(const driver::StartCommand start,
                driver::StartCommandOf(target_, place, "{port}", "", settings, failure_.keys));
  ServerCommand command;
  if (start.configuration) command.configuration = AddConfiguration(*start.configuration);
  const std::string default_file = place.scratch + "/" + driver::kConfigFile;
  for (const std::string& argument : start.arguments)
    words.push_back(WordWithPort(Replaced(argument, default_file, command.configuration)));
  if (is_jetstream && !node.empty()) {
    for (std::string& word : JetstreamNodeArguments(node)) words.push_back(std::move(word));
  }
  command.text = WrappedCommand(words);
  return command;
}

}  // namespace atrest::reproduction
