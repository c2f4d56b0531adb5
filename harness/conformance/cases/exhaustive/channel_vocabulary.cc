// The kinds and the steps of a channel, for NATS Streaming, the reference and adapters.
#include <algorithm>
#include <map>
#include <set>
#include <utility>

#include "harness/conformance/cases/exhaustive/histories.h"
#include "harness/conformance/cases/exhaustive/pairs.h"
#include "harness/conformance/cases/exhaustive/server_ways.h"
#include "harness/scenario/needs.h"
#include "harness/scenario/series.h"

namespace atrest::enumeration {
namespace {

constexpr char kHistoryClient[] = "reader";

class ChannelScript : public HistoryScript {
 public:
  using Move = void (ChannelScript::*)();

  // `settings` are those of each durable subscription.
  ChannelScript(std::string channel, scenario::Subscribe settings)
      : channel_(std::move(channel)), settings_(std::move(settings)) {}

  std::unique_ptr<HistoryScript> Clone() const override {
    return std::make_unique<ChannelScript>(*this);
  }
  void BeginPayloadsWith(const std::string& text) override { text_ = text; }
  Actions Begin() override { return {}; }
  Actions Take(size_t step) override;
  Actions Gauge() override { return {}; }
  Actions BeforeEnd() override {
    if (listener_.empty()) return {};
    return {scenario::ClientStep(scenario::Receive{std::exchange(listener_, "")})};
  }
  Actions AfterStart() override { return {}; }
  Actions Read() override { return After(&ChannelScript::ReadAll); }
  Actions Write() override { return After(&ChannelScript::One); }
  Actions Consume() override { return After(&ChannelScript::ResumeAll); }

