#include "harness/conformance/cases/random/jetstream/history.h"

#include <algorithm>
#include <span>
#include <string>
#include <utility>
#include <vector>

#include "harness/conformance/cases/random/jetstream/actions.h"
#include "harness/conformance/cases/random/jetstream/known_defects.h"
#include "harness/scenario/kinds.h"
#include "harness/scenario/needs.h"

namespace atrest::generate {
namespace {

using history::Draft;
using history::StreamState;

// An action either acts on one stream or needs none.
struct WeightedAction {
  uint64_t weight;
  std::optional<Feature> feature;
  void (*on_stream)(Draft&, StreamState&);
  void (*on_server)(Draft&) = nullptr;
};

constexpr WeightedAction kWeightedActions[] = {
    {60, {}, history::Write},
    {6, {}, history::ReadPart},
    {2, {}, history::ReadWhole},
    {2, {}, history::CreateAgain},
    {8, {}, history::DeleteKeyOrObject},
    {6, {}, nullptr, history::CreateStream},
    {3, Feature::kHeaders, history::PublishDuplicate},
    {8, Feature::kUpdates, history::UpdateStream},
    {2, Feature::kStreamRemovals, history::RemoveUnlessOrigin},
    {14, Feature::kDeletes, history::DeleteMessages},
    {10, Feature::kErasure, history::EraseMessages},
    {10, Feature::kPurges, history::PurgeMessages},
    {12, Feature::kRollups, history::PublishRollup},
    {12, Feature::kMessageTtl, history::PublishWithTtl},
    {12, Feature::kSchedules, history::PublishSchedule},
    {4, Feature::kBackups, history::BackUp},
    {4, Feature::kBackups, nullptr, history::Restore},
    {3, Feature::kConsumers, history::CreateConsumer},
    {16, Feature::kConsumers, history::Consume},
    {3, Feature::kConsumers, history::ChangeConsumer},
    {4, Feature::kPauses, history::PauseOrResume},
    {6, Feature::kMqtt, nullptr, history::PublishOverMqtt},
    {5, Feature::kMqtt, nullptr, history::ReceiveOverMqtt},
    {2, Feature::kSettings, nullptr, history::ReloadOrMonitor},
    {3, Feature::kStepDowns, history::StepDown},
    {2, Feature::kNodeRestarts, nullptr, history::RestartNode},
    {2, Feature::kFullBlocks, nullptr, history::FillAndCompactBlock},
    {4, Feature::kTopology, history::MoveReplica},
    {2, Feature::kIdleTime, nullptr, history::AwaitSyncTimer},
    {24, Feature::kLookUps, history::LookUpMessages},
    {4, Feature::kLookUps, history::ListState},
    {8, Feature::kLookUps, history::Browse},
    {14, Feature::kRefusals, history::AskInVain},
    {6, Feature::kRefusals, history::PublishOnCondition},
    {6, Feature::kResets, history::ResetConsumer},
    {4, Feature::kOldStores, history::CloseBlocks},
};

void AddOneBlock(Draft& draft, StreamState& stream) { history::AddBlocks(draft, stream, 1); }

void BackUpOrRestore(Draft& draft, StreamState& stream) {
  if (draft.backups.empty() || draft.Chance(50)) return history::BackUp(draft, stream);
  history::Restore(draft);
}

// For the option `extremes`. The weight is the percentage of the histories that have the action.
constexpr WeightedAction kExtremeActions[] = {
    {60, {}, history::Write},
    {50, {}, AddOneBlock},
    {15, {}, history::PublishAtThreshold},
    {15, {}, history::ReadPart},
    {55, Feature::kDeletes, history::DeleteAtEdge},
    {15, Feature::kDeletes, history::DeleteMessages},
    {15, Feature::kErasure, history::DeleteAtEdge},
    {35, Feature::kPurges, history::PurgeAtEdge},
    {10, Feature::kBuckets, history::DeleteKeyOrObject},
    {10, Feature::kRollups, history::PublishRollup},
    {10, Feature::kMessageTtl, history::PublishWithTtl},
    {5, Feature::kSchedules, history::PublishSchedule},
    {10, Feature::kLimits, history::LimitAtEdge},
    {10, Feature::kUpdates, history::UpdateStream},
    {10, Feature::kBackups, BackUpOrRestore},
    {35, Feature::kConsumers, history::Consume},
    {5, Feature::kResets, history::ResetConsumer},
    {45, Feature::kLookUps, history::LookUpMessages},
    {15, Feature::kLookUps, history::ListState},
    {25, Feature::kConsumers, history::Browse},
    {10, Feature::kRefusals, history::PublishOnCondition},
    {20, Feature::kIdleTime, nullptr, history::OutwaitTimer},
};

// The mean number of steps between two restarts. A cluster takes seconds to start.
constexpr uint64_t kStepsPerRun = 20;
constexpr uint64_t kStepsPerClusterRun = 50;
constexpr size_t kAttemptsPerStep = 50;

void ActAtRandom(Draft& draft, std::span<const WeightedAction> actions) {
  if (draft.streams.empty()) return history::CreateStream(draft);
  const auto weight_of = [&](const WeightedAction& action) {
    return !action.feature || draft.Has(*action.feature) ? action.weight : 0;
  };
  uint64_t total = 0;
  for (const WeightedAction& action : actions) total += weight_of(action);
  uint64_t drawn = draft.random.Below(total);
  for (const WeightedAction& action : actions) {
    if (drawn >= weight_of(action)) {
      drawn -= weight_of(action);
      continue;
    }
    if (action.on_server != nullptr) return action.on_server(draft);
    StreamState* stream = &draft.AnyIn(draft.streams);
    // A second draw makes changes of the account rarer.
    if (stream->account != draft.account) stream = &draft.AnyIn(draft.streams);
    return action.on_stream(draft, *stream);
  }
}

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
  std::vector<WeightedAction> actions = {{1, {}, history::Write}};
  for (WeightedAction action : kExtremeActions) {
    if (!draft.Chance(std::exchange(action.weight, draft.Between(1, 6)))) continue;
    if (action.feature && !usable.contains(*action.feature)) continue;
    if (action.feature) draft.features.insert(*action.feature);
    actions.push_back(action);
  }
  draft.features = WithPrerequisites(std::move(draft.features));
  // Most known defects need encryption, so whatever they rule out is possible without it.
  draft.stays_plaintext = draft.Chance(25);
  history::ChooseScale(draft);
  return actions;
}

// The other actions come between the blocks, so that their records lie all over the stream.
void GrowFirstStream(Draft& draft, std::span<const WeightedAction> actions) {
  constexpr uint64_t kBlocksWithinLimit = 4;
  constexpr uint64_t kPublishesMin = 6;
  history::CreateStream(draft);
  uint64_t left = history::AnyBlockCount(draft);
  const uint64_t most = left / kPublishesMin + 1;
  if (draft.Uses(Feature::kUpdates, left > kBlocksWithinLimit ? 100 : 30))
    history::LiftByteLimit(draft, draft.streams.front());
  while (left > 0) {
    const uint64_t count = std::min(left, draft.Between(1, most));
    history::AddBlocks(draft, draft.streams.front(), count);
    left -= count;
    ActAtRandom(draft, actions);
  }
}

void WriteHistory(Draft& draft, std::span<const WeightedAction> actions) {
  const size_t steps = draft.options.steps;
  const bool restarts = draft.features.lower_bound(static_cast<Feature>(kFirstRestartFeature)) !=
                        draft.features.end();
  const uint64_t mean = draft.options.cluster ? kStepsPerClusterRun : kStepsPerRun;
  history::StartFirst(draft);
  if (draft.options.extremes) {
    GrowFirstStream(draft, actions);
  } else {
    for (uint64_t left = draft.Between(1, 3); left > 0; --left) history::CreateStream(draft);
  }
  size_t next_restart = draft.Between(mean / 4, 2 * mean);
  for (size_t attempt = 0; draft.steps.size() < steps && attempt < kAttemptsPerStep * steps;
       ++attempt) {
    if (restarts && draft.steps.size() >= next_restart) {
      history::Restart(draft);
      next_restart = draft.steps.size() + draft.Between(0, 2 * mean);
    } else {
      ActAtRandom(draft, actions);
    }
  }
  if (restarts) history::Restart(draft);
  for (StreamState& stream : draft.streams) history::ReadWhole(draft, stream);
  draft.Add(scenario::Stop{});
}

// A check loads blocks and can repair an index, so some histories have none. The choice comes last,
// so that it changes no other step.
void AddStateChecks(Draft& draft) {
  const uint64_t percent = draft.OneOf<uint64_t>({0, 10, 30});
  bool are_all_up = false;
  for (scenario::Step& step : std::exchange(draft.steps, {})) {
    if (scenario::Is<scenario::Start, scenario::Stop, scenario::Kill>(step.action))
      are_all_up = scenario::Is<scenario::Start>(step.action);
    const bool may_miscount =
        scenario::Is<scenario::Start, scenario::RestoreStream, scenario::UpdateStream,
                     scenario::Purge, scenario::RemoveMessages, scenario::AckFetched>(step.action);
    draft.steps.push_back(std::move(step));
    if (are_all_up && may_miscount && draft.Chance(percent)) draft.Add(scenario::CheckState{});
  }
}

}  // namespace

