#include "harness/conformance/oracles/exhaustive/pair_count.h"

#include <ranges>
#include <utility>

namespace atrest::enumeration {
namespace {

void NoteUncovered(std::string name, const std::string& why, verdict::Pairs& pairs) {
  verdict::UncoveredPairs& alike = pairs.uncovered[why];
  if (++alike.count <= verdict::Effects::kNamedMax) alike.names.push_back(std::move(name));
}

}  // namespace

void PairCount::Expect(const PairPlan& plan) {
  for (const ShortHistory& history : plan.histories) expected_[history.name] = history.owed;
  for (const auto& [name, why] : plan.omitted) NoteUncovered(name, why, pairs_);
}

// The step has still met the start with the right key that follows.
std::string PairCount::WhyNotUnderWrongKey(const ValuePair& pair) const {
  const FactorValue& value = words_.values[pair.first];
  if (test_.changed.unread.empty() || pair.first != pair.second || value.factor != Factor::kDuring)
    return "";
  if (!test_.changed.is_mistaken) return "a cluster with a wrong key has no leader to ask";
  return (value.uses & kLeavesStateUnderKey) == 0 ? "" : "it would store data under the wrong key";
}

void PairCount::Add(const ShortHistory& history, const std::map<size_t, std::string>& why_not) {
  const auto expected = expected_.extract(history.name);
  if (!expected) return;
  ++pairs_.histories;
  for (const ValuePair& pair : expected.mapped()) {
    std::string why = WhyNotUnderWrongKey(pair);
    for (const size_t value : {pair.first, pair.second}) {
      if (const auto reason = why_not.find(value); reason != why_not.end()) why = reason->second;
    }
    if (why.empty()) {
      ++pairs_.covered;
      if (pair.first == pair.second) pairs_.values.push_back(NameOf(pair, words_));
    } else {
      NoteUncovered(NameOf(pair, words_), why, pairs_);
    }
  }
}

void PairCount::LeaveOut(const ShortHistory& history, const std::string& why) {
  const auto expected = expected_.extract(history.name);
  if (!expected) return;
  for (const ValuePair& pair : expected.mapped()) NoteUncovered(NameOf(pair, words_), why, pairs_);
}

verdict::Pairs PairCount::Conclude() const {
  verdict::Pairs pairs = pairs_;
  for (const ValuePair& pair : expected_ | std::views::values | std::views::join)
    NoteUncovered(NameOf(pair, words_), "its operation sequence was not tried", pairs);
  return pairs;
}

}  // namespace atrest::enumeration
