#include "harness/conformance/fuzz/generate/jetstream/history.h"

#include <string>
#include <utility>
#include <vector>

#include "harness/conformance/fuzz/generate/jetstream/actions.h"
#include "harness/conformance/fuzz/generate/jetstream/known_defects.h"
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

// The mean number of steps between two restarts. A cluster takes seconds to start.
constexpr uint64_t kStepsPerRun = 20;
constexpr uint64_t kStepsPerClusterRun = 50;
constexpr size_t kAttemptsPerStep = 50;

void ActAtRandom(Draft& draft) {
  if (draft.streams.empty()) return history::CreateStream(draft);
  const auto weight_of = [&](const WeightedAction& action) {
    return !action.feature || draft.Has(*action.feature) ? action.weight : 0;
  };
  uint64_t total = 0;
  for (const WeightedAction& action : kWeightedActions) total += weight_of(action);
  uint64_t drawn = draft.random.Below(total);
  for (const WeightedAction& action : kWeightedActions) {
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

void WriteHistory(Draft& draft) {
  const size_t steps = draft.options.steps;
  const bool restarts = draft.features.lower_bound(static_cast<Feature>(kFirstRestartFeature)) !=
                        draft.features.end();
  const uint64_t mean = draft.options.cluster ? kStepsPerClusterRun : kStepsPerRun;
  history::StartFirst(draft);
  for (uint64_t left = draft.Between(1, 3); left > 0; --left) history::CreateStream(draft);
  size_t next_restart = draft.Between(mean / 4, 2 * mean);
  for (size_t attempt = 0; draft.steps.size() < steps && attempt < kAttemptsPerStep * steps;
       ++attempt) {
    if (restarts && draft.steps.size() >= next_restart) {
      history::Restart(draft);
      next_restart = draft.steps.size() + draft.Between(0, 2 * mean);
    } else {
      ActAtRandom(draft);
    }
  }
  if (restarts) history::Restart(draft);
  for (StreamState& stream : draft.streams) history::ReadWhole(draft, stream);
  draft.Add(scenario::Stop{});
}

}  // namespace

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
  WriteHistory(draft);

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
