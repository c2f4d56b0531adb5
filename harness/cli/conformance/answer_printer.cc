#include "harness/cli/conformance/answer_printer.h"

#include <algorithm>
#include <iostream>
#include <utility>

#include "harness/base/printable.h"
#include "harness/conformance/decide/policy/exit_code.h"
#include "harness/conformance/report/console_text.h"
#include "harness/conformance/report/explanation.h"
#include "harness/scenario/verdict/known_race.h"

namespace atrest::cli {

AnswerPrinter::AnswerPrinter(std::string bug, const ReportArguments& reports)
    : bug_(std::move(bug)), style_(ConsoleStyleFor(reports)), is_quiet_(reports.quiet) {}

void AnswerPrinter::Line(const std::string& head, const std::string& text) const {
  if (is_quiet_) return;
  std::cout << report::Paragraph(head, report::Printable(text), head.size(),
                                 style_.is_terminal ? style_.width : 0)
            << std::flush;
}

void AnswerPrinter::Describe(const suite::Defect& defect) const {
  Line(defect.id + ": ", defect.summary);
  Line("Recorded for: ", defect.affects);
}

void AnswerPrinter::Evidence(verdict::RunSummary run, const verdict::Verdict& verdict) const {
  if (is_quiet_) return;
  run.verdicts = {verdict};
  run.verdicts.front().primary.defect.clear();  // Describe names it.
  report::PrintCauses(run, style_, std::cout);
}

void AnswerPrinter::Answers(const std::vector<verdict::RunSummary>& runs) const {
  for (const verdict::RunSummary& run : runs) {
    if (!is_quiet_ && style_.each) report::PrintRules(run, std::cout);
  }
  if (!is_quiet_) std::cout << '\n';
  for (const verdict::RunSummary& run : runs) Answer(run);
}

void AnswerPrinter::Advise(const suite::Defect& defect) const {
  if (!defect.avoid.empty()) Line("To avoid it: ", defect.avoid);
  if (!defect.recover.empty()) Line("To recover: ", defect.recover);
}

void AnswerPrinter::End(const std::vector<verdict::RunSummary>& runs,
                        const suite::ScorecardRules& rules) const {
  if (!is_quiet_) report::PrintLastLine(policy::ConclusionOf(runs, rules), style_, std::cout);
}

void AnswerPrinter::Answer(const verdict::RunSummary& run) const {
  const std::string name = report::TargetTitle(run);
  const ExitCode code = policy::ExitCodeOf(run);
  if (code == ExitCode::kFailed) {
    Line("PRESENT    ", name + " has " + bug_ + ".");
  } else if (code == ExitCode::kAsExpected) {
    Line("ABSENT     ", name + " does not show " + bug_ + ".");
  } else {
    Line("UNDECIDED  ", name + " could not be tested for " + bug_ + ".");
    if (std::ranges::all_of(run.verdicts, &verdict::Verdict::is_for_other_server))
      Line("  ", "The test is for another kind of server.");
    for (const verdict::Verdict& verdict : run.verdicts) {
      if (!verdict::IsPass(verdict) && !verdict.is_for_other_server)
        Line("  ", verdict.scenario + ": " + verdict.primary.message);
    }
  }
  for (const std::string& notice : run.notices) Line("  ", notice);
}

}  // namespace atrest::cli
