// The steps that take replicas away from a node of a JetStream cluster. The cluster answers before
// it has acted, so each step waits until the other nodes have taken over.
#include <algorithm>
#include <nlohmann/json.hpp>
#include <utility>

#include "harness/drivers/jetstream/cluster_driver.h"
#include "harness/drivers/server/slow_answer.h"

namespace atrest::driver {
namespace {

bool HasReplicaOn(const ReplicaGroup& group, const std::string& node) {
  return group.leader == node || group.HasFollower(node);
}

}  // namespace

Status JetstreamClusterDriver::AskForChange(const std::string& stream, const std::string& peer,
                                            bool is_move) {
  const Member* const asked = FirstRunning();
  if (asked == nullptr) return {Code::kIo, "no node runs"};
  const bool is_of_system = is_move || stream.empty();
  const std::optional<std::string>& system = asked->settings.system_account;
  if (is_of_system && !system) return {Code::kIo, "this step needs a \"system_account\""};
  JetstreamClients client(target_.answer_max * patience_);
  client.Meet(asked->node->server().endpoint());
  (void)client.Do(scenario::UseAccount{is_of_system ? system.value_or("") : clients_.account()});
  const auto [subject, request] = PeerRequest(clients_.account(), stream, peer, is_move);
  return client.Ask(subject, request).status();
}

std::string JetstreamClusterDriver::WhyNotReplaced(const ClusterState& before,
                                                   const std::string& stream,
                                                   const std::string& peer) {
  Refresh();
  size_t others = 0;
  for (size_t node = 0; node < size(); ++node) others += IsUp(node) && NameOf(node) != peer ? 1 : 0;
  for (const ReplicaGroup& old : before.groups) {
    const bool is_meant =
        stream.empty() || (old.stream == stream && old.account == clients_.account());
    if (!is_meant || !HasReplicaOn(old, peer)) continue;
    const auto group = std::ranges::find(state_.groups, old.Name(), &ReplicaGroup::Name);
    // The model judges a group that is gone.
    if (group == state_.groups.end() && state_.is_answered) continue;
    if (group == state_.groups.end() || group->leader.empty()) return old.Name() + " has no leader";
    if (HasReplicaOn(*group, peer)) return old.Name() + " stays on the node that it has to leave";
    if (group->followers.size() + 1 < std::min(old.followers.size() + 1, others))
      return old.Name() + " gets no new replica";
  }
  return "";
}

verdict::Observation JetstreamClusterDriver::ChangeTopology(const std::string& stream,
                                                            std::string peer, bool is_move) {
  AwaitLeader();
  (void)Settle();
  const ClusterState before = state_;
  if (peer == scenario::kStreamLeader) {
    const std::string name = ReplicaGroup{clients_.account(), stream}.Name();
    const auto group = std::ranges::find(before.groups, name, &ReplicaGroup::Name);
    if (group == before.groups.end() || group->leader.empty())
      return Seen(verdict::Answered{"the stream does not exist or has no leader"});
    peer = group->leader;
  }
  // The leader may not have heard of a new node yet. A move that it refuses has changed nothing.
  Status asked;
  (void)Await(kReplicaMax / 5, [&] {
    asked = AskForChange(stream, peer, is_move);
    return !is_move || asked.peer_code() != kLacksPeers;
  });
  if (asked.code() == Code::kTimeout) return Seen(NoAnswerWithin(target_.answer_max * patience_));
  if (asked.code() == Code::kIo || asked.code() == Code::kRefused)
    return Seen(verdict::Undecided{asked.message()});
  std::string why;
  const auto is_replaced = [&] {
    why = WhyNotReplaced(before, stream, peer);
    return why.empty() || HasCrashed();
  };
  if (asked.ok() && !Await(kReplicaMax, is_replaced)) return Seen(verdict::TimedOut{why});
  (void)Settle();
  return Seen(verdict::Answered{asked.message()});
}

}  // namespace atrest::driver
