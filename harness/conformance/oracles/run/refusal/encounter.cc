#include "harness/conformance/oracles/run/refusal/encounter.h"

#include <algorithm>
#include <tuple>
#include <utility>

#include "harness/scenario/kinds.h"
#include "harness/scenario/needs.h"

namespace atrest::runner {
namespace {

using scenario::As;

constexpr size_t kEncounterRunsMax = 3;

// The server adds messages to such a stream when it likes, so two reads need not agree.
bool FillsItself(const scenario::MakeStream& stream) {
  return stream.mirror || !stream.sources.empty() || stream.allow_schedules ||
         stream.delete_marker_ms != 0;
}

// A start with other keys would convert what has loaded, and leave the rest under a forgotten key.
bool HasSameKeys(const scenario::Settings& one, const scenario::Settings& other) {
  const auto keys = [](const scenario::Settings& it) {
    return std::tie(it.encrypt, it.cipher, it.key_variable, it.key_option, it.previous_key,
                    it.server);
  };
  return keys(one) == keys(other);
}

class EncounterPlanner {
 public:
  explicit EncounterPlanner(const scenario::Scenario& scenario)
      : is_jetstream_(scenario::IsOfJetstream(scenario)) {}

  // Notes what a step before the damage has put into the store.
  void NoteEarlier(const scenario::Action& action) {
    if (const auto* use = As<scenario::UseAccount>(action)) account_ = use->account;
    if (const auto* made = As<scenario::MakeStream>(action)) {
      streams_.emplace_back(account_, *made);
      AddMessages(made->stream);
      if (FillsItself(*made)) unstable_.emplace_back(account_, made->stream);
    }
    if (const auto* update = As<scenario::UpdateStream>(action); update && FillsItself(*update))
      unstable_.emplace_back(account_, update->stream);
    if (const auto* made = As<scenario::MakeConsumer>(action)) {
      consumers_.emplace_back(account_, *made);
      if (!made->memory && !made->ephemeral)
        Add(made->stream, made->consumer, {scenario::Fetch{made->stream, made->consumer, 1}});
    }
    if (const auto* publish = As<scenario::Publish>(action); publish && !is_jetstream_)
      AddMessages(publish->channel);
    if (const auto* it = As<scenario::Subscribe>(action); it != nullptr && !it->durable.empty()) {
      Add(it->channel, it->client + "/" + it->durable,
          {scenario::Connect{it->client}, *it, scenario::Receive{it->name},
           scenario::Disconnect{it->client}});
    }
  }

  // Returns false if the encounter ends before this step.
  bool NoteLater(const scenario::Step& step) {
    const scenario::Action& action = step.action;
    if (scenario::KindOf(action).changes_files || !(step.node.empty() || step.node == "all"))
      return false;
    if (const auto* start = As<scenario::Start>(action)) {
      if (runs_.size() == kEncounterRunsMax ||
          (!runs_.empty() && !HasSameKeys(runs_.front().start.settings, start->settings)))
        return false;
      runs_.push_back({*start});
    }
    if (const auto* use = As<scenario::UseAccount>(action)) account_ = use->account;
    // Only the reads name the channels of a golden store.
    if (const auto* read = As<scenario::Read>(action); read && !is_jetstream_)
      AddMessages(read->channel);
    if (Repeats(As<scenario::MakeStream>(action), streams_) ||
        Repeats(As<scenario::MakeConsumer>(action), consumers_)) {
      runs_.back().creations.emplace_back(scenario::UseAccount{account_});
      runs_.back().creations.push_back(action);
    }
    return true;
  }

  Encounter Finish() {
    std::erase_if(probes_, [&](const StoreProbe& probe) {
      return std::ranges::contains(unstable_, std::pair(probe.account, probe.stream));
    });
    std::ranges::stable_sort(probes_, {}, [](const auto& it) { return !it.consumer.empty(); });
    scenario::Start last = runs_.front().start;
    last.settings.truncate_bad_eof.reset();  // NATS Streaming refuses it twice in a row.
    return {std::move(runs_), std::move(last), std::move(probes_)};
  }

 private:
  template <typename Made>
  using Creations = std::vector<std::pair<std::string, Made>>;

  template <typename Made>
  bool Repeats(const Made* made, const Creations<Made>& earlier) const {
    return made != nullptr && std::ranges::contains(earlier, std::pair(account_, *made));
  }

  void AddMessages(const std::string& stream) { Add(stream, "", {scenario::Read{stream}}); }

  void Add(const std::string& stream, const std::string& consumer,
           std::vector<scenario::Action> actions) {
    const bool is_known = std::ranges::any_of(probes_, [&](const StoreProbe& probe) {
      return probe.account == account_ && probe.stream == stream && probe.consumer == consumer;
    });
    if (is_known) return;
    if (is_jetstream_) actions.insert(actions.begin(), scenario::UseAccount{account_});
    probes_.push_back({account_, stream, consumer, std::move(actions)});
  }

  const bool is_jetstream_;
  std::string account_ = scenario::kGlobalAccount;
  Creations<scenario::MakeStream> streams_;
  Creations<scenario::MakeConsumer> consumers_;
  std::vector<std::pair<std::string, std::string>> unstable_;  // Accounts and streams.
  std::vector<Encounter::Run> runs_;
  std::vector<StoreProbe> probes_;
};

}  // namespace

Encounter PlanEncounter(const scenario::Scenario& scenario, size_t start) {
  EncounterPlanner planner(scenario);
  for (size_t i = 0; i < start; ++i) planner.NoteEarlier(scenario.steps[i].action);
  for (size_t i = start; i < scenario.steps.size() && planner.NoteLater(scenario.steps[i]); ++i) {
  }
  return planner.Finish();
}

}  // namespace atrest::runner
