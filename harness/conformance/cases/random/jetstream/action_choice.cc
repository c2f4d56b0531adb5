#include "harness/conformance/cases/random/jetstream/action_choice.h"

#include <algorithm>
#include <utility>

#include "harness/conformance/cases/random/jetstream/actions.h"

namespace atrest::generate::history {
namespace {

constexpr WeightedAction kWeightedActions[] = {
    {60, {}, Write},
    {6, {}, ReadPart},
    {2, {}, ReadWhole},
    {2, {}, CreateAgain},
    {8, {}, DeleteKeyOrObject},
    {6, {}, nullptr, CreateStream},
    {3, Feature::kHeaders, PublishDuplicate},
    {8, Feature::kUpdates, UpdateStream},
    {2, Feature::kStreamRemovals, RemoveUnlessOrigin},
    {14, Feature::kDeletes, DeleteMessages},
    {10, Feature::kErasure, EraseMessages},
    {10, Feature::kPurges, PurgeMessages},
    {12, Feature::kRollups, PublishRollup},
    {12, Feature::kMessageTtl, PublishWithTtl},
    {12, Feature::kSchedules, PublishSchedule},
    {4, Feature::kBackups, BackUp},
    {4, Feature::kBackups, nullptr, Restore},
    {3, Feature::kConsumers, CreateConsumer},
    {16, Feature::kConsumers, Consume},
    {3, Feature::kConsumers, ChangeConsumer},
    {4, Feature::kPauses, PauseOrResume},
    {6, Feature::kMqtt, nullptr, PublishOverMqtt},
    {5, Feature::kMqtt, nullptr, ReceiveOverMqtt},
    {2, Feature::kSettings, nullptr, ReloadOrMonitor},
    {3, Feature::kStepDowns, StepDown},
    {2, Feature::kNodeRestarts, nullptr, RestartNode},
    {2, Feature::kFullBlocks, nullptr, FillAndCompactBlock},
    {4, Feature::kTopology, MoveReplica},
    {2, Feature::kIdleTime, nullptr, AwaitSyncTimer},
    {24, Feature::kLookUps, LookUpMessages},
    {4, Feature::kLookUps, ListState},
    {8, Feature::kLookUps, Browse},
    {14, Feature::kRefusals, AskInVain},
    {6, Feature::kRefusals, PublishOnCondition},
    {6, Feature::kResets, ResetConsumer},
    {4, Feature::kOldStores, CloseBlocks},
};

void AddOneBlock(Draft& draft, StreamState& stream) { AddBlocks(draft, stream, 1); }

void BackUpOrRestore(Draft& draft, StreamState& stream) {
  if (draft.backups.empty() || draft.Chance(50)) return BackUp(draft, stream);
  Restore(draft);
}

// For the option `extremes`. The weight is the percentage of the histories that have the action.
constexpr WeightedAction kExtremeActions[] = {
    {60, {}, Write},
    {50, {}, AddOneBlock},
    {15, {}, PublishAtThreshold},
    {15, {}, ReadPart},
    {55, Feature::kDeletes, DeleteAtEdge},
    {15, Feature::kDeletes, DeleteMessages},
    {15, Feature::kErasure, DeleteAtEdge},
    {35, Feature::kPurges, PurgeAtEdge},
    {10, Feature::kBuckets, DeleteKeyOrObject},
    {10, Feature::kRollups, PublishRollup},
    {10, Feature::kMessageTtl, PublishWithTtl},
    {5, Feature::kSchedules, PublishSchedule},
    {10, Feature::kLimits, LimitAtEdge},
    {10, Feature::kUpdates, UpdateStream},
    {10, Feature::kBackups, BackUpOrRestore},
    {35, Feature::kConsumers, Consume},
    {5, Feature::kResets, ResetConsumer},
    {45, Feature::kLookUps, LookUpMessages},
    {15, Feature::kLookUps, ListState},
    {25, Feature::kConsumers, Browse},
    {10, Feature::kRefusals, PublishOnCondition},
    {20, Feature::kIdleTime, nullptr, OutwaitTimer},
};

// A shared history draws some of these too. An ordinary one cannot, because it must be valid on
// any target, and a search for plaintext must be able to find each of its payloads.
constexpr WeightedAction kSharedActions[] = {
    {4, {}, PublishOddRecord},
    {2, {}, ReadFromEnd},
    {1, {}, nullptr, OverlapClients},
};

Features SwarmOf(Draft& draft, const Features& usable) {
  const uint64_t percent = draft.OneOf<uint64_t>({25, 50, 75});
  Features chosen;
  for (const Feature feature : usable) {
    const bool is_restart = static_cast<size_t>(feature) >= kFirstRestartFeature;
    if (draft.Chance(is_restart ? 60 : percent)) chosen.insert(feature);
  }
  if (usable.contains(Feature::kStops) && !chosen.contains(Feature::kKills))
    chosen.insert(Feature::kStops);
  return WithPrerequisites(std::move(chosen));
}

// Chooses the few actions of a history with the option `extremes`, and narrows its features.
std::vector<WeightedAction> ChooseExtremes(Draft& draft) {
  using enum Feature;
  const Features usable = UsableFeatures(draft.options);
  if (draft.options.swarm) {
    // These add other streams or steps, and take no stream nearer to a threshold.
    for (const Feature feature : {kAccounts, kMqtt, kMemory, kObjects, kCounters, kLargePayloads,
                                  kExpiry, kBuckets, kErasure, kStreamRemovals})
      draft.features.erase(feature);
    if (usable.contains(kUpdates)) draft.features.insert(kUpdates);
  }
  std::vector<WeightedAction> actions = {{1, {}, Write}};
  for (WeightedAction action : kExtremeActions) {
    if (!draft.Chance(std::exchange(action.weight, draft.Between(1, 6)))) continue;
    if (action.feature && !usable.contains(*action.feature)) continue;
    if (action.feature) draft.features.insert(*action.feature);
    actions.push_back(action);
  }
  draft.features = WithPrerequisites(std::move(draft.features));
  // Most known defects need encryption, so whatever they rule out is possible without it.
  draft.stays_plaintext = draft.Chance(25);
  ChooseScale(draft);
  return actions;
}

}  // namespace

std::vector<WeightedAction> ChooseActions(Draft& draft) {
  draft.features = UsableFeatures(draft.options);
  if (draft.options.swarm) draft.features = SwarmOf(draft, draft.features);
  if (draft.options.extremes) return ChooseExtremes(draft);
  std::vector<WeightedAction> actions(std::from_range, kWeightedActions);
  for (const WeightedAction& action : kSharedActions) {
    if (draft.is_shared() && draft.Chance(50)) actions.push_back(action);
  }
  return actions;
}

const WeightedAction& AnyAction(Draft& draft, std::span<const WeightedAction> actions) {
  const auto weight_of = [&](const WeightedAction& action) {
    return !action.feature || draft.Has(*action.feature) ? action.weight : 0;
  };
  uint64_t total = 0;
  for (const WeightedAction& action : actions) total += weight_of(action);
  uint64_t drawn = draft.random.Below(total);
  return *std::ranges::find_if(actions, [&](const WeightedAction& action) {
    const uint64_t weight = weight_of(action);
    return std::exchange(drawn, drawn - weight) < weight;
  });
}

}  // namespace atrest::generate::history
