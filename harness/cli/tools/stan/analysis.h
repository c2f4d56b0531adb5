// How the verbs call the analysis of a NATS Streaming store.
// Errors: a store that cannot be read gives a finding. Threads: one.
#pragma once

#include <string>
#include <vector>

#include "harness/stores/file_tree.h"
#include "harness/tools/analysis/judgement.h"
#include "harness/tools/analysis/stan/diagnosis.h"

namespace atrest::cli {

// Asks about a server that starts now on the store in DIRECTORY.
diagnosis::Request StanRequestFor(const std::string& directory,
                                  const std::vector<keys::GivenKey>& keys, uint32_t crc_polynomial,
                                  const stores::Workers& workers);

// Returns the losses that a verb does not notice by reading the messages of CHANNELS, or of all
// channels if none is named. The store's server may be running.
analysis::Findings LossesBeyondReading(env::FileSystem& files, const diagnosis::Request& request,
                                       const std::vector<std::string>& channels);

// Analyses a store for a verb that does not know the options of its server.
analysis::Analysis AnalyzeStanStore(env::FileSystem& files, diagnosis::Request request);

// The same, without the findings that concern only subscriptions.
analysis::Analysis AnalyzeStanMessages(env::FileSystem& files, const diagnosis::Request& request);

// Analyses a resealed copy and its source, which may each hold several stores and Raft directories.
// ENTRIES lists the source. SOURCE has the old keys, and COPY the new one. If SERVER has
// options, its limits must keep the same messages of both.
analysis::Judgement JudgeResealedStan(env::FileSystem& files,
                                      const std::vector<stores::TreeEntry>& entries,
                                      const diagnosis::Request& source,
                                      const diagnosis::Request& copy,
                                      const forecast::Settings& server);

}  // namespace atrest::cli
