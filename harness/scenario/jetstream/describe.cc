#include "harness/scenario/jetstream/describe.h"

#include <cstdint>
#include <vector>

#include "harness/scenario/settings.h"

namespace atrest::scenario {
namespace {

std::string Listed(const std::vector<uint64_t>& sequences) {
  std::string text;
  for (const uint64_t sequence : sequences) text += " " + std::to_string(sequence);
  return text;
}

// Collects the options of a step, each after a comma.
struct OptionList {
  void Flag(bool is_set, const std::string& what) {
    if (is_set) text += ", " + what;
  }
  template <typename Number>
  void Amount(Number amount, const char* unit) {
    Flag(amount != 0, std::to_string(amount) + " " + unit);
  }
  void Add(const ServerOptions& options) {
    for (const auto& [name, value] : options) text += ", with " + name;
  }

  std::string text;
};

std::string PeerText(const std::string& peer) {
  return peer == kStreamLeader ? "its leader" : "node " + peer;
}

std::string StreamOptions(const MakeStream& s) {
  OptionList list;
  if (!s.subjects.empty()) list.text += " of";
  for (const std::string& subject : s.subjects) list.text += " " + subject;
  list.Flag(s.retention == MakeStream::Retention::kWorkQueue, "a work queue");
  list.Flag(s.retention == MakeStream::Retention::kInterest, "kept while of interest");
  list.Flag(s.memory, "in memory");
  list.Flag(s.compressed, "compressed");
  list.Flag(s.replicas != 1, std::to_string(s.replicas) + " replicas");
  list.Amount(s.max_messages, "messages at most");
  list.Amount(s.max_bytes, "bytes at most");
  list.Amount(s.max_age_ms, "ms of age at most");
  list.Amount(s.max_messages_per_subject, "messages per subject at most");
  list.Amount(s.max_message_size, "bytes per message at most");
  list.Flag(s.discard != MakeStream::Discard::kOld, "refusing new messages when full");
  list.Amount(s.duplicate_window_ms, "ms of deduplication");
  list.Flag(s.first_sequence != 0, "from sequence " + std::to_string(s.first_sequence));
  list.Flag(s.allow_rollup, "with rollups");
  list.Flag(s.allow_direct, "with direct reads");
  list.Flag(s.deny_delete, "without deletes");
  list.Flag(s.deny_purge, "without purges");
  list.Flag(s.allow_ttl, "with message TTLs");
  list.Flag(s.delete_marker_ms != 0, "with delete markers");
  list.Flag(s.allow_atomic, "with atomic batches");
  list.Flag(s.allow_fast_batches, "with fast batches");
  list.Flag(s.allow_counters, "with counters");
  list.Flag(s.allow_schedules, "with schedules");
  list.Flag(s.async_persist, "written asynchronously");
  list.Flag(s.sealed, "sealed");
  if (s.mirror) list.text += ", mirroring " + s.mirror->name;
  for (const StreamSource& source : s.sources) list.text += ", sourcing " + source.name;
  if (s.republish) list.text += ", republishing to " + s.republish->to;
  if (s.transform) list.text += ", storing under " + s.transform->to;
  list.Add(s.options);
  return list.text;
}

struct JetstreamDescriber {
  std::string operator()(const MakeStream& s) const {
    const char* const verb = s.bucket         ? "open the bucket of stream "
                             : s.object_store ? "open the object store of stream "
                                              : "make stream ";
    return verb + s.stream + StreamOptions(s);
  }
  std::string operator()(const UpdateStream& s) const {
    return "update stream " + s.stream + StreamOptions(s);
  }
  std::string operator()(const RemoveStream& s) const { return "remove stream " + s.stream; }
  std::string operator()(const RemoveMessages& s) const {
    return (s.erase ? "erase from " : "remove from ") + s.stream + Listed(s.sequences);
  }
  std::string operator()(const Purge& s) const {
    OptionList list{"purge " + s.stream + (s.subject.empty() ? "" : " of " + s.subject)};
    list.Flag(s.keep != 0, "all but the last " + std::to_string(s.keep));
    list.Flag(s.before != 0, "before sequence " + std::to_string(s.before));
    return list.text;
  }
  std::string operator()(const AwaitStream& s) const {
    OptionList list{"wait for stream " + s.stream};
    if (s.messages) list.text += ", " + std::to_string(*s.messages) + " messages";
    if (s.last_sequence) list.text += ", sequence " + std::to_string(*s.last_sequence);
    return list.text;
  }
  std::string operator()(const BackUpStream& s) const {
    OptionList list{"back up " + s.stream + " as " + s.copy};
    list.Flag(!s.consumers, "without consumers");
    list.Add(s.options);
    return list.text;
  }
  std::string operator()(const LookUp& s) const {
    constexpr const char* kWanted[] = {"the next message", "the last message",
                                       "the last message of each subject"};
    OptionList list{std::string("look up ") + kWanted[static_cast<size_t>(s.find)] + " in " +
                    s.stream};
    for (const std::string& filter : s.filters) list.text += ", for " + filter;
    const std::string bound = s.by_time ? "the time of sequence " : "sequence ";
    list.Flag(s.start_sequence != 0, "from " + bound + std::to_string(s.start_sequence));
    list.Flag(s.before != 0, "before " + bound + std::to_string(s.before));
    list.Flag(s.max > 1, std::to_string(s.max) + " at most");
    list.Flag(s.direct, "directly");
    return list.text;
  }
  std::string operator()(const ListStream& s) const {
    return "list the subjects and deleted messages of " + s.stream +
           (s.subject.empty() ? "" : ", for " + s.subject);
  }
  std::string operator()(const CheckState& s) const {
    return "check the state of " + (s.stream.empty() ? "every stream" : s.stream) +
           (s.write ? ", and that new messages arrive" : "");
  }
  std::string operator()(const ResetConsumer& s) const {
    return "reset consumer " + s.consumer + " of " + s.stream + " to sequence " +
           std::to_string(s.start_sequence);
  }
  std::string operator()(const RestoreStream& s) const {
    return "restore " + s.stream + " from " + s.copy;
  }
  std::string operator()(const MakeConsumer& s) const {
    OptionList list{"make consumer " + s.consumer + " of " + s.stream};
    for (const std::string& filter : s.filters) list.text += ", for " + filter;
    list.Flag(s.deliver == MakeConsumer::Deliver::kLast, "from the last message");
    list.Flag(s.deliver == MakeConsumer::Deliver::kNew, "for new messages");
    list.Flag(s.deliver == MakeConsumer::Deliver::kLastPerSubject, "from the last of each subject");
    list.Flag(s.start_sequence != 0, "from sequence " + std::to_string(s.start_sequence));
    list.Flag(s.ack_policy == MakeConsumer::AckPolicy::kAll, "with cumulative acks");
    list.Flag(s.ack_policy == MakeConsumer::AckPolicy::kNone, "without acks");
    list.Amount(s.max_deliver, "deliveries at most");
    list.Amount(s.max_ack_pending, "pending at most");
    list.Flag(s.memory, "in memory");
    list.Amount(s.replicas, "replicas");
    list.Flag(s.ephemeral, "ephemeral");
    list.Add(s.options);
    return list.text;
  }
  std::string operator()(const RemoveConsumer& s) const {
    return "remove consumer " + s.consumer + " of " + s.stream;
  }
  std::string operator()(const PauseConsumer& s) const {
    return (s.resume ? "resume consumer " : "pause consumer ") + s.consumer + " of " + s.stream;
  }
  std::string operator()(const Fetch& s) const {
    return "fetch from " + s.consumer + " of " + s.stream;
  }
  std::string operator()(const AckFetched& s) const {
    constexpr const char* kVerbs[] = {" acks", " naks", " terminates", " reports progress on"};
    return s.consumer + " of " + s.stream + kVerbs[static_cast<size_t>(s.reply)] +
           Listed(s.sequences);
  }
  std::string operator()(const PutObject& s) const {
    return "put object " + s.object + " of " + std::to_string(s.data.size()) + " bytes into " +
           s.stream;
  }
  std::string operator()(const GetObject& s) const {
    return "get object " + s.object + " from " + s.stream;
  }
  std::string operator()(const RemoveObject& s) const {
    return "remove object " + s.object + " from " + s.stream;
  }
  std::string operator()(const UseAccount& s) const { return "use account " + s.account; }
  std::string operator()(const MqttPublish& s) const {
    OptionList list{"publish " + std::to_string(s.payloads.size()) + " MQTT messages to " +
                    s.topic + ", QoS " + std::to_string(s.qos)};
    list.Flag(s.retain, "retained");
    list.Flag(!s.release, "never released");
    return list.text;
  }
  std::string operator()(const MqttReceive& s) const {
    OptionList list{"receive MQTT messages"};
    list.Flag(!s.session.empty(), "in session " + s.session);
    list.Flag(!s.filter.empty(), "subscribing to " + s.filter);
    list.Flag(!s.ack, "without acks");
    return list.text;
  }
  std::string operator()(const StepDown& s) const {
    const std::string consumer = s.consumer.empty() ? "" : s.consumer + " of ";
    return "the leader of " + consumer + (s.stream.empty() ? "the metadata" : s.stream) +
           " steps down";
  }
  std::string operator()(const RemovePeer& s) const {
    if (s.stream.empty()) return "remove node " + s.peer + " from the cluster";
    return "remove the replica of " + s.stream + " on " + PeerText(s.peer);
  }
  std::string operator()(const MoveStream& s) const {
    return "move stream " + s.stream + " away from " + PeerText(s.peer);
  }
  std::string operator()(const Monitor&) const { return "fetch the monitoring endpoints"; }
  std::string operator()(const Reload& s) const {
    OptionList list{"reload the configuration"};
    list.Flag(!s.key_option.empty(), "with key=<" + s.key_option + ">");
    list.Flag(s.remove_key, "without a key");
    for (const Setting& setting : AllSettings())
      list.Flag(IsGiven(s.changes, setting), std::string("changing ") + setting.name);
    return list.text;
  }
};

}  // namespace

std::string DescribeJetstream(const JetstreamStep& step) {
  return std::visit(JetstreamDescriber{}, step);
}

}  // namespace atrest::scenario
