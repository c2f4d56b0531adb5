#include "harness/tools/rescue/stan/durables.h"

#include <algorithm>
#include <map>
#include <string>
#include <tuple>
#include <utility>

namespace atrest::rescue {
namespace {

using DurablesByName =
    std::map<std::tuple<std::string, std::string, std::string>, stores::Subscription>;

DurablesByName TakeOffline(const std::vector<stores::Subscription>& subscriptions) {
  DurablesByName durables;
  for (const stores::Subscription& member : subscriptions) {
    stores::SubscriptionState state = member.state;
    if (!state.is_durable && state.durable_name.empty()) continue;
    state.is_durable = true;
    // A server recognises an offline queue group by the lack of a client.
    state.is_closed = state.queue_group.empty();
    if (!state.queue_group.empty()) state.client_id.clear();
    stores::Subscription& durable =
        durables[{state.queue_group, state.client_id, state.durable_name}];
    state.last_sent = std::max(state.last_sent, durable.state.last_sent);
    durable.state = std::move(state);
    durable.pending.insert(member.pending.begin(), member.pending.end());
  }
  return durables;
}

}  // namespace

bool IsFurther(const stores::Subscription& a, const stores::Subscription& b) {
  if (a.state.last_sent != b.state.last_sent) return a.state.last_sent > b.state.last_sent;
  return a.pending.size() < b.pending.size();
}

std::vector<stores::Subscription> OfflineDurables(
    const std::vector<const std::vector<stores::Subscription>*>& copies) {
  DurablesByName best;
  for (const auto* copy : copies) {
    for (const auto& [name, durable] : TakeOffline(*copy)) {
      stores::Subscription& known = best.try_emplace(name, durable).first->second;
      if (IsFurther(durable, known)) known = durable;
    }
  }
  std::vector<stores::Subscription> all;
  for (auto& [name, durable] : best) {
    durable.state.id = all.size() + 1;
    all.push_back(std::move(durable));
  }
  return all;
}

}  // namespace atrest::rescue
