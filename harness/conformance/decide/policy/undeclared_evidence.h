// Any one scenario shows a category that declares no needs for the target. That is so for "Other
// behaviour", which claims nothing.
// Threads: pure functions.
#pragma once

#include <cstddef>

#include "harness/conformance/decide/policy/category_needs.h"

namespace atrest::policy {

CategorySupport UndeclaredSupportOf(size_t category, const suite::ScorecardRules& rules,
                                    const verdict::RunSummary& summary);

}  // namespace atrest::policy
