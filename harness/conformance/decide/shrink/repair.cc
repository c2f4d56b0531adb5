#include "harness/conformance/decide/shrink/repair.h"

#include <algorithm>

#include "harness/conformance/decide/shrink/jetstream/history_drops.h"
#include "harness/conformance/decide/shrink/node_faults.h"
#include "harness/scenario/absence.h"
#include "harness/scenario/kinds.h"
#include "harness/scenario/needs.h"
#include "harness/scenario/step_order.h"

namespace atrest::shrink {
namespace {

using scenario::Scenario;
using scenario::Step;

// What can be done with STEP at its place in ORDER by saying it in another way.
void Adapt(Step& step, const scenario::Order& order) {
  auto* publish = std::get_if<scenario::Publish>(&step.action);
  if (publish != nullptr && !order.clients().contains(publish->client)) publish->client.clear();
  if (order.is_killed() && std::holds_alternative<scenario::Stop>(step.action))
    step.action = scenario::Kill{};
}

// How many nodes of a cluster run, as far as its steps tell: what clients do without a majority
// fails for that alone.
class Majority {
 public:
  explicit Majority(const Scenario& scenario)
      : nodes_(scenario.cluster ? scenario.cluster->nodes : 0) {}

  // Whether STEP, which comes next, has what it needs.
  bool Take(const Step& step) {
    if (nodes_ == 0) return true;
    const bool is_of_one = !step.node.empty() && step.node != "all" && step.node != "stopped";
    if (scenario::Is<scenario::Start, scenario::CheckReplicas>(step.action)) {
      running_ = is_of_one ? std::min(running_ + 1, nodes_) : nodes_;
      return true;
    }
    const scenario::StepKind& kind = scenario::KindOf(step.action);
    if (kind.server != scenario::StepKind::Server::kRunning) return true;
    const bool ends = scenario::Is<scenario::Stop, scenario::Kill>(step.action);
    if (!ends) return 2 * running_ > nodes_;
    const bool has_any = running_ > 0;
    running_ = is_of_one && has_any ? running_ - 1 : 0;
    return has_any;
  }

 private:
  const uint64_t nodes_;
  uint64_t running_ = 0;
};

void DropWhatIsNotReferredTo(Scenario& scenario) {
  std::erase_if(scenario.expectations, [&](const scenario::Expectation& expectation) {
    return std::ranges::find(scenario.steps, expectation.step, &Step::label) ==
           scenario.steps.end();
  });
  for (Step& step : scenario.steps) {
    const bool is_named =
        std::ranges::find(scenario.expectations, step.label, &scenario::Expectation::step) !=
        scenario.expectations.end();
    if (!is_named) step.label.clear();
  }
}

// What no step speaks of, but the scenario as a whole may be in need of, stays.
void NeedOnlyWhatIsUsed(Scenario& scenario) {
  auto needed = scenario::NeedsOf(scenario.steps);
  for (const char* whole : {"clock", "cluster"}) {
    if (std::ranges::find(scenario.needs, whole) != scenario.needs.end()) needed.insert(whole);
  }
  if (scenario::HasNeeded(scenario, scenario::kNeedsKeyRotation) && needed.erase("jetstream") > 0)
    needed.insert(scenario::kNeedsKeyRotation);
  if (scenario::IsOfJetstream(scenario)) {
    needed.insert("jetstream");
    needed.erase("format:stan-file-1");
  }
  const auto& cluster = scenario.cluster;
  if (cluster) {
    needed.insert("nodes");
    needed.erase("file");  // each node has one
  }
  if (cluster && (cluster->snapshot_entries || cluster->trailing_entries))
    needed.insert("snapshots");
  scenario.needs.assign(needed.begin(), needed.end());
}

}  // namespace

void Repair(Scenario& scenario) {
  if (scenario::HasNeeded(scenario, scenario::kNeedsNodeFaults) ||
      scenario::HasOnlyAbsences(scenario))
    DropImpossibleNodeSteps(scenario);
  scenario::Order order(scenario);
  Majority majority(scenario);
  std::vector<Step> steps;
  for (Step& step : scenario.steps) {
    Adapt(step, order);
    if (!order.WhyNot(step).empty() || order.IsIdle(step.action) || !majority.Take(step)) continue;
    order.Take(step);
    steps.push_back(std::move(step));
  }
  scenario.steps = std::move(steps);
  if (scenario::IsOfJetstream(scenario)) DropUnsupportedSteps(scenario);
  DropWhatIsNotReferredTo(scenario);
  NeedOnlyWhatIsUsed(scenario);
}

}  // namespace atrest::shrink
