// The one entry to the analysis of a source, whatever its format.
// The analysis of a store that changes meanwhile is repeated at most twice.
// Errors: a Status if the source cannot be read at all. Everything else is a finding.
// Threads: one caller.
#pragma once

#include <functional>
#include <memory>
#include <string>

#include "harness/tools/analysis/analysis.h"
#include "harness/tools/analysis/jetstream/analyze.h"
#include "harness/tools/analysis/stan/diagnosis.h"
#include "harness/tools/source/source.h"

namespace atrest::source {

// What the caller wants to know. Each purpose after the first leaves some findings out.
enum class Purpose {
  // What the server of the request does with the source. It takes a key exactly as given.
  kServer,
  // The same for a server whose options are not known, and which has the key that fits.
  kStoreAlone,
  // For a caller that reads the messages itself, or starts a real server.
  kMessages,
  // The losses in a NATS Streaming store that a caller does not notice by reading its messages.
  // The store's server may be running.
  kUnnoticedLosses,
};

struct Analyzed {
  analysis::Analysis analysis = {};
  // The facts behind the analysis of a NATS Streaming file store, for Purpose::kServer.
  std::shared_ptr<diagnosis::Diagnosis> diagnosis = {};
};

// A source of Kind::kRaftLog stands for all of its Source::raft_logs. One of Kind::kOtherStore has
// no findings. If the source changes, its view may be taken again, so call this before reading it.
Result<Analyzed> Analyze(const Source& source, const Request& request, Purpose purpose);

using StoreObserver = std::function<void(
    const stores::StoreToRead&, const stores::jetstream::StreamFolder&,
    const stores::jetstream::StreamFiles&, const stores::jetstream::StreamScan&)>;

// The same, and OBSERVE is shown each stream of a JetStream store, again with each new view.
Result<Analyzed> Analyze(const Source& source, const Request& request, Purpose purpose,
                         const StoreObserver& observe);

// Asks about a server that starts now on SOURCE.
analysis::Question QuestionAbout(const Source& source, const Request& request);

}  // namespace atrest::source
