#include "harness/conformance/decide/shrink/node_faults.h"

#include <algorithm>
#include <utility>
#include <vector>

#include "harness/conformance/decide/shrink/canonical.h"
#include "harness/scenario/absence.h"
#include "harness/scenario/kinds.h"

namespace atrest::shrink {
namespace {

enum class NodeState { kStopped, kRunning, kPaused };

// Applies the step to one node, and returns whether it is possible there.
bool Advance(NodeState& state, const scenario::Action& action) {
  const auto change = [&](NodeState from, NodeState to) {
    if (state != from) return false;
    state = to;
    return true;
  };
  if (scenario::Is<scenario::Start>(action))
    return change(NodeState::kStopped, NodeState::kRunning);
  if (scenario::Is<scenario::Pause>(action)) return change(NodeState::kRunning, NodeState::kPaused);
  if (scenario::Is<scenario::Resume>(action))
    return change(NodeState::kPaused, NodeState::kRunning);
  if (scenario::Is<scenario::Stop, scenario::Kill>(action))
    return std::exchange(state, NodeState::kStopped) != NodeState::kStopped;
  if (scenario::Is<scenario::Tamper>(action)) return state == NodeState::kStopped;
  if (scenario::Is<scenario::Elect, scenario::Await>(action)) return state == NodeState::kRunning;
  if (scenario::Is<scenario::CheckReplicas>(action)) state = NodeState::kRunning;
  return true;
}

void CheckOneStartOnly(scenario::Scenario& scenario) {
  for (scenario::Step& step : scenario.steps) {
    if (auto* check = std::get_if<scenario::CheckReplicas>(&step.action)) check->starts = 1;
  }
}

void DropAllConsumers(scenario::Scenario& scenario) {
  std::erase_if(scenario.steps, [](const scenario::Step& step) {
    return std::holds_alternative<scenario::ClientStep>(step.action) ||
           scenario::Is<scenario::MakeConsumer, scenario::Fetch, scenario::AckFetched>(step.action);
  });
}

}  // namespace

void DropNodeFaults(Search& search) {
  search.TryMost({CheckOneStartOnly, DropAllConsumers});
  const uint64_t nodes = search.best().cluster.value_or(scenario::Cluster()).nodes;
  for (uint64_t node = 0; node < nodes; ++node) {
    search.Try([name = std::string(1, static_cast<char>('a' + node))](scenario::Scenario& changed) {
      std::erase_if(changed.steps, [&](const scenario::Step& step) { return step.node == name; });
    });
  }
}

void SimplifyAbsences(Search& search) {
  const auto is_of_absence = [](const scenario::Step& step) {
    return !step.node.empty() && !scenario::Is<scenario::Elect>(step.action);
  };
  const auto first = std::ranges::find_if(search.best().steps, is_of_absence);
  if (first == search.best().steps.end()) return;
  const std::string absent = first->node;
  search.Try([&](scenario::Scenario& changed) {
    std::erase_if(changed.steps, is_of_absence);
    for (const Change& change : NodeChanges()) change(changed);
  });
  search.Try([&](scenario::Scenario& changed) { std::erase_if(changed.steps, is_of_absence); });
  search.Try([&](scenario::Scenario& changed) {
    std::erase_if(changed.steps, [&](const scenario::Step& step) {
      return is_of_absence(step) && (step.node != absent || scenario::EmptiesDisk(step.action));
    });
  });
}

void DropImpossibleNodeSteps(scenario::Scenario& scenario) {
  if (!scenario.cluster) return;
  std::vector<NodeState> states(scenario.cluster->nodes, NodeState::kStopped);
  // A start that is expected to be refused leaves its node stopped.
  bool is_unknown = !scenario.expectations.empty();
  for (scenario::Step& step : std::exchange(scenario.steps, {})) {
    const bool is_for_all = step.node.empty() || step.node == "all";
    is_unknown = is_unknown || (!is_for_all && step.node.size() > 1);
    bool is_possible = is_unknown;
    for (size_t node = 0; node < states.size(); ++node) {
      if (is_for_all || step.node[0] == static_cast<char>('a' + node))
        is_possible = Advance(states[node], step.action) || is_possible;
    }
    if (is_possible) scenario.steps.push_back(std::move(step));
  }
}

}  // namespace atrest::shrink
