#include "harness/conformance/suite/shards.h"

#include <algorithm>
#include <charconv>
#include <map>
#include <numeric>
#include <optional>
#include <tuple>
#include <variant>

#include "harness/conformance/suite/choose.h"
#include "harness/conformance/suite/shared_cluster.h"
#include "harness/scenario/needs.h"

namespace atrest::suite {
namespace {

// The estimated costs are comparable only within one of these kinds.
enum class WorkKind { kEnumeration, kCluster, kWorkload, kSingleServer, kOtherServer };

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

// A workload spends its time on crash states. A start that creates or converts a store leaves
// about eight times as many as other steps do, unless the server syncs each write.
uint64_t CostOfWorkload(const scenario::Scenario& workload) {
  constexpr uint64_t kCostOfConversion = 8;
  const auto encryption = [](const scenario::Settings& it) {
    return std::tie(it.key_option, it.key_variable, it.cipher, it.encrypt);
  };
  bool is_crashed = std::ranges::count(workload.steps, "crash-from", &scenario::Step::label) == 0;
  const scenario::Settings* before = nullptr;
  for (const scenario::Step& step : workload.steps) {
    is_crashed = is_crashed || step.label == "crash-from";
    const auto* const start = std::get_if<scenario::Start>(&step.action);
    if (start == nullptr) continue;
    const bool writes_all = before == nullptr || encryption(*before) != encryption(start->settings);
    if (is_crashed && writes_all && start->settings.sync_interval != "always")
      return kCostOfConversion;
    before = &start->settings;
  }
  return 1;
}

// Each trial of short histories takes all of them once, and those of a group share their twins. A
// shared cluster starts and elects once, which is most of the cost of each member.
Work WorkOf(std::vector<size_t> members, const std::vector<scenario::Scenario>& scenarios) {
  constexpr uint64_t kOwnShareOfMember = 8;
  const scenario::Scenario& first = scenarios[members.front()];
  if (IsEnumeration(first.id)) return {members, members.size() + 1};
  if (IsWorkload(first.id)) return {members, CostOfWorkload(first)};
  uint64_t most = 0;
  uint64_t sum = 0;
  for (const size_t index : members) {
    const uint64_t cost = EstimatedCostOf(scenarios[index]);
    most = std::max(most, cost);
    sum += cost;
  }
  return {std::move(members), most + (sum - most) / kOwnShareOfMember};
}

}  // namespace

Result<Shard> Shard::Parse(std::string_view text) {
  const size_t slash = std::min(text.find('/'), text.size());
  const auto index = WholeNumber(text.substr(0, slash));
  const auto count = WholeNumber(text.substr(std::min(slash + 1, text.size())));
  if (!index || !count || *index >= *count)
    return Status(Code::kInvalid, "--shard must have the form I/N, where I is from 0 to N-1");
  return Shard{*index, *count};
}

// The dearest work of a kind goes first, each to the shard that has least of that kind.
std::vector<uint64_t> DivideAmongShards(const std::vector<scenario::Scenario>& scenarios,
                                        const std::vector<std::string>& capabilities,
                                        uint64_t count) {
  std::vector<size_t> order(scenarios.size());
  std::iota(order.begin(), order.end(), size_t{0});
  std::ranges::stable_sort(order,
                           [&](size_t a, size_t b) { return scenarios[a].id < scenarios[b].id; });
  std::map<WorkKind, std::vector<Work>> by_kind;
  for (std::vector<size_t>& group : SharingGroups(scenarios, order)) {
    const WorkKind kind = KindOfWork(scenarios[group.front()], capabilities);
    by_kind[kind].push_back(WorkOf(std::move(group), scenarios));
  }
  // The cost of the present kind, the number of scenarios of all kinds, and the index.
  std::vector<std::tuple<uint64_t, size_t, uint64_t>> loads;
  for (uint64_t index = 0; index < std::min<uint64_t>(count, scenarios.size()); ++index)
    loads.emplace_back(0, 0, index);
  std::vector<uint64_t> shards(scenarios.size());
  for (auto& [kind, works] : by_kind) {
    std::ranges::stable_sort(works, std::greater(), &Work::cost);
    for (auto& load : loads) std::get<0>(load) = 0;
    for (const Work& work : works) {
      auto& [cost, size, shard] = *std::ranges::min_element(loads);
      cost += work.cost;
      size += work.members.size();
      for (const size_t index : work.members) shards[index] = shard;
    }
  }
  return shards;
}

}  // namespace atrest::suite