void history::ActOn(Draft& draft, StreamState& stream) {
  std::vector<const WeightedAction*> lots;
  for (const WeightedAction& action : kWeightedActions) {
    if (action.on_stream != nullptr && (!action.feature || draft.Has(*action.feature)))
      lots.insert(lots.end(), action.weight, &action);
  }
  draft.AnyIn(lots)->on_stream(draft, stream);
}

Features UsableFeatures(const HistoryOptions& options) {
  Features usable = options.features;
  std::erase_if(usable, [&](Feature feature) { return options.server < IntroducedIn(feature); });
  if (!options.older_server) usable.erase(Feature::kUpgrades);
  if (!history::MayUseMqtt(options)) usable.erase(Feature::kMqtt);
  if (options.cluster) {
    usable.erase(Feature::kMemory);
    usable.erase(Feature::kMqtt);
  } else {
    usable.erase(Feature::kStepDowns);
    usable.erase(Feature::kNodeRestarts);
    usable.erase(Feature::kTopology);
  }
  return WithPrerequisites(std::move(usable));
}

scenario::Scenario GenerateHistory(uint64_t seed, const HistoryOptions& options) {
  Draft draft(seed, options);
  draft.features = UsableFeatures(options);
  if (options.swarm) draft.features = SwarmOf(draft, draft.features);
  if (options.extremes) {
    WriteHistory(draft, ChooseExtremes(draft));
  } else {
    WriteHistory(draft, kWeightedActions);
  }
  AddStateChecks(draft);

  scenario::Scenario made;
  made.id = "history";
  made.title = "Generated history " + std::to_string(seed);
  made.requirements = {"J-kept"};
  made.keys = std::move(draft.keys);
  made.steps = std::move(draft.steps);
  auto needs = scenario::NeedsOf(made.steps);
  if (options.cluster) {
    made.cluster = scenario::Cluster{draft.nodes(), {}, {}};
    needs.erase("file");
    needs.insert("nodes");
  }
  made.needs.assign(needs.begin(), needs.end());
  return made;
}

}  // namespace atrest::generate
