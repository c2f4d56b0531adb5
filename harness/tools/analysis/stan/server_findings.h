// The findings that follow from dry runs of a NATS Streaming server on a store.
// Threads: a pure function.
#pragma once

#include "harness/tools/analysis/stan/diagnosis.h"

namespace atrest::analysis {

// Adds a stream for each channel to RESULT, and the findings.
void AddStanServerFindings(const diagnosis::Diagnosis& diagnosis, const Commands& commands,
                           Analysis& result);

}  // namespace atrest::analysis
