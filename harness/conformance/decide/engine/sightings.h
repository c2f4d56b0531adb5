// Settles one difference between two servers, where the comparison itself tells whether an attempt
// has shown it. Such attempts mostly wait, so several may be under way at once.
// Threads: a value.
#pragma once

#include <cstddef>

#include "harness/conformance/decide/engine/settle.h"
#include "harness/conformance/decide/policy/difference.h"

namespace atrest::engine {

struct Pending {
  size_t own = 0;
  size_t baseline = 0;
};

// The baseline is the server that has not shown the difference. There is none if no server can
// show it alone.
class Sightings {
 public:
  // It begins with the first sighting.
  explicit Sightings(policy::Gravity gravity);

  // The reason is Retry::kAlone or Retry::kOnBaseline.
  void Take(policy::Retry reason, bool is_seen);
  // The attempt to begin now. Retry::kNone means that the matter is settled, or that it depends on
  // those that are pending.
  policy::Retry Next(bool has_baseline, Pending pending = {}) const;

  const verdict::Recurrence& counts() const { return counts_; }
  // It is Rule::kUnanswered while further attempts may change it. `sides` may be null.
  verdict::Rule Decide(bool has_baseline, const policy::Sides* sides) const;

 private:
  policy::AttemptRules rules_;
  Attempts attempts_;
  verdict::Recurrence counts_;
};

}  // namespace atrest::engine
