// Searches a store of any format for a keystream that was used twice, and proves that the search
// could have found one.
//
// The search (oracles/disk/keystream_reuse.h) needs payloads that reach the cipher unchanged. One
// store gets random payloads, which most compressors leave as they are. Another gets long runs of
// one byte, which deflate turns into a periodic code. If both stores grow alike, nothing is
// compressed. Otherwise the search must find the random payloads in a store without a key, or the
// experiment is inconclusive.
// Errors: none; whatever prevents the experiment makes it inconclusive. Threads: none shared.
#pragma once

#include "harness/conformance/oracles/run/opaque/experiment.h"

namespace atrest::runner {

Result<ExperimentResult> FindReusedKeystream(const ExperimentSetup& setup);

}  // namespace atrest::runner
