// The findings of a JetStream rehearsal that no start of the server shows: those of the analysis of
// the stores, and the settings that the rehearsal cannot test.
// Errors: those of the analysis. Threads: those of Setup::workers.
#pragma once

#include <string>
#include <vector>

#include "harness/tools/analysis/finding.h"
#include "harness/tools/rehearse/jetstream/config.h"
#include "harness/tools/rehearse/jetstream/contents.h"
#include "harness/tools/rehearse/jetstream/sources.h"
#include "harness/tools/rehearse/plan.h"

namespace atrest::rehearse {

// Returns a finding for each setting of CONFIG that a rehearsal leaves out or replaces, and that
// could matter for the store in the directory ORIGINAL.
analysis::Findings UntestedSettings(const JetstreamConfig& config, const JetstreamStored& stored,
                                    const std::string& original);

analysis::Finding RenamedNodesFinding(const std::vector<std::string>& names);

// Returns the findings of all NODES. That a node is behind is harmless if another node has the
// stream intact, because the rehearsal checks that every replica catches up.
analysis::Findings FindingsOfCluster(const std::vector<analysis::Analysis>& nodes);

// Analyses each of COPIES for its PLANNED configuration and for SERVER, such as "nats-server
// 2.10.27". Appends to FINDINGS, sets Stream::last_used in CONTENTS, and shows each stream to
// SOURCES.
Status AnalyzeCopies(const Folders& copies, const std::vector<analysis::ServerConfig>& planned,
                     const Setup& setup, const std::string& server, Contents& contents,
                     analysis::Findings& findings, SourceFinder& sources);

}  // namespace atrest::rehearse
