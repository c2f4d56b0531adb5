// Gathers the histories of one exhaustive test into one verdict, in which each kind of harm appears
// once.
// Threads: one.
#pragma once

#include <cstddef>
#include <optional>
#include <set>
#include <span>
#include <string>
#include <vector>

#include "harness/conformance/decide/generated/assessment.h"
#include "harness/conformance/oracles/exhaustive/pair_count.h"
#include "harness/conformance/tasks/exhaustive/saved_store.h"
#include "harness/scenario/verdict/enumeration.h"
#include "harness/scenario/verdict/failed_case.h"

namespace atrest::enumeration {

class ExhaustiveTestTally {
 public:
  // The store in which deviations were seen, with the record of each of its two courses.
  struct Store {
    const StoreBench& bench;
    const CourseRecord& control;
    const CourseRecord& changed;
    StorePrinter& printer;
  };

  // With `saves`, each kind of harm can write its store as a scenario.
  ExhaustiveTestTally(const ExhaustiveTest& test, const Vocabulary& words, bool saves)
      : pairs(words, test), test_(test), saves_(saves) {}

  // `history` is an index, or StepOwner::kAll if the whole store has failed. That failure stays
  // until a part of the store ends in the same way.
  void Add(const Store& store, size_t history, const Deviation& deviation);
  // No further history is tried.
  void End(verdict::Kind kind, const std::string& why);

  // Unless `is_whole`, these are only some of the exhaustive test's histories, which may have no
  // message.
  verdict::Verdict Conclude(verdict::Enumeration enumeration, bool is_whole) const;

  size_t histories = 0;
  size_t tried = 0;
  bool has_read_back = false;  // Two stores that keep nothing would agree in every history.
  bool has_control = false;    // The search has found the payloads of a control without a key.
  verdict::Effects effects = {};
  PairCount pairs;
  std::set<std::string> unrecorded = {};        // See CourseRecord.
  bool has_hung = false;                        // A history was not tried for that reason.
  std::optional<verdict::Verdict> ending = {};  // Why the exhaustive test has ended early.
  // The exhaustive test is skipped like this if the target refuses or lacks the change, and nothing
  // fails.
  std::optional<verdict::Verdict> unmade_change = {};
  std::string why_untried = {};      // Of the first history that was not tried.
  std::string why_unsupported = {};  // Of the first that the target cannot perform.

 private:
  // The histories with one kind of deviation. All but the counts are of the shortest.
  struct Group {
    std::string kind;
    verdict::HistoryGroup shown = {};
    size_t steps = 0;
    std::optional<verdict::Finding> harm = {};
    verdict::FailedCase failed = {};
    std::string end = {};  // How its store has ended, if it stands for a whole one.
    bool is_undisturbed = false;
  };

  void ReplaceLargerEnd(const std::string& end, const std::string& member);
  verdict::Verdict Ending(bool is_whole) const;

  const ExhaustiveTest& test_;
  const bool saves_;
  std::vector<Group> groups_;
  std::vector<verdict::Finding> survey_;  // For the comparison with a baseline.
};

// The last step of a broken record, with what was seen there.
std::string TextOfEnd(const CourseRecord& record);
// The same, after the history of that step.
std::string TextOfEnd(const CourseRecord& record, std::span<const ShortHistory> histories,
                      const Vocabulary& words);

}  // namespace atrest::enumeration
