#include "harness/conformance/cases/suite/shards.h"

#include <algorithm>
#include <charconv>
#include <map>
#include <numeric>
#include <optional>
#include <tuple>
#include <utility>
#include <variant>

#include "harness/conformance/cases/suite/choose.h"
#include "harness/conformance/cases/suite/shared_cluster.h"
#include "harness/scenario/needs.h"
#include "harness/scenario/overlap.h"

namespace atrest::suite {
namespace {

// They are divided in this order, so the finest can make up for the others.
enum class WorkKind { kEnumeration, kCluster, kWorkload, kSingleServer, kOtherServer };

// Costs are CPU milliseconds of atrest and nats-server, fitted to a run of --ci.
struct Work {
  std::vector<size_t> members;
  uint64_t cost = 0;
};

std::optional<uint64_t> WholeNumber(std::string_view text) {
  uint64_t number = 0;
  const char* const end = text.data() + text.size();
  const auto [stop, error] = std::from_chars(text.data(), end, number);
  return error == std::errc() && stop == end ? std::optional(number) : std::nullopt;
}

WorkKind KindOfWork(const scenario::Scenario& scenario, const std::vector<std::string>& can) {
  if (!scenario::IsForKindOfServer(scenario, can)) return WorkKind::kOtherServer;
  if (IsEnumeration(scenario.id)) return WorkKind::kEnumeration;
  if (IsWorkload(scenario.id)) return WorkKind::kWorkload;
  return scenario.cluster ? WorkKind::kCluster : WorkKind::kSingleServer;
}

// A workload spends its time on crash states. A start that creates or converts a store leaves the
// most, and a server that syncs each write the fewest.
uint64_t CostOfWorkload(const scenario::Scenario& workload) {
  constexpr uint64_t kOfConversion = 10'000;
  constexpr uint64_t kOfOtherSteps = 3'000;
  constexpr uint64_t kOfSyncedSteps = 1'700;
  const auto encryption = [](const scenario::Settings& it) {
    return std::tie(it.key_option, it.key_variable, it.cipher, it.encrypt);
  };
  bool is_crashed = !std::ranges::contains(workload.steps, "crash-from", &scenario::Step::label);
  const scenario::Settings* before = nullptr;
  for (const scenario::Step& step : workload.steps) {
    is_crashed = is_crashed || step.label == "crash-from";
    const auto* const start = std::get_if<scenario::Start>(&step.action);
    if (start == nullptr) continue;
    const bool writes_all = before == nullptr || encryption(*before) != encryption(start->settings);
    if (start->settings.sync_interval == "always") return kOfSyncedSteps;
    if (is_crashed && writes_all) return kOfConversion;
    before = &start->settings;
  }
  return kOfOtherSteps;
}

// Each step of a cluster waits for all its Raft groups, so sharing a cluster saves little work.
uint64_t CostOfSteps(const scenario::Scenario& scenario) {
  constexpr uint64_t kOfClusterStep = 170;
  constexpr uint64_t kOfScenario = 55;
  constexpr uint64_t kOfStart = 30;
  constexpr uint64_t kOfStep = 8;
  constexpr uint64_t kOfMessage = 2;
  constexpr uint64_t kBytesInOneMs = 4'500;
  if (scenario.cluster) return kOfScenario + kOfClusterStep * scenario.steps.size();
  uint64_t cost = kOfScenario;
  for (const scenario::Step& step : scenario.steps) {
    cost += kOfStep + (std::holds_alternative<scenario::Start>(step.action) ? kOfStart : 0);
    for (const scenario::Publish& publish : scenario::PublishesOf(step.action)) {
      for (const std::string& payload : publish.payloads)
        cost += kOfMessage + payload.size() / kBytesInOneMs;
    }
  }
  return cost;
}

// The first stores and the controls of a group cost as much as two and a half of its exhaustive
// tests. A cluster takes at most one step.
uint64_t CostOfExhaustiveTests(size_t tests, bool is_cluster, size_t depth) {
  constexpr uint64_t kOfClusterTest = 7'000;
  constexpr uint64_t kOfTestWithoutSteps = 70;
  constexpr uint64_t kGrowthByStep = 14;
  if (is_cluster) return tests * kOfClusterTest;
  uint64_t cost = kOfTestWithoutSteps;
  for (size_t step = 0; step < depth; ++step) cost *= kGrowthByStep;
  return cost * (2 * tests + 5) / 2;
}

class WorkPlan {
 public:
  WorkPlan(const std::vector<scenario::Scenario>& scenarios,
           const std::vector<std::string>& capabilities, size_t depth)
      : scenarios_(scenarios), depth_(depth) {
    std::vector<size_t> order(scenarios.size());
    std::iota(order.begin(), order.end(), size_t{0});
    std::ranges::stable_sort(order,
                             [&](size_t a, size_t b) { return scenarios[a].id < scenarios[b].id; });
    for (std::vector<size_t>& group : SharingGroups(scenarios, order)) {
      const WorkKind kind = KindOfWork(scenarios[group.front()], capabilities);
      total_ += by_kind_[kind].emplace_back(WorkOf(kind, std::move(group))).cost;
    }
  }

