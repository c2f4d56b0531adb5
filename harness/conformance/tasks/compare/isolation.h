// Turns the differences of an execution into suspects, each with the smallest case that may show
// it, and finds smaller cases for those that have been confirmed.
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

// A difference with its case, from its first sighting to the report. It is a suspect until it has
// been examined.
struct Divergence {
  std::string case_text;  // As PrintCase writes it. The difference is in its last step or read.
  Difference difference;
  uint64_t seed = 0;
  bool is_dense = false;
  bool is_end = false;              // It has ended the execution.
  std::set<std::string> histories;  // Those of the case, if it is dense.
  size_t step_in_round = 0;

  // Its examination sets the members of this group.
  policy::Gravity gravity = policy::Gravity::kAnswer;
  verdict::Rule rule = verdict::Rule::kUnanswered;
  verdict::Recurrence recurrence = {};
  bool has_recurred = false;
  std::string doubt = {};  // Why executions were in vain, if some were.
  Symptom shows = {};

  uint64_t count = 1;  // The suspects that it stands for.
  std::vector<std::string> steps = {};
  size_t attempts = 1;    // That a command needs to repeat it.
  std::string file = {};  // Empty unless it is saved.

  // Whether it blames a server. One that is undecided does not, but lets no run pass either.
  bool counts() const { return rule == verdict::Rule::kRegression || rule == verdict::Rule::kNew; }
};

// A later difference of a history mostly follows from its first. It is a suspect of its own only if
// the model sees a new fault in it, or after those that at least half of the histories show.
std::vector<Divergence> SuspectsOf(const Case& performed, const PairOutcome& outcome);

// The difference of an execution that repeats `sought`: a fault of the same kind on the same side
// at any step, or else the first difference of the same kind.
std::optional<Difference> Recurring(const Difference& sought, const PairOutcome& outcome);

// Any stream can make a server panic or stall, also in the step of another, and a difference may
// need the other streams, as one in a shared cache does. Without a result, not even the whole round
// has shown it again.
std::optional<Divergence> Traced(const Divergence& suspect, const Case& round, const Pair& pair);
// The suspect with all histories of its round.
Divergence Untraced(const Divergence& suspect, const Case& round);

// The smallest case comes first. Shrinking may slip into a race, so a few larger ones follow.
std::vector<Divergence> ShrunkCases(const Divergence& suspect, const Case& one, const Pair& pair,
                                    const shrink::Limits& limits);

}  // namespace atrest::compare
