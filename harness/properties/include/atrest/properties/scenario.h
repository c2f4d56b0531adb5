// A sequence of steps that is valid by construction and does not depend on the kind of target.
#pragma once

#include <optional>
#include <ostream>
#include <string>
#include <vector>

namespace atrest::properties {

using Payloads = std::vector<std::string>;
inline constexpr char kChannel[] = "orders";

// Printing a key shows only its size.
struct Key {
  std::string bytes;
  bool operator==(const Key&) const = default;
  friend std::ostream& operator<<(std::ostream& out, const Key& key) {
    return out << "a key of " << key.bytes.size() << " bytes";
  }
};

struct Settings {
  std::optional<Key> key = {};  // Without a key, encryption is off.
  std::string cipher = {};      // An empty name selects the target's default.
};

struct Step {
  enum Kind { kStart, kPublish, kRead, kStop, kKill } kind;
  Settings settings = {};
  Payloads payloads = {};
  std::string channel = kChannel;

  const char* name() const {
    constexpr const char* kNames[] = {"start", "publish", "read", "stop", "kill"};
    return kNames[kind];
  }
  friend std::ostream& operator<<(std::ostream& out, const Step& step) {
    return out << step.name();
  }
};

class Scenario {
 public:
  // Every step applies to all nodes.
  static Scenario OnCluster(int nodes) {
    Scenario scenario;
    scenario.nodes_ = nodes;
    return scenario;
  }

  Scenario& Start(const Settings& settings) { return Then({{Step::kStart, settings}}); }
  Scenario& Publish(const Payloads& payloads, const std::string& channel = kChannel) {
    return Then({{Step::kPublish, {}, payloads, channel}});
  }
  // Reads the whole channel.
  Scenario& Read(const std::string& channel = kChannel) {
    return Then({{Step::kRead, {}, {}, channel}});
  }
  Scenario& Stop() { return Then({Step{Step::kStop}}); }
  Scenario& Kill() { return Then({Step{Step::kKill}}); }

  // Accepts any sequence, so that shrinking may remove any step. A start stops a running server, a
  // client restarts a stopped one with its last settings, and steps without effect are dropped.
  Scenario& Then(const std::vector<Step>& steps) {
    for (const Step& step : steps) {
      const bool ends = step.kind == Step::kStop || step.kind == Step::kKill;
      if (ends ? !is_running_ : step.kind == Step::kPublish && step.payloads.empty()) continue;
      if (step.kind == Step::kStart) {
        Stop();
        settings_ = step.settings;
      } else if (!is_running_) {
        Start(settings_);
      }
      steps_.push_back(step);
      is_running_ = !ends;
    }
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

 private:
  int nodes_ = 1;
  std::vector<Step> steps_;
  Settings settings_;
  bool is_running_ = false;
};

}  // namespace atrest::properties
