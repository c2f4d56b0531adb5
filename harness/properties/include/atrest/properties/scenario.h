// A sequence of steps that is valid by construction and does not depend on the kind of target.
// Errors: a JSON step that is malformed throws a std::exception.
#pragma once

#include <atrest/properties/text.h>

#include <algorithm>
#include <cstdint>
#include <map>
#include <optional>
#include <ostream>
#include <set>
#include <stdexcept>
#include <string>
#include <vector>

namespace atrest::properties {

using Payloads = std::vector<std::string>;
inline constexpr char kChannel[] = "orders";
inline constexpr char kConsumer[] = "billing";
inline constexpr size_t kAllMessages = SIZE_MAX;

// Printing a key shows only its size. In a JSON step, a key stands for its name.
struct Key {
  std::string bytes;
  bool operator==(const Key&) const = default;
  friend std::ostream& operator<<(std::ostream& out, const Key& key) {
    return out << "a key of " << key.bytes.size() << " bytes";
  }
  // NOLINTNEXTLINE(readability-identifier-naming): nlohmann-json looks for this name.
  friend void to_json(nlohmann::json& json, const Key& key) {
    json = {{"$key", internal::BytesToJson(key.bytes)}};
  }
};

struct Settings {
  std::optional<Key> key = {};  // Without a key, encryption is off.
  std::string cipher = {};      // An empty name selects the target's default.
  std::optional<Key> previous_key = {};
  bool operator==(const Settings&) const = default;
};

// A change of one stored byte.
struct Damage {
  static constexpr uint32_t kPositions = 1'000'000;

  uint32_t position = kPositions / 2;  // In millionths of the bytes that may be hit.
  uint8_t mask = 1;                    // The byte is XORed with it.
  std::string file = {};  // A pattern for the paths. Without one, the stored messages are hit.

  friend std::ostream& operator<<(std::ostream& out, const Damage& damage) {
    return out << "a changed byte at " << damage.position << " millionths";
  }
};

struct Step {
  enum Kind { kStart, kPublish, kRead, kStop, kKill, kRotate, kTamper, kConsume, kElect, kJson };

  Kind kind;
  Settings settings = {};
  Payloads payloads = {};
  std::string channel = kChannel;
  std::string node = {};  // If it is empty, the step applies to all nodes.
  std::string consumer = kConsumer;
  size_t count = kAllMessages;
  Damage damage = {};
  nlohmann::json json = {};
  nlohmann::json expectation = {};

  const char* name() const {
    constexpr const char* kNames[] = {"start",  "publish", "read",    "stop",  "kill",
                                      "rotate", "tamper",  "consume", "elect", "json"};
    return kNames[kind];
  }
  // Whether this is a JSON step of one of these kinds.
  bool IsJson(std::initializer_list<const char*> kinds) const {
    return std::ranges::any_of(kinds, [this](const char* one) { return json.contains(one); });
  }
  friend std::ostream& operator<<(std::ostream& out, const Step& step) {
    return out << step.name() << (step.node.empty() ? "" : " " + step.node);
  }
};

class Scenario {
 public:
  // The nodes are named "a", "b" and so on. A step without a node applies to all of them. A
  // client restarts stopped nodes only after damage, or if it lacks a majority.
  static Scenario OnCluster(int nodes) {
    Scenario scenario;
    scenario.nodes_ = nodes;
    return scenario;
  }

  Scenario& Start(const Settings& settings, const std::string& node = {}) {
    return Add({.kind = Step::kStart, .settings = settings, .node = node});
  }
  // Restarts with this key and the present one as the previous key. Later starts have only `key`.
  Scenario& Rotate(const Key& key, const std::string& node = {}) {
    return Add({.kind = Step::kRotate, .settings = {.key = key}, .node = node});
  }
  Scenario& Stop(const std::string& node = {}) { return Add({.kind = Step::kStop, .node = node}); }
  Scenario& Kill(const std::string& node = {}) { return Add({.kind = Step::kKill, .node = node}); }
  // Makes the node the leader, so that clients see its copy of the messages.
  Scenario& Elect(const std::string& node) { return Add({.kind = Step::kElect, .node = node}); }
  // Stops the server, or one node of a cluster (by default "a"), and changes a byte of its files.
  Scenario& Tamper(const Damage& damage, const std::string& node = {}) {
    return Add({.kind = Step::kTamper, .node = node, .damage = damage});
  }

  Scenario& Publish(const Payloads& payloads, const std::string& channel = kChannel) {
    return Add({.kind = Step::kPublish, .payloads = payloads, .channel = channel});
  }
  // Reads the whole channel.
  Scenario& Read(const std::string& channel = kChannel) {
    return Add({.kind = Step::kRead, .channel = channel});
  }
  // A durable consumer receives and acknowledges up to `count` messages from its position on.
  Scenario& Consume(size_t count = kAllMessages, const std::string& consumer = kConsumer,
                    const std::string& channel = kChannel) {
    return Add({.kind = Step::kConsume, .channel = channel, .consumer = consumer, .count = count});
  }

