// Decides about the messages that a server would serve from one copy of a stream, although that
// copy or another one suggests that they were removed. Only those that the current replicas of a
// cluster prove to be stale may disappear. The others stay in the stream or are set aside.
// Ownership: the copies are borrowed and changed. Threads: none shared.
#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "harness/stores/jetstream/doubts.h"
#include "harness/tools/copies/jetstream/merge.h"

namespace atrest::rescue {

enum class DoubtPolicy {
  kKeep,
  // Moves them to StreamContents::set_aside, except where the doubt is weak (see IsWeak).
  kSetAside,
};

struct SettledDoubts {
  stores::jetstream::Doubts kept = {};
  stores::jetstream::Doubts set_aside = {};
  uint64_t stale = 0;  // The number of messages that only outdated replicas still had.
};

// Afterwards, the stream consists of all messages that any of MERGED.copies holds.
SettledDoubts SettleDoubts(const MergedStream& merged, DoubtPolicy policy);

// "4 messages, sequence 2, 7 to 9"
std::string LostRangesText(const std::vector<stores::jetstream::SequenceRange>& ranges);
// Returns one clause for each of the DOUBTS about messages that the output keeps. CONFIGURATION is
// that of their stream.
std::vector<std::string> KeptWarnings(const stores::jetstream::Doubts& doubts,
                                      const std::string& configuration);

}  // namespace atrest::rescue
