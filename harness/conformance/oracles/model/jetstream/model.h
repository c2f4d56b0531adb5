// The model of JetStream: what the documentation of nats-server promises for encrypted stores. It
// follows a scenario's steps, knows under which key each stream is encrypted, and judges every
// answer. What a single stream does is in stream.h.
// - What a server acknowledged is there after any start with the right keys: after stops and kills,
//   after encryption was enabled, after a change of the cipher, after a change of the key with the
//   previous one given, and after an upgrade. In a cluster, the nodes may do this one at a time.
// - Under a wrong key, or none, a stream may be absent, and a server may refuse to start. Nothing
//   is destroyed: with the right key all is there again, also if a client created it meanwhile.
// - While a node is down, a stream or a consumer that may lack a majority may give errors.
// - A step that an interrupt cuts short may have had any part of its effect.
// A finding cites the requirement for what happened to the stream since it was last read in full.
// harness/conformance/oracles/README.md lists every place where the model stops judging.
// The implementation is in model.cc (servers and keys) and the files model_*.cc.
// Threads: none shared.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "harness/conformance/oracles/model/finding.h"
#include "harness/conformance/oracles/model/jetstream/mqtt.h"
#include "harness/conformance/oracles/model/jetstream/stored.h"
#include "harness/conformance/oracles/model/jetstream/stream.h"
#include "harness/conformance/oracles/model/listed_answer.h"
#include "harness/scenario/jetstream/buckets.h"
#include "harness/scenario/scenario.h"
#include "harness/scenario/verdict/observation.h"

namespace atrest::oracle {

class JetstreamModel {
 public:
  // KEYS: the scenario's, by name. NODES: 1 for a single server.
  explicit JetstreamModel(std::map<std::string, std::string> keys, uint64_t nodes = 1,
                          const KnownServer& server = {});

  // Follows one step and judges its outcome. NODE is the node or the role that the step names, if
  // any; of several nodes, SEEN is one that refused to start, or else any.
  // The model accepts what is `listed`. If that is the answer to a read, it returns its objections
  // at the level kInfo, because they explain the numbers that the server reports elsewhere.
  // REQUIRES: SEEN has the outcome of a step like ACTION.
  std::vector<Finding> Observe(const scenario::Action& action, const verdict::Observation& seen,
                               const std::string& node = "",
                               ListedAnswer listed = ListedAnswer::kNone);

  // Findings say in which steps the messages that they miss were published.
  void set_step(size_t index) { now_.step = index; }

  // Whether a start that was refused just now may have been so for what it found in its files.
  bool FoundReasonToRefuse() const { return may_refuse_; }
  // Whether it has given up judging, at least for a damaged stream.
  bool is_silent() const { return is_silent_ || !contents_.damaged.empty(); }
  // Whether it judges all streams except damaged ones.
  bool judges_intact_streams() const { return !is_silent_; }
  // Whether it promises anything about the answer to the next step; nothing if that is no read.
  std::optional<bool> Judges(const scenario::Action& action, const verdict::Observation& seen);
  uint64_t NodesDown() const;

  // The steps that await what timers owe and then check every stream, with new messages. There are
  // none unless the latest start could read all streams.
  std::vector<scenario::Action> StateChecks() const;

  // What must be in the files. REQUIRES: no server runs.
  std::vector<StoredStream> Stored() const;

  // The stream that findings call `name`; null unless the model knows exactly one.
  const JetstreamStream* StreamNamed(const std::string& name) const;
  // What findings call a stream of the current account.
  std::string NameOf(const std::string& stream) const;
  // Adds the bounds to an impact that another oracle has found.
  std::vector<verdict::Impact> Measured(const verdict::Impact& impact) const;

