// The findings that concern a JetStream store as a whole: where its streams lie, the files that
// belong to none, and the server's configuration. Threads: none may change the environment.
#pragma once

#include <vector>

#include "harness/stores/jetstream/stream_folders.h"
#include "harness/tools/analysis/jetstream/node_servers.h"

namespace atrest::analysis::jetstream {

// Returns an element for each of FOLDERS, whose configurations are SETTINGS, and adds the findings
// about the streams that a server does not look for.
std::vector<Surroundings> SurveySurroundings(
    const stores::StoreToRead& store, const std::vector<stores::jetstream::StreamFolder>& folders,
    const std::vector<StoredSettings>& settings, const NodeServers& servers, Findings& findings);

// SURROUNDINGS has an element for each folder of LAYOUT.
void NoteTemporaryBlocks(const stores::jetstream::StoreLayout& layout,
                         std::vector<Surroundings>& surroundings);

void AddOtherFileFindings(const stores::jetstream::StoreLayout& layout, Findings& findings);

// What keeps RELEASE from starting with CONFIG, whatever the store holds.
Findings StartFindings(const ServerConfig& config, const Release& release);
// What CONFIG leaves open about the store.
void AddConfigurationDoubts(const ServerConfig& config, Findings& findings);

}  // namespace atrest::analysis::jetstream
