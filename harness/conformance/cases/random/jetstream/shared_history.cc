#include "harness/conformance/cases/random/jetstream/shared_history.h"

#include <algorithm>
#include <utility>

#include "harness/conformance/cases/random/jetstream/action_choice.h"
#include "harness/conformance/cases/random/jetstream/actions.h"
#include "harness/conformance/cases/random/jetstream/timers.h"
#include "harness/scenario/kinds.h"

namespace atrest::generate {
namespace {

using history::Draft;
using history::StreamState;

HistoryOptions OptionsOfSharedHistory(const std::string& name, uint64_t seed,
                                      const SharedHistory::Server& server) {
  Random random(~seed);
  HistoryOptions options{.messages = 200,
                         .known_defects = true,
                         .known_leaks = true,
                         .server = server.release,
                         .extremes = random.Below(2) == 0,
                         .owner = name,
                         .can_overlap = server.can_overlap};
  // The caller acts as the operator.
  options.features.erase(options.features.lower_bound(Feature::kSettings), options.features.end());
  options.features.erase(Feature::kAccounts);
  if (!server.has_mqtt) options.features.erase(Feature::kMqtt);
  if (random.Below(10) != 0) options.features.erase(Feature::kFullBlocks);
  return options;
}

}  // namespace

struct SharedHistory::State {
  State(uint64_t seed, const HistoryOptions& options)
      : draft(seed, options),
        actions(history::ChooseActions(draft)),
        timers(draft),
        lifts_limit(draft.Chance(50)) {}

  // It is created again if it was removed, or was kept in memory.
  StreamState& MainStream() {
    if (draft.Find(draft.account, draft.options.owner) == nullptr) history::CreateMainStream(draft);
    return *draft.Find(draft.account, draft.options.owner);
  }

  void Act() {
    StreamState* stream = &MainStream();
    const history::WeightedAction& action = history::AnyAction(draft, actions);
    if (action.on_server != nullptr) return action.on_server(draft);
    if (draft.Chance(50)) stream = &draft.AnyIn(draft.streams);
    // The messages of an object store have random names and times, so only its objects are used.
    if (!stream->config.object_store) return action.on_stream(draft, *stream);
    const auto on_objects =
        draft.OneOf({history::Write, history::ReadPart, history::DeleteKeyOrObject});
    (stream->objects.empty() ? history::Write : on_objects)(draft, *stream);
  }

  // Most faults of a removal show only in the numbers of the stream, or in a search.
  void ListAfterRemoval() {
    const scenario::Action& last = draft.steps.back().action;
    if (const auto* removal = scenario::As<scenario::RemoveMessages>(last)) {
      const scenario::RemoveMessages removed = *removal;
      draft.Add(scenario::ListStream{removed.stream});
      if (StreamState* stream = draft.Find(draft.account, removed.stream))
        history::LookUpBeforeGap(draft, *stream, removed.sequences.front());
    } else if (const auto* purge = scenario::As<scenario::Purge>(last)) {
      draft.Add(scenario::ListStream{purge->stream});
    } else if (const auto* restore = scenario::As<scenario::RestoreStream>(last)) {
      draft.Add(scenario::ListStream{restore->stream});
    }
  }

  // A copy that stayed would race with the removals from its origin.
  void RemoveCopy() {
    const auto copy = std::ranges::find_if(draft.streams, &StreamState::copies);
    if (copy == draft.streams.end()) return;
    history::ReadWhole(draft, *copy);
    history::RemoveStream(draft, *copy);
  }

  Actions TakeSteps() {
    Actions taken;
    for (scenario::Step& step : std::exchange(draft.steps, {}))
      taken.push_back(std::move(step.action));
    return taken;
  }

