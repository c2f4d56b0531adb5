// Reads the replicas of a JetStream cluster. Only the leader of a stream or consumer serves its
// messages, so a node must lead both before and after they are read.
#include <algorithm>
#include <nlohmann/json.hpp>
#include <sstream>
#include <utility>

#include "harness/drivers/client/jetstream/api.h"
#include "harness/drivers/client/raw_nats.h"
#include "harness/drivers/jetstream/cluster_driver.h"
#include "harness/drivers/jetstream/replica_numbers.h"
#include "harness/drivers/jetstream/start.h"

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

// The leader of an idle group may go on reporting a lag, so a follower that responds gets a chance.
bool MayTakeOver(const ReplicaGroup::Follower& follower) {
  constexpr std::chrono::seconds kSilenceMax(2);
  return follower.is_current || (follower.silence.count() > 0 && follower.silence < kSilenceMax);
}

// A node that could not open the stream may answer with an error before the leader does, so only
// "no message found" counts as a gap. Returns whether every sequence got a definite answer.
bool ReadEachSequence(JetstreamClients& clients, uint64_t last, verdict::ReplicaReading& reading) {
  constexpr uint64_t kSequencesMax = 1'000'000;
  constexpr int kErrorsMax = 50;
  reading.messages.clear();
  if (last > kSequencesMax) return false;
  int errors = 0;
  for (uint64_t sequence = 1; sequence <= last;) {
    const auto answer = clients.Ask("STREAM.MSG.GET." + reading.channel, {{"seq", sequence}});
    if (answer.ok()) {
      auto message = client::MessageIn(answer.value());
      if (!message) return false;
      reading.messages.push_back(
          {message->sequence, std::move(message->payload), std::move(message->subject)});
    } else if (answer.status().peer_code() != client::kMessageNotFound) {
      if (answer.status().code() != Code::kInvalid || ++errors == kErrorsMax) return false;
      continue;
    }
    errors = 0;
    ++sequence;
  }
  return true;
}

// A node that has lost its replica counts as current while it still copies the messages from the
// leader, and a handover during that time can stall the copy. Only the node's log shows this state.
bool IsCopyingReplica(const std::string& output) {
  bool is_copying = false;
  std::istringstream lines(output);
  for (std::string line; std::getline(lines, line);) {
    const auto has = [&](const char* text) { return line.contains(text); };
    if (has("Error recreating stream") || has("Catchup for stream"))
      is_copying = !has("' complete");
  }
  return is_copying;
}

}  // namespace

void JetstreamClusterDriver::HandGroupsTo(const std::string& node) {
  Refresh();
  const ClusterState before = state_;
  bool has_asked = false;
  for (const ReplicaGroup& group : before.groups) {
    const auto follower = std::ranges::find(group.followers, node, &ReplicaGroup::Follower::node);
    if (group.leader.empty() || follower == group.followers.end() || !MayTakeOver(*follower))
      continue;
    poller_.StepDown(group, node);
    has_asked = true;
  }
  if (has_asked) AwaitOtherLeadersThan(before);
}

void JetstreamClusterDriver::ReadReplica(verdict::ReplicaReading& reading) {
  reading.error = WhyUnreachable(state_, reading);
  if (!reading.error.empty()) return;
  const bool is_stream = reading.consumer.empty();
  const auto info =
      clients_.Ask(is_stream ? "STREAM.INFO." + reading.channel
                             : "CONSUMER.INFO." + reading.channel + "." + reading.consumer,
                   nullptr);
  // A node that does not run the group may answer with an empty state and no leader.
  bool is_answered =
      info.ok() && !client::TextOf(client::PartOf(info.value(), "cluster"), "leader").empty();
  if (is_answered && is_stream) {
    is_answered = ReadEachSequence(clients_, client::StateIn(info.value()).last, reading);
  } else if (is_answered) {
    reading.ack_floor = client::NumberOf(client::PartOf(info.value(), "ack_floor"), "stream_seq");
  }
  Refresh();
  reading.error = is_answered ? WhyUnreachable(state_, reading) : "cannot be read";
}

void JetstreamClusterDriver::AddReplicaNumbers(verdict::StreamReading& reading) {
  bool is_complete = AllRun() && !HasActiveFault() && Unsettled().empty();
  const auto agree = [&] {
    std::map<std::string, std::string> pages;
    for (size_t node = 0; node < size(); ++node) {
      const uint16_t port = monitors_.contains(node) ? monitors_[node].number()
                                                     : MonitoringPortOf(*member(node).node);
      std::string& text = pages[NameOf(node)];
      if (port == 0) continue;
      auto page = RawNats::Get(port, kReplicaPage, target_.answer_max * patience_);
      if (page.ok()) text = std::move(page.value().body);
    }
    reading.replicas.clear();
    for (const ReplicaGroup& group : state_.groups) {
      if (group.account != clients_.account() || group.stream != reading.stream ||
          group.followers.empty())
        continue;
      const auto numbers = ReplicaNumbersOf(group, pages);
      is_complete = is_complete && numbers.ok();
      if (numbers.ok())
        reading.replicas.insert(reading.replicas.end(), numbers.value().begin(),
                                numbers.value().end());
    }
    return std::ranges::all_of(reading.replicas, &verdict::ReplicaNumber::is_agreed);
  };
  if (is_complete) (void)Await(target_.answer_max, agree);
  if (!is_complete)
    reading.unchecked.emplace_back(
        "Some replicas had not settled or did not report their numbers, so they were not "
        "compared.");
}

ServerNodes::Readings JetstreamClusterDriver::ReadThrough(size_t node) {
  const auto has_healed = [this] {
    const auto is_copying = [this](const auto& each) {
      if (each->node->runs()) Hear(*each, each->node->TakeLog());
      return IsCopyingReplica(each->output);
    };
    return std::ranges::none_of(members_, is_copying);
  };
  if (&member(node) == FirstRunning()) (void)Await(kReplicaMax, has_healed);
  Readings readings;
  for (const auto& [stream, consumer] : created_)
    readings.push_back({NameOf(node), stream, consumer, kGroupHasNoLeader});
  if (!IsUp(node)) return readings;
  clients_.Meet(member(node).node->server().endpoint());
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