 private:
  // What happened to stored data, the gravest last.
  enum class Change { kNone, kUpgrade, kEncryption, kCipher, kKey, kWrongKey };
  // Whether the running server can read it.
  enum class Access { kReadable, kMaybe, kUnreadable };
  struct Encryption {
    std::set<std::string> keys;  // It is under one of them; "" for none.
    std::string cipher;
  };
  struct Protection {
    Encryption encryption;
    Access access = Access::kReadable;
    Change change = Change::kNone;           // Since it was last read in full.
    Change consumer_change = Change::kNone;  // Since a consumer last delivered what it had to.
    bool was_upgraded = false;
  };
  struct Held : Protection {
    JetstreamStream stream;
  };
  struct HeldMqtt : Protection {
    MqttState state = {};
    bool is_known = true;
  };
  using StreamKey = std::pair<std::string, std::string>;  // The account and the stream.
  // There are two streams of one name if a client created one whose data could not be read.
  using Streams = std::multimap<StreamKey, Held>;
  // All that a copy of the store's directory holds.
  struct Contents {
    Streams streams;
    std::map<StreamKey, bool> former;      // True if a client deleted it, false if it is forgotten.
    std::set<StreamKey> damaged;           // No later stream of such a name is followed.
    std::map<std::string, HeldMqtt> mqtt;  // By account.
    Encryption encryption = {{""}, ""};    // Of what the last server that ran has written.
  };
  struct Node {
    std::string key = {};
    std::string cipher = {};
    bool has_started = false;
    bool is_older = false;
    bool runs = false;
  };
  // The settings of a start, as far as they matter here.
  struct Startup {
    Node node;
    std::set<std::string> readable;  // Keys.
    bool is_unspecified = false;     // The documentation does not say what these settings do.
  };

  // model.cc
  Startup StartupOf(const scenario::Settings& settings) const;
  std::vector<Node*> NodesOf(const std::string& role, const std::string& name);
  void StartAll(const scenario::Settings& settings, const verdict::Started& seen);
  void StartSome(const std::vector<Node*>& nodes, const scenario::Settings& settings,
                 const verdict::Started& seen);
  void End(const std::vector<Node*>& nodes, bool is_killed);
  void HandOver(RunEnd end);
  void Follow(const scenario::Tamper& tamper, bool is_of_one_node);
  bool ExcludeOwnerOf(const std::string& file);
  void Follow(const scenario::Reload& reload, const std::string& error);
  Access AccessTo(const Encryption& encryption) const;
  Change ChangeOf(const Encryption& encryption) const;
  void Convert(Encryption& encryption, bool has_started) const;
  void Open(Protection& protection, const std::string& account, bool has_started) const;
  void ForgetReplacements();
  Protection NewProtection() const;
  bool IsEncrypting() const;
  // Whether requests to something with so many replicas must be answered in the current account.
  bool IsServed(uint64_t replicas) const;
  void Report(Change change, const Objection& objection, const std::string& stream = "");
  void Report(const Protection& protection, Change change, const Objection& objection,
              const std::string& stream = "");
  void Report(const Held& held, Change change, Objection objection,
              const std::string& consumer = "");

