#include "harness/scenario/jetstream/old_stores.h"

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <set>
#include <string>
#include <utility>
#include <variant>
#include <vector>

#include "harness/scenario/kinds.h"
#include "harness/scenario/overlap.h"
#include "reference/base/utf8.h"

namespace atrest::scenario {
namespace {

// A stream has blocks of the smallest size if its max_bytes is less than four of them.
constexpr uint64_t kSmallBlockBytes = 32'000;
constexpr uint64_t kSmallStreamBytes = 127'000;
// What a record needs besides its subject, headers and payload, including the server's own headers.
constexpr uint64_t kRecordAllowance = 300;
// A small block holds one payload of the first size, or two of the second.
constexpr uint64_t kOnePerBlock = 17'000;
constexpr uint64_t kTwoPerBlock = 11'000;

template <typename Kind>
std::vector<Kind*> StepsOfKind(Scenario& scenario) {
  std::vector<Kind*> found;
  for (Step& step : scenario.steps) {
    if (auto* action = std::get_if<Kind>(&step.action)) found.push_back(action);
  }
  return found;
}

// The configurations of the steps that create or update a stream.
std::vector<MakeStream*> StreamConfigsOf(Scenario& scenario) {
  std::vector<MakeStream*> configs;
  for (JetstreamStep* step : StepsOfKind<JetstreamStep>(scenario)) {
    if (auto* made = std::get_if<MakeStream>(step)) configs.push_back(made);
    if (auto* updated = std::get_if<UpdateStream>(step)) configs.push_back(updated);
  }
  return configs;
}

template <typename... Kinds>
bool HasStepOf(const Scenario& scenario) {
  return std::ranges::any_of(scenario.steps,
                             [](const Step& step) { return Is<Kinds...>(step.action); });
}

// A server remembers the IDs of messages only within the window.
bool UsesMessageIds(Scenario& scenario) {
  return std::ranges::any_of(StepsOfKind<Publish>(scenario), [](const Publish* publish) {
    return std::ranges::any_of(publish->headers, [](const auto& header) {
      return ToLower(header.first).ends_with("msg-id");
    });
  });
}

// Returns whether any stream has been given the shortest window. A mirror has no window.
bool ShortenWindows(Scenario& scenario) {
  if (UsesMessageIds(scenario)) return false;
  const std::vector<MakeStream*> configs = StreamConfigsOf(scenario);
  std::set<std::string> fixed;
  for (const MakeStream* config : configs) {
    if (config->duplicate_window_ms != 0 || config->mirror || config->memory ||
        !config->options.empty())
      fixed.insert(config->stream);
  }
  bool has_shortened = false;
  for (MakeStream* config : configs) {
    if (fixed.contains(config->stream)) continue;
    config->duplicate_window_ms = kShortestWindowMs;
    has_shortened = true;
  }
  return has_shortened;
}

// Whether a result may depend on the size of a message or a file, or a stream may receive messages
// that no publish step shows.
bool DependsOnSizes(Scenario& scenario) {
  const auto limits_stream = [](const MakeStream* config) {
    return config->max_bytes != 0 || config->max_message_size != 0 || config->republish ||
           config->allow_schedules || config->allow_counters || !config->options.empty();
  };
  const auto limits_server = [](const Start* start) {
    return !start->settings.arguments.empty() || !start->settings.config.value_or("").empty();
  };
  const auto is_about_files = [](const Expectation& expected) {
    return !expected.messages.empty() || !expected.sizes.empty() || expected.damage;
  };
  return HasStepOf<Tamper, Interrupt, PutObject, MqttPublish>(scenario) ||
         std::ranges::any_of(StreamConfigsOf(scenario), limits_stream) ||
         std::ranges::any_of(StepsOfKind<Start>(scenario), limits_server) ||
         std::ranges::any_of(scenario.expectations, is_about_files);
}

struct Volume {
  uint64_t messages = 0;
  uint64_t messages_of_first_run = 0;
  uint64_t bytes = 0;  // An upper bound of their records.
};

Volume VolumeOf(const Scenario& scenario) {
  Volume volume;
  bool has_ended = false;
  for (const Step& step : scenario.steps) {
    has_ended = has_ended || (volume.messages > 0 && Is<Stop, Kill>(step.action));
    const auto* publish = As<Publish>(step.action);
    if (publish == nullptr) continue;
    uint64_t frame = kRecordAllowance + publish->channel.size();
    for (const auto& [name, value] : publish->headers) frame += name.size() + value.size();
    for (const std::string& payload : publish->payloads) volume.bytes += frame + payload.size();
    volume.messages += publish->payloads.size();
    if (!has_ended) volume.messages_of_first_run = volume.messages;
  }
  return volume;
}

// A payload keeps its beginning, and different payloads stay different.
void Lengthen(std::string& payload, uint64_t size) {
  if (payload.empty() || payload.size() >= size) return;
  const std::string unit = payload + " (" + std::to_string(payload.size()) + ") ";
  for (payload.clear(); payload.size() < size;) payload += unit;
  payload.resize(size);
}

void LengthenPayloads(Scenario& scenario, uint64_t size) {
  for (Publish* publish : StepsOfKind<Publish>(scenario)) {
    for (std::string& payload : publish->payloads) Lengthen(payload, size);
  }
  for (Expectation& expected : scenario.expectations) {
    if (!expected.receives) continue;
    for (ExpectedDelivery& delivery : *expected.receives) {
      if (auto* payload = std::get_if<std::string>(&delivery.payload)) Lengthen(*payload, size);
    }
  }
}

// Only max_bytes makes blocks small, so all that the scenario publishes must stay below that limit.
void SpreadOverSmallBlocks(Scenario& scenario) {
  if (DependsOnSizes(scenario)) return;
  const std::vector<MakeStream*> configs = StreamConfigsOf(scenario);
  uint64_t room = kSmallStreamBytes;
  // A message may reach a stream through each of its sources.
  for (const MakeStream* config : configs) room /= std::max<size_t>(config->sources.size(), 1);
  const Volume volume = VolumeOf(scenario);
  if (volume.messages == 0 || volume.bytes >= room) return;
  const uint64_t wanted = volume.messages_of_first_run <= 2 ? kOnePerBlock : kTwoPerBlock;
  LengthenPayloads(scenario, std::min(wanted, (room - volume.bytes) / volume.messages));
  for (MakeStream* config : configs) config->max_bytes = kSmallStreamBytes;
}

bool MayCloseBlocks(Scenario& scenario) {
  constexpr uint64_t kLargestBlockBytes = uint64_t{8} << 20;
  const bool has_small_blocks =
      std::ranges::any_of(StreamConfigsOf(scenario), [](const MakeStream* config) {
        return config->max_bytes != 0 && config->max_bytes < 4 * kSmallBlockBytes;
      });
  return VolumeOf(scenario).bytes > (has_small_blocks ? kSmallBlockBytes : kLargestBlockBytes);
}

// Whether an oracle judges every step, and an additional restart loses nothing that a step needs.
bool AllowsRestarts(Scenario& scenario) {
  const auto is_open = [](const Publish* it) { return it->batch == Publish::Batch::kOpen; };
  const auto is_volatile = [](const Step& step) {
    const auto* consumer = As<MakeConsumer>(step.action);
    return consumer != nullptr && (consumer->memory || consumer->ephemeral);
  };
  return scenario.expectations.empty() && !scenario.cluster &&
         !HasStepOf<Tamper, Interrupt, Reload>(scenario) &&
         std::ranges::none_of(StreamConfigsOf(scenario), &MakeStream::memory) &&
         std::ranges::none_of(StepsOfKind<Publish>(scenario), is_open) &&
         std::ranges::none_of(scenario.steps, is_volatile);
}

// Restarts the server before a step that works on stored messages, which then meets unloaded
// blocks. A fetched message can only be acknowledged to the server that has delivered it.
void RestartBeforeMaintenance(Scenario& scenario) {
  Start running;
  bool has_loaded = false;
  bool has_fetched = false;
  for (Step& step : std::exchange(scenario.steps, {})) {
    if (has_loaded && !has_fetched &&
        Is<RemoveMessages, Purge, UpdateStream, BackUpStream>(step.action)) {
      scenario.steps.push_back({"", Stop{}});
      scenario.steps.push_back({"", running});
      has_loaded = false;
    }
    if (const auto* start = As<Start>(step.action)) {
      running = *start;
      has_loaded = has_fetched = false;
    }
    has_loaded = has_loaded || Is<Publish, Read>(step.action);
    has_fetched = has_fetched || Is<Fetch>(step.action);
    scenario.steps.push_back(std::move(step));
  }
}

// The wait follows the stop or the kill, so that the server has no more time to write than before.
// Returns whether any start follows a publish.
bool WaitBeforeStarts(Scenario& scenario) {
  bool has_published = false;
  bool has_waited = false;
  for (Step& step : std::exchange(scenario.steps, {})) {
    if (has_published && Is<Start>(step.action)) {
      scenario.steps.push_back({"", Wait{kAgeingMs}});
      has_waited = true;
    }
    has_published = has_published || Is<Publish>(step.action);
    scenario.steps.push_back(std::move(step));
  }
  return has_waited;
}

}  // namespace

std::optional<Scenario> OnOldStores(Scenario scenario) {
  if (HasOverlapStep(scenario) || !ShortenWindows(scenario)) return std::nullopt;
  SpreadOverSmallBlocks(scenario);
  if (!MayCloseBlocks(scenario)) return std::nullopt;
  if (AllowsRestarts(scenario)) RestartBeforeMaintenance(scenario);
  if (!WaitBeforeStarts(scenario)) return std::nullopt;
  scenario.title += kOnOldStores;
  return scenario;
}

}  // namespace atrest::scenario
