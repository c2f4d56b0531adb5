#include "harness/tools/move/durables.h"

#include <algorithm>
#include <map>
#include <utility>

namespace atrest::moving {

std::string Durable::Shown() const {
  return "durable " + name + (group.empty() ? " of client " + client : " of queue group " + group);
}

std::vector<Durable> DurablesOf(const std::vector<stores::Subscription>& subscriptions) {
  std::map<std::pair<std::string, std::string>, Durable> found;
  for (const stores::Subscription& subscription : subscriptions) {
    const stores::SubscriptionState& state = subscription.state;
    if (!state.is_durable) continue;
    const bool is_queue = !state.queue_group.empty();
    Durable& durable =
        is_queue ? found[{"", state.queue_group}] : found[{state.client_id, state.durable_name}];
    if (is_queue) {
      // Both names are in one.
      const size_t colon = state.queue_group.find(':');
      durable.name = state.queue_group.substr(0, colon);
      durable.group =
          colon == std::string::npos ? durable.name : state.queue_group.substr(colon + 1);
    } else {
      durable.name = state.durable_name;
      durable.client = state.client_id;
    }
    durable.last_sent = std::max(durable.last_sent, state.last_sent);
    durable.unacknowledged.insert(subscription.pending.begin(), subscription.pending.end());
    // Each member has a limit of its own; a consumer has one for all of them.
    durable.max_in_flight += std::max(state.max_in_flight, 1);
    durable.ack_wait_s = std::max(durable.ack_wait_s, state.ack_wait_s);
  }
  std::vector<Durable> durables;
  durables.reserve(found.size());
  for (auto& [key, durable] : found) durables.push_back(std::move(durable));
  return durables;
}

std::string PlainName(const std::string& name) {
  std::string plain = name;
  for (char& letter : plain) {
    const bool is_plain = (letter >= 'a' && letter <= 'z') || (letter >= 'A' && letter <= 'Z') ||
                          (letter >= '0' && letter <= '9') || letter == '-' ||
                          static_cast<unsigned char>(letter) >= 0x80;
    if (!is_plain) letter = '_';
  }
  return plain;
}

std::string ConsumerName(const Durable& durable, const std::vector<Durable>& all) {
  const auto is_alike = [&](const Durable& other) {
    return PlainName(other.name) == PlainName(durable.name);
  };
  if (std::ranges::count_if(all, is_alike) == 1) return PlainName(durable.name);
  return PlainName(durable.name) + "_" + PlainName(durable.client + durable.group);
}

}  // namespace atrest::moving
