#include "harness/conformance/cases/random/jetstream/history.h"

#include <algorithm>
#include <span>
#include <string>
#include <utility>
#include <vector>

#include "harness/conformance/cases/random/jetstream/action_choice.h"
#include "harness/conformance/cases/random/jetstream/actions.h"
#include "harness/conformance/cases/random/jetstream/known_defects.h"
#include "harness/scenario/kinds.h"
#include "harness/scenario/needs.h"

namespace atrest::generate {
namespace {

using history::Draft;
using history::StreamState;
using history::WeightedAction;

// The mean number of steps between two restarts. A cluster takes seconds to start.
constexpr uint64_t kStepsPerRun = 20;
constexpr uint64_t kStepsPerClusterRun = 50;
constexpr size_t kAttemptsPerStep = 50;

void ActAtRandom(Draft& draft, std::span<const WeightedAction> actions) {
  if (draft.streams.empty()) return history::CreateStream(draft);
  const WeightedAction& action = AnyAction(draft, actions);
  if (action.on_server != nullptr) return action.on_server(draft);
  StreamState* stream = &draft.AnyIn(draft.streams);
  // A second draw makes changes of the account rarer.
  if (stream->account != draft.account) stream = &draft.AnyIn(draft.streams);
  action.on_stream(draft, *stream);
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
  WriteHistory(draft, ChooseActions(draft));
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
