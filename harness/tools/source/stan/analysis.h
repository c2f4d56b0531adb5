// The part of source/analysis.h for NATS Streaming file stores.
// Errors: only Purpose::kServer fails on a store that cannot be read; the others give a finding.
// Threads: one caller.
#pragma once

#include <vector>

#include "harness/stores/file_tree.h"
#include "harness/tools/analysis/judgement.h"
#include "harness/tools/source/analysis.h"

namespace atrest::source {

Result<Analyzed> AnalyzeStanFiles(const Source& source, const Request& request, Purpose purpose);

// Analyses a resealed copy and its original, which may each hold several stores and Raft
// directories. ENTRIES lists the original. If ORIGINAL has server options, their limits must keep
// the same messages of both.
analysis::Judgement JudgeResealedStan(const std::vector<stores::TreeEntry>& entries,
                                      const Request& original, const Request& resealed);

}  // namespace atrest::source