  void One() { Publish(1, 40); }
  void Many() { Publish(5, 300); }
  void Large() { Publish(1, 70'000); }
  // They exceed the buffers for writing and for reading, which have 2 MiB.
  void Fill() { Publish(8, 300'000); }
  void Empty() { actions_.emplace_back(scenario::Publish{channel_, {""}}); }
  void ReadAll() { actions_.emplace_back(scenario::Read{channel_}); }
  void Acknowledge() { Add(scenario::CloseSubscription{Subscribe(kDurable, /*acks=*/true)}); }
  void Withhold() { Add(scenario::CloseSubscription{Subscribe(kDurable, /*acks=*/false)}); }
  void JoinGroup() { Add(scenario::CloseSubscription{Subscribe(kGroup, /*acks=*/false)}); }
  void Unsubscribe() { Add(scenario::Unsubscribe{Subscribe(kDurable, /*acks=*/true)}); }
  // The subscription is still open when the server ends.
  void Listen() {
    if (!listener_.empty()) return Add(scenario::Receive{listener_});
    listener_ = Subscribe(kListener, /*acks=*/false);
  }

 private:
  static constexpr char kDurable[] = "durable";
  static constexpr char kGroup[] = "group";
  static constexpr char kListener[] = "listener";

  Actions After(Move move) {
    (this->*move)();
    return std::exchange(actions_, {});
  }
  void Add(scenario::ClientStep step) { actions_.emplace_back(std::move(step)); }

  void Publish(uint64_t count, uint64_t size) {
    const uint64_t first = std::exchange(published_, published_ + count) + 1;
    actions_.emplace_back(
        scenario::Publish{channel_, scenario::PayloadsOf({text_, count, size, first})});
  }

  // Returns the name of the subscription.
  std::string Subscribe(const std::string& durable, bool acks) {
    durables_.insert(durable);
    scenario::Subscribe step = settings_;
    step.client = kHistoryClient;
    step.name = channel_ + "_" + std::to_string(++subscriptions_);
    step.channel = channel_;
    step.durable = durable;
    step.queue = durable == kGroup ? kGroup : "";
    step.manual_acks = !acks;
    Add(step);
    Add(scenario::Receive{step.name});
    return step.name;
  }

  void ResumeAll() {
    for (const std::string& durable : std::set(durables_))
      Add(scenario::CloseSubscription{Subscribe(durable, /*acks=*/true)});
  }

  const std::string channel_;
  const scenario::Subscribe settings_;
  std::string text_;
  uint64_t published_ = 0;
  uint64_t subscriptions_ = 0;
  std::set<std::string> durables_;
  std::string listener_;
  Actions actions_;
};

struct ChannelStep {
  const char* name;
  StepRole role;
  StepEffect effect;
  ChannelScript::Move move;
  const char* need = nullptr;
  Restart restart = Restart::kNone;
};
constexpr ChannelStep kChannelSteps[] = {
    {"one", StepRole::kWrites, StepEffect::kStores, &ChannelScript::One},
    {"many", StepRole::kWrites, StepEffect::kStores, &ChannelScript::Many},
    {"large", StepRole::kWrites, StepEffect::kStores, &ChannelScript::Large},
    {"empty", StepRole::kWrites, StepEffect::kStores, &ChannelScript::Empty},
    {"read", StepRole::kAny, StepEffect::kIsAccepted, &ChannelScript::ReadAll},
    {"acked", StepRole::kAny, StepEffect::kAcknowledges, &ChannelScript::Acknowledge, "client"},
    {"unacked", StepRole::kNeeds, StepEffect::kDelivers, &ChannelScript::Withhold, "client"},
    {"queue", StepRole::kAny, StepEffect::kDelivers, &ChannelScript::JoinGroup, "client"},
    {"listen", StepRole::kAny, StepEffect::kDelivers, &ChannelScript::Listen, "client"},
    {"unsubscribe", StepRole::kAny, StepEffect::kIsAccepted, &ChannelScript::Unsubscribe, "client"},
    {"restart", StepRole::kAny, StepEffect::kRestarts, nullptr, nullptr, Restart::kPlain},
    {"limit", StepRole::kNeeds, StepEffect::kEvicts, nullptr, nullptr, Restart::kWithLimit},
    {"expire", StepRole::kNeeds, StepEffect::kEvicts, nullptr, nullptr, Restart::kWithExpiry},
    {"fill", StepRole::kPrepares, StepEffect::kStores, &ChannelScript::Fill}};

HistoryScript::Actions ChannelScript::Take(size_t step) { return After(kChannelSteps[step].move); }

struct SubscriptionValue {
  const char* name;
  void (*set)(scenario::Subscribe&);
};
constexpr SubscriptionValue kSubscriptionValues[] = {
    {"from=new", [](scenario::Subscribe& it) { it.from = scenario::From::kNew; }},
    {"from=last", [](scenario::Subscribe& it) { it.from = scenario::From::kLast; }},
    {"from=sequence",
     [](scenario::Subscribe& it) {
       it.from = scenario::From::kSequence;
       it.sequence = 3;
     }},
    {"from=time_delta",
     [](scenario::Subscribe& it) {
       it.from = scenario::From::kTimeDelta;
       it.time_delta_ms = kHourInSeconds * 1000;
     }},
    {"max_in_flight", [](scenario::Subscribe& it) { it.max_in_flight = 2; }}};

std::unique_ptr<HistoryScript> ScriptOfChannel(const ShortHistory& history,
                                               const Vocabulary& words) {
  scenario::Subscribe settings;
  settings.from = scenario::From::kFirst;
  settings.ack_wait_s = kHourInSeconds;
  if (const FactorValue* value = words.ValueIn(history, Factor::kConsumer))
    kSubscriptionValues[value->index].set(settings);
  return std::make_unique<ChannelScript>(history.name, settings);
}

void AddValuesOfChannel(const driver::TargetInfo& target, bool is_cluster, Vocabulary& words) {
  words.filling = words.StepsNamed({"many"});
  words.refilling = words.StepsNamed({"one"});
  const bool has_clients = std::ranges::contains(target.capabilities, "client");
  for (size_t index = 0; index < std::size(kSubscriptionValues); ++index) {
    words.values.push_back({.factor = Factor::kConsumer,
                            .name = std::string("subscription.") + kSubscriptionValues[index].name,
                            .index = index,
                            .why_lacking = has_clients ? "" : WhyLacking("client"),
                            .closing = words.StepsNamed({"acked", "one", "unacked"})});
  }
  words.values.push_back({Factor::kSize, "no message", 0, 0, kNeedsOldMessages});
  words.values.push_back({Factor::kSize, "a few messages", 0, 0, 0, "", words.filling});
  words.values.push_back({Factor::kSize, "full buffers", 0, 0, 0, "", words.StepsNamed({"fill"})});
  AddServerWays(target, is_cluster, words);
  AddValuesOfSteps(words);
  words.unpaired = {
      {"ack", "a subscription that acknowledges by itself sends the same"},
      {"overlap", "its order is chance, so no control can be compared with it"},
      {"raw", "it sends what no client library sends"},
      {"request", "it sends what no client library sends"},
      {"vanish", "the server notices it only after its heartbeats, so written scenarios have it"}};
}

}  // namespace

Vocabulary ChannelVocabulary(const driver::TargetInfo& target, bool is_cluster) {
  const auto can = [&](const char* need) {
    return need == nullptr || std::ranges::contains(target.capabilities, need);
  };
  Vocabulary words;
  words.histories_per_store = 90;  // NATS Streaming allows 100 channels by default.
  words.kinds = {{"plain"}, {"limited"}};
  words.kinds.back().settings.max_messages = 4;
  if (can(scenario::kNeedsStanFiles)) words.kinds.back().settings.slice_max_messages = 2;
  for (const ChannelStep& step : kChannelSteps) {
    // The server cannot tell a wrong key, so it accepts whatever a client does.
    Traits uses = step.move == &ChannelScript::ReadAll ? Traits{0} : kLeavesStateUnderKey;
    if (step.effect == StepEffect::kEvicts) uses |= kChangesLimits;
    words.steps.push_back({step.name, step.role, step.effect, step.restart, /*is_timed=*/false,
                           /*is_enumerated=*/true, uses, 0,
                           can(step.need) ? "" : WhyLacking(step.need)});
  }
  const std::vector<size_t> prelude = words.StepsNamed({"many", "acked", "one", "unacked"});
  words.kinds.push_back({"used", {}, prelude, is_cluster ? 0 : SIZE_MAX});
  words.kinds.push_back({"unread", {}, prelude, /*steps_max=*/0, /*is_unread=*/true});
  if (can("client")) words.after_start = {scenario::ClientStep(scenario::Connect{kHistoryClient})};
  // A restarted cluster may refuse the id of a client that has not said goodbye.
  if (can("client") && is_cluster)
    words.before_end = {scenario::ClientStep(scenario::Disconnect{kHistoryClient})};
  words.script_of = ScriptOfChannel;
  AddValuesOfChannel(target, is_cluster, words);
  return words;
}

}  // namespace atrest::enumeration
