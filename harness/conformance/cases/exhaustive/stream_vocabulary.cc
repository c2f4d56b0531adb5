// The kinds of JetStream's streams, and the values of their factors.
#include <algorithm>
#include <utility>

#include "harness/conformance/cases/exhaustive/histories.h"
#include "harness/conformance/cases/exhaustive/pairs.h"
#include "harness/conformance/cases/exhaustive/server_ways.h"
#include "harness/conformance/cases/exhaustive/stream_steps.h"
#include "harness/conformance/cases/exhaustive/stream_values.h"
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

// nats-server closes a plaintext block at 8 MiB, and an encrypted one at 2 MiB. The many pairs with
// a full block fill only the latter.
constexpr uint64_t kPlaintextBlockBytes = uint64_t{8} << 20;
constexpr uint64_t kEncryptedBlockBytes = uint64_t{2} << 20;

enum StreamSize : size_t { kEmptyStream, kSmallStream, kFullStream };

std::unique_ptr<HistoryScript> ScriptOfStream(const ShortHistory& history,
                                              const Vocabulary& words) {
  StreamConfig config{history.name, {history.name + ".>"}};
  config.replicas = words.replicas;
  config.allow_rollup = true;
  const FactorValue* const size = words.ValueIn(history, Factor::kSize);
  config.max_bytes = size != nullptr && size->index != kSmallStream ? 0 : kLimitForTinyBlocks;
  const auto forms = StreamScript::Forms();
  for (const size_t step : history.steps) {
    if (step < forms.size() && forms[step].prepare != nullptr) forms[step].prepare(config);
  }
  const auto is_it = [&](const StreamKind& it) {
    return it.name == words.kinds[history.kind].name;
  };
  std::ranges::find_if(kStreamKinds, is_it)->configure(config);
  if (const FactorValue* setting = words.ValueIn(history, Factor::kSetting))
    StreamValues()[setting->index].set(config);
  scenario::MakeConsumer consumer{config.stream, "first", kHourInSeconds};
  if (const FactorValue* setting = words.ValueIn(history, Factor::kConsumer))
    ConsumerValues()[setting->index].set(consumer);
  return std::make_unique<StreamScript>(
      history.name, config, consumer,
      history.MeetsOnlyChange() ? kPlaintextBlockBytes : kEncryptedBlockBytes);
}

class StreamVocabularyMaker {
 public:
  StreamVocabularyMaker(const driver::TargetInfo& target, uint64_t replicas)
      : target_(target), release_(nats::ServerReleaseIn(target.version)) {
    words_.replicas = replicas;
    words_.settling_ms = scenario::kFlushMs;
    words_.script_of = ScriptOfStream;
  }

  Vocabulary Make() && {
    AddSteps();
    AddKinds();
    words_.filling = words_.StepsNamed({"many"});
    words_.refilling = words_.StepsNamed({"few"});
    AddMembers(Factor::kSetting, "stream.", StreamValues());
    AddMembers(Factor::kConsumer, "consumer.", ConsumerValues());
    AddSizes();
    AddServerWays(target_, is_cluster(), words_);
    AddValuesOfSteps(words_);
    NoteUnpaired();
    return std::move(words_);
  }

 private:
  bool is_cluster() const { return words_.replicas > 1; }
  bool IsOlderThan(int minor) const { return release_ && release_->minor < minor; }

  std::string WhyLacking(int minor, Traits uses) const {
    if (IsOlderThan(minor)) return "it needs nats-server 2." + std::to_string(minor);
    if ((uses & kNeedsOneServer) != 0 && is_cluster())
      return "what is in memory does not survive a restart of all nodes";
    if ((uses & kExpiresMessages) != 0 && is_cluster())
      return "what expires in a cluster depends on how long its elections take";
    return (uses & kNeedsCluster) != 0 && !is_cluster() ? "it needs a cluster" : "";
  }

  void AddSteps() {
    for (const StreamScript::Form& form : StreamScript::Forms()) {
      const bool is_enumerated = words_.steps.size() < StreamScript::kEnumeratedForms;
      words_.steps.push_back({form.name, form.role, form.effect, Restart::kNone, form.is_timed,
                              is_enumerated, form.uses, form.forbids,
                              WhyLacking(form.minor, form.uses)});
    }
    words_.steps.push_back({"restart", StepRole::kAny, StepEffect::kRestarts, Restart::kPlain});
  }

  void AddKinds() {
    for (const StreamKind& kind : kStreamKinds) {
      // The cost of a cluster grows with the square of its Raft groups.
      if (IsOlderThan(kind.minor) || (is_cluster() && kind.configure != AsPlain && !kind.is_unread))
        continue;
      ShortKind& added =
          words_.kinds.emplace_back(ShortKind{.name = kind.name, .is_unread = kind.is_unread});
      if (is_cluster()) added.steps_max = 0;
      // Beside a deleted message, js-162 harms any replica by chance, and would hide other harm.
      const bool has_gap = !is_cluster() || !release_ || release_->minor != 10;
      if (kind.is_in_use) {
        added.prelude = has_gap
                            ? words_.StepsNamed({"consumer", "many", "del_middle", "ack", "fetch"})
                            : words_.StepsNamed({"consumer", "many", "ack", "fetch"});
      }
    }
  }

  template <typename Config>
  void AddMembers(Factor factor, const std::string& prefix,
                  std::span<const MemberValue<Config>> members) {
    for (size_t index = 0; index < members.size(); ++index) {
      const MemberValue<Config>& member = members[index];
      FactorValue& value = words_.values.emplace_back(
          FactorValue{factor, prefix + member.name, index, member.uses, member.forbids,
                      WhyLacking(member.minor, member.uses)});
      // Without a consumer, an interest stream keeps nothing.
      if (factor == Factor::kConsumer || value.name.contains("retention"))
        value.opening = words_.StepsNamed({"consumer"});
      if (factor == Factor::kConsumer) value.closing = words_.StepsNamed({"ack", "fetch"});
    }
  }

  void AddSizes() {
    words_.values.push_back({Factor::kSize, "no message", kEmptyStream, 0, kNeedsOldMessages});
    words_.values.push_back(
        {Factor::kSize, "small blocks", kSmallStream, 0, 0, "", words_.filling});
    words_.values.push_back({Factor::kSize, "full blocks", kFullStream, kStoresMuch, 0, "",
                             words_.StepsNamed({"fill"})});
  }

  void NoteUnpaired() {
    for (const char* step : {"monitor", "mqtt_publish", "mqtt_receive", "reload", "use_account"})
      words_.unpaired[step] = "it concerns the whole server, so written scenarios have it";
    for (const char* step : {"move_stream", "remove_peer"})
      words_.unpaired[step] = "it needs a spare node, so written scenarios have it";
    words_.unpaired["check_state"] = "each answer is compared with that of the control instead";
    words_.unpaired["overlap"] = "its order is chance, so no control can be compared with it";
  }

  const driver::TargetInfo& target_;
  const std::optional<nats::Release> release_;
  Vocabulary words_;
};

}  // namespace

Vocabulary StreamVocabulary(const driver::TargetInfo& target, uint64_t replicas) {
  return StreamVocabularyMaker(target, replicas).Make();
}

}  // namespace atrest::enumeration
