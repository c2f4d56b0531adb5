// Converts the subscription records of NATS Streaming to the consumers of the Store interface.
// Threads: pure functions.
#pragma once

#include <string>
#include <vector>

#include "harness/stores/stan/contents.h"
#include "harness/stores/store.h"

namespace atrest::stores {

// Returns Consumer::id. QUEUE_GROUP is "DURABLE:GROUP", as the server stores it, or empty.
std::string DurableId(const std::string& client, const std::string& durable,
                      const std::string& queue_group);

// Appends the durable subscriptions of CHANNEL to CONSUMERS, queue groups first. Subscriptions that
// are not durable end with their client and are left out.
void AppendDurables(const std::string& channel, const std::vector<Subscription>& subscriptions,
                    std::vector<Consumer>& consumers);

}  // namespace atrest::stores