  Draft draft;
  const std::vector<history::WeightedAction> actions;
  history::Timers timers;
  const bool lifts_limit;
  bool has_worked = false;
};

SharedHistory::SharedHistory(const std::string& name, uint64_t seed, const Server& server)
    : state_(std::make_unique<State>(seed, OptionsOfSharedHistory(name, seed, server))) {}

SharedHistory::SharedHistory(SharedHistory&& other) noexcept = default;
SharedHistory::~SharedHistory() = default;

SharedHistory::Actions SharedHistory::Work(const std::string& payload_prefix) {
  constexpr uint64_t kActionsMax = 40;
  Draft& draft = state_->draft;
  draft.payload_prefix = payload_prefix;
  StreamState& main = state_->MainStream();
  const bool is_first = !std::exchange(state_->has_worked, true);
  // Some streams meet their first change before anything has loaded their blocks.
  if (!is_first && draft.Chance(50)) draft.Add(scenario::ListStream{main.config.stream});
  if (state_->lifts_limit) history::LiftByteLimit(draft, main);
  if (draft.options.extremes) {
    const bool grows = is_first && state_->lifts_limit;
    history::AddBlocks(draft, main, grows ? history::AnyBlockCount(draft) : draft.Between(0, 3));
  }
  for (uint64_t left = draft.random.Below(kActionsMax); left > 0; --left) {
    const size_t steps = draft.steps.size();
    state_->Act();
    if (draft.steps.size() > steps) state_->ListAfterRemoval();
    state_->RemoveCopy();
  }
  return state_->TakeSteps();
}

SharedHistory::Actions SharedHistory::SetTimers() {
  state_->timers.Set(state_->MainStream());
  return state_->TakeSteps();
}

SharedHistory::Actions SharedHistory::Traffic() {
  state_->timers.AddTraffic();
  return state_->TakeSteps();
}

SharedHistory::Actions SharedHistory::AfterTimers() {
  state_->timers.End();
  return state_->TakeSteps();
}

// A start takes the size of the blocks from the limit.
SharedHistory::Actions SharedHistory::BeforeEnd() {
  Draft& draft = state_->draft;
  StreamState& main = state_->MainStream();
  if (main.config.max_bytes == 0 && !main.config.sealed && draft.Chance(85)) {
    main.config.max_bytes = history::kSmallBlocksLimit;
    main.ApplyLimits();
    draft.Add(scenario::UpdateStream{main.config});
  }
  return state_->TakeSteps();
}

void SharedHistory::NoteEnd(bool is_killed) { history::EndRun(state_->draft, is_killed); }

SharedHistory::Actions SharedHistory::Change() {
  Draft& draft = state_->draft;
  const auto change =
      draft.OneOf({history::Write, history::DeleteMessages, history::PurgeMessages});
  change(draft, state_->MainStream());
  NoteFault();
  draft.steps.resize(std::min<size_t>(draft.steps.size(), 1));
  return state_->TakeSteps();
}

SharedHistory::Actions SharedHistory::ReadAll() {
  Draft& draft = state_->draft;
  for (StreamState& stream : draft.streams) {
    const std::string& name = stream.config.stream;
    for (const std::string& object : stream.objects) draft.Add(scenario::GetObject{name, object});
    if (stream.config.object_store) continue;
    draft.Add(scenario::ListStream{name});
    history::ReadWhole(draft, stream);
    for (const auto& consumer : stream.consumers)
      draft.Add(scenario::Fetch{name, consumer.first, 10});
    if (draft.Chance(25)) draft.Add(scenario::CheckState{name, /*write=*/stream.consumers.empty()});
  }
  // Only a timer would repeat what is not acknowledged, so that is the last step of a session.
  for (const auto& [session, waiting] : std::exchange(draft.mqtt[draft.account].sessions, {}))
    draft.Add(scenario::MqttReceive{session, "", 1, waiting, /*ack=*/false});
  return state_->TakeSteps();
}

std::vector<SharedHistory::StoredStream> SharedHistory::StoredStreams() const {
  std::vector<StoredStream> stored;
  for (const StreamState& stream : state_->draft.streams) {
    if (stream.config.memory) continue;
    stored.push_back({stream.config.stream,
                      stream.consumers.empty() ? "" : stream.consumers.begin()->first,
                      stream.config.allow_schedules});
  }
  return stored;
}

void SharedHistory::NoteFault() {
  Draft& draft = state_->draft;
  draft.is_guessing = true;
  draft.features.erase(Feature::kMirrors);
  draft.features.erase(Feature::kSources);
}

}  // namespace atrest::generate
