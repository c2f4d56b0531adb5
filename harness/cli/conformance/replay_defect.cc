#include "harness/cli/conformance/replay_defect.h"

#include <algorithm>
#include <iterator>
#include <utility>

#include "harness/cli/conformance/answer_printer.h"
#include "harness/cli/conformance/run_lists.h"
#include "harness/cli/conformance/run_saving.h"
#include "harness/cli/conformance/run_scorecard.h"
#include "harness/cli/conformance/run_workloads.h"
#include "harness/cli/conformance/saved_reports.h"
#include "harness/cli/conformance/target_runs.h"
#include "harness/conformance/cases/suite/choose.h"
#include "harness/conformance/decide/policy/attempts.h"
#include "harness/conformance/decide/policy/exit_code.h"
#include "harness/conformance/tasks/replay/controls.h"
#include "harness/conformance/tasks/replay/file_question.h"
#include "harness/scenario/verdict/crash.h"
#include "harness/scenario/verdict/known_race.h"
#include "reference/base/utf8.h"
#include "reference/env/posix_env.h"

namespace atrest::cli {
namespace {

std::string DefectOfVerdict(const verdict::Verdict& verdict) { return verdict.primary.defect; }

// Tries one defect on one target: first its scenarios, and then its workloads if necessary.
class DefectTrial {
 public:
  DefectTrial(const suite::Defect& defect, const suite::Suite& suite, env::FileSystem& files,
              const TargetArguments& target, runner::RunOptions options)
      : defect_(defect),
        suite_(suite),
        files_(files),
        target_(target),
        options_(std::move(options)),
        lists_{.record = RecordOf(suite, ListNameOf(target.name, target.store),
                                  [&] { return ValueOr(options_.make_driver({}))->Info(); })} {
    options_.command = "atrest replay " + defect.id;
    options_.strict = true;
    options_.settle = [this](verdict::Verdict& verdict) {
      verdict = policy::Decide(verdict, lists_,
                               {.kind = policy::Question::Kind::kDefect, .defect = &defect_});
    };
    options_.seeks_race = [this](const scenario::Scenario& scenario) {
      return !suite::IsWorkload(scenario.id) && lists_.record.IsRace(scenario.id, defect_.id);
    };
  }
  DefectTrial(const DefectTrial&) = delete;
  DefectTrial& operator=(const DefectTrial&) = delete;

  verdict::RunSummary Run() {
    const std::vector<scenario::Scenario> scenarios = Scenarios();
    summary_ = RunThese(scenarios);
    CheckThatServerStarts(scenarios);
    const bool has_passed_race =
        std::ranges::any_of(summary_.verdicts, [&](const verdict::Verdict& verdict) {
          return verdict::IsPass(verdict) && lists_.record.IsRace(verdict.scenario, defect_.id);
        });
    if (!defect_.workloads.empty() && !IsOver()) AddWorkloadResults();
    if (has_passed_race && !IsOver()) {
      summary_.notices.push_back("The defect depends on a race, so it was tried " +
                                 std::to_string(policy::kRaceAttemptsMax) + " times.");
    }
    policy::ExitWithAnswer(summary_);
    return std::move(summary_);
  }

 private:
  std::vector<scenario::Scenario> Scenarios() const {
    if (defect_.scenarios.empty()) return {};
    auto scenarios = ValueOr(suite_.Load(defect_.scenarios), ExitCode::kHarnessFailed);
    std::erase_if(scenarios, [&](const scenario::Scenario& scenario) {
      return suite::IsSlow(scenario.id) && std::ranges::none_of(defect_.scenarios, suite::IsSlow);
    });
    return scenarios;
  }

  verdict::RunSummary RunThese(const std::vector<scenario::Scenario>& scenarios) {
    env::SystemClock clock;
    return ValueOr(runner::Run(suite_, scenarios, options_, {}, files_, clock));
  }

  // A server that never starts passes a scenario that expects a refusal, and may fail another one
  // in the way that is on record.
  void CheckThatServerStarts(const std::vector<scenario::Scenario>& scenarios) {
    const auto answered = std::ranges::find_if(summary_.verdicts, [&](const auto& verdict) {
      return verdict::IsPass(verdict) || DefectOfVerdict(verdict) == defect_.id;
    });
    if (answered == summary_.verdicts.end() || summary_.interrupted != 0) return;
    const std::string why = answer::WhyServerCannotStart(
        *std::ranges::find(scenarios, answered->scenario, &scenario::Scenario::id),
        answer::TrialOn(options_.make_driver, suite_, files_));
    if (why.empty()) return;
    for (verdict::Verdict& verdict : summary_.verdicts) {
      if (verdict.kind != verdict::Kind::kSkipped) answer::LeaveInconclusive(why, verdict);
    }
  }

