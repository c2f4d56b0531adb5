#include "harness/stores/raftlog/node_subscriptions.h"

#include <algorithm>
#include <optional>
#include <set>
#include <utility>

#include "harness/stores/fields.h"
#include "harness/stores/raftlog/operation_details.h"
#include "harness/stores/raftlog/raft_records.h"

namespace atrest::stores {
namespace {

struct Command {
  uint64_t type = 0;
  std::optional<ByteView> batch;
  std::optional<ByteView> subscription;
  std::optional<ByteView> unsubscribe;
  std::optional<ByteView> sent_and_acked;
  std::optional<ByteView> disconnect;
  std::string channel;
  uint64_t channel_id = 0;
};
constexpr Slot<Command> kCommands[] = {{1, "OpType", &Command::type},
                                       {2, "PublishBatch", &Command::batch},
                                       {3, "Sub", &Command::subscription},
                                       {4, "Unsub", &Command::unsubscribe},
                                       {5, "SubSentAck", &Command::sent_and_acked},
                                       {8, "ClientDisconnect", &Command::disconnect},
                                       {9, "Channel", &Command::channel},
                                       {10, "ChannelID", &Command::channel_id}};

// Of the positions to start at; a leader turns all others into it.
constexpr uint64_t kFromSequence = 3;
constexpr uint64_t kPassedOverMax = 1 << 20;

// Adds the sequences that ONE and its group pass over on their way to SENT. If there are too many,
// it returns false, and the subscription must stay where it is.
bool AddPassedOver(const std::vector<Subscription>& all, const Subscription& one,
                   const std::vector<uint64_t>& sent, std::set<uint64_t>& pending) {
  uint64_t last = one.state.last_sent;
  for (const Subscription& other : all) {
    if (!one.state.queue_group.empty() && other.state.queue_group == one.state.queue_group)
      last = std::max(last, other.state.last_sent);
  }
  const uint64_t end = sent.empty() ? 0 : std::ranges::max(sent);
  if (end > last && end - last > kPassedOverMax) return false;
  while (last < end) pending.insert(++last);
  return true;
}

uint64_t HighestId(const std::vector<Subscription>& subscriptions) {
  uint64_t highest = 0;
  for (const Subscription& one : subscriptions) highest = std::max(highest, one.state.id);
  return highest;
}

}  // namespace

// The parts of operations that are about subscriptions.
struct SubscriptionReplay::Request {
  std::optional<ByteView> inner;
  std::string client_id;
  std::string channel;
  std::string queue_group;
  std::string inbox;
  std::string ack_inbox;
  int32_t max_in_flight = 0;
  int32_t ack_wait_s = 0;
  std::string durable_name;
  uint64_t id = 0;
  uint64_t start_position = 0;
  uint64_t start_sequence = 0;
  std::optional<ByteView> sent;
  std::optional<ByteView> acked;

