// Turns the differences in a round, and those in the details of answers, into small cases. One
// counts only if the left server agrees with itself, and the right one steadily differs.
// Threads: one.
#pragma once

#include <cstddef>
#include <functional>
#include <optional>
#include <string>
#include <vector>

#include "harness/conformance/fuzz/compare/pair_run.h"
#include "harness/conformance/fuzz/shrink/minimise.h"

namespace atrest::compare {

struct Isolated {
  Case one;
  Difference difference;
};

struct Isolation {
  std::vector<Isolated> steady = {};
  std::vector<Difference> unsteady = {};    // Of `outcome.others`.
  std::vector<Difference> unexamined = {};  // Their kinds were too many, or the time was over.
};

// Examines each kind of `outcome.others`, and in a round also the difference that has ended it.
Isolation Isolate(const Case& performed, const PairOutcome& outcome, const Pair& pair,
                  const std::function<bool()>& is_late);

// Performs the case, and returns its first difference of this kind.
std::optional<Difference> DifferenceIn(const Case& one, const Pair& pair, const std::string& kind);

// Like DifferenceIn, if that recurs in several executions.
std::optional<Difference> SteadyDifference(const Case& one, const Pair& pair,
                                           const std::string& kind);

// The smallest case that is steady too. There is none if not even `found` is so a second time.
std::optional<Isolated> Shrunk(const Isolated& found, const Pair& pair,
                               const shrink::Limits& limits);

}  // namespace atrest::compare
