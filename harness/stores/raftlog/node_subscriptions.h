// The subscriptions of a clustered node, which it keeps in its Raft log and snapshots alone
// (cluster.md 1 and 2): those of the newest whole snapshot, and what the operations behind it made
// of them. They come as subs.dat of a single server has them.
// Bytes are foreign: what cannot be read is named, and reading goes on.
// Threads: none shared.
#pragma once

#include <cstdint>
#include <map>
#include <string>
#include <vector>

#include "harness/stores/raftlog/node_snapshot.h"
#include "harness/stores/sealing.h"
#include "harness/stores/stan/contents.h"
#include "reference/base/bytes.h"

namespace atrest::stores {

// What becomes of subscriptions, operation by operation. Those that are not durable are followed as
// long as their client is there.
class SubscriptionReplay {
 public:
  SubscriptionReplay() = default;
  explicit SubscriptionReplay(const SnapshotState& from);

  // PLAIN is the data of a command, opened if it was sealed; false if it is no operation.
  bool Apply(ByteView plain);
  // Some operations are lost. From here on, a message that a subscription passes over counts as
  // unacknowledged, because it may have been sent in one of them.
  void SkipOperations() { has_skipped_ = true; }
  // By channel; of a queue group each member is one.
  std::map<std::string, std::vector<Subscription>> Durables() const;

 private:
  struct Request;
  struct Channel {
    uint64_t id = 0;
    uint64_t last = 0;  // message
    std::vector<Subscription> subscriptions;
    // Of queue groups: what members that left have not acknowledged, until another one is sent it.
    std::map<std::string, std::set<uint64_t>> left_behind;
  };

  Channel* Find(const std::string& name, uint64_t id);
  void Subscribe(const Request& request, uint64_t channel_id);
  void Leave(const std::string& channel, const std::string& inbox, bool unsubscribes);
  void Remove(Channel& channel, size_t at, bool unsubscribes);
  void Disconnect(const std::string& client);
  void SendAndAck(const Request& request);

  std::map<std::string, Channel> channels_;
  bool has_skipped_ = false;
};

}  // namespace atrest::stores