  // Both halves of a group then make its stores, which pays only if it is far too large.
  void HalveExhaustiveTestsAbove(uint64_t cost_max) {
    std::vector<Work>& groups = by_kind_[WorkKind::kEnumeration];
    for (size_t at = 0; at < groups.size(); ++at) {
      while (groups[at].cost > cost_max && groups[at].members.size() > 1) {
        const std::vector<size_t> all = groups[at].members;
        const auto middle = all.begin() + std::ssize(all) / 2;
        total_ -= groups[at].cost;
        groups[at] = WorkOf(WorkKind::kEnumeration, {all.begin(), middle});
        groups.push_back(WorkOf(WorkKind::kEnumeration, {middle, all.end()}));
        total_ += groups[at].cost + groups.back().cost;
      }
    }
  }

  uint64_t total() const { return total_; }
  std::map<WorkKind, std::vector<Work>>& by_kind() { return by_kind_; }

 private:
  Work WorkOf(WorkKind kind, std::vector<size_t> members) const {
    const scenario::Scenario& first = scenarios_[members.front()];
    Work work{std::move(members), 1};
    if (kind == WorkKind::kEnumeration) {
      work.cost = CostOfExhaustiveTests(work.members.size(), first.cluster.has_value(), depth_);
    } else if (kind == WorkKind::kWorkload) {
      work.cost = CostOfWorkload(first);
    } else if (kind != WorkKind::kOtherServer) {
      for (const size_t index : work.members) work.cost += CostOfSteps(scenarios_[index]);
    }
    return work;
  }

  const std::vector<scenario::Scenario>& scenarios_;
  const size_t depth_;
  std::map<WorkKind, std::vector<Work>> by_kind_;
  uint64_t total_ = 0;
};

struct ShardLoad {
  uint64_t room = 1;  // What its exhaustive tests have left of an even share.
  uint64_t of_kind = 0;
  uint64_t total = 0;
};

}  // namespace

Result<Shard> Shard::Parse(std::string_view text) {
  const size_t slash = std::min(text.find('/'), text.size());
  const auto index = WholeNumber(text.substr(0, slash));
  const auto count = WholeNumber(text.substr(std::min(slash + 1, text.size())));
  if (!index || !count || *index >= *count)
    return Status(Code::kInvalid, "--shard must have the form I/N, where I is from 0 to N-1");
  return Shard{*index, *count};
}

// The dearest work of a kind goes first. On other targets, clusters and workloads cost more or less
// beside the rest, so each shard gets those in proportion to its room.
std::vector<uint64_t> DivideAmongShards(const std::vector<scenario::Scenario>& scenarios,
                                        const std::vector<std::string>& capabilities, size_t depth,
                                        uint64_t count) {
  constexpr uint64_t kPrecision = 1'000'000;
  if (scenarios.empty()) return {};
  std::vector<ShardLoad> loads(std::min<uint64_t>(count, scenarios.size()));
  WorkPlan plan(scenarios, capabilities, depth);
  plan.HalveExhaustiveTestsAbove(plan.total() / loads.size() * 3 / 2);
  const uint64_t share = plan.total() / loads.size();
  std::vector<uint64_t> shards(scenarios.size());
  for (auto& [kind, works] : plan.by_kind()) {
    const bool is_proportional = kind == WorkKind::kCluster || kind == WorkKind::kWorkload;
    std::ranges::stable_sort(works, std::greater(), &Work::cost);
    for (const Work& work : works) {
      const auto least = std::ranges::min_element(loads, {}, [&](const ShardLoad& load) {
        const uint64_t filled = (load.of_kind + work.cost) * kPrecision / load.room;
        return std::pair(is_proportional ? filled : 0, load.total);
      });
      least->of_kind += work.cost;
      least->total += work.cost;
      for (const size_t index : work.members)
        shards[index] = static_cast<uint64_t>(least - loads.begin());
    }
    for (ShardLoad& load : loads) {
      if (kind == WorkKind::kEnumeration) load.room = std::max(share, load.total + 1) - load.total;
      load.of_kind = 0;
    }
  }
  return shards;
}

}  // namespace atrest::suite
