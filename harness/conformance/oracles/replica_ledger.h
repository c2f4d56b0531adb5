// What a cluster has acknowledged to its clients, and therefore owes them through every node. It is
// built from the steps and their answers alone, and shares nothing with a server or a store reader.
// Errors: a step whose effect it does not know is named in why_unknown().
// Threads: one.
#pragma once

#include <cstdint>
#include <map>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "harness/scenario/scenario.h"
#include "harness/scenario/verdict/observation.h"

namespace atrest::judge {

class ReplicaLedger {
 public:
  struct Message {
    std::string subject;
    std::string payload;
    bool is_acked = false;  // If not, it may or may not be stored.
    uint64_t sequence = 0;  // 0 if it is unknown.
  };
  struct Consumer {
    std::set<uint64_t> sent;      // The acknowledgements that a client has tried to send.
    std::set<uint64_t> answered;  // Those that the server has confirmed, but may still lose.
    std::set<uint64_t> stored;    // Those that it must not lose.
  };
  struct Channel {
    std::vector<Message> messages;
    std::map<std::string, Consumer> consumers;
    scenario::MakeStream config;  // Only JetStream has one.
    uint64_t bytes = 0;           // An upper bound.
  };

  explicit ReplicaLedger(bool is_jetstream) : is_jetstream_(is_jetstream) {}

  // `is_kill_pending` says that an interrupt may kill a node during the step.
  void Follow(const scenario::Action& action, const verdict::Outcome& outcome,
              bool is_kill_pending);

  const std::map<std::string, Channel>& channels() const { return channels_; }
  const std::string& why_unknown() const { return why_unknown_; }

 private:
  void AgeAcks(const scenario::Action& action, bool is_kill_pending);
  // These return whether the ledger knows the effect of the step.
  bool FollowPublish(const scenario::Publish& step, const verdict::Published& published);
  bool FollowJetstream(const scenario::Action& action, bool is_accepted);
  bool FollowClient(const scenario::ClientStep& step, bool is_accepted);

  const bool is_jetstream_;
  std::map<std::string, Channel> channels_;
  // The channel and the consumer of each open durable subscription.
  std::map<std::string, std::pair<std::string, std::string>> durables_;
  std::string why_unknown_;
};

}  // namespace atrest::judge