  bool IsOver() const {
    return summary_.interrupted != 0 ||
           std::ranges::contains(summary_.verdicts, defect_.id, DefectOfVerdict);
  }

  void Add(verdict::RunSummary more) {
    std::ranges::move(more.verdicts, std::back_inserter(summary_.verdicts));
    for (const std::string& notice : more.notices) {
      if (!std::ranges::contains(summary_.notices, notice)) summary_.notices.push_back(notice);
    }
    summary_.claims.merge(more.claims);
    summary_.seconds += more.seconds;
    summary_.interrupted = more.interrupted;
  }

  void AddWorkloadResults() {
    const bool has_passed = std::ranges::any_of(summary_.verdicts, verdict::IsPass);
    verdict::RunSummary more =
        RunThese(AddWorkloads(target_, defect_.workloads, suite_, files_, options_));
    // An old build has crash defects of its own, which must not spoil the answer of a scenario.
    for (verdict::Verdict& verdict : more.verdicts) {
      if (has_passed && verdict.kind == verdict::Kind::kUndecided)
        verdict.kind = verdict::Kind::kSkipped;
    }
    Add(std::move(more));
  }

  const suite::Defect& defect_;
  const suite::Suite& suite_;
  env::FileSystem& files_;
  const TargetArguments& target_;
  runner::RunOptions options_;
  const policy::Lists lists_;
  verdict::RunSummary summary_;
};

}  // namespace

std::string DefectIdIn(const std::string& word) {
  const std::string id = ToLower(word.substr(word.starts_with('#') ? 1 : 0));
  const size_t hyphen = id.find_first_not_of("abcdefghijklmnopqrstuvwxyz");
  const bool is_id = hyphen != 0 && hyphen != std::string::npos && id[hyphen] == '-' &&
                     hyphen + 1 < id.size() &&
                     id.find_first_not_of("0123456789", hyphen + 1) == std::string::npos;
  return is_id ? id : "";
}

ExitCode ReplayDefect(const std::string& id, std::vector<TargetArguments> targets,
                      const std::string& root, const runner::RunOptions& options,
                      const ReportArguments& reports) {
  env::PosixFileSystem files;
  const auto suite = ValueOr(suite::Suite::Open(files, FindRoot(root)), ExitCode::kHarnessFailed);
  const suite::ScorecardRules rules = DefectRulesOf(suite);
  const auto defect = std::ranges::find(rules.defects, id, &suite::Defect::id);
  if (defect == rules.defects.end()) {
    throw CommandError{ExitCode::kUsage, "there is no file and no known defect " + id + "; " +
                                             rules.page + " lists the defects"};
  }
  const AnswerPrinter printer(id, reports);
  printer.Describe(*defect);
  if (defect->scenarios.empty() && defect->workloads.empty()) {
    throw CommandError{ExitCode::kUndecided, id + " has no reproducer. " + defect->no_reproducer};
  }
  for (TargetArguments& target : targets) {
    if (target.store.empty()) target.store = defect->backend;
  }
  const auto run = [&](const Target& target, const runner::RunEvents& events) {
    verdict::RunSummary summary =
        DefectTrial(*defect, suite, files, target, RunOptionsFor(target, root, options)).Run();
    NameDefectsInReports(summary, options.keep, rules, files);
    SaveResults(options.keep, summary);
    events.starting(summary);
    // One failure is enough evidence.
    const auto shown = std::ranges::find(summary.verdicts, id, DefectOfVerdict);
    if (shown != summary.verdicts.end() && (targets.size() == 1 || reports.each))
      printer.Evidence(summary, *shown);
    return summary;
  };
  ReportArguments files_only = reports;
  files_only.quiet = true;
  const auto runs = RunSideBySide(OpenTargets(targets, suite.root()), files_only, rules, run);
  printer.Answers(runs);
  if (!policy::ConclusionOf(runs, rules).failures.empty()) printer.Advise(*defect);
  printer.End(runs, rules);
  return ExitCodeOrSignal(runs);
}

}  // namespace atrest::cli
