// Any one scenario shows a row that declares no needs for the target. That is so for "Other
// behaviour", which claims nothing.
// Threads: pure functions.
#pragma once

#include <cstddef>

#include "harness/conformance/decide/policy/row_needs.h"

namespace atrest::policy {

RowSupport UndeclaredSupportOf(size_t row, const suite::ScorecardRules& rules,
                               const verdict::RunSummary& summary);

}  // namespace atrest::policy
