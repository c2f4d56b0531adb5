// What the analysis of a NATS Streaming store assumes about its server, for files and SQL alike.
// Threads: a pure function.
#pragma once

#include <cstddef>
#include <string>
#include <vector>

#include "harness/tools/analysis/analysis.h"

namespace atrest::analysis {

struct StanPremises {
  bool encrypts = false;
  std::string key = {};      // The name of the server's key; empty if it was not given.
  std::string node_id = {};  // Empty for a store of a single server.
  size_t raft_logs = 0;      // How many nodes' logs were read.
  bool has_options = false;
  std::vector<std::string> left_out = {};  // The options that were passed over.
  const char* default_limits = "";         // Which limits apply without options.
};

Assumptions StanAssumptions(const StanPremises& premises);

}  // namespace atrest::analysis
