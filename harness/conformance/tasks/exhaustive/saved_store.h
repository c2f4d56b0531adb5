// Saves the store that has shown a finding as an ordinary scenario, and gives the finding the
// command that repeats it.
// Errors: what cannot be saved is noted in the verdict.
// Threads: one.
#pragma once

#include <functional>
#include <map>
#include <memory>
#include <string>

#include "harness/conformance/decide/generated/assessment.h"
#include "reference/env/env.h"

namespace atrest::enumeration {

// Gives the findings of one store their FailedCase::print. The payloads of a store are large, so
// they share its compact text.
class StorePrinter {
 public:
  StorePrinter(const ExhaustiveTest& test, const StoreBench& store) : test_(test), store_(store) {}

  // REQUIRES: the deviation is harm, which the record has shown.
  std::function<std::string()> For(const CourseRecord& record, const Deviation& deviation,
                                   const std::string& history);

 private:
  const ExhaustiveTest& test_;
  const StoreBench& store_;
  std::map<bool, std::shared_ptr<const std::string>> texts_;  // Of the control, and of the copy.
};

struct SavingOptions {
  std::string keep;              // The directory of the saved run; empty for none.
  std::string command;           // It repeats the exhaustive test.
  std::string target_arguments;  // As a shell takes them, each after a space.
  bool may_race = false;
};

// A second call for the same exhaustive test replaces the files of the findings that have a smaller
// case.
void ReportCases(const SavingOptions& options, env::FileSystem& files, verdict::Verdict& verdict);

}  // namespace atrest::enumeration
