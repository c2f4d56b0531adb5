// The model of JetStream: what the documentation of nats-server promises for encrypted stores. It
// follows a scenario's steps, knows under which key each stream is sealed, and judges every answer.
// - What a server acknowledged is there after any start with the right keys: after stops and kills,
//   after encryption came on, after a change of the cipher, after a change of the key with the
//   previous one given, after an upgrade.
// - Under a wrong key, or none, a stream may be absent, and a server may refuse to start. Nothing
//   is destroyed: with the right key all is there again, also if a client made it meanwhile.
// A finding is for the requirement of what happened to the stream since it was last seen whole.
// Not judged: streams in memory after a start, downgrades, empty keys, anything after a change to
// files, except that the whole store was saved and is put back.
// Threads: none shared.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "harness/conformance/judge/model/finding.h"
#include "harness/conformance/judge/model/jetstream/stream.h"
#include "harness/scenario/scenario.h"
#include "harness/scenario/verdict/observation.h"

namespace atrest::oracle {

class JetstreamModel {
 public:
  // KEYS: the scenario's, by name.
  explicit JetstreamModel(std::map<std::string, std::string> keys) : keys_(std::move(keys)) {}

  // Follows one step and judges its outcome. REQUIRES: SEEN has the outcome of a step like ACTION.
  std::vector<Finding> Observe(const scenario::Action& action, const verdict::Observation& seen);

  // Whether a start that was refused just now may have been so for what it found in its files.
  bool FoundReasonToRefuse() const { return may_refuse_; }

  // What must be in the files. REQUIRES: the server has ended.
  std::vector<StoredStream> Stored() const;

 private:
  // What happened to a stream, the gravest last.
  enum class Change { kNone, kUpgrade, kEncryption, kCipher, kKey, kWrongKey };
  // What the running server can read of it.
  enum class Sight { kOpen, kMaybe, kShut };
  struct Sealing {
    std::set<std::string> keys;  // it is under one of them; "" for none
    std::string cipher;
  };
  struct Held {
    JetstreamStream stream;
    Sealing sealing;
    Sight sight = Sight::kOpen;
    Change change = Change::kNone;        // since it was last seen whole
    Change of_consumers = Change::kNone;  // since one of them last handed out what it had to
    bool was_upgraded = false;
  };
  // By the streams' names. There are two of one name where a client made one anew whose data could
  // not be read.
  using Streams = std::multimap<std::string, Held>;
  struct Copy {
    Streams streams;
    Sealing sealing;
  };

  void Follow(const scenario::Start& start, const verdict::Started& seen);
  void Follow(const scenario::Publish& publish, const verdict::Published& seen);
  void Follow(const scenario::Read& read, const verdict::Read& seen);
  void Follow(const scenario::Tamper& tamper);
  void Follow(const scenario::MakeStream& made, const std::string& error);
  void Follow(const scenario::RemoveStream& removed, const std::string& error);
  void Follow(const scenario::RemoveMessages& removed, const std::string& error);
  void Follow(const scenario::Purge& purge, const std::string& error);
  void Follow(const scenario::MakeConsumer& made, const std::string& error);
  void Follow(const scenario::AckFetched& acked, const std::string& error);
  void Follow(const scenario::Fetch& fetch, const verdict::Read& seen);
  void EndRun(bool is_killed);

  void ForgetAnew();
  Sight SightOf(const Sealing& sealing) const;
  Change ChangeOf(const Sealing& sealing) const;
  void Seal(Sealing& sealing, bool has_started) const;
  // What a client that names the stream gets: the one that can be read, else one that maybe can.
  Held* Find(const std::string& name);
  Held* FindFor(const std::string& subject);
  void Lose(const Held& held);
  void Say(const Held& held, Change change, const std::string& wrong);
  void Say(Change change, const std::string& wrong);

  std::map<std::string, std::string> keys_;
  Streams streams_;
  Sealing store_ = {{""}, ""};  // what the last server that ran has written
  std::map<std::string, Copy> copies_;
  // Of the running server.
  std::set<std::string> readable_;  // keys
  std::string key_;
  std::string cipher_;
  bool has_started_ = false;
  bool is_older_ = false;
  bool is_upgrade_ = false;
  bool may_refuse_ = false;
  bool is_silent_ = false;
  int64_t now_ms_ = 0;  // by the scenario's own waits
  std::vector<Finding> findings_;
};

}  // namespace atrest::oracle
