// Gathers, during one execution, what turns a mere difference into a finding: the faults of each
// server, and the answer by which one server alone can be tested.
// Ownership: the case and the sides are borrowed.
// Threads: one.
#pragma once

#include <array>
#include <cstddef>
#include <string>
#include <vector>

#include "harness/conformance/oracles/peer/side.h"
#include "harness/conformance/tasks/compare/pair_run.h"

namespace atrest::compare {

class Evidence {
 public:
  // For a server alone, both sides are the same object.
  Evidence(const Case& one, Side& left, Side& right) : case_(one), sides_{&left, &right} {}

  // What follows depends on the other server, so no server alone can repeat it.
  void NoteJointStep() { is_joint_ = true; }
  void NoteStep(const std::string& history, const scenario::Step& step, const Side::Seen& left,
                const Side::Seen& right);
  // Is told of each comparison, with the differences that it has found. `seen` may be null.
  void NoteComparison(size_t index, std::array<Facts, 2> facts,
                      const std::array<const verdict::Observation*, 2>& seen,
                      const std::vector<Difference*>& found);
  // The same for the files of two stopped servers.
  void NoteFiles(size_t index, const std::array<Facts, 2>& facts,
                 const std::vector<Difference*>& found);
  // Has the steps so far judged for the difference with this number in `others`, or for the one
  // that ends the case if there is no such number.
  void AskModel(size_t number) { questions_.push_back({number, transcript_.size()}); }

  // Judging takes time, so it is left to the end, where it cannot disturb a timer.
  void Conclude(const Records& records, bool is_turned, PairOutcome& outcome) const;
  Shown ShownAlone() const;

 private:
  struct Question {
    size_t number;
    size_t count;  // Of the transcript's steps.
  };
  verdict::Verdict Judged(const std::string& history, size_t count, size_t side) const;

  const Case& case_;
  const std::array<Side*, 2> sides_;
  Transcript transcript_;
  std::vector<Question> questions_;
  std::array<std::vector<Fault>, 2> exposures_;
  bool is_joint_ = false;
  size_t index_ = 0;
  size_t parts_ = 0;   // The comparisons that have followed that step.
  std::string value_;  // That of the field in `case_.shows`.
};

}  // namespace atrest::compare
