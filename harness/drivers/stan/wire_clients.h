// What clients do to a streaming server or a cluster at one address, over the wire: one client of
// our own for Publish and Read, connected when it is first needed, and the named ones.
//
// "Nothing more comes" is proven, not waited for (Settle):
// - A server with a control channel answers a barrier when all that it received is processed.
// - Any other is asked to do, behind everything else, something whose outcome shows. The streaming
//   server starts subscriptions one after the other on one thread, and answers a request to close
//   one only when the acks that came before are processed, deliveries that follow from them
//   included; both go out on one connection. So a message of our own, in a channel of our own, is
//   subscribed to (its delivery proves that the starts before are done) and the subscription is
//   closed (the answer proves the acks). That channel, kBarrierChannel, is in the server's store.
//   Where even that fails, as in a store that takes no more channels, kGrace is waited.
// - Then each client sends itself a message: what the server sent before is in the client's hands
//   when it arrives.
// Acks that the library sends by itself go out when a message comes, on a thread of its own. A
// publish therefore ends when they are processed, and each payload does where a queue group looks
// who is the least busy: what comes next is a function of the steps.
// All this speaks of the node that answers: others of a cluster may still be behind it.
// Errors: Answer::trouble.
// Threads: one.
#pragma once

#include <map>
#include <memory>
#include <string>
#include <vector>

#include "harness/drivers/client/control_channel.h"
#include "harness/drivers/client/stan/client.h"
#include "harness/scenario/scenario.h"
#include "harness/scenario/verdict/observation.h"

namespace atrest::driver {

class OverlapRun;

class WireClients {
 public:
  static constexpr char kBarrierChannel[] = "atrest.barrier";

  // PATIENCE: a factor on how long an answer is waited for.
  explicit WireClients(int patience) : patience_(patience) {}

  // From now on they speak to ADDRESS. CONTROL is borrowed until Forget; null for none.
  void Meet(StanClient::Address address, ControlChannel* control);
  // Whoever answered is gone, and with it all that was connected.
  void Forget();

  // What a step comes to. A trouble is no word of the server's: the connection broke, or no answer
  // came.
  struct Answer {
    verdict::Outcome outcome;
    Status trouble = {};
  };
  Answer Publish(const scenario::Publish& publish);
  // MAY_FAIL: a disk is full, so that what goes wrong besides the deliveries is no trouble.
  Answer Read(const scenario::Read& read, bool may_fail);
  Answer Act(const scenario::ClientStep& step);
  // The run borrows this object.
  std::unique_ptr<OverlapRun> RunOf(const scenario::Overlap& step);

  // Connects our own client if it is not.
  Status ConnectOwn() { return OwnClient().status(); }
  // Ends our own client's connection in order; nothing if there is none.
  void DisconnectOwn();
  // Whether anybody is connected, who must answer heartbeats.
  bool any() const { return own_ || !clients_.empty(); }
  // Returns when nothing more comes.
  Status Settle();

  // Each partition must own a barrier channel, which WithBarrier adds to its settings.
  struct Partition {
    std::string channels;
    std::string barrier;
  };
  static scenario::Settings WithBarrier(scenario::Settings settings, const std::string& barrier);
  // The partitions that run now; none for a server without partitioning.
  void SetPartitions(std::vector<Partition> partitions);
  // Our own client connects again, so that a new partition knows it. It takes a new ID, because one
  // partition may still be closing the old connection when another has answered.
  void RenewOwn();

 private:
  class Overlapping;

  std::string OwnName() const { return "atrest" + own_suffix_; }
  // kInvalid if no partition owns CHANNEL and a request for it is indeed ignored.
  Status RequireAnswer(const std::string& channel, bool is_publish);
  Result<StanClient*> OwnClient();
  StanClient* ClientNamed(const std::string& name);
  Status PublishOne(StanClient& client, const scenario::Publish& publish,
                    const std::string& payload);
  Status PublishExplicitly(const scenario::Publish& publish);
  void Drop(const std::string& client);

  // Whether a subscription does that acks without being told; IN_GROUP: one of a queue group.
  bool AcksByItself(bool in_group) const;
  void SettleAcks();
  Status SettleBySubscription(const std::string& channel);
  Status EchoAll();

  Status ReadAll(StanClient& client, const scenario::Read& read, verdict::Read& seen);
  Status ReadSome(StanClient& client, const scenario::Read& read, verdict::Read& seen);
  Status Collect(StanClient& client, const std::string& subscription, uint64_t stalls_at,
                 std::vector<verdict::Delivery>& deliveries);
  Result<verdict::Outcome> Perform(const scenario::Connect& step);
  Result<verdict::Outcome> Perform(const scenario::Disconnect& step);
  Result<verdict::Outcome> Perform(const scenario::Vanish& step);
  Result<verdict::Outcome> Perform(const scenario::Subscribe& step);
  Result<verdict::Outcome> Perform(const scenario::Receive& step);
  Result<verdict::Outcome> Perform(const scenario::Ack& step);
  Result<verdict::Outcome> Perform(const scenario::CloseSubscription& step);
  Result<verdict::Outcome> Perform(const scenario::Unsubscribe& step);
  Result<verdict::Outcome> Perform(const scenario::Request& step);
  Result<verdict::Outcome> Perform(const scenario::Raw& step);
  Result<verdict::Outcome> End(const std::string& subscription,
                               Status (StanClient::*end)(const std::string&));

  const int patience_;
  StanClient::Address address_;
  ControlChannel* control_ = nullptr;
  std::vector<Partition> partitions_;
  uint64_t renewals_ = 0;
  uint64_t overlapping_clients_ = 0;
  std::string own_suffix_;
  uint64_t explicit_publishes_ = 0;
  std::unique_ptr<StanClient> own_;
  std::map<std::string, std::unique_ptr<StanClient>> clients_;
  struct Open {
    StanClient* client;
    uint64_t max_in_flight;
    bool manual_acks;
    bool is_in_group;
  };
  std::map<std::string, Open> subscriptions_;
};

}  // namespace atrest::driver
