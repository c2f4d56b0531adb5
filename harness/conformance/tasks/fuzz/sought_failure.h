// Keeps a failure what it is while its scenario is shrunk. A new failure could otherwise turn into
// a known defect that looks the same, and a regression into a failure that the baseline has too.
// Ownership: the bench borrows the cases.
// Threads: one.
#pragma once

#include "harness/conformance/tasks/fuzz/cases.h"

namespace atrest::campaign {

// Returns a bench on which only failures like this one count. It serves one reduction: once the
// baseline has passed a scenario that shows a regression, it must pass all later ones.
shrink::Bench LookingFor(const Failure& failure, const Cases& cases);

}  // namespace atrest::campaign
