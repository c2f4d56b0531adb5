#include "harness/conformance/oracles/nodes_follower.h"

#include <algorithm>
#include <set>

#include "harness/conformance/oracles/cluster/cluster_checks.h"
#include "harness/scenario/overlap.h"

namespace atrest::judge {
namespace {

// What the files alone show, whoever wrote them.
constexpr const char* kAsked[] = {"leak", "nonce-reuse", "own-key", "logs"};
constexpr char kFormat[] = "format:stan-file-1";

std::string TextOf(const cluster::Violation& violation) {
  return (violation.node.empty() ? "" : "node " + violation.node + ": ") + violation.text;
}

oracle::Finding FindingOf(const cluster::Violation& violation) {
  using cluster::Nature;
  const Nature nature = violation.nature;
  const bool is_hardening = violation.requirement.starts_with("H-");
  oracle::Finding finding{
      .oracle = verdict::Oracle::kDisk,
      .check = verdict::Check::kFiles,
      .requirement = nature == Nature::kOtherCipher ? "D-08" : violation.requirement,
      .level = is_hardening ? verdict::Level::kShould : verdict::Level::kMust,
      .message = TextOf(violation),
      .symptom = violation.checker};
  if (nature == Nature::kExposure) finding.harm = verdict::Harm::kExposure;
  if (nature == Nature::kOtherKey) finding.unparsed = verdict::Unparsed::kCiphertexts;
  if (nature == Nature::kUnparsedRecords) finding.unparsed = verdict::Unparsed::kRecords;
  if (nature == Nature::kUnparsedFile) finding.unparsed = verdict::Unparsed::kFile;
  return finding;
}

}  // namespace

NodesFollower::NodesFollower(const scenario::Scenario& scenario, driver::Driver& driver)
    : scenario_(scenario), driver_(driver) {
  const auto can = driver.Info().capabilities;
  is_silent_ = !scenario.cluster || std::ranges::find(can, kFormat) == can.end();
  if (is_silent_) return;
  history_.nodes.resize(scenario.cluster->nodes);
  for (size_t node = 0; node < history_.nodes.size(); ++node)
    history_.nodes[node].id = std::string(1, static_cast<char>('a' + node));
}

void NodesFollower::Adopt(const std::vector<scenario::KnownMessage>& messages) {
  if (messages.empty()) return;
  cluster::NodeSettings settings;
  settings.encrypts = messages.front().key.has_value();
  settings.key = messages.front().key.value_or("");
  settings.cipher = messages.front().cipher;
  ++history_.event;
  for (cluster::NodeHistory& node : history_.nodes) {
    Start(node, settings);
    node.is_up = false;
  }
}

std::vector<oracle::Finding> NodesFollower::Observe(size_t index,
                                                    const std::vector<verdict::Observation>& seen) {
  if (is_silent_) return {};
  ++history_.event;
  Follow(scenario_.steps[index], seen);
  if (is_silent_ || index + 1 < scenario_.steps.size()) return {};
  return Look();
}

std::vector<cluster::NodeHistory*> NodesFollower::NodesOf(
    const std::vector<verdict::Observation>& seen) {
  std::vector<cluster::NodeHistory*> nodes;
  for (cluster::NodeHistory& node : history_.nodes) {
    const bool is_one = std::ranges::any_of(seen, [&](const verdict::Observation& one) {
      return one.node.empty() || one.node == node.id;
    });
    if (is_one) nodes.push_back(&node);
  }
  return nodes;
}

void NodesFollower::Follow(const scenario::Step& step,
                           const std::vector<verdict::Observation>& seen) {
  if (const auto* start = std::get_if<scenario::Start>(&step.action)) {
    const auto settings = SettingsOf(start->settings);
    is_silent_ = is_silent_ || !settings;
    for (cluster::NodeHistory* node : NodesOf(seen)) {
      if (settings && !node->is_up) Start(*node, *settings);
    }
  } else if (std::holds_alternative<scenario::Stop>(step.action) ||
             std::holds_alternative<scenario::Kill>(step.action)) {
    for (cluster::NodeHistory* node : NodesOf(seen)) node->is_up = false;
  } else if (std::holds_alternative<scenario::Tamper>(step.action)) {
    is_silent_ = true;
  }
  for (const scenario::Publish& publish : scenario::PublishesOf(step.action)) {
    for (const std::string& payload : publish.payloads) {
      const std::string guid = std::to_string(history_.published.size());
      history_.published.push_back({publish.channel, guid, ToBytes(payload), 1, {}});
    }
  }
}

// Nobody outside sees when others begin to build on what a node says: it may be at once.
void NodesFollower::Start(cluster::NodeHistory& node, const cluster::NodeSettings& settings) {
  const cluster::Moment now{history_.event, static_cast<int64_t>(history_.event)};
  node.starts.push_back({now.event, now.at_ns, settings, 0, now, now});
  node.is_up = true;
}

// Nothing for what is said in a form that is not read here.
std::optional<cluster::NodeSettings> NodesFollower::SettingsOf(
    const scenario::Settings& settings) const {
  if (settings.config || !settings.arguments.empty()) return std::nullopt;
  cluster::NodeSettings node;
  node.encrypts = settings.encrypt.value_or(settings.key_option.has_value());
  if (!node.encrypts) return settings.key_option ? std::nullopt : std::optional(node);
  // The variable wins.
  const auto& name = settings.key_variable ? settings.key_variable : settings.key_option;
  if (!name || scenario_.keys.at(*name).empty()) return std::nullopt;
  if (settings.cipher != "AES" && settings.cipher != "CHACHA") return std::nullopt;
  node.cipher = *settings.cipher;
  node.key = scenario_.keys.at(*name);
  return node;
}

// Nodes that run may write meanwhile: what is wrong is so twice.
std::vector<oracle::Finding> NodesFollower::Look() {
  for (cluster::NodeHistory& node : history_.nodes) {
    const std::string directory = driver_.DirectoryOf(node.id);
    node.files = &driver_.files();
    node.store_directory = directory + "/store";
    const auto clusters = node.files->List(directory + "/raft");
    if (!clusters.ok() || clusters.value().empty()) return {};
    history_.cluster_id = clusters.value().front().name;
    node.raft_directory = directory + "/raft/" + history_.cluster_id;
  }
  const auto look = [&] {
    cluster::ClusterChecks checks;
    std::vector<cluster::Violation> violations;
    for (cluster::Checker* checker : checks.all()) {
      if (std::ranges::find(kAsked, std::string_view(checker->name())) != std::end(kAsked))
        checker->AtRest(history_, violations);
    }
    return violations;
  };
  const auto first = look();
  if (first.empty()) return {};
  std::set<std::string> still;
  for (const cluster::Violation& violation : look()) still.insert(TextOf(violation));
  std::vector<oracle::Finding> findings;
  for (const cluster::Violation& violation : first) {
    if (still.contains(TextOf(violation))) findings.push_back(FindingOf(violation));
  }
  return findings;
}

}  // namespace atrest::judge
