// Compares each history of a store with its twin. Only where they differ is the model asked, which
// tells harm from a mere difference and gives a known defect its signature.
// Ownership: the records and the server are borrowed.
// Threads: one.
#pragma once

#include <cstddef>
#include <functional>
#include <optional>
#include <span>
#include <string>
#include <vector>

#include "harness/conformance/fuzz/compare/short/course_recorder.h"
#include "harness/scenario/verdict/verdict.h"

namespace atrest::compare {

// One way in which a history differs from its twin.
struct Deviation {
  std::string kind;  // It is the same for other histories that differ alike.
  std::string summary;
  std::optional<verdict::Finding> harm = {};
  // If the twin alone shows the harm, a replay needs this. Its step is that of the finding.
  std::optional<scenario::Expectation> expectation = {};
};

struct HistoryAssessment {
  std::vector<Deviation> deviations;
  scenario::Scenario scenario = {};  // The history alone, with the change.
  verdict::Verdict verdict = {};     // The model's.
};

// Names and accepts known defects, as RunOptions::settle does. It may be empty.
using SettleVerdict = std::function<void(verdict::Verdict&)>;

class TwinComparison {
 public:
  // The server is never started. REQUIRES: the twin's course is not broken.
  TwinComparison(const Trial& trial, std::span<const ShortHistory> histories,
                 const CourseRecord& twin, const CourseRecord& changed, driver::Driver& server);

  // There is no result if the history does what its twin does, and leaves no plaintext.
  std::optional<HistoryAssessment> Assess(size_t history, const SettleVerdict& settle) const;

 private:
  using Steps = std::vector<const RecordedStep*>;

  std::vector<verdict::Finding> ExposuresIn(const Steps& changed, const Steps& twin,
                                            const std::string& name) const;

  const Trial& trial_;
  const std::span<const ShortHistory> histories_;
  driver::Driver& server_;
  const bool is_jetstream_;
  // By history: its own steps and those of all, from the run in which it begins.
  std::vector<Steps> twin_;
  std::vector<Steps> changed_;
};

}  // namespace atrest::compare
