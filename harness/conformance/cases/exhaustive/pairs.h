// The histories in which each value of each factor meets a change of encryption, and every other
// value. Their names do not depend on the target, so a baseline with fewer features has the same.
// Threads: pure functions.
#pragma once

#include <cstddef>
#include <string>
#include <vector>

#include "harness/conformance/cases/exhaustive/exhaustive_tests.h"
#include "harness/conformance/cases/exhaustive/histories.h"

namespace atrest::enumeration {

enum class Breadth { kNone, kEachValue, kEachPair };

struct PairPlan {
  struct Omission {
    std::string name;
    std::string why;
  };
  std::vector<ShortHistory> histories;
  std::vector<Omission> omitted;  // What the test would cover if it were possible.
};

// Tests that can share a store have the same plan.
PairPlan PlanPairs(const Vocabulary& words, const ExhaustiveTest& test, Breadth breadth);

// Adds the three values of each step: before the change, during it and after it.
void AddValuesOfSteps(Vocabulary& words);

// An example is "stream.compressed with purge during the change".
std::string NameOf(const ValuePair& pair, const Vocabulary& words);

}  // namespace atrest::enumeration
