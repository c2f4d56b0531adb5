// How often a finding has shown, as JSON for saved runs and for other processes.
#pragma once

#include <nlohmann/json.hpp>

#include "harness/scenario/verdict/rule.h"

namespace atrest::verdict {

NLOHMANN_DEFINE_TYPE_NON_INTRUSIVE(Recurrence, seen, attempts, baseline_seen, baseline_attempts,
                                   is_outvoted)

}  // namespace atrest::verdict
