// The kinds of JetStream's streams. Their steps are the forms in the table of the dense rounds.
#include <algorithm>
#include <utility>

#include "harness/conformance/enumeration/histories.h"
#include "harness/nats/release.h"

namespace atrest::enumeration {
namespace {

using StreamConfig = scenario::MakeStream;

struct StreamKind {
  const char* name;
  int minor;  // The first series that has it.
  void (*configure)(StreamConfig&);
};
constexpr StreamKind kStreamKinds[] = {
    {"plain", 9, [](StreamConfig&) {}},
    {"queue", 9, [](StreamConfig& it) { it.retention = StreamConfig::Retention::kWorkQueue; }},
    {"interest", 9, [](StreamConfig& it) { it.retention = StreamConfig::Retention::kInterest; }},
    {"bucket", 9, [](StreamConfig& it) { it.max_messages_per_subject = 1; }},
    {"s2", 10, [](StreamConfig& it) { it.compressed = true; }},
    {"first", 10, [](StreamConfig& it) { it.first_sequence = 100; }}};

using StreamForms = std::vector<compare::StreamScript::Form>;

class StreamHistoryScript : public HistoryScript {
 public:
  StreamHistoryScript(const StreamConfig& config, std::shared_ptr<const StreamForms> forms)
      : config_(config), script_(config), forms_(std::move(forms)) {}

  void BeginPayloadsWith(const std::string& text) override { script_.BeginPayloadsWith(text); }
  Actions Begin() override { return {config_}; }
  Actions Take(size_t step) override { return script_.Take((*forms_)[step].write); }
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
  const auto release = nats::ServerReleaseIn(target.version);
  for (const StreamKind& kind : kStreamKinds) {
    if (!release || release->minor >= kind.minor) words.kinds.push_back({kind.name});
  }
  // The cost of a cluster grows with the square of its Raft groups.
  if (replicas > 1) words.kinds.resize(1);
  const auto forms = std::make_shared<StreamForms>();
  for (const compare::StreamScript::StepKind& kind : compare::StreamScript::StepKinds()) {
    for (const compare::StreamScript::Form& form : kind.forms) {
      forms->push_back(form);
      words.steps.push_back({form.name, form.role, Restart::kNone, form.series, form.is_timed});
    }
  }
  words.steps.push_back({"restart", StepRole::kAny, Restart::kPlain});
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
