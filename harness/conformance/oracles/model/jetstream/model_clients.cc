// Passes the steps of clients to the streams that they concern, and judges errors.
#include <algorithm>
#include <type_traits>

#include "harness/conformance/oracles/model/jetstream/model.h"
#include "harness/conformance/oracles/model/jetstream/subjects.h"

namespace atrest::oracle {
namespace {

// Streams may copy from each other in a cycle.
constexpr size_t kOriginDepthMax = 4;

template <typename Step, typename... Kinds>
constexpr bool kIsOneOf = (std::is_same_v<Step, Kinds> || ...);

// The subject on which a server also publishes an MQTT message; ">" for an unusual topic.
std::string SubjectOfTopic(std::string topic) {
  const bool is_plain = topic.find_first_of(". ") == topic.npos && !topic.starts_with('/') &&
                        !topic.ends_with('/') && topic.find("//") == topic.npos;
  std::ranges::replace(topic, '/', '.');
  return is_plain ? topic : ">";
}

}  // namespace

void JetstreamModel::FollowClient(const scenario::Action& action, const verdict::Outcome& outcome) {
  const auto follow = [&](const auto& step) {
    using Step = std::decay_t<decltype(step)>;
    if constexpr (kIsOneOf<Step, scenario::Read, scenario::Fetch, scenario::GetObject,
                           scenario::MqttReceive, scenario::LookUp, scenario::ListStream>) {
      error_ = std::get<verdict::Read>(outcome).error;
      effect_of_error_ = verdict::EffectOfError(error_);
      Follow(step, std::get<verdict::Read>(outcome));
    } else if constexpr (kIsOneOf<Step, scenario::Publish, scenario::MqttPublish>) {
      error_ = std::get<verdict::Published>(outcome).error;
      Follow(step, std::get<verdict::Published>(outcome));
    } else if constexpr (!kIsOneOf<Step, scenario::UseAccount, scenario::CheckState>) {
      error_ = std::get<verdict::Answered>(outcome).error;
      effect_of_error_ = verdict::EffectOfError(error_);
      Follow(step, std::get<verdict::Answered>(outcome).error);
    }
  };
  if (const auto* publish = std::get_if<scenario::Publish>(&action)) follow(*publish);
  if (const auto* read = std::get_if<scenario::Read>(&action)) follow(*read);
  if (const auto* step = std::get_if<scenario::JetstreamStep>(&action)) std::visit(follow, *step);
}

// Finding streams

JetstreamModel::Held* JetstreamModel::Find(const StreamKey& key) {
  Held* found = nullptr;
  const auto [begin, end] = contents_.streams.equal_range(key);
  for (auto entry = begin; entry != end; ++entry) {
    Held& held = entry->second;
    if (held.access == Access::kReadable) found = &held;
    if (held.access == Access::kMaybe && found == nullptr) found = &held;
  }
  return found;
}

JetstreamModel::Held* JetstreamModel::Prepare(const std::string& name) {
  Held* held = Find({account_, name});
  if (held == nullptr || held->access != Access::kReadable) return nullptr;
  CatchUp(account_, held->stream);
  held->stream.MakeRoomForArrivals();
  return held;
}

void JetstreamModel::CatchUp(const std::string& account, JetstreamStream& stream, size_t depth) {
  stream.Advance(now_, IsEncrypting());
  const std::vector<std::string> origins = stream.Origins();
  for (size_t link = 0; link < origins.size(); ++link) {
    const auto origin = contents_.streams.find({account, origins[link]});
    const bool is_known =
        contents_.streams.count({account, origins[link]}) == 1 && depth < kOriginDepthMax;
    if (is_known) CatchUp(account, origin->second.stream, depth + 1);
    stream.Pull(link, is_known ? &origin->second.stream : nullptr);
  }
  // What other streams republish of their own arrivals is not followed one by one.
  for (const auto& [key, other] : contents_.streams) {
    const auto& republish = other.stream.config().republish;
    if (key.first != account || !republish || !other.stream.HasArrivals()) continue;
    const auto captures = [&](const std::string& own) { return MayOverlap(own, republish->to); };
    if (std::ranges::any_of(stream.config().subjects, captures)) stream.AllowMore();
  }
}

std::vector<JetstreamModel::Held*> JetstreamModel::Capturing(const std::string& pattern) {
  std::vector<Held*> streams;
  for (auto& [key, held] : contents_.streams) {
    const auto captures = [&](const std::string& own) { return MayOverlap(own, pattern); };
    if (key.first == account_ && std::ranges::any_of(held.stream.config().subjects, captures) &&
        Find(key) == &held)
      streams.push_back(&held);
  }
  return streams;
}

// Whether another stream, or what is left of one, is a reason to refuse CONFIG.
bool JetstreamModel::IsInTheWay(const scenario::MakeStream& config) const {
  const std::vector<std::string> subjects = EffectiveConfig(config).subjects;
  const bool has_forgotten = std::ranges::any_of(contents_.former, [&](const auto& entry) {
    return entry.first.first == account_ && !entry.second;
  });
  return has_forgotten || std::ranges::any_of(contents_.streams, [&](const auto& entry) {
           const auto& [key, held] = entry;
           if (key.first != account_) return false;
           const auto overlaps = [&](const std::string& own) {
             return std::ranges::any_of(subjects,
                                        [&](const auto& it) { return MayOverlap(own, it); });
           };
           const scenario::MakeStream& other = held.stream.config();
           const bool copies_too = !config.sources.empty() || config.mirror;
           const std::vector<std::string> origins = held.stream.Origins();
           return held.access != Access::kReadable ||
                  (key.second != config.stream && std::ranges::any_of(other.subjects, overlaps)) ||
                  (copies_too && std::ranges::find(origins, config.stream) != origins.end());
         });
}

std::string JetstreamModel::NameOf(const std::string& stream) const {
  return account_ == scenario::kGlobalAccount ? stream : account_ + "/" + stream;
}

void JetstreamModel::Add(JetstreamStream stream) {
  const StreamKey key{account_, stream.config().stream};
  stream.set_server(server_);
  if (contents_.damaged.contains(key)) {
    contents_.former[key] = false;
    is_silent_ = is_silent_ || stream.config().republish;
    return NoteCopier(stream);
  }
  const auto former = contents_.former.find(key);
  if (former != contents_.former.end() && !former->second) stream.AllowMore();
  contents_.former.erase(key);
  NoteCopier(stream);
  contents_.streams.emplace(key, Held{NewProtection(), std::move(stream)});
}

void JetstreamModel::NoteCopier(const JetstreamStream& stream) {
  std::vector<scenario::StreamSource> origins = stream.config().sources;
  if (stream.config().mirror) origins.push_back(*stream.config().mirror);
  for (const scenario::StreamSource& origin : origins) {
    if (Held* held = Find({account_, origin.name})) held->stream.NoteCopier(origin.filter);
  }
}

void JetstreamModel::Forget(const Held& held) {
  const auto found = std::ranges::find_if(
      contents_.streams, [&](const auto& entry) { return &entry.second == &held; });
  contents_.former[found->first] = false;
  contents_.streams.erase(found);
}

// A cluster that cannot read a stream need not serve one that a client has created in its place.
void JetstreamModel::Judge(Held& held, const std::string& error, const Objection& objection) {
  const scenario::MakeStream& config = held.stream.config();
  const bool is_replacement =
      nodes_.size() > 1 && contents_.streams.count({account_, config.stream}) > 1;
  if (error.empty() || (IsServed(config.replicas) && !is_replacement))
    Report(held, held.change, objection);
}

// Messages

void JetstreamModel::Follow(const scenario::Publish& publish, const verdict::Published& seen) {
  const std::vector<Held*> streams = Capturing(publish.channel);
  const auto taker = std::ranges::find_if(
      streams, [&](const Held* held) { return held->stream.Takes(publish.channel); });
  if (taker == streams.end()) return;
  Held* held = Prepare((*taker)->stream.config().stream);
  if (held == nullptr) {
    if (seen.acked > 0) (*taker)->stream.AllowMore();
    return;
  }
  std::vector<StreamMessage> republished;
  Judge(*held, seen.error, held->stream.Publish(publish, seen, republished));
  for (StreamMessage& message : republished) {
    const bool is_known = !message.subject.empty();
    for (Held* other :
         Capturing(is_known ? message.subject : held->stream.config().republish->to)) {
      other->stream.Advance(now_, IsEncrypting());
      is_known ? other->stream.ReceiveRepublished(message, held->stream.name())
               : other->stream.AllowMore();
    }
  }
}

void JetstreamModel::Follow(const scenario::Read& read, const verdict::Read& seen) {
  const StreamKey key{account_, read.channel};
  const std::string name = NameOf(read.channel);
  Held* held = Prepare(read.channel);
  if (held == nullptr) {
    if (!seen.error.empty() || contents_.streams.contains(key)) return;
    const auto former = contents_.former.find(key);
    const bool is_of_others = std::ranges::any_of(
        contents_.streams, [&](const auto& entry) { return entry.first.second == read.channel; });
    if (former != contents_.former.end() && std::exchange(former->second, false))
      Report(Change::kNone, AboutStream(name, "was deleted and is back"), name);
    if (former == contents_.former.end() && is_of_others)
      Report(Change::kNone, AboutStream(name, "can be read", ", but only another account has it"));
    return;
  }
  if (!seen.error.empty()) {
    if (!IsServed(held->stream.config().replicas)) return;
    const std::string count = std::to_string(held->stream.log().at_least().count);
    Objection loss = AboutStream(name, "is lost", " (messages: " + count + "): " + seen.error,
                                 verdict::Check::kStreams);
    loss.impacts = {{verdict::Effect::kStreamUnavailable}};  // Unless the error says more.
    Report(*held, held->change, loss);
    return Forget(*held);
  }
  Report(*held, held->change, held->stream.JudgeRead(read, seen));
  Report(*held, held->change, held->stream.TakeLateObjection());
  const bool is_whole = read.from == scenario::From::kFirst && seen.deliveries.size() < read.max;
  if (is_whole) held->change = Change::kNone;
}

bool JetstreamModel::MayBeMirrored(const std::string& stream) const {
  const auto is_forgotten = [](const auto& entry) { return !entry.second; };
  return std::ranges::any_of(contents_.former, is_forgotten) ||
         std::ranges::any_of(contents_.streams, [&](const auto& entry) {
           const auto& mirror = entry.second.stream.config().mirror;
           return entry.first.first == account_ && mirror && mirror->name == stream;
         });
}

// A mirror or a replica that is behind may answer a direct lookup.
void JetstreamModel::Follow(const scenario::LookUp& step, const verdict::Read& seen) {
  Held* held = Prepare(step.stream);
  if (held == nullptr) return;
  if (step.direct &&
      (!held->stream.config().allow_direct || nodes_.size() > 1 || MayBeMirrored(step.stream)))
    return;
  if (!seen.error.empty()) return Follow(scenario::Read{step.stream}, seen);
  const std::vector<Objection> numbers = held->stream.JudgeNumbers(step, seen);
  Report(*held, held->change, held->stream.JudgeLookUp(step, seen));
  ReportState(held->stream.name(), numbers);
}

void JetstreamModel::Follow(const scenario::ListStream& step, const verdict::Read& seen) {
  if (!seen.error.empty()) return Follow(scenario::Read{step.stream}, seen);
  if (Held* held = Prepare(step.stream))
    Report(*held, held->change, held->stream.JudgeListing(step, seen));
}

void JetstreamModel::Follow(const scenario::RemoveMessages& step, const std::string& error) {
  if (Held* held = Prepare(step.stream))
    return Judge(*held, error, held->stream.Remove(step, error));
  if (Held* held = Find({account_, step.stream})) held->stream.Remove(step, "it may be unreadable");
}

void JetstreamModel::Follow(const scenario::Purge& step, const std::string& error) {
  if (Held* held = Prepare(step.stream))
    return Judge(*held, error, held->stream.Purge(step, error));
  if (Held* held = Find({account_, step.stream})) held->stream.DoubtAll();
}

void JetstreamModel::Follow(const scenario::AwaitStream& step, const std::string& error) {
  Held* held = Find({account_, step.stream});
  if (held == nullptr || held->access != Access::kReadable) return;
  CatchUp(account_, held->stream);
  std::optional<Objection> objection = held->stream.Await(step, error);
  if (!error.empty() && has_missed_origin_ && !held->stream.Origins().empty()) objection.reset();
  // An origin may have a single replica.
  if (objection && (error.empty() || IsServed(1))) Report(*held, held->change, *objection);
  if (!objection) {
    findings_.push_back(Unchecked(
        "An await_stream step did not reach its condition, and the model cannot tell whether it "
        "had to."));
  }
}

// Streams

void JetstreamModel::Follow(const scenario::MakeStream& step, const std::string& error) {
  const bool must_succeed = IsServed(1) && IsValidConfig(step, nodes_.size()) && !step.sealed;
  if (Held* held = Find({account_, step.stream})) {
    // A start clears the duplicate window of a mirror.
    const bool is_same = held->stream.config() == EffectiveConfig(step) &&
                         !(step.mirror && step.duplicate_window_ms != 0);
    if (!error.empty() && must_succeed && is_same && held->access == Access::kReadable) {
      Objection refusal = AboutStream(NameOf(step.stream), "cannot be made as before", ": " + error,
                                      verdict::Check::kStreams);
      Report(*held, held->change, refusal);
    }
  } else if (error.empty()) {
    if (IsForbiddenConfig(step, server_)) {
      const std::string name = NameOf(step.stream);
      Report(Change::kNone,
             AboutStream(name, "is made", " although its options contradict each other",
                         verdict::Check::kExactRules),
             name);
    }
    Add(JetstreamStream(step, NameOf(step.stream), now_));
  } else if (must_succeed && !IsInTheWay(step)) {
    Report(
        Change::kNone,
        AboutStream(NameOf(step.stream), "cannot be made", ": " + error, verdict::Check::kStreams),
        NameOf(step.stream));
  } else if (NodesDown() > 0) {
    contents_.former[{account_, step.stream}] = false;  // The cluster may yet create it.
  }
}

void JetstreamModel::Follow(const scenario::UpdateStream& step, const std::string& error) {
  Held* held = Prepare(step.stream);
  if (held == nullptr) {
    held = Find({account_, step.stream});
    if (held != nullptr && error.empty()) Forget(*held);
    if (contents_.damaged.contains({account_, step.stream}))
      Add(JetstreamStream(step, NameOf(step.stream), now_));
  } else if (error.empty()) {
    const std::string reason = WhyUpdateIsForbidden(held->stream.config(), step, server_);
    if (!reason.empty()) {
      const bool is_exact = WhyUpdateIsForbidden(held->stream.config(), step, {}).empty();
      Report(
          *held, held->change,
          AboutStream(held->stream.name(), "is updated", " although " + reason,
                      is_exact ? verdict::Check::kExactRules : verdict::Check::kForbiddenUpdate));
    }
    held->stream.Update(step);
    NoteCopier(held->stream);
  } else if (!IsServed(1)) {
    Forget(*held);  // The cluster may yet apply it.
  } else if (IsValidConfig(step, nodes_.size()) && !IsInTheWay(step) &&
             IsValidUpdate(held->stream.config(), EffectiveConfig(step), server_)) {
    Objection refusal{"the stream " + held->stream.name() + " cannot be updated: " + error};
    if (!IsValidUpdate(held->stream.config(), EffectiveConfig(step), {}))
      refusal.check = verdict::Check::kExactRules;
    Judge(*held, error, refusal);
  }
}

void JetstreamModel::Follow(const scenario::RemoveStream& step, const std::string& error) {
  const StreamKey key{account_, step.stream};
  if (error.empty()) {
    // The files of a stream that could not be read may have stayed.
    const bool was_readable = contents_.streams.count(key) == 1 && Prepare(step.stream) != nullptr;
    contents_.streams.erase(key);
    contents_.former[key] = was_readable;
  } else if (Held* held = Prepare(step.stream)) {
    if (IsServed(1))
      Judge(*held, error, {"the stream " + held->stream.name() + " cannot be deleted: " + error});
    Forget(*held);
  }
}

void JetstreamModel::Follow(const scenario::BackUpStream& step, const std::string& error) {
  if (error.empty()) backups_.erase(step.copy);
  Held* held = Prepare(step.stream);
  if (held == nullptr) return;
  if (error.empty()) {
    backups_.emplace(step.copy, held->stream).first->second.BackUp(step.consumers);
  } else if (!held->stream.config().memory) {
    Judge(*held, error, {"the stream " + held->stream.name() + " cannot be backed up: " + error});
  }
}

void JetstreamModel::Follow(const scenario::RestoreStream& step, const std::string& error) {
  const StreamKey key{account_, step.stream};
  const auto backup = backups_.find(step.copy);
  const bool is_known = backup != backups_.end() && backup->second.config().stream == step.stream;
  if (error.empty()) {
    contents_.streams.erase(key);
    contents_.former.erase(key);
    if (!is_known) return void(contents_.former[key] = false);
    JetstreamStream stream = backup->second;
    stream.Restore(NameOf(step.stream), now_, IsEncrypting());
    Add(std::move(stream));
  } else if (is_known && IsServed(1) && !contents_.streams.contains(key) &&
             !IsInTheWay(backup->second.config())) {
    Report(Change::kNone,
           AboutStream(NameOf(step.stream), "cannot be restored", " from its backup: " + error),
           NameOf(step.stream));
  }
}

void JetstreamModel::Follow(const scenario::StepDown& /*step*/, const std::string& /*error*/) {
  HandOver(RunEnd::kHandover);
}

// The replica is not copied first, so only what has a majority without it is safe. A cluster that
// has no node to put in its place answers with an error, but still removes it.
void JetstreamModel::Follow(const scenario::RemovePeer& step, const std::string& error) {
  uint64_t others_down = NodesDown();
  for (const Node* node : NodesOf(step.peer, step.peer)) others_down -= node->runs ? 0 : 1;
  const auto survives = [&](uint64_t replicas) { return 2 * (others_down + 1) < replicas; };
  for (auto next = contents_.streams.begin(); next != contents_.streams.end();) {
    auto& [key, held] = *next++;
    if (!step.stream.empty() && key != StreamKey{account_, step.stream}) continue;
    const StoredStream stored = held.stream.StoredIn(key.first);
    for (const auto& [name, acknowledged] : stored.consumers) {
      if (!survives(held.stream.ReplicasOf(name))) held.stream.ForgetConsumer(name);
    }
    if (!survives(held.stream.config().replicas)) Forget(held);
  }
  Follow(scenario::MoveStream{}, error);
}

void JetstreamModel::Follow(const scenario::MoveStream& /*step*/, const std::string& error) {
  HandOver(RunEnd::kHandover);
  if (!error.empty())
    findings_.push_back(Unchecked("The cluster refused to move or to replace a replica."));
}

void JetstreamModel::Follow(const scenario::Monitor& /*step*/, const std::string& error) {
  if (!error.empty() && NodesDown() == 0)
    Report(Change::kNone, {"the server's monitoring does not answer: " + error});
}

// Consumers

void JetstreamModel::Follow(const scenario::MakeConsumer& step, const std::string& error) {
  Held* held = Prepare(step.stream);
  if (held == nullptr) {
    held = Find({account_, step.stream});
    if (held != nullptr && error.empty()) held->stream.ForgetConsumer(step.consumer);
  } else if (!error.empty() && !IsServed(1)) {
    held->stream.ForgetConsumer(step.consumer);
  } else {
    Judge(*held, error, held->stream.MakeConsumer(step, error));
  }
}

void JetstreamModel::Follow(const scenario::RemoveConsumer& step, const std::string& error) {
  Held* held = Prepare(step.stream);
  if (held == nullptr) return;
  const Objection objection = held->stream.RemoveConsumer(step.consumer, error);
  if (IsServed(1)) Report(*held, held->consumer_change, objection, step.consumer);
}

void JetstreamModel::Follow(const scenario::PauseConsumer& step, const std::string& error) {
  Held* held = Prepare(step.stream);
  if (held == nullptr) return;
  const Objection objection = held->stream.PauseConsumer(step, error);
  if (IsServed(1)) Report(*held, held->consumer_change, objection, step.consumer);
}

void JetstreamModel::Follow(const scenario::ResetConsumer& step, const std::string& error) {
  Held* held = Prepare(step.stream);
  if (held == nullptr) return;
  const Objection objection = held->stream.ResetConsumer(step, error);
  if (IsServed(1)) Report(*held, held->consumer_change, objection, step.consumer);
}

void JetstreamModel::Follow(const scenario::AckFetched& step, const std::string& error) {
  if (Held* held = Prepare(step.stream)) held->stream.Reply(step, error);
}

void JetstreamModel::Follow(const scenario::Fetch& step, const verdict::Read& seen) {
  Held* held = Prepare(step.stream);
  if (held == nullptr) return;
  JetstreamStream& stream = held->stream;
  if (seen.error.empty()) {
    const std::vector<Objection> numbers = stream.JudgeNumbers(step, seen);
    Report(*held, held->consumer_change, stream.JudgeFetch(step, seen), step.consumer);
    ReportState(stream.name(), numbers);
    Report(*held, held->change, stream.TakeLateObjection());
    held->consumer_change = Change::kNone;
  } else if (stream.HasConsumer(step.consumer)) {
    if (IsServed(stream.ReplicasOf(step.consumer))) {
      Objection loss = AboutConsumer(step.consumer, stream.name(), "is lost", ": " + seen.error,
                                     verdict::Check::kStreams);
      loss.impacts = {{verdict::Effect::kConsumerLost}};
      Report(*held, held->consumer_change, loss, step.consumer);
    }
    stream.ForgetConsumer(step.consumer);
  }
}

// Objects

void JetstreamModel::WriteObject(const scenario::ObjectWrites& writes, const std::string& error) {
  if (error.empty()) {
    Follow(writes.purge, "");
    for (const scenario::Publish& publish : writes.publishes)
      Follow(publish, verdict::Published{publish.payloads.size(), ""});
    return;
  }
  Held* held = Prepare(writes.purge.stream);
  if (held == nullptr) return;
  const scenario::MakeStream& config = held->stream.config();
  const bool may_refuse = !config.object_store || config.deny_purge ||
                          config.max_bytes + config.max_messages + config.max_message_size != 0;
  if (!may_refuse)
    Judge(*held, error, {"an object of " + held->stream.name() + " cannot be written: " + error});
  held->stream.DoubtAll();
}

void JetstreamModel::Follow(const scenario::PutObject& step, const std::string& error) {
  WriteObject(scenario::WritesOf(step), error);
}

void JetstreamModel::Follow(const scenario::RemoveObject& step, const std::string& error) {
  if (error != scenario::kNoSuchObject) WriteObject(scenario::WritesOf(step), error);
}

void JetstreamModel::Follow(const scenario::GetObject& step, const verdict::Read& seen) {
  if (Held* held = Prepare(step.stream))
    Judge(*held, seen.error, held->stream.JudgeObject(step, seen));
}

// MQTT

JetstreamModel::HeldMqtt* JetstreamModel::PrepareMqtt(const std::string& error) {
  if (!has_mqtt_) return nullptr;
  HeldMqtt& mqtt = contents_.mqtt.try_emplace(account_, HeldMqtt{NewProtection()}).first->second;
  if (mqtt.access != Access::kReadable) {
    // What a client does under a wrong key may replace or add to what it cannot read.
    mqtt.is_known = mqtt.is_known && !error.empty();
    return nullptr;
  }
  if (error.empty()) return mqtt.is_known ? &mqtt : nullptr;
  if (IsServed(1)) Report(mqtt, mqtt.change, {"an MQTT client is not served: " + error});
  mqtt.is_known = false;
  return nullptr;
}

void JetstreamModel::Follow(const scenario::MqttPublish& step, const verdict::Published& seen) {
  for (Held* held : Capturing(SubjectOfTopic(step.topic))) held->stream.AllowMore();
  if (HeldMqtt* mqtt = PrepareMqtt(seen.error)) mqtt->state.Publish(step, seen, now_);
}

void JetstreamModel::Follow(const scenario::MqttReceive& step, const verdict::Read& seen) {
  if (HeldMqtt* mqtt = PrepareMqtt(seen.error))
    Report(*mqtt, mqtt->change, mqtt->state.Receive(step, seen, now_));
}

}  // namespace atrest::oracle
