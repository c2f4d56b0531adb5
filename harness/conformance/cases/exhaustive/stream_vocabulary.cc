// The kinds of JetStream's streams. Their steps are the forms in the table of the dense rounds.
#include <algorithm>
#include <utility>

#include "harness/conformance/cases/exhaustive/histories.h"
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

using StreamForms = std::vector<compare::StreamScript::Form>;

class StreamHistoryScript : public HistoryScript {
 public:
  StreamHistoryScript(const StreamConfig& config, std::shared_ptr<const StreamForms> forms)
      : config_(config), script_(config), forms_(std::move(forms)) {}

  void BeginPayloadsWith(const std::string& text) override { script_.BeginPayloadsWith(text); }
  Actions Begin() override { return {config_}; }
  Actions Take(size_t step) override { return script_.Take((*forms_)[step].write); }
  Actions Gauge() override { return {scenario::ListStream{config_.stream}}; }
  Actions BeforeEnd() override { return {}; }
  Actions AfterStart() override { return script_.Take(&compare::StreamScript::EndExpiry); }
  Actions Read() override { return {scenario::Read{config_.stream}}; }
  Actions Write() override { return script_.Take(&compare::StreamScript::PublishOne); }
  Actions Consume() override {
    return script_.has_consumer() ? script_.Take(&compare::StreamScript::AckOne) : Actions();
  }

 private:
  const StreamConfig config_;
  compare::StreamScript script_;
  const std::shared_ptr<const StreamForms> forms_;
};

}  // namespace

Vocabulary StreamVocabulary(const driver::TargetInfo& target, uint64_t replicas) {
  Vocabulary words;
  const auto forms = std::make_shared<StreamForms>();
  for (const compare::StreamScript::StepKind& kind : compare::StreamScript::StepKinds()) {
    for (const compare::StreamScript::Form& form : kind.forms) {
      forms->push_back(form);
      words.steps.push_back({form.name, form.role, form.effect, Restart::kNone, form.is_timed});
    }
  }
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
    config.max_bytes = compare::kLimitForTinyBlocks;
    for (const size_t step : history.steps) {
      if (step < forms->size())
        config.max_bytes = std::max(config.max_bytes, (*forms)[step].max_bytes);
    }
    const auto is_it = [&](const StreamKind& it) { return it.name == kinds[history.kind].name; };
    std::ranges::find_if(kStreamKinds, is_it)->configure(config);
    return std::make_unique<StreamHistoryScript>(config, forms);
  };
  return words;
}

}  // namespace atrest::enumeration
