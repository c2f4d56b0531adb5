// Pairs the files of a repeated --config with the nodes of a cluster.
// The nodes within a directory are sorted by name. They may be copies, so store_dir is checked only
// if at least one lies where its own configuration says. If a single JetStream configuration has a
// server_name, and its key fits only some nodes, the answer of inspect is unknown.
// Errors: kInvalid if their numbers differ. Threads: none may change the environment meanwhile.
#pragma once

#include <string>
#include <vector>

#include "harness/tools/source/request.h"

namespace atrest::source {

// Returns REQUEST with FILE as its only configuration.
Request WithConfig(Request request, const std::string& file);
// Returns a request for each configuration of REQUEST, or else REQUEST itself.
std::vector<Request> ForEachConfig(const Request& request);

// Returns a request for each of the store DIRECTORIES of nodes. A configuration belongs to the
// directory that it names. Failing that, it belongs to the only one whose path contains the name of
// its node, of its store or of the file. The others are paired in their order.
Result<std::vector<Request>> ForEachNode(const Request& request,
                                         const std::vector<std::string>& directories);

}  // namespace atrest::source
