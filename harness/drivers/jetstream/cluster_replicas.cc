// Reads the replicas of one node of a JetStream cluster. Only the leader of a stream or consumer
// answers the requests used here, so the node must lead both before and after a reading.
#include <algorithm>
#include <nlohmann/json.hpp>
#include <utility>

#include "harness/drivers/client/jetstream/api.h"
#include "harness/drivers/jetstream/cluster_driver.h"

namespace atrest::driver {
namespace {

constexpr char kGroupHasNoLeader[] = "has no leader";

// Returns "" if a client's request reaches the replica that `reading` is about. If the node has no
// replica, any leader will do.
std::string WhyUnreachable(const ClusterState& state, const verdict::ReplicaReading& reading) {
  const auto group = std::ranges::find_if(state.groups, [&](const ReplicaGroup& each) {
    return each.stream == reading.channel && each.consumer == reading.consumer;
  });
  if (group == state.groups.end() || group->leader.empty()) return kGroupHasNoLeader;
  const bool is_elsewhere = !group->HasFollower(reading.node) && !group->is_growing;
  return group->leader == reading.node || is_elsewhere ? "" : "does not catch up and take the lead";
}

}  // namespace

void JetstreamClusterDriver::HandGroupsTo(const std::string& node) {
  Refresh();
  const ClusterState before = state_;
  bool has_asked = false;
  for (const ReplicaGroup& group : before.groups) {
    const auto follower = std::ranges::find(group.followers, node, &ReplicaGroup::Follower::node);
    if (group.leader.empty() || follower == group.followers.end() || !follower->is_current)
      continue;
    poller_.StepDown(group, node);
    has_asked = true;
  }
  if (has_asked) AwaitOtherLeadersThan(before);
}

void JetstreamClusterDriver::ReadReplica(verdict::ReplicaReading& reading) {
  reading.error = WhyUnreachable(state_, reading);
  if (!reading.error.empty()) return;
  bool is_answered = false;
  if (reading.consumer.empty()) {
    auto answer = clients_.Do(scenario::Read{reading.channel});
    auto* read = std::get_if<verdict::Read>(&answer.outcome);
    is_answered = read != nullptr && read->error.empty();
    if (is_answered) reading.messages = std::move(read->deliveries);
  } else {
    const auto info =
        clients_.Ask("CONSUMER.INFO." + reading.channel + "." + reading.consumer, nullptr);
    // A node that does not run the consumer yet may answer with an empty state and no leader.
    is_answered =
        info.ok() && !client::TextOf(client::PartOf(info.value(), "cluster"), "leader").empty();
    if (is_answered)
      reading.ack_floor = client::NumberOf(client::PartOf(info.value(), "ack_floor"), "stream_seq");
  }
  Refresh();
  reading.error = is_answered ? WhyUnreachable(state_, reading) : "cannot be read";
}

ServerNodes::Readings JetstreamClusterDriver::ReadThrough(size_t node) {
  Readings readings;
  for (const auto& [stream, consumer] : created_)
    readings.push_back({NameOf(node), stream, consumer, kGroupHasNoLeader});
  clients_.Meet(member(node).node->server().port());
  const auto is_final = [&](const verdict::ReplicaReading& reading) {
    return reading.error.empty() || (reading.error == kGroupHasNoLeader &&
                                     leaderless_.contains({reading.channel, reading.consumer}));
  };
  // A group is briefly without a leader after each handover, which must not decide the error.
  const auto attempt = [&] {
    HandGroupsTo(NameOf(node));
    for (verdict::ReplicaReading& reading : readings) {
      const std::string before = reading.error;
      if (!before.empty()) ReadReplica(reading);
      if (reading.error == kGroupHasNoLeader) reading.error = before;
    }
    return HasCrashed() || std::ranges::all_of(readings, is_final);
  };
  (void)Await(kReplicaMax, attempt);
  for (const verdict::ReplicaReading& reading : readings) {
    leaderless_.erase({reading.channel, reading.consumer});
    if (reading.error == kGroupHasNoLeader) leaderless_.emplace(reading.channel, reading.consumer);
  }
  return readings;
}

}  // namespace atrest::driver
