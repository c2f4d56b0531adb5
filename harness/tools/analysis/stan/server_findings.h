// The findings that follow from dry runs of a NATS Streaming server on a store.
// Threads: a pure function.
#pragma once

#include "harness/tools/analysis/stan/diagnosis.h"
#include "harness/tools/common/dry_run/server_limits.h"

namespace atrest::analysis {

// Adds a stream for each channel to RESULT, and the findings.
void AddStanServerFindings(const diagnosis::Diagnosis& diagnosis, const Commands& commands,
                           Analysis& result);

// Reports a channel with MESSAGES that max_inactivity will delete. Like a max_age that has not yet
// passed, this is safe, unless the limit may be new and leaves clients no time to return.
void AddInactivityFinding(const std::string& channel, uint64_t messages,
                          const forecast::ServerLimits& limits, bool has_same_limits,
                          Findings& findings);

}  // namespace atrest::analysis
