// Tells a real pass from that of a scenario whose known defect depends on a race. The latter
// has the kind of a pass and the reason of its list entry, and counts as that defect.
// Threads: pure functions.
#pragma once

#include <string>

#include "harness/scenario/verdict/verdict.h"

namespace atrest::verdict {

inline bool IsPass(const Verdict& verdict) {
  return verdict.kind == Kind::kPass || verdict.kind == Kind::kRejectedAsExpected;
}

inline bool PassedDespiteRace(const Verdict& verdict) {
  return IsPass(verdict) && !verdict.primary.known.empty();
}

// The scenario expects what a known defect does, so its pass counts as that defect too.
inline bool PassedWithDefect(const Verdict& verdict) {
  return PassedDespiteRace(verdict) && verdict.primary.accepted_by == Rule::kKnownDefect;
}

// The message of VERDICT for reports that people read.
inline std::string ShownMessage(const Verdict& verdict) {
  if (!PassedDespiteRace(verdict)) return verdict.primary.message;
  if (PassedWithDefect(verdict)) return "The server behaves like 0.25.6, which does harm here.";
  return "The defect depends on a race and did not show in this run, which does not prove a fix.";
}

}  // namespace atrest::verdict
