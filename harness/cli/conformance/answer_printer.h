// Prints whether servers have a bug: present, absent or inconclusive. `atrest replay` uses it for a
// defect's id and for a file.
// Threads: one.
#pragma once

#include <string>
#include <vector>

#include "harness/cli/conformance/run_reporters.h"
#include "harness/conformance/cases/suite/scorecard_rules.h"

namespace atrest::cli {

class AnswerPrinter {
 public:
  // `bug` completes the sentence "The server has ...".
  AnswerPrinter(std::string bug, const ReportArguments& reports);

  void Line(const std::string& head, const std::string& text) const;
  // The summary of a defect, and the releases that have it.
  void Describe(const suite::Defect& defect) const;
  // Explains the failures of `verdict`, which stands for a verdict of `run`.
  void Evidence(verdict::RunSummary run, const verdict::Verdict& verdict) const;
  void Answers(const std::vector<verdict::RunSummary>& runs) const;
  // How to avoid a defect, and how to recover from it.
  void Advise(const suite::Defect& defect) const;
  void End(const std::vector<verdict::RunSummary>& runs, const suite::ScorecardRules& rules) const;

 private:
  void Answer(const verdict::RunSummary& run) const;

  const std::string bug_;
  const report::ConsoleStyle style_;
  const bool is_quiet_;
};

}  // namespace atrest::cli
