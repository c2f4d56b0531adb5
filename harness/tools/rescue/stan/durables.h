// Merges the durable subscriptions that several copies of a channel have.
// Threads: pure functions.
#pragma once

#include <cstdint>
#include <vector>

#include "harness/stores/stan/contents.h"

namespace atrest::rescue {

// Whether A has come further than B, which is another copy of the same subscription.
bool IsFurther(const stores::Subscription& a, const stores::Subscription& b);

// Returns the durable subscriptions of COPIES as a server keeps them while their clients are
// offline, numbered from 1. A queue group is one subscription, with the pending messages of all its
// members. Of several copies of a subscription, the one that has come furthest counts.
std::vector<stores::Subscription> OfflineDurables(
    const std::vector<const std::vector<stores::Subscription>*>& copies);

}  // namespace atrest::rescue
