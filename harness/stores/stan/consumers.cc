#include "harness/stores/stan/consumers.h"

#include <algorithm>
#include <map>
#include <utility>

namespace atrest::stores {
namespace {

void AddMember(const Subscription& member, Consumer& consumer) {
  const SubscriptionState& state = member.state;
  consumer.id = DurableId(state.client_id, state.durable_name, state.queue_group);
  if (state.queue_group.empty()) {
    consumer.name = state.durable_name;
    consumer.client = state.client_id;
  } else {
    const size_t colon = state.queue_group.find(':');
    consumer.name = state.queue_group.substr(0, colon);
    consumer.group =
        colon == std::string::npos ? consumer.name : state.queue_group.substr(colon + 1);
  }
  consumer.has_position = true;
  consumer.last_sent = std::max(consumer.last_sent, state.last_sent);
  consumer.unacknowledged.insert(member.pending.begin(), member.pending.end());
  consumer.ack_floor =
      consumer.unacknowledged.empty() ? consumer.last_sent : *consumer.unacknowledged.begin() - 1;
  // Each member has its own limit, whereas a consumer has one limit for all its readers.
  consumer.max_in_flight += std::max(state.max_in_flight, 1);
  consumer.ack_wait_s = std::max(consumer.ack_wait_s, state.ack_wait_s);
}

}  // namespace

std::string DurableId(const std::string& client, const std::string& durable,
                      const std::string& queue_group) {
  return queue_group.empty() ? client + "/" + durable : queue_group;
}

void AppendDurables(const std::string& channel, const std::vector<Subscription>& subscriptions,
                    std::vector<Consumer>& consumers) {
  std::map<std::pair<std::string, std::string>, Consumer> by_owner;
  for (const Subscription& subscription : subscriptions) {
    const SubscriptionState& state = subscription.state;
    if (!state.is_durable) continue;
    AddMember(subscription, state.queue_group.empty()
                                ? by_owner[{state.client_id, state.durable_name}]
                                : by_owner[{"", state.queue_group}]);
  }
  for (auto& [owner, consumer] : by_owner) {
    consumer.stream = channel;
    consumers.push_back(std::move(consumer));
  }
}

}  // namespace atrest::stores
