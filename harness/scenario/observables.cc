#include "harness/scenario/observables.h"

#include <algorithm>

#include "harness/scenario/needs.h"
#include "harness/scenario/sql.h"

namespace atrest::scenario {

// An opaque format may keep something outside its directory, and a simulated clock begins anew.
Observables ObservablesOf(const std::vector<std::string>& capabilities) {
  const bool is_known = !HasOwnFormat(capabilities);
  return {.knows_layout = is_known,
          .knows_key_rules = is_known,
          .knows_envelope = is_known,
          .can_copy_store = is_known && DatabaseAmong(capabilities).empty() &&
                            !std::ranges::contains(capabilities, "clock")};
}

}  // namespace atrest::scenario
