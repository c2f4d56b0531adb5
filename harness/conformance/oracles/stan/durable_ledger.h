// Where each durable subscription and durable queue group of NATS Streaming stands, according to
// what its clients have received and acknowledged. It knows sequences, but no payloads or keys.
// Threads: values.
#pragma once

#include <compare>
#include <cstdint>
#include <functional>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "harness/scenario/known_store.h"
#include "harness/scenario/scenario.h"
#include "harness/scenario/verdict/observation.h"

namespace atrest::judge {

// What a subscriber can expect of a sequence.
enum class Owed {
  kYes,
  kNo,           // A limit may have removed it.
  kNothingMore,  // Delivery may stop here, because the message is unreadable or does not exist.
};

class DurableLedger {
 public:
  // `is_replicated`: a subscription is saved at once, and its acknowledgements when it is closed.
  // Otherwise, only an orderly stop is sure to save them.
  explicit DurableLedger(bool is_replicated) : is_replicated_(is_replicated) {}

  void Adopt(const scenario::KnownDurable& known);
  // From now on nothing is judged, or nothing on this channel.
  void Forget() { is_silent_ = true; }
  void Forget(const std::string& channel);
  void DeleteChannel(const std::string& channel);

  bool CanResume(const scenario::Subscribe& request) const;
  // `last` is the channel's last sequence. Without it, the subscription is no longer judged.
  void Subscribe(const scenario::Subscribe& request, std::optional<uint64_t> last);
  void NotePublished(const std::string& channel, uint64_t last);
  // Follows the steps that acknowledge messages or end subscriptions.
  void Follow(const scenario::ClientStep& step, bool is_accepted);
  // A node has started, ended or come to lead, so open subscriptions may get their messages late.
  void NoteRecovery();
  // A node has taken a snapshot, which lists the unacknowledged deliveries as pending. The leader
  // does not replicate an acknowledgement that closely follows its delivery, so a node that
  // restores the snapshot may redeliver these messages (cluster.md 2).
  void NoteSnapshot();
  // No node runs any more.
  void NoteEnd(bool is_orderly);

  // Returns the messages that the subscription has wrongly got again, or else the first it misses.
  std::optional<verdict::Impact> Receive(const std::string& subscription, const verdict::Read& seen,
                                         const std::function<Owed(uint64_t)>& owed);

 private:
  struct Id {
    std::string channel;
    std::string owner;  // The client, or the queue group.
    std::string name;
    bool is_group = false;

    auto operator<=>(const Id&) const = default;
  };
  struct Durable {
    bool exists = false;
    bool is_known = true;
    bool is_saved = false;              // Whether it exists does not depend on a kill.
    uint64_t first = 1;                 // The sequence with which it has begun.
    uint64_t unseen = 0;                // Up to here, there may be unobserved acknowledgements.
    std::set<uint64_t> sent = {};       // The acknowledgements that a client may have sent,
    std::set<uint64_t> confirmed = {};  // those that the server has processed,
    std::set<uint64_t> saved = {};      // and those that it must not forget.
    // The messages that a snapshot may list as pending, whatever was acknowledged afterwards.
    std::set<uint64_t> in_snapshot = {};
  };
  struct Member {
    scenario::Subscribe request;
    bool is_steady = true;  // It has been alone in its group, and has met no recovery.
    uint64_t unseen = 0;    // It may have got messages up to here that no step has received.
    std::set<uint64_t> received = {};
  };

  static Id IdOf(const scenario::Subscribe& request);
  static std::optional<uint64_t> FirstMissing(const Durable& durable, const Member& member,
                                              const std::function<Owed(uint64_t)>& owed);
  bool HasMember(const Id& id) const;
  void Acknowledge(const scenario::Ack& ack, bool is_accepted);
  void Leave(const std::string& subscription, bool is_orderly, bool unsubscribes);

  const bool is_replicated_;
  bool is_silent_ = false;
  std::map<Id, Durable> durables_;
  std::map<std::string, Member> members_;  // By the scenario's name for the subscription.
};

}  // namespace atrest::judge
