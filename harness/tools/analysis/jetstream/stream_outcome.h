// Reads one stream and applies every rule of the analysis to it, for each range of releases.
// Threads: several streams may be analysed at once if the store has a single worker.
#pragma once

#include <vector>

#include "harness/tools/analysis/jetstream/analyze.h"
#include "harness/tools/analysis/jetstream/stream_case.h"

namespace atrest::analysis::jetstream {

// What the analyses of all streams of a store share.
struct StoreContext {
  const Question& question;
  const AssumedServer& server;
  const std::vector<Releases>& ranges;  // Of AlikeRanges.
  const StreamObserver& observe;
  const stores::jetstream::ClusterNodes& nodes;
};

struct AnalysedStream {
  StreamOutcome outcome = {};
  Findings findings = {};
};

AnalysedStream AnalyzeStream(const stores::StoreToRead& store,
                             const stores::jetstream::StreamFolder& folder,
                             const Surroundings& surroundings, const StoreContext& context);

}  // namespace atrest::analysis::jetstream
