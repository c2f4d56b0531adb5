// What a rehearsal of several nats-servers needs beyond that of one: the names under which the
// stores know each other, routes on this machine, and the wait for leaders.
// Errors: kInvalid where the given nodes are not the cluster of their stores. Threads: one.
#pragma once

#include <cstdint>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "harness/tools/analysis/finding.h"
#include "harness/tools/rehearse/jetstream/config.h"
#include "harness/tools/rehearse/node_group.h"
#include "harness/tools/rehearse/store_contents.h"

namespace atrest::rehearse {

// Under other names, or without one of them, the nodes would be another cluster than the planned
// one. PEERS: their ids, as the stores have them.
Status CheckNodeNames(const std::vector<std::string>& names, const std::set<std::string>& peers);

// Returns those of NAMES that the cluster with these PEERS does not have.
std::vector<std::string> UnknownNames(const std::vector<std::string>& names,
                                      const std::set<std::string>& peers);

struct Routes {
  std::string cluster;
  std::string password;
  std::vector<uint16_t> ports;  // one for each node
};
std::vector<uint16_t> FreePorts(size_t count);
// For the configuration of node number NODE.
std::string RoutesText(const Routes& routes, size_t node, const std::string& name);

// The Raft groups that have not settled.
struct Unsettled {
  std::set<std::string> leaderless;  // Clients get no answer about these streams.
  std::set<std::pair<std::string, std::string>> leaderless_consumers;  // With their streams.
  analysis::Findings lagging;  // The streams and consumers of which a replica is not current.
};

// Waits, within a bound, until the streams and consumers of STORED have leaders and their replicas
// have caught up.
Unsettled AwaitLeaders(NodeGroup& nodes, const Logins& logins, const Contents& stored,
                       int patience);

// Whether SEEN has each stream of STORED that AwaitLeaders found a leader of.
bool HasAllLed(const Contents& seen, const Logins& logins, const Contents& stored,
               const std::set<std::string>& leaderless);

// Leaves in Stream::silent_consumers of SEEN only those that AwaitLeaders found a leader of, so
// that the others count as lost. Returns whether any are left.
bool KeepConsumersInElection(Contents& seen, const Logins& logins, const Contents& stored,
                             const Unsettled& unsettled);

}  // namespace atrest::rehearse
