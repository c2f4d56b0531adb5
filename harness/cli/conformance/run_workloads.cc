#include "harness/cli/conformance/run_workloads.h"

#include <algorithm>
#include <optional>

#include "harness/conformance/cases/crash/requirements.h"
#include "harness/conformance/cases/crash/workloads.h"
#include "harness/conformance/cases/suite/choose.h"
#include "harness/conformance/cases/suite/suite.h"
#include "harness/conformance/tasks/crash/examine.h"
#include "harness/conformance/tasks/run/failure_text.h"
#include "harness/conformance/tasks/run/summary.h"
#include "harness/scenario/needs.h"

namespace atrest::cli {
namespace {

// The verdict that every workload gets if the target cannot be crash-tested.
std::optional<verdict::Verdict> CrashObstacleOf(driver::Driver& probe,
                                                const TargetArguments& target,
                                                const reproduction::Launcher& launcher) {
  verdict::Verdict verdict;
  verdict.kind = verdict::Kind::kSkipped;
  verdict.requirements = {crash::kAckedSurvives};
  verdict.primary.message = "crash tests need a single server with a file store";
  if (!target.store.empty() || !std::ranges::contains(probe.Info().capabilities, "file"))
    return verdict;
  const Status recording = probe.StartCrashRecording();
  if (recording.ok()) return std::nullopt;
  verdict.primary.message = "crashes cannot be tested: " + recording.message();
  // The job must not become weaker unnoticed, for example in a container that forbids tracing.
  if (launcher.program && !target.no_recording) {
    verdict.kind = verdict::Kind::kUndecided;
    verdict.primary.message += "; --no-recording skips them";
  }
  return verdict;
}

}  // namespace

std::vector<std::string> WorkloadIds(const suite::Suite& suite, env::FileSystem& files) {
  std::vector<std::string> ids;
  for (const scenario::Scenario& workload :
       ValueOr(crash::ShippedWorkloads(suite, files), ExitCode::kHarnessFailed))
    ids.push_back(workload.id);
  return ids;
}

void ExamineAsWorkloads(const TargetArguments& target, verdict::CrashModel model,
                        const suite::Suite& suite, env::FileSystem& files,
                        runner::RunOptions& options) {
  const auto probe = ValueOr(options.make_driver({}));
  const driver::TargetInfo info = probe->Info();
  const std::optional<verdict::Verdict> obstacle =
      CrashObstacleOf(*probe, target, *options.launcher);
  crash::ExamineOptions examine{.compares_unencrypted = false,
                                .keep = options.keep,
                                .target_arguments = runner::TargetArguments(options),
                                .release = runner::ReleaseOf(info),
                                .launcher = *options.launcher};
  examine.exploration.model = model;
  examine.exploration.judge.make_driver = options.make_driver;
  examine.exploration.judge.seed = options.seed;
  options.is_examined = [](const scenario::Scenario& one) { return suite::IsWorkload(one.id); };
  options.examine = [=, &suite, &files](const scenario::Scenario& workload, bool is_first) {
    if (obstacle) {
      verdict::Verdict verdict = *obstacle;
      verdict.scenario = workload.id;
      verdict.title = workload.title;
      return verdict;
    }
    crash::ExamineOptions how = examine;
    if (!is_first) how.keep.clear();
    return crash::Examine(workload, how, suite, files);
  };
}

std::vector<scenario::Scenario> AddWorkloads(const TargetArguments& target,
                                             const std::vector<std::string>& patterns,
                                             const suite::Suite& suite, env::FileSystem& files,
                                             runner::RunOptions& options) {
  auto probe = ValueOr(options.make_driver({}));
  if (probe->Trouble()) return {};  // The run reports it.
  const driver::TargetInfo info = probe->Info();
  probe.reset();
  auto workloads = ValueOr(crash::ShippedWorkloads(suite, files), ExitCode::kHarnessFailed);
  std::erase_if(workloads, [&](const scenario::Scenario& workload) {
    const auto matches = [&](const auto& it) { return suite::MatchesPattern(it, workload.id); };
    return !scenario::IsForKindOfServer(workload, info.capabilities) ||
           (!patterns.empty() && std::ranges::none_of(patterns, matches));
  });
  ExamineAsWorkloads(target, verdict::CrashModel::kXfs, suite, files, options);
  return workloads;
}

}  // namespace atrest::cli
