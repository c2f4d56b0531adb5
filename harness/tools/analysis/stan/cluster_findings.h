// The findings about the nodes of a NATS Streaming cluster taken together: whether their Raft
// directories prove that no acknowledged message or subscription position is missing.
// Threads: pure functions.
#pragma once

#include <cstdint>
#include <map>
#include <string>

#include "harness/stores/raftlog/cluster_history.h"
#include "harness/tools/analysis/finding.h"

namespace atrest::analysis {

// Completes the sentence "The Raft directory ...", or is empty if the directory is intact.
std::string WhatIsWrongWithLog(const stores::NodeState& node);

// STORED has the last sequence of each channel in the nodes' stores.
Findings StanClusterFindings(const stores::ClusterHistory& history,
                             const std::map<std::string, uint64_t>& stored);

}  // namespace atrest::analysis
