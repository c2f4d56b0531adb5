// Asks all oracles which of two servers is wrong where they differ, and how alike the two are.
// Threads: one.
#pragma once

#include "harness/conformance/decide/policy/difference.h"
#include "harness/conformance/tasks/compare/pair_run.h"

namespace atrest::compare {

// Each target performs the case alone.
policy::Blames BlamesFor(const Case& one, const Difference& difference, const Pair& pair);

// Lets two JetStream servers fill some streams, and compares the sizes of their blocks.
bool HaveSameBlocks(const Pair& pair);

}  // namespace atrest::compare
