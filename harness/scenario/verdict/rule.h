// What the policy records about a finding. The table of rules is in
// conformance/decide/policy/decision.cc.
// Threads: values.
#pragma once

#include <cstddef>
#include <string>

namespace atrest::verdict {

enum class Rule {
  kDisputed,
  kListed,
  kKnownDefect,
  kBaseline,
  kIntended,
  kFlaky,
  kImprovement,
  kOtherRelease,
  kOwnFormat,
  kHarmless,
  kUnanswered,
  kRegression,
  kNew,
};

// What the entry of a list says about a failure. The reason is empty if there is no entry.
struct Listing {
  std::string reason = {};
  std::string defect = {};   // The id that the reason cites, if the register has it.
  bool is_supplied = false;  // The list comes with atrest, so the user's own word outranks it.
};

// How often a failure has shown. All counts are 0 if nobody has compared attempts.
struct Recurrence {
  size_t seen = 0;
  size_t attempts = 0;
  size_t baseline_seen = 0;
  size_t baseline_attempts = 0;
  bool is_outvoted =
      false;  // The other attempts speak against it (conformance/decide/policy/attempts.h).

  bool is_race() const {
    return is_outvoted || seen < attempts ||
           (baseline_seen > 0 && baseline_seen < baseline_attempts);
  }
};

}  // namespace atrest::verdict
