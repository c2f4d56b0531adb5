// The findings about an SQL store as a whole: its schema, its ServerInfo row, the completeness of
// its dump, and the options of its server.
// Threads: pure functions.
#pragma once

#include <vector>

#include "harness/stores/sql/channels.h"
#include "harness/tools/analysis/sql/analyze.h"

namespace atrest::analysis::sql {

Findings TableFindings(const stores::sql::Tables& tables,
                       const std::vector<stores::sql::Channel>& channels, const Request& request);

}  // namespace atrest::analysis::sql
