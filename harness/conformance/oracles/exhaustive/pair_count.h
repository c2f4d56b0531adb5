// Counts the pairs of values that one exhaustive test has covered, and names all others with the
// reason. A pair counts only if both of its values have taken effect in the same history.
// Ownership: the vocabulary is borrowed.
// Threads: one.
#pragma once

#include <map>
#include <string>
#include <vector>

#include "harness/conformance/cases/exhaustive/pairs.h"
#include "harness/scenario/verdict/enumeration.h"

namespace atrest::enumeration {

class PairCount {
 public:
  PairCount(const Vocabulary& words, const ExhaustiveTest& test) : words_(words), test_(test) {}

  void Expect(const PairPlan& plan);
  // `why_not` has the reason for each value of the history that has not taken effect.
  void Add(const ShortHistory& history, const std::map<size_t, std::string>& why_not);
  void LeaveOut(const ShortHistory& history, const std::string& why);
  verdict::Pairs Conclude() const;

 private:
  std::string WhyNotUnderWrongKey(const ValuePair& pair) const;

  const Vocabulary& words_;
  const ExhaustiveTest& test_;
  std::map<std::string, std::vector<ValuePair>> expected_;  // By history.
  verdict::Pairs pairs_;
};

}  // namespace atrest::enumeration
