#include "harness/cli/conformance/regression_folder.h"

#include <algorithm>
#include <chrono>
#include <map>
#include <optional>
#include <utility>
#include <vector>

#include "harness/base/input_file.h"
#include "harness/base/limits.h"
#include "harness/cli/conformance/run_workloads.h"
#include "harness/conformance/decide/policy/baseline.h"
#include "harness/conformance/decide/policy/causes.h"
#include "harness/conformance/decide/policy/question.h"
#include "harness/conformance/report/reproduction/script.h"
#include "harness/conformance/tasks/run/summary.h"
#include "harness/drivers/process/child_process.h"
#include "harness/drivers/process/interruption.h"
#include "harness/scenario/loader.h"
#include "harness/scenario/verdict/crash.h"
#include "harness/scenario/verdict/enumeration.h"
#include "reference/env/posix_env.h"

namespace atrest::cli {
namespace {

using answer::SavedRegression;
using Execution = SavedRegression::Execution;

// Each costs some more executions, and one bug rarely needs more examples.
constexpr size_t kOfferedTestsMax = 3;
constexpr std::chrono::seconds kScriptTimeMax{120};

verdict::RunSummary RunSavedCase(const SavedRegression& saved, scenario::Scenario scenario,
                                 const Target& target, runner::RunOptions options,
                                 const suite::Suite& suite) {
  env::PosixFileSystem files;
  env::SystemClock clock;
  scenario.id = saved.id;
  scenario.attempts = 1;
  options.goes_on = saved.execution == Execution::kAllSteps;
  options.keeps_surveys = options.is_for_one_finding = true;
  if (saved.execution == Execution::kCrashes) {
    const auto& crash = saved.sought.finding.crash;
    ExamineAsWorkloads(target, crash ? crash->model : verdict::CrashModel::kXfs, suite, files,
                       options);
  }
  return ValueOr(runner::Run(suite, {scenario}, options, {}, files, clock));
}

// A build that has the regression then misses it in about one replay of twenty at worst.
size_t AttemptsToShow(const verdict::Recurrence& counts) {
  constexpr size_t kSightingsExpected = 3;
  constexpr size_t kReplayAttemptsMax = 100;
  return std::clamp<size_t>(kSightingsExpected * counts.attempts / std::max<size_t>(counts.seen, 1),
                            kSightingsExpected, kReplayAttemptsMax);
}

// The script leaves its store and its logs below `scratch`.
std::optional<int> ExitCodeOfScript(const std::string& script, const Target& target,
                                    const std::string& scratch) {
  if (!target.program) return std::nullopt;
  std::vector<std::string> environment = driver::EnvironmentWithout({"TMPDIR"});
  environment.push_back("TMPDIR=" + scratch);
  const auto child =
      driver::ChildProcess::Start({"bash", {"--", script, target.program->program}, environment});
  const auto end = child.ok() ? child.value()->WaitFor(kScriptTimeMax) : std::nullopt;
  return end ? end->code : std::nullopt;
}

// Offers the regressions of one test.
class RegressionOffer {
 public:
  RegressionOffer(const BuildUnderTest& build, const BuildUnderTest& baseline, std::string keep,
                  const suite::Suite& suite)
      : build_(build), baseline_(baseline), keep_(std::move(keep)), suite_(suite) {}

  // Returns the folder, or "" if none tells the builds apart.
  std::string FolderOf(const policy::Failure& failure) {
    const verdict::Verdict& verdict = failure.verdict();
    const verdict::Finding& finding = failure.finding();
    if (finding.crash) return FolderOfState(failure);
    if (verdict.timeline || std::exchange(has_scenario_, true)) return "";
    if (verdict.enumeration) {
      const auto& groups = verdict.enumeration->groups;
      const auto group = std::ranges::find(groups, finding.cause, &verdict::HistoryGroup::cause);
      if (group == groups.end() || group->file.empty()) return "";
      const std::string folder = group->file.substr(0, group->file.rfind(".json"));
      const std::string id = folder.substr(folder.rfind('/') + 1);
      return Replace(folder, group->file, {id, Execution::kAllSteps}, finding) ? folder : "";
    }
    const std::string folder = keep_ + "/" + verdict.scenario;
    for (const Execution execution : {Execution::kScenario, Execution::kAllSteps}) {
      if (Replace(folder, folder + "/scenario.json", {verdict.scenario, execution}, finding))
        return folder;
    }
    return "";
  }

 private:
  std::optional<scenario::Scenario> ScenarioIn(const std::string& file) {
    const auto bytes = input::ReadFile(files_, file, limits::kScenarioBytes);
    if (!bytes.ok()) return std::nullopt;
    auto loaded = scenario::LoadScenario(file, "", AsText(bytes.value()), suite_.requirements());
    return loaded.ok() ? std::optional(std::move(loaded).value()) : std::nullopt;
  }

  // The crash states of one model share the executions of their workload.
  const verdict::Verdict& VerdictOn(const BuildUnderTest& side, size_t attempt,
                                    const SavedRegression& saved,
                                    const scenario::Scenario& scenario) {
    const auto& crash = saved.sought.finding.crash;
    const auto [entry, is_first] = verdicts_.try_emplace(
        {&side, attempt, saved.execution, crash ? crash->model : verdict::CrashModel()});
    if (is_first) {
      const auto run = RunSavedCase(saved, scenario, side.target, side.options, suite_);
      entry->second.kind = verdict::Kind::kUndecided;
      if (!run.verdicts.empty()) entry->second = run.verdicts.front();
    }
    return entry->second;
  }

