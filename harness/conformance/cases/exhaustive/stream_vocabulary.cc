// The kinds of JetStream's streams.
#include <algorithm>
#include <utility>

#include "harness/conformance/cases/exhaustive/histories.h"
#include "harness/conformance/cases/exhaustive/stream_steps.h"
#include "harness/nats/release.h"
#include "harness/scenario/jetstream/old_stores.h"

namespace atrest::enumeration {
namespace {

using StreamConfig = scenario::MakeStream;

struct StreamKind {
  const char* name;
  int minor;  // The first series that has it.
  void (*configure)(StreamConfig&);
  bool is_in_use = false;
  bool is_unread = false;
};

void AsPlain(StreamConfig& /*config*/) {}
void AsQueue(StreamConfig& config) { config.retention = StreamConfig::Retention::kWorkQueue; }
void AsInterest(StreamConfig& config) { config.retention = StreamConfig::Retention::kInterest; }
// A start loads the blocks within the duplicate window, which would convert them.
void AsOld(StreamConfig& config) { config.duplicate_window_ms = scenario::kShortestWindowMs; }

constexpr StreamKind kStreamKinds[] = {
    {"plain", 9, AsPlain},
    {"queue", 9, AsQueue},
    {"interest", 9, AsInterest},
    {"bucket", 9, [](StreamConfig& it) { it.max_messages_per_subject = 1; }},
    {"s2", 10, [](StreamConfig& it) { it.compressed = true; }},
    {"first", 10, [](StreamConfig& it) { it.first_sequence = 100; }},
    {"used", 9, AsPlain, true},
    {"used_queue", 9, AsQueue, true},
    {"used_interest", 9, AsInterest, true},
    {"unread", 9, AsOld, true, true}};

}  // namespace

Vocabulary StreamVocabulary(const driver::TargetInfo& target, uint64_t replicas) {
  Vocabulary words;
  const auto forms = StreamScript::Forms();
  for (const StreamScript::Form& form : forms)
    words.steps.push_back({form.name, form.role, form.effect, Restart::kNone, form.is_timed});
  words.steps.push_back({"restart", StepRole::kAny, StepEffect::kRestarts, Restart::kPlain});
  const auto release = nats::ServerReleaseIn(target.version);
  for (const StreamKind& kind : kStreamKinds) {
    // The cost of a cluster grows with the square of its Raft groups.
    if ((release && release->minor < kind.minor) ||
        (replicas > 1 && kind.configure != AsPlain && !kind.is_unread))
      continue;
    ShortKind& added =
        words.kinds.emplace_back(ShortKind{.name = kind.name, .is_unread = kind.is_unread});
    // Beside a deleted message, js-162 harms any replica by chance, and would hide other harm.
    const bool has_gap = replicas == 1 || !release || release->minor != 10;
    if (kind.is_in_use) {
      added.prelude = has_gap ? words.StepsNamed({"consumer", "many", "del_middle", "ack", "fetch"})
                              : words.StepsNamed({"consumer", "many", "ack", "fetch"});
    }
    if (replicas > 1) added.steps_max = 0;
  }
  words.settling_ms = scenario::kFlushMs;
  words.script_of = [forms, replicas, kinds = words.kinds](const ShortHistory& history) {
    StreamConfig config{history.name, {history.name + ".>"}};
    config.replicas = replicas;
    config.allow_rollup = true;
    config.max_bytes = kLimitForTinyBlocks;
    for (const size_t step : history.steps) {
      if (step < forms.size()) config.max_bytes = std::max(config.max_bytes, forms[step].max_bytes);
    }
    const auto is_it = [&](const StreamKind& it) { return it.name == kinds[history.kind].name; };
    std::ranges::find_if(kStreamKinds, is_it)->configure(config);
    return std::make_unique<StreamScript>(config);
  };
  return words;
}

}  // namespace atrest::enumeration
