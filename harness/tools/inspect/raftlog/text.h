// An inspection of a Raft directory for people, and how the logs of several nodes differ.
// Threads: one.
#pragma once

#include <ostream>
#include <string>
#include <vector>

#include "harness/stores/raftlog/inspect.h"

namespace atrest::inspect {

// With a newline at the end.
// Unless LISTS_ENTRIES, the entries are only counted.
void PrintRaftText(RaftReader& log, std::ostream& out, bool lists_entries = true);

struct NamedLog {
  std::string name;
  RaftReader log;
};

// Which entries the nodes do not agree on, once opened: a term, type, time or content that differs,
// and entries that a node lacks between the first and last that it has. What no key opens is
// compared with nothing. The data of configuration entries may differ: each node writes the first
// one itself (cluster.md 1.4).
// Returns a line for each of the first differences, or an empty string.
std::string RaftDifferences(std::vector<NamedLog>& nodes);

}  // namespace atrest::inspect
