// What the analysis of a JetStream store assumes about its servers, and the steps that follow from
// the keys alone.
// Threads: pure functions.
#pragma once

#include "harness/stores/jetstream/cluster_nodes.h"
#include "harness/tools/analysis/jetstream/analyze.h"
#include "harness/tools/analysis/jetstream/node_servers.h"

namespace atrest::analysis::jetstream {

struct Premises {
  const Request& request;
  const stores::NamedKeys& given_keys;
  const stores::NamedKeys& keys;  // The given ones, and those of the configuration.
  const NodeServers& servers;
  const stores::jetstream::ClusterNodes& nodes;
};

// Sets Analysis::assumptions and Analysis::next. The findings of ANALYSIS must be complete.
void StateAssumptions(const Premises& premises, Analysis& analysis);

}  // namespace atrest::analysis::jetstream