  // Adds any step of the scenario language, and optionally what is expected of it. Each is a JSON
  // object, or the text of one. `published` and `Consume` ignore the messages of such steps.
  Scenario& Do(const nlohmann::json& step, const nlohmann::json& expectation = {}) {
    const auto object = [](const nlohmann::json& given) {
      auto json = given.is_string() ? nlohmann::json::parse(given.get<std::string>()) : given;
      if (!json.is_object()) throw std::invalid_argument("Do takes JSON objects");
      return json;
    };
    return Add({.kind = Step::kJson,
                .json = object(step),
                .expectation = expectation.is_null() ? expectation : object(expectation)});
  }

  // Accepts any sequence, so that shrinking may remove any step. A start stops a running server, a
  // client restarts a stopped one with its last settings, and steps without effect are dropped.
  Scenario& Then(const std::vector<Step>& steps) {
    for (const Step& step : steps) Add(step);
    return *this;
  }

  int nodes() const { return nodes_; }
  const std::vector<Step>& steps() const { return steps_; }
  Payloads published(const std::string& channel = kChannel) const {
    Payloads all;
    for (const Step& step : steps_) {
      if (step.channel == channel)
        all.insert(all.end(), step.payloads.begin(), step.payloads.end());
    }
    return all;
  }
  // The names of the nodes that a step with this `node` applies to. A single server is "a".
  std::vector<std::string> NodesOf(const std::string& node) const {
    std::vector<std::string> names;
    for (int i = 0; i < std::clamp(nodes_, 1, 26); ++i) names.emplace_back(1, 'a' + i);
    if (node.empty()) return names;
    if (std::ranges::count(names, node) == 0)
      throw std::invalid_argument("the scenario has no node \"" + node + "\"");
    return {node};
  }

 private:
  Scenario& Add(Step step) {
    const std::vector<std::string> nodes = NodesOf(step.node);
    if (nodes_ == 1) step.node.clear();
    switch (step.kind) {
      case Step::kStart:
        AddStart(step);
        break;
      case Step::kRotate:
        step.settings.cipher = LastStart(nodes.front()).settings.cipher;
        step.settings.previous_key = LastStart(nodes.front()).settings.key;
        Start(step.settings, step.node);
        for (const std::string& node : nodes) starts_.at(node).settings.previous_key.reset();
        break;
      case Step::kStop:
      case Step::kKill:
        AddEnd(step);
        break;
      case Step::kTamper:
        if (step.damage.file.empty() && !MayHaveMessages()) break;
        if (nodes_ != 1) step.node = nodes.front();
        Stop(step.node).steps_.push_back(step);
        just_damaged_.insert(nodes.front());
        break;
      case Step::kElect:
        if (nodes_ == 1) break;
        step.node = nodes.front();
        if (!running_.contains(step.node)) StartStopped();
        AddOfClient(step);
        break;
      case Step::kJson:
        AddJson(step);
        break;
      default:
        step.node.clear();
        if (step.kind == Step::kPublish ? !step.payloads.empty() : step.count > 0)
          AddOfClient(step);
    }
    return *this;
  }

  void AddStart(const Step& start) {
    Stop(start.node).steps_.push_back(start);
    for (const std::string& node : NodesOf(start.node)) {
      starts_.insert_or_assign(node, start);
      running_.insert(node);
      just_damaged_.erase(node);
    }
  }

  void AddEnd(const Step& end) {
    size_t ended = 0;
    for (const std::string& node : NodesOf(end.node)) ended += running_.erase(node);
    if (ended > 0) steps_.push_back(end);
  }

  void AddOfClient(const Step& step) {
    if (running_.size() * 2 <= NodesOf("").size() || !just_damaged_.empty()) StartStopped();
    steps_.push_back(step);
  }

  // A JSON step may name a role, which only the run resolves, so a step with a node is added as is.
  void AddJson(const Step& step) {
    if (step.json.contains("node") || step.IsJson({"wait", "inspect", "interrupt", "database"})) {
      steps_.push_back(step);
    } else if (step.IsJson({"start"})) {
      AddStart(step);
    } else if (step.IsJson({"stop", "kill"})) {
      AddEnd(step);
    } else if (step.IsJson({"tamper", "golden"})) {
      Stop().steps_.push_back(step);
    } else {
      AddOfClient(step);
    }
  }

  Step LastStart(const std::string& node) const {
    Step start = starts_.contains(node) ? starts_.at(node) : Step{Step::kStart};
    start.node.clear();
    start.expectation = nullptr;
    if (start.kind == Step::kJson) start.json.erase("as");
    return start;
  }

  void StartStopped() {
    const std::vector<std::string> nodes = NodesOf("");
    const Step first = LastStart(nodes.front());
    const auto is_like_first = [&](const std::string& node) {
      return LastStart(node).settings == first.settings && LastStart(node).json == first.json;
    };
    if (running_.empty() && std::ranges::all_of(nodes, is_like_first)) return AddStart(first);
    for (const std::string& node : nodes) {
      Step start = LastStart(node);
      start.node = node;
      if (!running_.contains(node)) AddStart(start);
    }
  }

  bool MayHaveMessages() const {
    return std::ranges::any_of(steps_, [](const Step& step) {
      return step.kind == Step::kPublish || step.kind == Step::kJson;
    });
  }

  int nodes_ = 1;
  std::vector<Step> steps_;
  std::map<std::string, Step> starts_;  // The last start of each node.
  std::set<std::string> running_;
  std::set<std::string> just_damaged_;  // The damage shows only when they start.
};

}  // namespace atrest::properties
