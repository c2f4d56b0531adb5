// The rarer options and steps of a dense history. A feature that would rule out the other steps has
// a side stream, which belongs to the same history (HistoryOfStream in round.h).
#include <algorithm>
#include <utility>

#include "harness/conformance/cases/rounds/stream_script.h"
#include "harness/scenario/jetstream/buckets.h"
#include "harness/scenario/jetstream/neutral_options.h"
#include "harness/scenario/jetstream/old_stores.h"

namespace atrest::compare {
namespace {

constexpr char kOverdue[] = "@at 2020-01-01T00:00:00Z";
constexpr char kDistant[] = "@at 2200-01-01T00:00:00Z";
constexpr char kTimedConsumer[] = "timed";
constexpr uint64_t kSidePayload = 60;

scenario::MakeStream SideStream(const std::string& name) { return {name, {name + ".>"}}; }

template <typename Step>
void DrawNeutralOptions(Step& step, int minor, Random& random) {
  const auto all = scenario::NeutralOptionsFor(step);
  const scenario::NeutralOptions& drawn = all[random.Below(all.size())];
  if (drawn.since <= minor) step.options = drawn.options;
}

}  // namespace

void StreamScript::DrawRareOptions() {
  const std::string& name = config_.stream;
  // A start of 2.12 loads all blocks within the duplicate window.
  if (OneIn(3)) config_.duplicate_window_ms = scenario::kShortestWindowMs;
  if (OneIn(10)) config_.max_message_size = Between(1'000, 20'000);
  if (OneIn(20)) config_.deny_delete = true;
  if (OneIn(20)) config_.deny_purge = std::exchange(config_.allow_rollup, false);
  if (OneIn(8)) config_.description = "the history " + name;
  if (OneIn(10)) config_.republish = {name + ".>", name + "_OUT.>"};
  if (OneIn(8)) DrawNeutralOptions(config_, minor_, random_);
  if (minor_ >= 10 && OneIn(8)) config_.metadata["owner"] = name;
  if (minor_ >= 10 && OneIn(10)) config_.transform = {name + ".b.>", name + ".a.>"};
  if (minor_ >= 12 && !config_.memory && OneIn(12))
    config_.async_persist = std::exchange(config_.allow_atomic, false);
  config_.allow_fast_batches = minor_ >= 14 && !config_.async_persist;
}

void StreamScript::DrawRareOptions(scenario::MakeConsumer& consumer) {
  if (config_.retention == scenario::MakeStream::Retention::kLimits && OneIn(8))
    consumer.ack_policy = scenario::MakeConsumer::AckPolicy::kNone;
  if (consumer.ack_policy != scenario::MakeConsumer::AckPolicy::kNone && OneIn(8))
    consumer.max_ack_pending = Between(1, 8);
  if (OneIn(8)) consumer.description = "a reader of " + config_.stream;
  if (minor_ >= 10 && OneIn(8)) consumer.metadata["owner"] = config_.stream;
  consumer.memory = OneIn(12);
  consumer.ephemeral = OneIn(12);
  if (OneIn(8)) DrawNeutralOptions(consumer, minor_, random_);
}

void StreamScript::PublishWithExpectation() {
  scenario::Publish publish = Messages(1, sizes_.front());
  auto& headers = publish.headers;
  if (OneIn(3)) {
    headers["Nats-Expected-Stream"] = OneIn(2) ? config_.stream : "OTHER";
  } else if (OneIn(2)) {
    headers["Nats-Expected-Last-Sequence"] = std::to_string(published_ - 1);
  } else if (minor_ >= 11 && OneIn(2)) {
    headers["Nats-Expected-Last-Subject-Sequence"] = "0";
    headers["Nats-Expected-Last-Subject-Sequence-Subject"] = Filter();
  } else {
    headers["Nats-Expected-Last-Msg-Id"] = "never sent";
  }
  Add(std::move(publish));
}

void StreamScript::PublishOtherBatch() {
  const bool is_fast = config_.allow_fast_batches && !OneIn(3);
  if (!is_fast && !config_.allow_atomic) return;
  scenario::Publish publish = Messages(Between(2, 5), sizes_.back());
  publish.batch = is_fast ? scenario::Publish::Batch::kFast : scenario::Publish::Batch::kOpen;
  Add(std::move(publish));
}

void StreamScript::SteerConsumer() {
  if (consumers_.empty() || minor_ < 11) return;
  const std::string& name = consumers_[random_.Below(consumers_.size())];
  if (minor_ >= 14 && OneIn(2))
    return Add(scenario::ResetConsumer{config_.stream, name, Position()});
  Add(scenario::PauseConsumer{config_.stream, name, /*resume=*/!OneIn(3)});
}

// Returns whether the stream is new.
bool StreamScript::MakeSideStream(scenario::MakeStream config) {
  if (!side_streams_.insert(config.stream).second) return false;
  Add(std::move(config));
  return true;
}

scenario::Publish StreamScript::MessagesTo(const std::string& subject, uint64_t count) {
  scenario::Publish publish = Messages(count, OneIn(4) ? sizes_.front() : kSidePayload);
  publish.channel = subject;
  return publish;
}

scenario::Publish StreamScript::ScheduleIn(const std::string& stream, const char* subject,
                                           const char* when) {
  scenario::Publish publish = MessagesTo(stream + subject, 1);
  publish.headers = {{"Nats-Schedule", when}, {"Nats-Schedule-Target", stream + ".target"}};
  return publish;
}

void StreamScript::UseFeature(const std::string& stream, generate::Feature feature) {
  const generate::Release release{2, minor_, 0};
  if (release < generate::IntroducedIn(feature)) return;
  generate::FeatureStream& drawn =
      drawn_streams_.try_emplace(stream, stream, feature, random_.Next(), release).first->second;
  side_streams_.insert(stream);
  for (scenario::Action& action : drawn.Continue(Between(2, 8), text_)) Add(std::move(action));
}

void StreamScript::Schedule() {
  UseFeature(config_.stream + kScheduleSuffix, generate::Feature::kSchedules);
}

void StreamScript::Count() {
  UseFeature(config_.stream + kCounterSuffix, generate::Feature::kCounters);
}

void StreamScript::UseBucket() {
  UseFeature(scenario::kBucketPrefix + config_.stream, generate::Feature::kBuckets);
}

// A schedule that is due must fire although others keep arriving. One that an ordinary message has
// followed on its subject must not. Both need the timers of the round to show.
void StreamScript::KeepScheduling() {
  if (!has_busy_schedules_) return;
  scenario::MakeStream config = SideStream(config_.stream + kUnnumberedSuffix);
  config.allow_schedules = true;
  const bool is_new = MakeSideStream(config);
  Add(ScheduleIn(config.stream, is_new ? ".due" : ".distant", is_new ? kOverdue : kDistant));
  if (!is_new || minor_ < 14) return;
  Add(ScheduleIn(config.stream, ".cancelled", "@every 1s"));
  Add(MessagesTo(config.stream + ".cancelled", 1));
}

void StreamScript::AwaitRedelivery() {
  if (!has_redeliveries_) return;
  Add(scenario::MakeConsumer{config_.stream, kTimedConsumer, /*ack_wait_s=*/1});
  Add(scenario::Fetch{config_.stream, kTimedConsumer, Between(1, 4)});
}

void StreamScript::EndSideTimers() {
  if (has_redeliveries_) {
    Add(scenario::Fetch{config_.stream, kTimedConsumer, 6});
    Add(scenario::RemoveConsumer{config_.stream, kTimedConsumer});
  }
  const std::string busy = config_.stream + kUnnumberedSuffix;
  if (side_streams_.erase(busy) == 0) return;
  Add(scenario::Read{busy});
  Add(scenario::RemoveStream{busy});
}

// The messages of an object store have random names and times, so only objects are read.
void StreamScript::UseObjects() {
  scenario::MakeStream config{"OBJ_" + config_.stream};
  config.object_store = true;
  const std::string name = OneIn(2) ? "report" : "image";
  if (!MakeSideStream(config)) Add(scenario::GetObject{config.stream, name});
  if (OneIn(4)) return Add(scenario::RemoveObject{config.stream, name});
  const std::string data = Messages(1, sizes_.front()).payloads.front();
  Add(scenario::PutObject{config.stream, name, data, Between(1'000, 8'000),
                          OneIn(2) ? "" : "an object"});
}

void StreamScript::Seal() {
  scenario::MakeStream config = SideStream(config_.stream + "_SEAL");
  const bool is_new = MakeSideStream(config);
  Add(MessagesTo(config.stream + ".a", 2));
  config.sealed = true;
  if (is_new) Add(scenario::UpdateStream{config});
  Add(scenario::Read{config.stream});
}

// With one publisher, and a remover that follows it, the stream ends in the same state every time.
void StreamScript::Overlap() {
  if (!server_.can_overlap || !OneIn(3)) return;
  const scenario::MakeStream config = SideStream(config_.stream + "_FLOW");
  MakeSideStream(config);
  scenario::Overlap overlap{{MessagesTo(config.stream + ".a", Between(5, 20))}};
  overlap.window = Between(1, 16);
  const bool has_reader = OneIn(2);
  if (has_reader) {
    overlap.readers = {{config.stream, "reader"}};
    Add(scenario::MakeConsumer{config.stream, "reader", kHourInSeconds});
  } else {
    overlap.removers = {{config.stream, Between(2, 4), OneIn(3)}};
  }
  Add(std::move(overlap));
  if (has_reader) Add(scenario::RemoveConsumer{config.stream, "reader"});
  Add(scenario::Read{config.stream});
}

// A session collects what the next such step receives, often after a restart.
void StreamScript::UseMqtt() {
  if (!server_.has_mqtt) return;
  const std::string session = config_.stream + "_MQTT";
  const bool is_new = !std::exchange(has_mqtt_session_, true);
  const uint64_t qos = minor_ >= 10 ? 1 + subjects_ % 2 : 1;
  Add(scenario::MqttReceive{session, is_new ? session + "/#" : "", qos,
                            std::exchange(mqtt_pending_, 0)});
  scenario::MqttPublish publish{session + "/a", Messages(Between(1, 3), kSidePayload).payloads, qos,
                                OneIn(4)};
  publish.release = qos != 2 || publish.retain || !OneIn(3);
  if (publish.release) mqtt_pending_ += publish.payloads.size();
  Add(std::move(publish));
}

void StreamScript::ReadSideStreams() {
  // Only a timer would repeat what is not acknowledged, so that is the session's last step.
  if (std::exchange(has_mqtt_session_, false))
    Add(scenario::MqttReceive{config_.stream + "_MQTT", "", 1, mqtt_pending_, /*ack=*/false});
  for (const std::string& stream : side_streams_) {
    if (stream.starts_with("OBJ_")) {
      Add(scenario::GetObject{stream, "report"});
    } else {
      Add(scenario::Read{stream});
    }
  }
}

}  // namespace atrest::compare
