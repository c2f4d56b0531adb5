// What a person reads while a run goes on and when it is over: how far it is, then what it came to,
// each cause of failures once, and the scorecard. Where the output is no terminal, as in the log of
// a CI job, it says how far it is once a minute.
#pragma once

#include <cstddef>
#include <string>
#include <vector>

#include "harness/base/conclusion.h"
#include "harness/conformance/decide/policy/failure.h"
#include "harness/conformance/report/reporter.h"

namespace atrest::report {

struct ConsoleStyle {
  bool is_terminal = false;  // one line of progress, written over; long lines are wrapped
  bool has_colours = false;
  size_t width = 80;          // columns of the terminal
  bool each = false;          // a line for each scenario, however many there are
  bool has_scorecard = true;  // false if one scorecard for several targets follows
  size_t height = 0;          // lines of the terminal; 0 if unknown
};

// Explains the failures that no list of known defects accepts.
void PrintCauses(const verdict::RunSummary& summary, const ConsoleStyle& style, std::ostream& out);

class ConsoleReporter : public Reporter {
 public:
  explicit ConsoleReporter(std::ostream& out, ConsoleStyle style = {}) : out_(out), style_(style) {}
  void RunStarting(const verdict::RunSummary& summary) override;
  void ScenarioEnded(const verdict::Verdict& verdict) override;
  void Progressed(const verdict::Progress& progress) override;
  void RunEnded(const verdict::RunSummary& summary) override;

 private:
  void ClearProgress();
  void EndBriefly(const verdict::RunSummary& summary);

  std::ostream& out_;
  const ConsoleStyle style_;
  bool tells_each_ = false;
  bool is_brief_ = false;      // The run is a gate or has a baseline, and --verbose is not given.
  bool has_progress_ = false;  // the line that the cursor is in is one of progress
  double told_at_ = 0;  // seconds of the run
  policy::Mode mode_;
};

// Returns the exit code that the line states.
ExitCode PrintLastLine(const Conclusion& conclusion, const ConsoleStyle& style, std::ostream& out);

// Names the rule that has decided each failure (decide/policy/decision.h).
void PrintRules(const verdict::RunSummary& summary, std::ostream& out);

}  // namespace atrest::report