  // model_clients.cc
  void FollowClient(const scenario::Action& action, const verdict::Outcome& outcome);
  // What a client that names the stream gets: the one that is readable, else one that may be.
  Held* Find(const StreamKey& key);
  // A stream of the current account that is certainly readable, brought up to the present step.
  Held* Prepare(const std::string& name);
  void CatchUp(const std::string& account, JetstreamStream& stream, size_t depth = 0);
  // The readable streams of the current account, or those that may be, that capture PATTERN.
  std::vector<Held*> Capturing(const std::string& pattern);
  bool IsInTheWay(const scenario::MakeStream& config) const;
  void Add(JetstreamStream stream);
  void NoteCopier(const JetstreamStream& stream);
  void Forget(const Held& held);
  // Reports an objection to an answer, unless the answer is an error that a missing node explains.
  void Judge(Held& held, const std::string& error, const Objection& objection);
  void Follow(const scenario::Publish& publish, const verdict::Published& seen);
  void Follow(const scenario::Read& read, const verdict::Read& seen);
  void Follow(const scenario::MakeStream& step, const std::string& error);
  void Follow(const scenario::UpdateStream& step, const std::string& error);
  void Follow(const scenario::RemoveStream& step, const std::string& error);
  void Follow(const scenario::RemoveMessages& step, const std::string& error);
  void Follow(const scenario::Purge& step, const std::string& error);
  void Follow(const scenario::AwaitStream& step, const std::string& error);
  void Follow(const scenario::BackUpStream& step, const std::string& error);
  void Follow(const scenario::RestoreStream& step, const std::string& error);
  void Follow(const scenario::MakeConsumer& step, const std::string& error);
  void Follow(const scenario::RemoveConsumer& step, const std::string& error);
  void Follow(const scenario::PauseConsumer& step, const std::string& error);
  void Follow(const scenario::AckFetched& step, const std::string& error);
  void Follow(const scenario::ResetConsumer& step, const std::string& error);
  void Follow(const scenario::LookUp& step, const verdict::Read& seen);
  void Follow(const scenario::ListStream& step, const verdict::Read& seen);
  bool MayBeMirrored(const std::string& stream) const;
  void Follow(const scenario::Fetch& step, const verdict::Read& seen);
  void Follow(const scenario::PutObject& step, const std::string& error);
  void Follow(const scenario::RemoveObject& step, const std::string& error);
  void Follow(const scenario::GetObject& step, const verdict::Read& seen);
  void Follow(const scenario::MqttPublish& step, const verdict::Published& seen);
  void Follow(const scenario::MqttReceive& step, const verdict::Read& seen);
  void Follow(const scenario::StepDown& step, const std::string& error);
  void Follow(const scenario::Monitor& step, const std::string& error);
  void Follow(const scenario::RemovePeer& step, const std::string& error);
  void Follow(const scenario::MoveStream& step, const std::string& error);
  void WriteObject(const scenario::ObjectWrites& writes, const std::string& error);
  // The MQTT state of the current account, if the step that gave ERROR can be judged.
  HeldMqtt* PrepareMqtt(const std::string& error);

  // model_listed.cc
  void FollowListed(const scenario::Action& action, const verdict::Outcome& outcome,
                    ListedAnswer listed);

  // model_definitions.cc
  void FollowDefinitions(const scenario::Action& action, const verdict::Observation& seen);
  void JudgeDefinitions(const verdict::StreamReading& reading);
  void JudgeDefinition(Held& held, const std::string& consumer,
                       const verdict::StreamReading& reading, const std::string& error);

  // model_state.cc
  void NoteChanges(const scenario::Action& action);
  void JudgeState(const verdict::ServerState& state);
  void JudgeService(verdict::StreamReading reading);
  void Follow(const scenario::CheckState& step, const verdict::ServerState* state);
  void ReportState(const std::string& stream, const std::vector<Objection>& objections,
                   const char* requirement = nullptr);

  // model_overlap.cc
  void FollowOverlap(const scenario::Overlap& step, const verdict::Overlapped& seen);
  void FollowPublishers(Held& held, const scenario::Overlap& step, const verdict::Overlapped& seen);
  void FollowReaders(const scenario::Overlap& step, const verdict::Overlapped& seen);
  void FollowRemovers(const scenario::Overlap& step, const verdict::Overlapped& seen,
                      bool is_accepted);

  // model_interrupts.cc
  // Returns false, and does nothing, unless the step has failed while an interrupt was armed.
  bool FollowInterrupted(const scenario::Action& action, const verdict::Outcome& outcome);
  void FollowInterrupted(const scenario::JetstreamStep& any, const verdict::Outcome& outcome);

  std::map<std::string, std::string> keys_;
  Contents contents_;
  std::map<std::string, Contents> copies_;
  std::map<std::string, JetstreamStream> backups_;
  std::vector<Node> nodes_;
  KnownServer server_;
  Startup startup_;  // Of the latest start.
  bool is_upgrade_ = false;
  std::set<std::string> accounts_;  // Those that certainly have JetStream.
  bool has_mqtt_ = false;
  bool has_missed_origin_ = false;  // In this run, so copying may pause for longer than we wait.
  std::string account_ = scenario::kGlobalAccount;  // In which the clients act.
  bool may_refuse_ = false;
  bool is_silent_ = false;
  bool is_interrupted_ = false;  // An interrupt is armed, or has come in this run.
  StepClock now_;
  std::string error_;  // In the current step.
  verdict::Effect effect_of_error_ = verdict::Effect::kNone;
  std::vector<Finding> findings_;
};

}  // namespace atrest::oracle
