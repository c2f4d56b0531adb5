// Turns the differences of an execution into suspects, each with the smallest case that may show
// it, and says what a smaller case must show.
// Threads: one.
#pragma once

#include <cstddef>
#include <cstdint>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "harness/conformance/decide/shrink/minimise.h"
#include "harness/conformance/tasks/compare/pair_run.h"

namespace atrest::compare {

// A difference with its case.
struct Suspect {
  std::string case_text;  // As PrintCase writes it. The difference is in its last step or read.
  Difference difference;
  uint64_t seed = 0;
  bool is_dense = false;
  bool is_end = false;              // It has ended the execution.
  std::set<std::string> histories;  // Those of the case, if it is dense.
  size_t step_in_round = 0;
  policy::Gravity gravity = policy::Gravity::kAnswer;  // That of its first sighting.

  // Its attempts set the members of this group (attempts.h).
  verdict::Rule rule = verdict::Rule::kUnanswered;
  verdict::Recurrence recurrence = {};
  bool has_recurred = false;
  bool has_same_blocks = true;  // The two servers have.
  std::string doubt = {};       // Why executions were in vain, if some were.

  // Whether it blames a server. One that is inconclusive does not, but lets no run pass either.
  bool counts() const { return rule == verdict::Rule::kRegression || rule == verdict::Rule::kNew; }
  bool is_chance() const {
    return rule == verdict::Rule::kFlaky || rule == verdict::Rule::kBaseline;
  }
};

policy::Gravity GravityOf(const Suspect& suspect, bool has_baseline);
// Suspects with the same cause are reported as one.
std::string CauseOf(const Difference& difference);
// The side that the difference is held against. The other one is its baseline.
size_t WrongSideOf(const Difference& difference, bool has_baseline);
Symptom SymptomOf(const Difference& difference, bool has_baseline);

// A later difference of a history mostly follows from its first. It is a suspect of its own only if
// the model sees a new fault in it, or after those that at least half of the histories show.
std::vector<Suspect> SuspectsOf(const Case& performed, const PairOutcome& outcome,
                                bool has_baseline);
// The suspect with these histories of its round.
Suspect WithHistories(const Suspect& suspect, const Case& round,
                      const std::set<std::string>& histories);

// The difference of an execution that repeats `sought`: a fault of the same kind on the same side
// at any step, or else the first difference of the same kind.
std::optional<Difference> Recurring(const Difference& sought, const PairOutcome& outcome);

// The smallest case comes first. Shrinking may slip into a race, so a few larger ones follow.
std::vector<Suspect> ShrunkCases(const Suspect& suspect, const Case& one, const Pair& pair,
                                 const shrink::Limits& limits);

}  // namespace atrest::compare
