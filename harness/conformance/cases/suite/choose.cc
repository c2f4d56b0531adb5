#include "harness/conformance/cases/suite/choose.h"

#include <algorithm>
#include <map>
#include <numeric>
#include <set>
#include <string>
#include <utility>

#include "harness/scenario/needs.h"
#include "harness/scenario/overlap.h"

namespace atrest::suite {
namespace {

using scenario::Scenario;

// Roughly milliseconds of a server program.
struct StepCost {
  uint64_t operator()(const scenario::Start&) const { return 40; }
  uint64_t operator()(const scenario::Wait& wait) const {
    return static_cast<uint64_t>(std::clamp<int64_t>(wait.ms, 0, 10'000));
  }
  uint64_t operator()(const scenario::Publish& publish) const {
    return 1 + publish.payloads.size() / 10;
  }
  uint64_t operator()(const scenario::Overlap& overlap) const {
    return 200 + scenario::MessageCountOf(overlap);
  }
  template <typename Other>
  uint64_t operator()(const Other&) const {
    return 2;
  }
};

// What a cluster adds: it waits for elections, and for leaders to find a restarted node again.
uint64_t ClusterCostOf(const Scenario& scenario) {
  const uint64_t election = scenario::IsOfJetstream(scenario) ? 7'000 : 1'000;
  uint64_t cost = 0;
  for (const scenario::Step& step : scenario.steps) {
    if (std::holds_alternative<scenario::Start>(step.action))
      cost += step.node.empty() || step.node == "all" ? election : election / 2;
    if (std::holds_alternative<scenario::Elect>(step.action)) cost += 1'000;
    if (std::holds_alternative<scenario::Pause>(step.action)) cost += election;
    if (const auto* check = std::get_if<scenario::CheckReplicas>(&step.action))
      cost += 2 * check->starts * election;
    if (const auto* await = std::get_if<scenario::Await>(&step.action))
      cost += static_cast<uint64_t>(std::clamp<int64_t>(await->ms, 0, 10'000)) / 10;
  }
  return cost;
}

constexpr uint64_t kOwnFormatCost = 100'000;

uint64_t CostOf(const Scenario& scenario) {
  constexpr uint64_t kRareNeed = 30;
  uint64_t cost = 1;
  for (const scenario::Step& step : scenario.steps) cost += std::visit(StepCost{}, step.action);
  for (const std::string& need : scenario.needs) {
    if (need != "file" && need != "memory") cost += kRareNeed;
    // No NATS server runs such a scenario, so it must not displace another.
    if (need == scenario::kOwnFormat) cost += kOwnFormatCost;
  }
  return cost;
}

// The cost where clusters run in real time, and every message is sent, stored and searched for.
uint64_t CostOnServersOf(const Scenario& scenario) {
  constexpr uint64_t kBytesPerUnit = 500;
  uint64_t cost = CostOf(scenario) + (scenario.cluster ? ClusterCostOf(scenario) : 0);
  for (const scenario::Step& step : scenario.steps) {
    for (const scenario::Publish& publish : scenario::PublishesOf(step.action)) {
      for (const std::string& payload : publish.payloads)
        cost += 1 + payload.size() / kBytesPerUnit;
    }
  }
  return cost;
}

// Costs from this one on are noticed in the duration of a run.
constexpr uint64_t kLongCost = 1'000;

// Adds some scenarios of one folder to `chosen`: at least one, and of JetStream every fourth.
// Its few requirements are cited by many scenarios, so covering them would leave most features out.
void AddSampleOf(const std::vector<const Scenario*>& folder, std::set<std::string>& chosen) {
  constexpr size_t kSampleStep = 4;
  size_t candidates = 0;
  for (const Scenario* scenario : folder) {
    const bool is_candidate =
        scenario::IsOfJetstream(*scenario) && CostOnServersOf(*scenario) < kLongCost;
    if (is_candidate && candidates++ % kSampleStep == 0) chosen.insert(scenario->id);
  }
  const auto is_chosen = [&](const Scenario* scenario) {
    return chosen.contains(scenario->id) && !scenario::HasNeeded(*scenario, scenario::kOwnFormat);
  };
  if (std::ranges::any_of(folder, is_chosen)) return;
  const auto cost = [](const Scenario* scenario) { return CostOnServersOf(*scenario); };
  chosen.insert((*std::ranges::min_element(folder, {}, cost))->id);
}

struct Candidate {
  size_t index;
  uint64_t cost;
};

uint64_t CountNew(const Scenario& scenario, const std::set<std::string>& missing) {
  return static_cast<uint64_t>(std::ranges::count_if(
      scenario.requirements, [&](const std::string& id) { return missing.contains(id); }));
}

}  // namespace

bool IsSlow(const std::string& path) { return (path + "/").find("/slow/") != std::string::npos; }

std::vector<Scenario> QuickOf(const std::vector<Scenario>& scenarios,
                              const std::set<std::string>& also) {
  std::set<std::string> missing;
  std::vector<Candidate> candidates;
  for (size_t i = 0; i < scenarios.size(); ++i) {
    candidates.push_back({i, CostOf(scenarios[i])});
    missing.insert(scenarios[i].requirements.begin(), scenarios[i].requirements.end());
  }
  std::set<size_t> chosen;
  for (size_t i = 0; i < scenarios.size(); ++i) {
    if (!also.contains(scenarios[i].id)) continue;
    chosen.insert(i);
    // Named clusters are samples for real servers, and displace nothing.
    if (scenarios[i].cluster) continue;
    for (const std::string& id : scenarios[i].requirements) missing.erase(id);
  }
  while (!missing.empty()) {
    const auto best = std::ranges::max_element(candidates, [&](const auto& a, const auto& b) {
      // Compared as fractions, without rounding; the first of equals wins.
      return CountNew(scenarios[a.index], missing) * b.cost <
             CountNew(scenarios[b.index], missing) * a.cost;
    });
    chosen.insert(best->index);
    for (const std::string& id : scenarios[best->index].requirements) missing.erase(id);
  }
  std::vector<Scenario> quick;
  for (const size_t index : chosen) quick.push_back(scenarios[index]);
  return quick;
}

std::vector<Scenario> QuickOnServers(const std::vector<Scenario>& scenarios,
                                     const std::set<std::string>& also) {
  std::vector<Scenario> without_clusters;
  std::map<std::string, std::vector<const Scenario*>> folders;
  for (const Scenario& scenario : scenarios) {
    if (!scenario.cluster) without_clusters.push_back(scenario);
    folders[scenario.id.substr(0, scenario.id.rfind('/'))].push_back(&scenario);
  }
  std::set<std::string> chosen = also;
  for (const Scenario& scenario : QuickOf(without_clusters, also)) chosen.insert(scenario.id);
  for (const auto& [name, folder] : folders) AddSampleOf(folder, chosen);
  std::vector<Scenario> quick;
  for (const Scenario& scenario : scenarios) {
    if (chosen.contains(scenario.id)) quick.push_back(scenario);
  }
  return quick;
}

std::vector<Scenario> WithOneOfEach(const std::vector<std::set<std::string>>& choices,
                                    const std::vector<Scenario>& sample,
                                    const std::vector<Scenario>& scenarios) {
  std::set<std::string> chosen;
  for (const Scenario& scenario : sample) chosen.insert(scenario.id);
  std::map<std::string, const Scenario*> by_id;
  for (const Scenario& scenario : scenarios) by_id[scenario.id] = &scenario;
  for (const std::set<std::string>& ids : choices) {
    if (std::ranges::any_of(ids, [&](const std::string& id) { return chosen.contains(id); }))
      continue;
    std::set<std::pair<uint64_t, std::string>> by_cost;
    for (const std::string& id : ids) {
      if (by_id.contains(id)) by_cost.emplace(CostOnServersOf(*by_id.at(id)), id);
    }
    if (!by_cost.empty() && by_cost.begin()->first < kLongCost)
      chosen.insert(by_cost.begin()->second);
  }
  std::vector<Scenario> result;
  for (const Scenario& scenario : scenarios) {
    if (chosen.contains(scenario.id)) result.push_back(scenario);
  }
  return result;
}

std::vector<size_t> StartingOrder(const std::vector<Scenario>& scenarios, uint64_t jobs) {
  std::vector<size_t> order(scenarios.size());
  std::iota(order.begin(), order.end(), size_t{0});
  if (jobs <= 1) return order;
  std::vector<uint64_t> costs;
  costs.reserve(scenarios.size());
  for (const Scenario& scenario : scenarios) {
    // A server is started on each crash state of a workload.
    constexpr uint64_t kWorkloadCost = 10'000;
    const uint64_t least = IsWorkload(scenario.id) ? kWorkloadCost : kLongCost;
    costs.push_back(IsEnumeration(scenario.id) ? UINT64_MAX - (scenario.cluster ? 0 : 1)
                                               : std::max(CostOnServersOf(scenario), least));
  }
  std::ranges::stable_sort(order, [&](size_t a, size_t b) { return costs[a] > costs[b]; });
  return order;
}

}  // namespace atrest::suite
