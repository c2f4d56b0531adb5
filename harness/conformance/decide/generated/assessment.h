// Judges each history of a store and of its control. The model judges the control, and the store
// wherever it differs from that. It tells harm from a mere difference, and gives a defect its
// signature.
// Ownership: the records and the server are borrowed.
// Threads: one.
#pragma once

#include <cstddef>
#include <functional>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "harness/conformance/oracles/exhaustive/course_recorder.h"
#include "harness/scenario/verdict/verdict.h"

namespace atrest::enumeration {

// One way in which a history is harmed, or differs from its control.
struct Deviation {
  std::string kind;  // It is the same for other histories that deviate alike.
  std::string summary;
  std::optional<verdict::Finding> harm = {};  // Its FailedCase has only the steps.
  const RecordedStep* step = nullptr;         // The one that shows the harm.
  // If only the comparison with the control shows the harm, a replay needs this for that step.
  std::optional<scenario::Expectation> expectation = {};
};

struct JudgingRules {
  // It names and accepts known defects, as RunOptions::settle does. It may be empty.
  std::function<void(verdict::Verdict&)> settle = {};
};

// Whether the model faults a history of a control. The exhaustive tests that share a store share
// this too.
using JudgedControls = std::map<std::pair<const CourseRecord*, size_t>, bool>;

class Assessor {
 public:
  // The server is never started.
  Assessor(const ExhaustiveTest& test, const StoreBench& store, const CourseRecord& control,
           const CourseRecord& changed, const JudgingRules& rules, driver::Driver& server);

  // REQUIRES: the control's course is not broken, or it is also given as the changed one.
  std::vector<Deviation> Assess(size_t history, JudgedControls& judged) const;
  // Only the leaks of the control, for an exhaustive test whose change cannot be made.
  std::vector<Deviation> LeaksOfControl(size_t history) const;
  // REQUIRES: the last step of the changed course has got no answer. `history` is its owner.
  Deviation Hang(size_t history) const;

 private:
  using RecordedSteps = std::vector<const RecordedStep*>;

  std::vector<verdict::Finding> ExposuresIn(const RecordedSteps& steps, size_t history) const;

  const ExhaustiveTest& test_;
  const JudgingRules& rules_;
  const StoreBench& store_;
  const CourseRecord& control_record_;
  const CourseRecord& changed_record_;
  driver::Driver& server_;
  // By history: its own steps and those of all, from the run in which it begins.
  std::vector<RecordedSteps> control_;
  std::vector<RecordedSteps> changed_;
};

// Whether the harm, which `verdict` has, can explain why a read lacks messages that the control
// has. Harm to a consumer cannot, unless a stream keeps its messages only for its consumers.
// REQUIRES: the verdict has a history.
bool MayExplainMissingMessages(const verdict::Finding& harm, const verdict::Verdict& verdict);

// A scenario with the head of the exhaustive test, or with that of its control.
scenario::Scenario ScenarioOf(const ExhaustiveTest& test, bool is_control,
                              const std::vector<const RecordedStep*>& steps);

}  // namespace atrest::enumeration