  bool ChooseFinding(const verdict::Finding& regression, const scenario::Scenario& scenario,
                     SavedRegression& saved) {
    saved.sought.finding = regression;
    saved.attempts = AttemptsToShow(regression.recurrence);
    const bool has_recurred = regression.recurrence.seen > 1;
    for (size_t attempt = 0; attempt < (has_recurred ? saved.attempts : 1); ++attempt) {
      const auto sought =
          policy::DistinguishingFinding(regression, VerdictOn(build_, attempt, saved, scenario),
                                        VerdictOn(baseline_, 0, saved, scenario));
      if (!sought) continue;
      saved.sought = *sought;
      return true;
    }
    return false;
  }

  std::string FolderOfState(const policy::Failure& failure) {
    const std::string& report = failure.finding().crash->report;
    const std::string folder = report.substr(0, report.rfind('/'));
    SavedRegression saved{failure.verdict().scenario, Execution::kCrashes};
    const auto workload = ScenarioIn(folder + "/" + saved.scenario_file());
    if (report.empty() || !workload || !ChooseFinding(failure.finding(), *workload, saved))
      return "";
    Complete(saved, folder, /*has_right_script=*/false);
    return folder;
  }

  // The report must be about the regression, so the folder is that of a replay.
  bool Replace(const std::string& folder, const std::string& file, SavedRegression saved,
               const verdict::Finding& regression) {
    const auto scenario = ScenarioIn(file);
    if (!scenario || !ChooseFinding(regression, *scenario, saved)) return false;
    BuildUnderTest saving = build_;
    const std::string scratch = saving.options.keep = keep_ + "/.regression";
    const auto run = ReplayRegression(saved, *scenario, saving, suite_);
    const bool has_failed =
        !run.verdicts.empty() && policy::Failure(run.verdicts[0]).is_violation();
    if (has_failed) {
      Must(files_.RemoveAll(folder));
      Must(files_.Rename(scratch + "/" + saved.id, folder));
      const std::string script = folder + "/" + reproduction::kScriptFile;
      Complete(saved, folder,
               !scenario->cluster && files_.Exists(script) &&
                   ExitCodeOfScript(script, build_.target, scratch) == 1 &&
                   ExitCodeOfScript(script, baseline_.target, scratch) == 0);
    }
    Must(files_.RemoveAll(scratch));
    return has_failed;
  }

  void Complete(const SavedRegression& saved, const std::string& folder, bool has_right_script) {
    Must(answer::SaveRegression(saved, files_, folder));
    Must(reproduction::MarkAsRegression(*build_.target.launcher, has_right_script, files_, folder));
  }

  const BuildUnderTest& build_;
  const BuildUnderTest& baseline_;
  const std::string keep_;
  const suite::Suite& suite_;
  env::PosixFileSystem files_;
  bool has_scenario_ = false;  // A test has only one folder, unless it has crash states.
  std::map<std::tuple<const BuildUnderTest*, size_t, Execution, verdict::CrashModel>,
           verdict::Verdict>
      verdicts_;
};

// The examples of the causes, which reports show, in their order.
std::vector<const verdict::Finding*> ExamplesOf(const verdict::RunSummary& summary) {
  std::vector<const verdict::Finding*> examples;
  for (const policy::Cause& cause : policy::CausesOf(summary))
    examples.push_back(&cause.example.finding());
  return examples;
}

}  // namespace

verdict::RunSummary ReplayRegression(const SavedRegression& saved,
                                     const scenario::Scenario& scenario,
                                     const BuildUnderTest& build, const suite::Suite& suite) {
  runner::RunOptions options = build.options;
  options.attempts = saved.attempts;
  options.settle = [&](verdict::Verdict& it) { policy::NarrowToFinding(saved.sought, it); };
  verdict::RunSummary summary = RunSavedCase(saved, scenario, build.target, options, suite);
  policy::ExitWithAnswer(summary);
  return summary;
}

void OfferRegressions(const BuildUnderTest& build, const BuildUnderTest& baseline,
                      const std::string& command, const std::string& keep,
                      const suite::Suite& suite, verdict::RunSummary& summary) {
  const policy::Mode mode = policy::ModeOf(summary);
  const std::vector<const verdict::Finding*> examples = ExamplesOf(summary);
  const auto rank = [&](const policy::Failure& failure) {
    return std::ranges::find(examples, &failure.finding()) - examples.begin();
  };
  std::vector<policy::Failure> regressions;
  for (const verdict::Verdict& verdict : summary.verdicts)
    regressions.append_range(policy::RegressionsOf(verdict, mode));
  std::ranges::stable_sort(regressions, {}, rank);
  std::map<const verdict::Verdict*, RegressionOffer> offers;
  for (const policy::Failure& failure : regressions) {
    verdict::Verdict& verdict =
        summary.verdicts[static_cast<size_t>(&failure.verdict() - summary.verdicts.data())];
    verdict::Finding& finding = policy::CopyOf(failure, verdict);
    finding.replay = command + ' ' + runner::Quoted(verdict.scenario);
    if (keep.empty() || runner::Interruption::Signal() != 0) continue;
    if (offers.size() < kOfferedTestsMax && rank(failure) < std::ssize(examples))
      offers.try_emplace(&verdict, build, baseline, keep, suite);
    const auto offer = offers.find(&verdict);
    if (offer != offers.end()) finding.folder = offer->second.FolderOf(failure);
    if (finding.folder.empty()) continue;
    finding.replay =
        "atrest replay " + runner::Quoted(finding.folder) + runner::TargetArguments(build.options);
  }
}

}  // namespace atrest::cli
