// The findings about the files of a NATS Streaming store, whichever server opens them.
// Errors: a directory that cannot be listed is a Status. Threads: none shared.
#pragma once

#include <string>

#include "harness/stores/keys/store_summary.h"
#include "harness/tools/analysis/analysis.h"

namespace atrest::analysis {

Result<Findings> StanFileFindings(env::FileSystem& files, const std::string& directory,
                                  const diagnosis::StoreSummary& summary,
                                  const inspect::InspectOptions& options, const Commands& commands);

}  // namespace atrest::analysis
