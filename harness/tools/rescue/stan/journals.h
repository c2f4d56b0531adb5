// The journals of a file store as a server leaves them behind a compaction: what is there, without
// what became of it.
// Threads: pure functions.
#pragma once

#include <vector>

#include "harness/stores/checksum.h"
#include "harness/stores/stan/contents.h"

namespace atrest::rescue {

// server.dat
Bytes ServerFile(const stores::ServerInfo& server, const stores::Checksum& checksum);
// clients.dat
Bytes ClientsFile(const std::vector<stores::ClientInfo>& clients, const stores::Checksum& checksum);
// subs.dat
Bytes SubscriptionsFile(const std::vector<stores::Subscription>& subscriptions,
                        const stores::Checksum& checksum);

}  // namespace atrest::rescue
