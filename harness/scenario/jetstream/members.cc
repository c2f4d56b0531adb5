#include "harness/scenario/jetstream/members.h"

#include <algorithm>
#include <string_view>
#include <type_traits>
#include <utility>

#include "harness/scenario/jetstream/buckets.h"
#include "harness/scenario/needs.h"
#include "harness/scenario/settings.h"
#include "harness/scenario/settings_json.h"

namespace atrest::scenario {
namespace {

constexpr uint64_t kMqttTextMax = 65'535;
constexpr Codec<uint64_t> kQos = {ReadUpTo<uint64_t, 2>, AsItIs};
constexpr auto kTextList = kListOf<std::string, kText>;

constexpr const char* kRetentions[] = {"limits", "workqueue", "interest"};
constexpr const char* kDiscards[] = {"old", "new", "new_per_subject"};
constexpr const char* kDelivers[] = {"all", "last", "new", "last_per_subject"};
constexpr const char* kAckPolicies[] = {"explicit", "all", "none"};
constexpr const char* kFinds[] = {"next", "last", "last_per_subject"};
constexpr const char* kReplies[] = {"ack", "nak", "term", "progress"};

ServerOptions ReadServerOptions(const JsonCursor& cursor) {
  JsonCursor object = cursor;
  ServerOptions options;
  for (const std::string& name : object.Names()) {
    const JsonCursor value = object.Need(name);
    if (name == "name" || name == "durable_name") value.Fail("the step itself gives the name");
    options[name] = value.Printed();
  }
  return options;
}

Form::Json ServerOptionsJson(const ServerOptions& options) {
  Form::Json object = Form::Json::object();
  for (const auto& [name, value] : options) object[name] = Form::Json::parse(value);
  return object;
}

constexpr Codec<ServerOptions> kServerOptions = {ReadServerOptions, ServerOptionsJson};

void SourceMembers(StreamSource& source, Form& form) {
  form.NeedName("name", source.name);
  form.May("filter", source.filter, kText);
  form.May("start_sequence", source.start_sequence, kNumber);
  form.May("transform_to", source.transform_to, kText);
  form.May("start_time", source.start_time, kText);
  form.Refuse(source.start_sequence != 0 && !source.start_time.empty(), "",
              "either \"start_sequence\" or \"start_time\" is expected");
}

void MappingMembers(SubjectMapping& mapping, Form& form) {
  form.NeedName("from", mapping.from);
  form.NeedName("to", mapping.to);
}

void LimitMembers(MakeStream& s, Form& form) {
  form.May("max_messages", s.max_messages, kNumber);
  form.May("max_bytes", s.max_bytes, kNumber);
  form.May("max_age_ms", s.max_age_ms, kTime);
  form.May("max_messages_per_subject", s.max_messages_per_subject, kNumber);
  form.May("max_message_size", s.max_message_size, kNumber);
  form.May("discard", s.discard, kOneOf<MakeStream::Discard, kDiscards>);
  form.May("duplicate_window_ms", s.duplicate_window_ms, kTime);
  form.May("first_sequence", s.first_sequence, kNumber);
}

void FeatureMembers(MakeStream& s, Form& form) {
  form.May("allow_rollup", s.allow_rollup, kFlag);
  form.May("allow_direct", s.allow_direct, kFlag);
  form.May("deny_delete", s.deny_delete, kFlag);
  form.May("deny_purge", s.deny_purge, kFlag);
  form.May("allow_ttl", s.allow_ttl, kFlag);
  form.May("delete_marker_ms", s.delete_marker_ms, kTime);
  form.May("allow_atomic", s.allow_atomic, kFlag);
  form.May("allow_fast_batches", s.allow_fast_batches, kFlag);
  form.May("allow_counters", s.allow_counters, kFlag);
  form.May("allow_schedules", s.allow_schedules, kFlag);
  form.May("async_persist", s.async_persist, kFlag);
  form.May("sealed", s.sealed, kFlag);
}

bool IsNamedAfter(std::string_view prefix, const std::string& stream) {
  return stream.size() > prefix.size() && stream.starts_with(prefix);
}

void RequireObjectStore(const std::string& stream, Form& form) {
  form.Refuse(!IsNamedAfter(kObjectStorePrefix, stream), "stream",
              "the stream of the object store NAME is called OBJ_NAME");
}

void StepMembers(MakeStream& s, Form& form) {
  form.May("subjects", s.subjects, kTextList);
  form.May("memory", s.memory, kFlag);
  form.May("retention", s.retention, kOneOf<MakeStream::Retention, kRetentions>);
  form.May("compressed", s.compressed, kFlag);
  form.May("replicas", s.replicas, kNumber, uint64_t{1});
  form.Refuse(s.replicas == 0, "replicas", "at least one is expected");
  LimitMembers(s, form);
  form.May("bucket", s.bucket, kFlag);
  form.May("object_store", s.object_store, kFlag);
  FeatureMembers(s, form);
  form.May("description", s.description, kText);
  form.May("metadata", s.metadata, kTextsByName);
  form.MayObject("mirror", s.mirror, SourceMembers);
  form.MayList("sources", s.sources, SourceMembers);
  form.MayObject("republish", s.republish, MappingMembers);
  form.MayObject("transform", s.transform, MappingMembers);
  form.May("options", s.options, kServerOptions);
  form.Refuse(s.bucket && !IsNamedAfter(kBucketPrefix, s.stream), "stream",
              "the stream of the bucket NAME is called KV_NAME");
  if (s.object_store) RequireObjectStore(s.stream, form);
  const bool is_configured = !s.subjects.empty() || s.max_messages != 0 || s.mirror ||
                             s.retention != MakeStream::Retention::kLimits ||
                             s.discard != MakeStream::Discard::kOld;
  form.Refuse((s.bucket || s.object_store) && is_configured, "",
              "a bucket or an object store has no \"subjects\", \"retention\", \"max_messages\", "
              "\"discard\" or \"mirror\"");
}

void StepMembers(RemoveStream&, Form&) {}

void StepMembers(RemoveMessages& s, Form& form) {
  form.NeedSequences(s.sequences);
  form.May("erase", s.erase, kFlag);
}

void StepMembers(Purge& s, Form& form) {
  form.May("subject", s.subject, kText);
  form.May("keep", s.keep, kNumber);
  form.May("before", s.before, kNumber);
  form.Refuse(s.keep != 0 && s.before != 0, "", "either \"keep\" or \"before\" is expected");
}

void StepMembers(AwaitStream& s, Form& form) {
  form.May("messages", s.messages, kNumber);
  form.May("last_sequence", s.last_sequence, kNumber);
}

void StepMembers(LookUp& s, Form& form) {
  form.May("find", s.find, kOneOf<LookUp::Find, kFinds>);
  form.May("filters", s.filters, kTextList);
  form.May("start_sequence", s.start_sequence, kNumber);
  form.May("max", s.max, kNumber, LookUp().max);
  form.May("before", s.before, kNumber);
  form.May("by_time", s.by_time, kFlag);
  form.May("direct", s.direct, kFlag);
  const bool is_per_subject = s.find == LookUp::Find::kLastPerSubject;
  form.Refuse(s.max == 0, "max", "at least one message is expected");
  form.Refuse(s.find != LookUp::Find::kNext && (s.start_sequence != 0 || s.max != 1), "",
              "only \"next\" takes \"start_sequence\" and \"max\"");
  form.Refuse(!is_per_subject && (s.before != 0 || s.filters.size() > 1), "",
              "only \"last_per_subject\" takes \"before\" and several filters");
  form.Refuse(s.before == 1, "before", "no message is before the sequence 1");
  form.Refuse(s.by_time && s.start_sequence + s.before == 0, "by_time",
              "\"start_sequence\" or \"before\" is missing");
  form.Refuse(!s.direct && (is_per_subject || s.max > 1), "",
              "only a \"direct\" lookup can find several messages");
}

void StepMembers(ListStream& s, Form& form) { form.May("subject", s.subject, kText); }

void StepMembers(CheckState& s, Form& form) {
  form.May("stream", s.stream, kText);
  form.May("write", s.write, kFlag);
}

void StepMembers(BackUpStream& s, Form& form) {
  form.NeedName("copy", s.copy);
  form.May("consumers", s.consumers, kFlag, true);
  form.May("options", s.options, kServerOptions);
  form.Refuse(s.options.contains("deliver_subject") || s.options.contains("no_consumers"),
              "options", "the step itself gives \"deliver_subject\" and \"no_consumers\"");
}

void StepMembers(RestoreStream& s, Form& form) { form.NeedName("copy", s.copy); }

void StepMembers(MakeConsumer& s, Form& form) {
  form.May("ack_wait_s", s.ack_wait_s, kAckWait, MakeConsumer().ack_wait_s);
  form.Refuse(s.ack_wait_s == 0, "ack_wait_s", "some time is expected");
  form.May("filters", s.filters, kTextList);
  form.May("deliver", s.deliver, kOneOf<MakeConsumer::Deliver, kDelivers>);
  form.May("start_sequence", s.start_sequence, kNumber);
  form.Refuse(s.start_sequence != 0 && s.deliver != MakeConsumer::Deliver::kAll, "",
              "either \"deliver\" or \"start_sequence\" is expected");
  form.May("ack_policy", s.ack_policy, kOneOf<MakeConsumer::AckPolicy, kAckPolicies>);
  form.May("max_deliver", s.max_deliver, kNumber);
  form.May("max_ack_pending", s.max_ack_pending, kNumber);
  form.May("description", s.description, kText);
  form.May("metadata", s.metadata, kTextsByName);
  form.May("memory", s.memory, kFlag);
  form.May("replicas", s.replicas, kNumber);
  form.May("ephemeral", s.ephemeral, kFlag);
  form.May("options", s.options, kServerOptions);
}

void StepMembers(RemoveConsumer&, Form&) {}

void StepMembers(PauseConsumer& s, Form& form) { form.May("resume", s.resume, kFlag); }

void StepMembers(ResetConsumer& s, Form& form) {
  form.May("start_sequence", s.start_sequence, kNumber, ResetConsumer().start_sequence);
  form.Refuse(s.start_sequence == 0, "start_sequence", "sequences begin at 1");
}

void StepMembers(Fetch& s, Form& form) {
  form.May("max", s.max, kNumber, Fetch().max);
  form.Refuse(s.max == 0, "max", "at least one message is expected");
}

void StepMembers(AckFetched& s, Form& form) {
  form.NeedSequences(s.sequences);
  form.May("reply", s.reply, kOneOf<AckFetched::Reply, kReplies>);
}

void StepMembers(PutObject& s, Form& form) {
  form.Need("data", s.data, kBytes);
  form.May("chunk_size", s.chunk_size, kNumber, PutObject().chunk_size);
  form.Refuse(s.chunk_size == 0, "chunk_size", "at least one byte is expected");
  form.May("description", s.description, kText);
}

void StepMembers(GetObject&, Form&) {}
void StepMembers(RemoveObject&, Form&) {}

void StepMembers(UseAccount& s, Form& form) { form.NeedName("account", s.account); }

void RequireMqttText(const char* member, const std::string& text, Form& form) {
  form.Refuse(text.size() > kMqttTextMax, member, "MQTT allows at most 65535 bytes");
}

void StepMembers(MqttPublish& s, Form& form) {
  form.NeedName("topic", s.topic);
  RequireMqttText("topic", s.topic, form);
  form.Need("payloads", s.payloads, kPayloads);
  form.May("qos", s.qos, kQos, MqttPublish().qos);
  form.May("retain", s.retain, kFlag);
  form.May("release", s.release, kFlag, true);
  form.Refuse(!s.release && s.qos != 2, "release", "only messages of QoS 2 are released");
}

void StepMembers(MqttReceive& s, Form& form) {
  form.May("session", s.session, kText);
  RequireMqttText("session", s.session, form);
  form.May("filter", s.filter, kText);
  RequireMqttText("filter", s.filter, form);
  form.Refuse(s.session.empty() && s.filter.empty(), "", "\"session\" or \"filter\" is expected");
  form.May("qos", s.qos, kQos, MqttReceive().qos);
  form.May("count", s.count, kNumber);
  form.May("ack", s.ack, kFlag, true);
}

void StepMembers(StepDown& s, Form& form) {
  form.May("stream", s.stream, kText);
  form.May("consumer", s.consumer, kText);
  form.Refuse(s.stream.empty() && !s.consumer.empty(), "consumer", "its \"stream\" is missing");
}

void PeerMember(std::string& peer, Form& form) {
  form.May("peer", peer, kText, std::string(kStreamLeader));
  const bool is_node = peer.size() == 1 && peer[0] >= 'a' && peer[0] <= 'z';
  form.Refuse(!is_node && peer != kStreamLeader, "peer",
              "the name of a node or \"leader\" is expected");
}

void StepMembers(RemovePeer& s, Form& form) {
  form.May("stream", s.stream, kText);
  PeerMember(s.peer, form);
  form.Refuse(s.stream.empty() && s.peer == kStreamLeader, "",
              "a \"stream\", or a node as \"peer\", is expected");
}

void StepMembers(MoveStream& s, Form& form) { PeerMember(s.peer, form); }

void StepMembers(Monitor&, Form& form) {
  if (form.is_reading()) form.cursor().Finish();
}

void StepMembers(Reload& s, Form& form) {
  for (const Setting& setting : AllSettings()) {
    if (IsReloadable(setting)) form.List(setting.name);
  }
  if (form.is_writing()) {
    Settings all = s.changes;
    if (!s.key_option.empty()) all.key_option = s.key_option;
    form.json() = SettingsJson(all);
  }
  if (form.is_reading()) {
    s.changes = ParseSettings(form.cursor(), form.keys());
    for (const Setting& setting : AllSettings()) {
      form.Refuse(IsGiven(s.changes, setting) && !IsReloadable(setting), setting.name,
                  "this is not part of a JetStream server's configuration file");
    }
    s.key_option = std::exchange(s.changes.key_option, std::nullopt).value_or("");
  }
  form.May("remove_key", s.remove_key, kFlag);
  form.Refuse(s.remove_key && !s.key_option.empty(), "",
              "either \"key_option\" or \"remove_key\" is expected");
}

// The members that name what the step acts on.
template <typename Kind>
void AddressMembers(Kind& step, Form& form) {
  if constexpr (requires { step.stream; }) form.NeedName("stream", step.stream);
  if constexpr (requires { step.consumer; }) form.NeedName("consumer", step.consumer);
  if constexpr (requires { step.object; }) {
    RequireObjectStore(step.stream, form);
    form.NeedName("object", step.object);
  }
}
void AddressMembers(CheckState&, Form&) {}
void AddressMembers(StepDown&, Form&) {}
void AddressMembers(RemovePeer&, Form&) {}

}  // namespace

void JetstreamMembers(JetstreamStep& step, Form& form) {
  const auto members = [&](auto& each) {
    AddressMembers(each, form);
    StepMembers(each, form);
  };
  std::visit(members, step);
}

}  // namespace atrest::scenario
