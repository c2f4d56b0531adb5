// What a command wants to know about a verdict.
// Ownership: a question borrows its defect and its sides.
// Threads: values and pure functions.
#pragma once

#include <map>
#include <string>
#include <vector>

#include "harness/conformance/cases/suite/scorecard_rules.h"
#include "harness/scenario/verdict/verdict.h"

namespace atrest::policy {

struct Sides;  // See difference.h.

struct Question {
  enum class Kind {
    kRun,         // Is anything new? This is asked by `run`, `crash` and `judge`.
    kCase,        // The same for a generated case, which no list can know.
    kBug,         // Does the server have the bug that the scenario of a user describes?
    kDefect,      // Does it have a certain known defect?
    kRepetition,  // What remains of a decided verdict, now that its recurrences are known?
  };
  Kind kind = Kind::kRun;

  // For kCase: for a defect whose match needs shrinking, the one that the smaller case has shown,
  // or null.
  std::map<std::string, const suite::Defect*> when_shrunk = {};

  std::vector<std::string> cited = {};    // For kBug.
  const suite::Defect* defect = nullptr;  // For kDefect.
  const Sides* sides = nullptr;           // For kRepetition, if two servers have differed.
};

// For kBug and kDefect, makes a failure mean yes and a pass mean no. A skipped verdict says nothing
// about a defect, and an inconclusive one may be the defect in another form.
// REQUIRES: the defects of the verdict are named.
void NarrowToQuestion(const Question& question, verdict::Verdict& verdict);

// Makes the exit code of such verdicts the answer: 1 for yes, 0 for no, and 2 for inconclusive.
void ExitWithAnswer(verdict::RunSummary& summary);

}  // namespace atrest::policy