  static constexpr Slot<Request> kAdded[] = {{1, "Request", &Request::inner},
                                             {2, "AckInbox", &Request::ack_inbox},
                                             {3, "ID", &Request::id}};
  static constexpr Slot<Request> kAsked[] = {{1, "ClientID", &Request::client_id},
                                             {2, "Subject", &Request::channel},
                                             {3, "QGroup", &Request::queue_group},
                                             {4, "Inbox", &Request::inbox},
                                             {5, "MaxInFlight", &Request::max_in_flight},
                                             {6, "AckWaitInSecs", &Request::ack_wait_s},
                                             {7, "DurableName", &Request::durable_name},
                                             {10, "StartPosition", &Request::start_position},
                                             {11, "StartSequence", &Request::start_sequence}};
  static constexpr Slot<Request> kLeft[] = {{1, "ClientID", &Request::client_id},
                                            {2, "Subject", &Request::channel},
                                            {3, "Inbox", &Request::inbox}};
  static constexpr Slot<Request> kSent[] = {{1, "Channel", &Request::channel},
                                            {2, "AckInbox", &Request::ack_inbox},
                                            {3, "Sent", &Request::sent},
                                            {4, "Ack", &Request::acked}};
  static constexpr Slot<Request> kClient[] = {{1, "ClientID", &Request::client_id}};
};

SubscriptionReplay::SubscriptionReplay(const SnapshotState& from) {
  for (const SnapshotChannel& saved : from.channels) {
    Channel& channel = channels_[saved.name];
    channel.id = saved.id;
    channel.last = saved.last;
    channel.subscriptions = saved.subscriptions;
  }
}

// The channel of this id, made anew if there was an older one of its name; null if there is a newer
// one. An id of 0 is any.
SubscriptionReplay::Channel* SubscriptionReplay::Find(const std::string& name, uint64_t id) {
  Channel& channel = channels_[name];
  if (id != 0 && channel.id != 0 && id < channel.id) return nullptr;
  if (id != 0 && channel.id != 0 && id > channel.id) channel = Channel();
  if (id != 0) channel.id = id;
  return &channel;
}

void SubscriptionReplay::Subscribe(const Request& request, uint64_t channel_id) {
  Channel* const channel = Find(request.channel, channel_id);
  if (channel == nullptr) return;
  SubscriptionState state;
  state.id = request.id;
  // Before 0.14.0, the operation has no ID, and each node numbers its subscriptions itself.
  if (state.id == 0) state.id = HighestId(channel->subscriptions) + 1;
  state.client_id = request.client_id;
  state.inbox = request.inbox;
  state.ack_inbox = request.ack_inbox;
  state.max_in_flight = request.max_in_flight;
  state.ack_wait_s = request.ack_wait_s;
  state.is_durable = !request.durable_name.empty();
  const bool is_queue = !request.queue_group.empty();
  // The group of a durable queue has both names.
  state.queue_group = !is_queue || !state.is_durable
                          ? request.queue_group
                          : request.durable_name + ":" + request.queue_group;
  if (!is_queue) state.durable_name = request.durable_name;

  uint64_t group_sent = 0;
  bool has_group = false;
  for (Subscription& known : channel->subscriptions) {
    const bool is_of_group = is_queue && known.state.queue_group == state.queue_group;
    const bool is_again = is_queue ? is_of_group && known.state.client_id.empty()
                                   : state.is_durable && known.state.client_id == state.client_id &&
                                         known.state.durable_name == state.durable_name;
    // The second of a client that is there is refused.
    if (is_again && !is_queue && !known.state.is_closed) return;
    if (is_again) {
      state.id = known.state.id;
      state.last_sent = known.state.last_sent;
      known.state = std::move(state);
      return;
    }
    has_group = has_group || is_of_group;
    if (is_of_group) group_sent = std::max(group_sent, known.state.last_sent);
  }
  if (has_group) {
    state.last_sent = group_sent;
  } else if (request.start_position == kFromSequence && request.start_sequence > 0) {
    state.last_sent = std::min(request.start_sequence - 1, channel->last);
  }
  channel->subscriptions.push_back({std::move(state), {}});
}

void SubscriptionReplay::Remove(Channel& channel, size_t at, bool unsubscribes) {
  Subscription& leaving = channel.subscriptions[at];
  const std::string group = leaving.state.queue_group;
  if (group.empty()) {
    if (leaving.state.is_durable && !unsubscribes) {
      leaving.state.is_closed = true;
      return;
    }
  } else {
    const auto is_of_group = [&](const Subscription& one) {
      return one.state.queue_group == group;
    };
    const bool is_last = std::ranges::count_if(channel.subscriptions, is_of_group) == 1;
    if (is_last && leaving.state.is_durable && !unsubscribes) {
      leaving.state.client_id.clear();
      leaving.state.inbox.clear();
      leaving.state.ack_inbox.clear();
      return;
    }
    if (is_last) {
      channel.left_behind.erase(group);
    } else {
      channel.left_behind[group].insert(leaving.pending.begin(), leaving.pending.end());
      const uint64_t last_sent = leaving.state.last_sent;
      for (Subscription& other : channel.subscriptions) {
        if (is_of_group(other)) other.state.last_sent = std::max(other.state.last_sent, last_sent);
      }
    }
  }
  channel.subscriptions.erase(channel.subscriptions.begin() + static_cast<std::ptrdiff_t>(at));
}

void SubscriptionReplay::Leave(const std::string& name, const std::string& inbox,
                               bool unsubscribes) {
  const auto channel = channels_.find(name);
  if (channel == channels_.end() || inbox.empty()) return;
  std::vector<Subscription>& all = channel->second.subscriptions;
  const auto leaving = std::ranges::find_if(all, [&](const Subscription& one) {
    return one.state.ack_inbox == inbox || one.state.inbox == inbox;
  });
  if (leaving == all.end()) return;
  Remove(channel->second, static_cast<size_t>(leaving - all.begin()), unsubscribes);
}

void SubscriptionReplay::Disconnect(const std::string& client) {
  if (client.empty()) return;
  for (auto& [name, channel] : channels_) {
    for (size_t left = channel.subscriptions.size(); left > 0; --left) {
      const SubscriptionState& state = channel.subscriptions[left - 1].state;
      if (state.client_id == client && !state.is_closed) Remove(channel, left - 1, false);
    }
  }
}

void SubscriptionReplay::SendAndAck(const Request& request) {
  const auto channel = channels_.find(request.channel);
  if (channel == channels_.end() || request.ack_inbox.empty()) return;
  const auto sent = ReadPacked(request.sent.value_or(ByteView()));
  const auto acked = ReadPacked(request.acked.value_or(ByteView()));
  for (Subscription& one : channel->second.subscriptions) {
    if (one.state.ack_inbox != request.ack_inbox || !sent || !acked) continue;
    std::set<uint64_t>* const left = one.state.queue_group.empty()
                                         ? nullptr
                                         : &channel->second.left_behind[one.state.queue_group];
    if (has_skipped_ && !AddPassedOver(channel->second.subscriptions, one, *sent,
                                       left != nullptr ? *left : one.pending))
      return;
    for (const uint64_t sequence : *sent) {
      one.state.last_sent = std::max(one.state.last_sent, sequence);
      one.pending.insert(sequence);
      if (left != nullptr) left->erase(sequence);
    }
    for (const uint64_t sequence : *acked) {
      one.pending.erase(sequence);
      if (left != nullptr) left->erase(sequence);
    }
    return;
  }
}

bool SubscriptionReplay::Apply(ByteView plain) {
  const auto decoded = Decode<Command>(plain, kCommands);
  if (!decoded.ok()) return false;
  const Command& command = decoded.value();
  const auto part = [](const std::optional<ByteView>& bytes, std::span<const Slot<Request>> slots) {
    return Decode<Request>(bytes.value_or(ByteView()), slots);
  };
  switch (static_cast<Operation>(command.type)) {
    case Operation::kPublish: {
      const auto published = ReadOperation(plain);
      if (!published) return false;
      if (published->messages.empty()) return true;
      const OperationMessage& last = published->messages.back();
      Channel* const channel = Find(std::string(last.channel), command.channel_id);
      if (channel != nullptr) channel->last = std::max(channel->last, last.sequence);
      return true;
    }
    case Operation::kSubscribe: {
      const auto added = part(command.subscription, Request::kAdded);
      if (!added.ok()) return false;
      auto asked = part(added.value().inner, Request::kAsked);
      if (!asked.ok()) return false;
      asked.value().ack_inbox = added.value().ack_inbox;
      asked.value().id = added.value().id;
      Subscribe(asked.value(), command.channel_id);
      return true;
    }
    case Operation::kRemoveSubscription:
    case Operation::kCloseSubscription: {
      const auto left = part(command.unsubscribe, Request::kLeft);
      if (!left.ok()) return false;
      Leave(left.value().channel, left.value().inbox,
            static_cast<Operation>(command.type) == Operation::kRemoveSubscription);
      return true;
    }
    case Operation::kSendAndAck: {
      const auto sent = part(command.sent_and_acked, Request::kSent);
      if (!sent.ok()) return false;
      SendAndAck(sent.value());
      return true;
    }
    case Operation::kDisconnect: {
      const auto client = part(command.disconnect, Request::kClient);
      if (!client.ok()) return false;
      Disconnect(client.value().client_id);
      return true;
    }
    case Operation::kDeleteChannel: {
      const auto channel = channels_.find(command.channel);
      const uint64_t id = command.channel_id;
      if (channel == channels_.end()) return true;
      if (id == 0 || channel->second.id == 0 || id == channel->second.id) channels_.erase(channel);
      return true;
    }
    case Operation::kConnect:
      return true;
  }
  return false;
}

std::map<std::string, std::vector<Subscription>> SubscriptionReplay::Durables() const {
  std::map<std::string, std::vector<Subscription>> durables;
  for (const auto& [name, channel] : channels_) {
    auto left_behind = channel.left_behind;
    for (const Subscription& one : channel.subscriptions) {
      if (!one.state.is_durable) continue;
      Subscription& durable = durables[name].emplace_back(one);
      // One member stands in for those that left.
      const auto left = left_behind.find(one.state.queue_group);
      if (one.state.queue_group.empty() || left == left_behind.end()) continue;
      durable.pending.merge(left->second);
      left_behind.erase(left);
    }
  }
  return durables;
}

}  // namespace atrest::stores
