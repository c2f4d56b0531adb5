// The findings of a NATS Streaming rehearsal that no start of the server shows: the settings that
// the rehearsal cannot test. Threads: pure functions, except that they look at directories.
#pragma once

#include <string>

#include "harness/tools/analysis/finding.h"
#include "harness/tools/rehearse/stan/config.h"
#include "harness/tools/rehearse/stan/contents.h"

namespace atrest::rehearse {

// Whether the largest message, with its envelope, may be too large for the NATS server.
bool ExceedsMaxPayload(const StanConfig& config, const StanStored& stored);

// Returns a finding for each setting of CONFIG that a rehearsal leaves out or replaces, and that
// could matter for the store in the directory ORIGINAL.
analysis::Findings UntestedSettings(const StanConfig& config, const StanStored& stored,
                                    const std::string& original);

}  // namespace atrest::rehearse
