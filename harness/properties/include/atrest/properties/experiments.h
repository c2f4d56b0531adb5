// The experiments of `atrest run` (docs/reference/own-formats.md), for the features that a case
// uses. They compare several stores with chosen payloads, so they have short scenarios of their
// own. Each is made once for a target. Errors are reported as verdicts.
#pragma once

#include <atrest/properties/run.h>

#include <algorithm>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <vector>

namespace atrest::properties::internal {

struct Experiment {
  std::vector<std::string> requirements;
  Scenario scenario;
};

// The ciphers that have encrypted a message of the scenario.
inline std::set<std::string> CiphersUsedIn(const Scenario& scenario) {
  std::set<std::string> ciphers;
  Settings settings;
  for (const Step& step : scenario.steps()) {
    if (step.kind == Step::kStart) settings = step.settings;
    if (step.IsJson({"start"})) {
      const Json& start = step.json["start"];
      settings = {.cipher = start.value("cipher", "")};
      if (start.contains("key") || start.contains("key_option")) settings.key = Key();
    }
    const bool publishes = step.kind == Step::kPublish || step.IsJson({"publish", "overlap"});
    if (publishes && settings.key) ciphers.insert(settings.cipher);
  }
  return ciphers;
}

// Whether a store with plaintext messages gets a key.
inline bool EnablesEncryption(const Scenario& scenario) {
  bool has_key = false, has_plaintext = false;
  for (const Step& step : scenario.steps()) {
    if (step.kind == Step::kStart) has_key = step.settings.key.has_value();
    if (step.kind == Step::kStart && has_key && has_plaintext) return true;
    has_plaintext = has_plaintext || (step.kind == Step::kPublish && !has_key);
  }
  return false;
}

inline std::vector<Experiment> ExperimentsFor(const Scenario& scenario, const Target& target) {
  const std::vector<Step>& steps = scenario.steps();
  const auto has = [&](Step::Kind kind) {
    return std::ranges::count(steps, kind, &Step::kind) > 0;
  };
  const auto rotates = [](const Step& step) { return step.settings.previous_key.has_value(); };
  // In an experiment, each word stands for a long block of random bytes.
  const Payloads equal = {"Kx7w Pz2Q vT9m", "Kx7w Pz2Q vT9m", "Rb4LsJ Rb4LsJ Rb4LsJ Rb4LsJ"};
  const Payloads distinct = {"Nd3h Vg6T fY1c Xq5Z", "wB7k Js2E uM8y Lp4A", "Ge9n Cr5W zH3b Tx6D"};
  const Key key = {"Wd8rKq3ZpV6tYb1NxH5mCs9L"};
  const std::set<std::string> capabilities = CapabilitiesOf(target);
  std::vector<Experiment> all;
  if (EnablesEncryption(scenario) && capabilities.contains("format:own")) {
    all.push_back({{"H-plaintext-copy"},
                   Scenario().Start({}).Publish(distinct).Start({.key = key}).Read().Stop()});
  }
  for (const std::string& cipher : CiphersUsedIn(scenario)) {
    const Settings settings = {.key = key, .cipher = cipher};
    Scenario repeats = Scenario::OnCluster(scenario.nodes());
    repeats.Start(settings).Publish(equal).Publish(equal, "others");
    const Scenario first_run = Scenario(repeats).Stop();
    repeats.Then({Step{has(Step::kKill) ? Step::kKill : Step::kStop}}).Publish(equal).Stop();
    // After a restart, nats-server may reuse the keystream of a Raft log (js-31). A comparison of
    // bytes cannot tell that from a new fault, so H-js-keystream, which names the file, judges it.
    const bool has_known_raft_logs =
        scenario.nodes() != 1 && capabilities.contains("format:jetstream");
    all.push_back({{"H-equal-ciphertexts"}, has_known_raft_logs ? first_run : repeats});
    if (capabilities.contains("jetstream")) {
      all.push_back({{"H-js-keystream", "H-js-unique-nonces"}, repeats});
    } else {
      Json inspect = {{"inspect", Json::object()}};
      if (scenario.nodes() != 1) inspect["node"] = "all";
      all.push_back({{"H-nonce-reuse"}, repeats.Do(inspect, {{"nonces_unique", true}})});
    }
    Scenario store = Scenario().Start(settings).Publish(distinct).Stop();
    all.push_back({{"A-key-dependent", "A-key-required"}, store});
    if (has(Step::kTamper)) all.push_back({{"H-damaged-file"}, store});
    if (std::ranges::any_of(steps, rotates))
      all.push_back(
          {{"H-old-key"}, store.Rotate({"Fj4uTg7XeR2aMn8QzB6wDk3P"}).Publish(equal).Stop()});
  }
  return all;
}

// Unlike `dump`, this takes strings that are not UTF-8.
inline std::string Spelled(const Json& value) {
  if (value.is_string()) return "'" + Hex(value.get<std::string>()) + "'";
  if (!value.is_structured()) return value.dump();
  std::string text = "(";
  for (const auto& item : value.items())
    text += Hex(item.key()) + ":" + Spelled(item.value()) + ",";
  return text + ")";
}

// A text that differs between any two scenarios or targets.
inline std::string IdOf(const Scenario& scenario, const Target& target) {
  const auto json = [](const std::optional<Key>& key) { return key ? Json(*key) : Json(); };
  std::string id = Spelled({target.name, target.options, scenario.nodes()});
  for (const Step& step : scenario.steps()) {
    id += Spelled({step.name(), json(step.settings.key), json(step.settings.previous_key),
                   step.settings.cipher, step.payloads, step.channel, step.node, step.consumer,
                   step.count, step.damage.position, step.damage.mask, step.damage.file, step.json,
                   step.expectation});
  }
  return id;
}

inline const Result& RunOnce(const Experiment& experiment, const Target& given) {
  Target target = given;
  thread_local std::map<std::string, Result> results;
  const std::string id = experiment.requirements.front() + IdOf(experiment.scenario, target);
  if (results.contains(id)) return results.at(id);
  // The limit is meant for one case, and an experiment starts many servers.
  target.time_limit = std::max(target.time_limit, Target().time_limit);
  Result& result = results[id] = Run(experiment.scenario, target, experiment.requirements);
  result.store.clear();
  result.stores_after_stops.clear();
  return result;
}

// A case runs with the default in place of a cipher that the target lacks, so its experiments do.
inline const Result& ResultOf(const Experiment& experiment, const Target& target) {
  const Result& result = RunOnce(experiment, target);
  if (result.verdict != Verdict::kSkipped) return result;
  std::vector<Step> steps = experiment.scenario.steps();
  for (Step& step : steps) step.settings.cipher.clear();
  const Scenario with_default = Scenario::OnCluster(experiment.scenario.nodes()).Then(steps);
  return RunOnce({experiment.requirements, with_default}, target);
}

}  // namespace atrest::properties::internal
