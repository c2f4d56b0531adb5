#include "harness/cli/conformance/replay_answer.h"

#include <algorithm>
#include <set>
#include <utility>

#include "harness/cli/conformance/answer_printer.h"
#include "harness/cli/conformance/run_workloads.h"
#include "harness/conformance/decide/policy/attempts.h"
#include "harness/conformance/decide/policy/exit_code.h"
#include "harness/conformance/decide/policy/question.h"
#include "harness/conformance/decide/shrink/reproduce.h"
#include "harness/conformance/report/explanation.h"
#include "harness/conformance/report/steps_of_harm.h"
#include "harness/conformance/tasks/crash/examine.h"
#include "harness/conformance/tasks/replay/controls.h"
#include "harness/conformance/tasks/replay/file_question.h"
#include "harness/conformance/tasks/run/summary.h"
#include "reference/env/posix_env.h"

namespace atrest::cli {
namespace {

bool IsBugPresent(const verdict::RunSummary& run) {
  return policy::ExitCodeOf(run) == ExitCode::kFailed;
}

class FileTrial {
 public:
  FileTrial(const FileQuestion& question, const TargetArguments& target, runner::RunOptions options,
            const suite::Suite& suite, env::FileSystem& files)
      : question_(question),
        target_(target),
        options_(std::move(options)),
        suite_(suite),
        files_(files),
        control_(answer::TrialOn(options_.make_driver, suite, files)) {}
  FileTrial(const FileTrial&) = delete;
  FileTrial& operator=(const FileTrial&) = delete;

  verdict::RunSummary Run() const {
    if (!question_.state.empty()) return RunSavedState();
    answer::StepLog log;
    runner::RunOptions options = options_;
    options.also = [&log](const scenario::Scenario& /*scenario*/) { return answer::LogInto(log); };
    verdict::RunSummary summary = RunOne(question_.scenario, options);
    verdict::Verdict& verdict = summary.verdicts.front();
    std::string why = answer::WhyQuestionWasNotReached(question_.scenario, verdict, log, control_);
    if (!why.empty()) answer::LeaveInconclusive(why, verdict);
    if (IsBugPresent(summary)) return summary;
    if (std::ranges::contains(verdict.unchecked, policy::kUnconfirmedLoss)) {
      why = "a disturbed attempt lacked data, and it is unknown whether that was lost or late";
      answer::LeaveInconclusive(why, verdict);
    }
    WithdrawReport(summary);
    const bool can_go_on = why.empty() && !question_.scenario.cluster;
    return can_go_on && answer::IsCrashWorkload(question_.scenario) ? RunCrashes() : summary;
  }

 private:
  verdict::RunSummary RunOne(const scenario::Scenario& scenario,
                             const runner::RunOptions& options) const {
    env::SystemClock clock;
    auto summary = ValueOr(runner::Run(suite_, {scenario}, options, {}, files_, clock));
    policy::ExitWithAnswer(summary);
    summary.verdicts.front().replay = options.command + runner::TargetArguments(options);
    return summary;
  }

  // The server's maintainers get a report only about a bug that is present.
  void WithdrawReport(verdict::RunSummary& summary) const {
    if (options_.keep.empty()) return;
    const std::string folder = options_.keep + "/" + question_.scenario.id;
    Must(reproduction::RemoveFailure(files_, folder), ExitCode::kHarnessFailed);
    std::erase_if(summary.notices, [&](const std::string& notice) {
      return notice.ends_with(folder + "/" + reproduction::kReportFile);
    });
  }

  verdict::RunSummary RunCrashes() const {
    runner::RunOptions options = options_;
    ExamineAsWorkloads(target_, question_.model, suite_, files_, options);
    scenario::Scenario workload = question_.scenario;
    workload.id = "crash/file/" + workload.id;
    verdict::RunSummary summary = RunOne(workload, options);
    summary.notices = report::NoticesOf(summary);
    return summary;
  }

  verdict::RunSummary RunSavedState() const {
    const auto saved = ValueOr(crash::LoadState(files_, question_.state, suite_.requirements()));
    const scenario::Scenario& workload = saved.workload;
    runner::RunOptions options = options_;
    options.keep.clear();
    options.examine = [&](const scenario::Scenario& /*workload*/, bool /*is_first*/) {
      const auto& start = std::get<scenario::Start>(workload.steps[saved.start_step].action);
      const std::string why = answer::WhySettingsAreRefused(workload, start.settings, control_);
      if (why.empty()) return crash::ExamineSaved(saved, {options.make_driver, options.seed});
      verdict::Verdict verdict;
      verdict.scenario = workload.id;
      verdict.title = workload.title;
      answer::LeaveInconclusive(why, verdict);
      return verdict;
    };
    return RunOne(workload, options);
  }

  const FileQuestion& question_;
  const TargetArguments& target_;
  runner::RunOptions options_;
  const suite::Suite& suite_;
  env::FileSystem& files_;
  const answer::Trial control_;
};

void PrintStepsOfAnswer(const verdict::RunSummary& run, const AnswerPrinter& printer) {
  verdict::Verdict verdict = run.verdicts.front();
  std::vector<verdict::Finding> unexplained;
  if (IsBugPresent(run)) {
    // Each crash state has steps of its own, so only the first is explained.
    if (verdict.primary.crash) unexplained = std::exchange(verdict.findings, {});
    printer.Evidence(run, verdict);
  } else {
    for (const report::ShownStep& step : report::NumberedSteps(verdict))
      printer.Line(step.number == 0 ? "  " : "  step " + std::to_string(step.number) + "  ",
                   step.text);
    for (const std::string& line : report::LogWorthReading(verdict))
      printer.Line("  log     ", line);
  }
  for (const verdict::Finding& finding : unexplained)
    printer.Line("Also seen: ", report::LineOf(finding));
  // A weakness often shows in many files.
  std::set<std::string> mentioned;
  for (const verdict::Finding& finding : verdict.findings) {
    if (finding.known.empty() || !mentioned.insert(finding.requirement).second) continue;
    printer.Line("Not counted: ", (finding.defect.empty() ? finding.requirement : finding.defect) +
                                      ": " + report::LineOf(finding));
  }
}

}  // namespace

verdict::RunSummary AnswerFile(const FileQuestion& question, const TargetArguments& target,
                               runner::RunOptions options, const suite::Suite& suite,
                               env::FileSystem& files) {
  return FileTrial(question, target, std::move(options), suite, files).Run();
}

void PrintFileAnswers(const std::string& file, const std::vector<verdict::RunSummary>& runs,
                      const suite::ScorecardRules& rules, const ReportArguments& reports,
                      bool shows_steps) {
  const AnswerPrinter printer("the bug in " + file, reports);
  std::set<std::string> recognised;
  for (const verdict::RunSummary& run : runs) {
    if (shows_steps) {
      printer.Line("", file + " on " + report::TargetTitle(run) + ":");
      PrintStepsOfAnswer(run, printer);
    }
    for (const policy::Failure& failure : policy::NewFailuresOf(run.verdicts.front())) {
      if (failure.is_violation()) recognised.insert(failure.finding().defect);
    }
  }
  const std::string before = shrink::StoreBeforeOf(file);
  if (shows_steps && env::PosixFileSystem().Exists(before))
    printer.Line("The store before the last step: ", before);
  printer.Answers(runs);
  for (const suite::Defect& defect : rules.defects) {
    if (!recognised.contains(defect.id)) continue;
    printer.Line("Known defect: ", rules.page + "#" + defect.id);
    printer.Describe(defect);
    printer.Advise(defect);
  }
  printer.End(runs, rules);
}

}  // namespace atrest::cli
