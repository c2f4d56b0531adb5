// The findings of a NATS Streaming rehearsal that no start of the server shows: what the analysis
// finds in the files, and the settings that the rehearsal cannot test.
// Errors: those of the analysis. Threads: those of Setup::workers.
#pragma once

#include <string>
#include <vector>

#include "harness/tools/analysis/finding.h"
#include "harness/tools/common/dry_run/forecast.h"
#include "harness/tools/rehearse/plan.h"
#include "harness/tools/rehearse/stan/config.h"
#include "harness/tools/rehearse/stan/contents.h"

namespace atrest::rehearse {

// Whether the largest message, with its envelope, may be too large for the NATS server.
bool ExceedsMaxPayload(const StanConfig& config, const StanStored& stored);

// Returns a finding for each setting of CONFIG that a rehearsal leaves out or replaces, and that
// could matter for the store in the directory ORIGINAL.
analysis::Findings UntestedSettings(const StanConfig& config, const StanStored& stored,
                                    const std::string& original);
// The same for an SQL store. Its own analysis covers the options that choose the store.
analysis::Findings UntestedSqlSettings(StanConfig config, const StanStored& stored);

// Returns a finding for each channel that the max_inactivity of any node can delete. A rehearsal
// subscribes at once, so its server never reaches that limit.
analysis::Findings InactivityFindings(const std::vector<StanConfig>& configs,
                                      const Contents& contents, bool has_same_limits);

// Returns the findings about the files of the store in ORIGINAL, which is only read.
Result<analysis::Findings> AnalyzeStanFiles(const std::string& original, const Setup& setup);

// Marks as expired the messages of CONTENTS that the limits of SERVER remove from the store in
// DIRECTORY.
Status ExpireBeyondLimits(const std::string& directory, const forecast::Settings& server,
                          const Setup& setup, Contents& contents);

}  // namespace atrest::rehearse
