#include "harness/scenario/absence.h"

#include <algorithm>
#include <set>
#include <string>

#include "harness/scenario/kinds.h"
#include "harness/scenario/needs.h"

namespace atrest::scenario {
namespace {

bool MakesTooFewReplicas(const Step& step) {
  constexpr uint64_t kReplicasMin = 3;
  if (const auto* consumer = As<MakeConsumer>(step.action))
    return consumer->ephemeral || (consumer->replicas != 0 && consumer->replicas < kReplicasMin);
  const MakeStream* stream = As<UpdateStream>(step.action);
  if (stream == nullptr) stream = As<MakeStream>(step.action);
  return stream != nullptr && stream->replicas < kReplicasMin;
}

}  // namespace

bool EmptiesDisk(const Action& action) {
  const auto* tamper = As<Tamper>(action);
  if (tamper == nullptr || tamper->operations.size() != 1) return false;
  const auto* removal = std::get_if<RemoveFile>(&tamper->operations.front());
  return removal != nullptr && removal->file == ".";
}

bool HasOnlyAbsences(const Scenario& scenario) {
  if (!scenario.cluster || scenario.cluster->partitions || HasNeeded(scenario, kNeedsNodeFaults))
    return false;
  const uint64_t nodes = scenario.cluster->nodes;
  const Settings* common = nullptr;  // It is null while the cluster as a whole is stopped.
  std::set<std::string> absent;
  for (const Step& step : scenario.steps) {
    const auto* start = As<Start>(step.action);
    const bool ends = Is<Stop, Kill>(step.action);
    const bool has_majority = 2 * absent.size() < nodes;
    bool is_unnoticed = common != nullptr && step.node.size() == 1;
    if (step.node.empty() && (start != nullptr || ends)) {
      is_unnoticed = ends || common == nullptr;
      common = ends ? nullptr : &start->settings;
      absent.clear();
    } else if (step.node.empty() || Is<Elect, Await, Inspect>(step.action)) {
      is_unnoticed = has_majority;
    } else if (ends) {
      absent.insert(step.node);
    } else if (start != nullptr) {
      is_unnoticed = is_unnoticed && start->settings == *common;
      absent.erase(step.node);
    } else {
      is_unnoticed = is_unnoticed && has_majority && EmptiesDisk(step.action) &&
                     std::ranges::none_of(scenario.steps, MakesTooFewReplicas);
    }
    if (!is_unnoticed) return false;
  }
  return true;
}

}  // namespace atrest::scenario
