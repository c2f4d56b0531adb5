// The steps of one store in which many short histories take turns and share every restart.
// Threads: values and pure functions.
#pragma once

#include <cstddef>
#include <cstdint>
#include <span>
#include <string>
#include <vector>

#include "harness/conformance/cases/exhaustive/exhaustive_tests.h"
#include "harness/conformance/cases/exhaustive/histories.h"

namespace atrest::enumeration {

// Whose step it is. The indices are those of the store's histories, and of the vocabulary's steps.
struct StepOwner {
  static constexpr size_t kAll = SIZE_MAX;
  size_t history = kAll;
  size_t step = kAll;
  size_t taken = 0;          // So many steps of its history have begun, including this one.
  bool is_gauge = false;     // See HistoryScript::Gauge.
  bool is_mistaken = false;  // It is tried only under a wrong key, and nothing builds on it.
};

struct OwnedSteps {
  std::vector<scenario::Step> steps;
  std::vector<StepOwner> owners;

  void Add(scenario::Action action, StepOwner owner = {});
  void Append(OwnedSteps more);
};

// A payload begins with kSecretText, one of these letters and the name of its history.
inline constexpr char kBeforeChange = 'b';
inline constexpr char kAfterChange = 'a';

// What a store does once its histories have ended, whatever its encryption is then.
struct Visits {
  scenario::Settings limits;
  OwnedSteps mistaken;            // They are part of each start that is not read.
  std::vector<OwnedSteps> steps;  // A third visit reads what the steps of the second have left.

  // With the starts and the stops of the course.
  OwnedSteps Through(const Course& course) const;
  // So many of those belong to the starts that are not read.
  size_t UnreadSteps(const Course& course) const {
    return course.unread.size() * (mistaken.steps.size() + 2);
  }
};

struct StorePlan {
  OwnedSteps histories;  // The server has ended after the last step.
  Visits visits;
};

// Histories can share a store if this is the same for them.
std::string StoreKeyOf(const ShortHistory& history, const Vocabulary& words);

// Sequences are positions (rounds/arguments.h). REQUIRES: the histories can share a store.
StorePlan PlanStore(std::span<const ShortHistory> histories, const Vocabulary& words,
                    const scenario::Settings& encryption, bool ends_with_kill);

}  // namespace atrest::enumeration
