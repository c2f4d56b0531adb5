// Actions of operators: starts, stops and kills, changes of the encryption, upgrades and reloads.
#include <algorithm>
#include <string>
#include <vector>

#include "harness/conformance/cases/random/jetstream/actions.h"
#include "harness/conformance/cases/random/jetstream/known_defects.h"

namespace atrest::generate::history {
namespace {

using scenario::Settings;

constexpr const char* kNodeNames[kClusterNodes + 1] = {"a", "b", "c", "d"};

// Returns the name of a new key. Its bytes are valid in every notation of the configuration.
std::string NewKey(Draft& draft) {
  const std::string name = "key" + std::to_string(draft.keys.size() + 1);
  draft.keys[name] = "secret_of_" + name + "_in_a_generated_history";
  return name;
}

std::string AnyKeySource(Draft& draft) {
  return draft.OneOf({"double_quoted", "single_quoted", "bare", "environment", "quoted_environment",
                      "config_variable", "include"});
}

// These settings may differ from run to run without an effect on what the store holds.
void VarySettings(Draft& draft) {
  Settings& settings = draft.settings;
  settings.previous_key_spelling = settings.previous_key_source = std::nullopt;
  if (draft.Has(Feature::kTuning)) {
    // They are in the order of the releases that introduced them.
    const uint64_t count = draft.IsAtLeast(14) ? 3 : draft.IsAtLeast(12) ? 2 : 1;
    settings.tuning = scenario::kTunings[draft.random.Below(count)];
  }
  if (!draft.Has(Feature::kSettings)) return;
  if (settings.key_option) {
    settings.key_spelling = draft.OneOf({"key", "ek", "encryption_key"});
    settings.key_source = AnyKeySource(draft);
  }
  if (settings.previous_key) {
    settings.previous_key_spelling = draft.OneOf({"prev_key", "prev_ek", "prev_encryption_key"});
    settings.previous_key_source = AnyKeySource(draft);
  }
  settings.log = draft.OneOf({"info", "debug"});
  // With a short interval, the server compacts its blocks while the history runs.
  if (draft.IsAtLeast(10)) settings.sync_interval = draft.OneOf({"100ms", "100ms", "2m", "always"});
}

// Chooses what changes with the next start, and prepares the store for it.
Settings NextSettings(Draft& draft) {
  Settings next = draft.settings;
  next.previous_key.reset();
  if (next.server && draft.Chance(60)) {
    next.server.reset();
    return next;
  }
  std::vector<Feature> changes;
  if (!next.key_option && !draft.stays_plaintext) changes.push_back(Feature::kLateEncryption);
  if (next.key_option && draft.Has(Feature::kCipherChanges))
    changes.push_back(Feature::kCipherChanges);
  if (next.key_option && draft.Has(Feature::kKeyChanges)) changes.push_back(Feature::kKeyChanges);
  if (changes.empty() || !draft.Chance(55)) return next;
  const Feature change = draft.AnyIn(changes);
  if (!PrepareForConversion(draft, change)) return next;
  if (change == Feature::kCipherChanges) {
    next.cipher = next.cipher == "AES" ? "CHACHA" : "AES";
    return next;
  }
  next.previous_key = next.key_option;
  next.key_option = NewKey(draft);
  return next;
}

// A server may deliver messages again after it has lost a consumer's latest state.
void InterruptConsumers(StreamState& stream, bool may_lose_state) {
  for (auto& [name, consumer] : stream.consumers) {
    consumer.is_uncertain = consumer.is_uncertain || may_lose_state || consumer.config.memory ||
                            consumer.config.max_ack_pending != 0 || !consumer.rejected.empty();
    consumer.fetched.clear();
    consumer.rejected.clear();
  }
}

void LetStreamsAge(Draft& draft) {
  if (std::ranges::any_of(draft.streams, &StreamState::is_old))
    draft.Add(scenario::Wait{kAgeingMs});
}

// Old streams are mostly left alone, so that later steps meet blocks that are not loaded.
void ReadAfterStart(Draft& draft, StreamState& stream, bool is_newly_encrypted) {
  if ((is_newly_encrypted && MustReadAfterEncryption(draft, stream)) ||
      draft.Chance(stream.is_old() ? 10 : 35)) {
    ReadWhole(draft, stream);
  } else if (stream.is_old() && !stream.messages.empty() && draft.Chance(20)) {
    ReadPart(draft, stream);
  }
}

void AddEnd(Draft& draft, bool is_killed, const std::string& node) {
  if (is_killed) {
    draft.Add(scenario::Kill{}, node);
  } else {
    draft.Add(scenario::Stop{}, node);
  }
}

// A new leader of the metadata takes a snapshot, so the node may learn of the changes from that.
void ChangeBehindStoppedNode(Draft& draft) {
  for (StreamState& stream : draft.streams) {
    if (stream.config.replicas != kClusterNodes) continue;
    if (draft.Uses(Feature::kDeletes, 40)) DeleteMessages(draft, stream);
    if (draft.Uses(Feature::kPurges, 30)) PurgeMessages(draft, stream);
    if (!stream.config.sealed && draft.Uses(Feature::kUpdates, 50)) {
      stream.config.description = draft.Text("stream description");
      draft.AddFor(stream, scenario::UpdateStream{stream.config});
    }
  }
  if (draft.Uses(Feature::kStepDowns, 50)) draft.Add(scenario::StepDown{});
}

}  // namespace

void StartFirst(Draft& draft) {
  Settings& settings = draft.settings;
  if (MayUpgrade(draft) && draft.Has(Feature::kUpgrades)) settings.server = "older";
  if (!draft.stays_plaintext && !draft.Uses(Feature::kLateEncryption, 60))
    settings.key_option = NewKey(draft);
  if (draft.Chance(70)) settings.cipher = draft.OneOf({"AES", "CHACHA"});
  if (draft.Has(Feature::kAccounts)) {
    // The global account has no JetStream beside other accounts.
    draft.accounts = settings.accounts = {"SALES", "SUPPORT"};
    if (draft.Chance(50)) settings.system_account = "OPERATIONS";
  }
  if (draft.Has(Feature::kTopology)) settings.system_account = "OPERATIONS";
  if (draft.Has(Feature::kMqtt)) settings.mqtt = true;
  if (draft.Has(Feature::kSettings) && !draft.options.cluster) {
    settings.monitoring = true;
    if (draft.Chance(25)) settings.log_file = true;
    if (draft.Chance(25)) settings.domain = "hub";
  }
  VarySettings(draft);
  draft.Add(scenario::Start{settings});
}

void EndRun(Draft& draft, bool is_killed) {
  draft.streams.remove_if([](const StreamState& stream) { return stream.config.memory; });
  for (StreamState& stream : draft.streams) {
    if (!is_killed && stream.was_written) stream.has_index = true;
    if (is_killed && stream.config.async_persist) stream.Forget();
    using PlainIndex = StreamState::PlainIndex;
    if (stream.plain_index == PlainIndex::kUntilStop)
      stream.plain_index = is_killed ? PlainIndex::kYes : PlainIndex::kNo;
    InterruptConsumers(stream, is_killed || draft.options.cluster);
    std::erase_if(stream.consumers, [](const auto& named) {
      return named.second.config.memory && named.second.config.ephemeral;
    });
  }
}

void Restart(Draft& draft) {
  PrepareForRestart(draft);
  const Settings next = NextSettings(draft);
  const bool is_killed = MayKill(draft) && !(next.previous_key && MustStopBeforeKeyChange(draft)) &&
                         draft.Uses(Feature::kKills, draft.Has(Feature::kStops) ? 50 : 100);
  const bool is_rolling = draft.options.cluster && draft.settings.server && !next.server;
  const bool encrypts = !draft.settings.key_option && next.key_option;
  LetStreamsAge(draft);
  EndRun(draft, is_killed);
  draft.settings = next;
  VarySettings(draft);
  if (is_rolling) {
    for (uint64_t node = 0; node < draft.nodes(); ++node) {
      AddEnd(draft, is_killed, kNodeNames[node]);
      draft.Add(scenario::Start{draft.settings}, kNodeNames[node]);
    }
  } else {
    AddEnd(draft, is_killed, "");
    draft.Add(scenario::Start{draft.settings});
  }
  for (StreamState& stream : draft.streams) {
    if (encrypts) stream.plain_index = StreamState::PlainIndex::kYes;
    ReadAfterStart(draft, stream, encrypts);
  }
}

void ReloadOrMonitor(Draft& draft) {
  if (draft.options.cluster) return;
  if (draft.Chance(40)) return draft.Add(scenario::Monitor{});
  scenario::Reload reload;
  reload.changes.log = draft.OneOf({"info", "debug"});
  // The server refuses a change of its key. A known defect is that it logs the key as it does so.
  if (draft.options.known_leaks && draft.settings.key_option && draft.Chance(40)) {
    reload.remove_key = draft.Chance(50);
    if (!reload.remove_key) reload.key_option = NewKey(draft);
  }
  draft.Add(reload);
}

void RestartNode(Draft& draft) {
  PrepareForRestart(draft);
  LetStreamsAge(draft);
  const std::string node = kNodeNames[draft.random.Below(draft.nodes())];
  AddEnd(draft, MayKill(draft) && draft.Uses(Feature::kKills, 50), node);
  // The node misses these messages and has to catch up.
  for (StreamState& stream : draft.streams) {
    InterruptConsumers(stream, true);
    if (stream.config.async_persist) stream.Forget();
    if (stream.config.replicas == kClusterNodes) Write(draft, stream);
  }
  if (draft.Has(Feature::kTopology)) ChangeBehindStoppedNode(draft);
  draft.Add(scenario::Start{draft.settings}, node);
  if (draft.Chance(50)) draft.Add(scenario::Elect{}, node);
}

void StepDown(Draft& draft, StreamState& stream) {
  scenario::StepDown down;
  if (stream.config.replicas == kClusterNodes && draft.Chance(80)) {
    down.stream = stream.config.stream;
    if (!stream.consumers.empty() && draft.Chance(50)) {
      const auto& [name, consumer] = draft.AnyIn(stream.consumers);
      if (consumer.config.replicas == 0) down.consumer = name;
    }
    InterruptConsumers(stream, true);
  }
  draft.AddFor(stream, down);
}

void MoveReplica(Draft& draft, StreamState& stream) {
  const bool are_all_replicated =
      stream.config.replicas == kClusterNodes &&
      std::ranges::none_of(stream.consumers, [](const auto& named) {
        return named.second.config.replicas != 0 || named.second.config.ephemeral;
      });
  if (stream.config.async_persist) return;
  stream.has_new_replicas = true;
  if (are_all_replicated && draft.Chance(50) && MayRemovePeer(draft)) {
    draft.AddFor(stream, scenario::RemovePeer{stream.config.stream});
  } else {
    draft.AddFor(stream, scenario::MoveStream{stream.config.stream});
  }
  InterruptConsumers(stream, true);
}

void AwaitSyncTimer(Draft& draft) {
  constexpr int64_t kThreeIntervalsMs = 300;
  if (draft.settings.sync_interval == "100ms") draft.Add(scenario::Wait{kThreeIntervalsMs});
}

}  // namespace atrest::generate::history
