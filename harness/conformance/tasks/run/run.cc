#include "harness/conformance/tasks/run/run.h"

#include <algorithm>
#include <map>
#include <memory>
#include <nlohmann/json.hpp>
#include <optional>
#include <ranges>
#include <utility>

#include "harness/base/packed_json.h"
#include "harness/conformance/decide/policy/baseline.h"
#include "harness/conformance/report/reproduction/failure_folder.h"
#include "harness/conformance/execute/calibrate.h"
#include "harness/conformance/tasks/run/failure_text.h"
#include "harness/conformance/tasks/run/kept_run.h"
#include "harness/conformance/tasks/run/scenario_attempts.h"
#include "harness/conformance/tasks/run/sharing.h"
#include "harness/conformance/tasks/run/summary.h"
#include "harness/conformance/tasks/run/verdict_json.h"
#include "harness/conformance/tasks/run/verdict_order.h"
#include "harness/conformance/cases/suite/choose.h"
#include "harness/conformance/cases/suite/shared_cluster.h"
#include "harness/drivers/process/interruption.h"
#include "harness/drivers/process/jobs.h"
#include "harness/drivers/process/setup_error.h"
#include "harness/scenario/needs.h"
#include "harness/scenario/verdict/known_race.h"
#include "reference/base/assign.h"

namespace atrest::runner {
namespace {

using scenario::Scenario;
using verdict::Verdict;

constexpr char kNoClusterNotice[] =
    "No cluster forms: the nodes start, but elect no leader. The remaining cluster scenarios end "
    "without waiting for one.";

constexpr char kNotUnderTracer[] =
    "File system calls were not recorded (the target does not start under a tracer), so "
    "short-lived files and files outside the store were not searched for secrets.";

// Also returns whether the run can be recorded. It cannot if the target starts only without a
// tracer, as under sudo or a debugger. PROBE ends here, because its threads must not exist when
// jobs are forked.
std::pair<Calibration, bool> CalibrateWithRecording(std::unique_ptr<driver::Driver> probe,
                                                    const RunOptions& options, env::Clock& clock) {
  // A target that hangs is not waited for twice.
  constexpr int64_t kQuickFailureNs = 10'000'000'000;
  probe->StartRecording();
  const Calibration recorded = Calibrate(*probe, options.answer_ms, clock);
  const bool is_process = probe->TakeRecording() != nullptr;
  probe.reset();
  if (recorded.rounds > 0 || !is_process || recorded.slowest_ns > kQuickFailureNs)
    return {recorded, true};
  const auto untraced = options.make_driver(driver::ForTrial());
  if (!untraced.ok()) return {recorded, true};
  const Calibration plain = Calibrate(*untraced.value(), options.answer_ms, clock);
  return {plain, plain.rounds == 0};
}

verdict::Observation NeverStarted(const std::string& why) {
  return {verdict::Undecided{why, /*is_of_setup=*/true}, {}};
}

// `take` gets each settled verdict with the index of its scenario.
using TakeVerdict = std::function<void(size_t index, Verdict verdict)>;

using Groups = std::vector<std::vector<size_t>>;

// The longest come first. Exhaustive tests of different depths share nothing.
Groups GroupsOf(const std::vector<Scenario>& scenarios, const RunOptions& options) {
  Groups groups;
  for (auto& group :
       suite::SharingGroups(scenarios, suite::StartingOrder(scenarios, options.jobs))) {
    std::map<size_t, std::vector<size_t>, std::greater<>> by_depth;
    for (const size_t index : group) {
      const std::string& id = scenarios[index].id;
      by_depth[options.depth_of && suite::IsEnumeration(id) ? options.depth_of(id) : 0].push_back(
          index);
    }
    groups.append_range(by_depth | std::views::values);
  }
  return groups;
}

Status RunInJobs(const std::vector<Scenario>& scenarios, const Groups& groups,
                 const RunContext& context, const TakeVerdict& take,
                 const std::function<void()>& waiting = {});

// After their common work, each of the tests is settled as a piece of its own.
std::vector<Verdict> RunExhaustiveGroup(const std::vector<Scenario>& scenarios,
                                        const std::vector<size_t>& group,
                                        const RunContext& context) {
  std::vector<const Scenario*> tests;
  Groups alone;
  for (const size_t index : group) {
    tests.push_back(&scenarios[index]);
    alone.push_back({index});
  }
  context.options.prepare_group(tests);
  std::map<size_t, Verdict> settled;
  const Status ran = RunInJobs(scenarios, alone, context, [&](size_t index, Verdict verdict) {
    settled[index] = std::move(verdict);
  });
  std::vector<Verdict> verdicts;
  verdicts.reserve(group.size());
  for (const size_t index : group) {
    verdicts.push_back(settled.contains(index)
                           ? std::move(settled[index])
                           : LostVerdict(scenarios[index], ran.message(), context.options));
  }
  return verdicts;
}

Status RunInJobs(const std::vector<Scenario>& scenarios, const Groups& groups,
                 const RunContext& context, const TakeVerdict& take,
                 const std::function<void()>& waiting) {
  Jobs jobs;
  jobs.waiting = waiting;
  jobs.jobs = context.options.jobs;
  jobs.pieces = groups.size();
  jobs.is_stopped = [] { return Interruption::Signal() != 0; };
  jobs.is_urgent = Interruption::IsUrgent;
  jobs.work = [&](size_t piece) {
    nlohmann::json packed;
    const std::vector<size_t>& group = groups[piece];
    const bool is_exhaustive = group.size() > 1 && context.options.prepare_group &&
                               suite::IsEnumeration(scenarios[group.front()].id);
    for (const Verdict& verdict :
         (is_exhaustive ? RunExhaustiveGroup : RunGroup)(scenarios, group, context)) {
      const bool is_compared = context.options.baseline && !policy::NewFailuresOf(verdict).empty();
      packed.push_back(Packed(verdict, is_compared || context.options.keeps_surveys));
    }
    return PackedJson(packed);
  };
  jobs.done = [&](size_t piece, const std::optional<std::string>& answer, const std::string& how) {
    const nlohmann::json packed = answer ? UnpackedJson(*answer) : nlohmann::json();
    for (size_t i = 0; i < groups[piece].size(); ++i) {
      const size_t index = groups[piece][i];
      const auto verdict = answer ? Unpacked(packed.at(i)) : Status(Code::kIo, how);
      take(index, verdict.ok()
                      ? verdict.value()
                      : LostVerdict(scenarios[index], verdict.status().message(), context.options));
    }
  };
  return DoInJobs(jobs);
}

Status RunAll(const std::vector<Scenario>& scenarios, const RunContext& context,
              const TakeVerdict& take, const std::function<void()>& waiting = {}) {
  if (context.options.jobs > 1 || context.options.apart)
    return RunInJobs(scenarios, GroupsOf(scenarios, context.options), context, take, waiting);
  for (size_t i = 0; i < scenarios.size(); ++i) {
    Verdict verdict = RunScenario(scenarios[i], context);
    ATREST_TRY(driver::SetupError());
    take(i, std::move(verdict));
  }
  return {};
}

// The saved run keeps the first attempt, which is the evidence.
std::optional<Verdict> ConfirmAlone(const Scenario& scenario, const Verdict& doubtful,
                                    const RunContext& first, bool has_regression) {
  RunOptions options = first.options;
  options.keep.clear();
  // A baseline has the same load as the target, so it shows what a busy machine does.
  if (!options.baseline) options.jobs = 1;
  Lessons lessons;
  const RunContext context{first.suite, options, first.files, first.clock, lessons, first.mode,
                           first.patience, first.record, &doubtful, !has_regression};
  std::optional<Verdict> confirmed;
  const auto take = [&](size_t /*index*/, Verdict verdict) { confirmed = std::move(verdict); };
  if (!RunAll({scenario}, context, take).ok() || Interruption::Signal() != 0) return std::nullopt;
  // A process that has died excuses nothing.
  return confirmed && !confirmed->attempts.empty() ? *confirmed : doubtful;
}

Status RunAndConfirm(const std::vector<Scenario>& scenarios, const RunContext& context,
                     VerdictOrder& verdicts, verdict::RunSummary& summary) {
  bool has_announced = false;
  const auto take = [&](size_t index, Verdict verdict) {
    verdicts.Add(index, std::move(verdict));
    if (context.lessons.FormsNoCluster() && !std::exchange(has_announced, true))
      verdicts.Announce(kNoClusterNotice);
  };
  ATREST_TRY(RunAll(scenarios, context, take, [&] { verdicts.Announce(""); }));
  summary.verdicts = verdicts.Take();
  if (!context.options.confirms_alone || summary.verdicts.size() < scenarios.size()) return {};
  bool has_regression = false;
  const auto confirm = [&](size_t index) {
    verdicts.Announce("Trying " + scenarios[index].id + " again, alone.");
    auto confirmed =
        ConfirmAlone(scenarios[index], summary.verdicts[index], context, has_regression);
    if (!confirmed) return confirmed;
    const auto regressions = policy::RegressionsOf(*confirmed, context.mode);
    if (!regressions.empty()) {
      has_regression = true;
      verdicts.Announce("Regression in " + scenarios[index].id + ": " +
                            verdict::Summary(regressions.front().finding()),
                        /*is_result=*/true);
    }
    return confirmed;
  };
  policy::ConfirmFailures(confirm, summary);
  for (std::string& notice : policy::BaselineNotices(summary))
    summary.notices.push_back(std::move(notice));
  summary.interrupted = Interruption::Signal();
  return driver::SetupError();
}

// Tries the target, and sets the run's patience. Returns the target only if it is in a trouble that
// keeps it from running any scenario. One that never starts says nothing about its encryption.
Result<std::unique_ptr<driver::Driver>> TryTarget(std::unique_ptr<driver::Driver> probe,
                                                  bool calibrates, RunContext& context,
                                                  verdict::RunSummary& summary) {
  const RunOptions& options = context.options;
  if (const auto trouble = probe->Trouble()) {
    summary.trouble = WhyNotDone(*trouble);
    if (!std::holds_alternative<verdict::Crashed>(trouble->outcome)) return probe;
    summary.trouble.insert(0, "the target does not start: ");
    return driver::WithTrouble(std::move(probe), NeverStarted(summary.trouble));
  }
  if (!calibrates) return std::unique_ptr<driver::Driver>();
  const auto [calibration, record] =
      CalibrateWithRecording(std::move(probe), options, context.clock);
  ATREST_TRY(driver::SetupError());
  if (calibration.has_failed_to_start)
    summary.trouble = WhyItNeverStarts(options.make_driver, /*has_tried_plain=*/true).value_or("");
  if (!summary.trouble.empty()) {
    ATREST_ASSIGN(auto target, options.make_driver({}));
    return driver::WithTrouble(std::move(target), NeverStarted(summary.trouble));
  }
  if (!record) summary.notices.emplace_back(kNotUnderTracer);
  for (const RunOptions* side : {&options, options.baseline.get()}) {
    if (!record && side != nullptr && side->forbid_recording) side->forbid_recording();
  }
  summary.calibration = Describe(calibration, options.answer_ms);
  context.patience = calibration.patience;
  context.record = record;
  return std::unique_ptr<driver::Driver>();
}

// The work of each scenario, in units of a written one for a single server.
std::vector<double> WeightsOf(const std::vector<Scenario>& scenarios,
                              const driver::TargetInfo& target) {
  constexpr double kOfCases = 12;
  constexpr double kOfCluster = 3;
  const auto weight = [&](const Scenario& each) -> double {
    if (!scenario::IsForKindOfServer(each, target.capabilities)) return 0;
    if (suite::IsEnumeration(each.id) || suite::IsWorkload(each.id)) return kOfCases;
    return each.cluster ? kOfCluster : 1;
  };
  return scenarios | std::views::transform(weight) | std::ranges::to<std::vector>();
}

// Otherwise a server would be blamed for a port or a folder that another instance has.
bool NeedsOneJob(const RunOptions& options) {
  const auto runs_only_once = [](const RunOptions* side) {
    return side != nullptr && side->may_run_only_once && RunsOnlyOnce(side->make_driver);
  };
  return options.jobs > 1 && (runs_only_once(&options) || runs_only_once(options.baseline.get()));
}

// Names the report of a new failure if there is one, and otherwise that of a known defect.
// Among those, it prefers one whose script can decide.
void NoteSavedReports(const RunOptions& options, env::FileSystem& files,
                      verdict::RunSummary& summary) {
  std::multimap<std::pair<bool, bool>, std::string> reports;
  for (const Verdict& verdict : summary.verdicts) {
    const auto failures = BlamedFailures(verdict);
    const std::string folder = options.keep + "/" + verdict.scenario;
    const std::string path = folder + "/" + reproduction::kReportFile;
    if (failures.empty() || !files.Exists(path)) continue;
    const bool is_known = !failures.front().is_new();
    reports.emplace(std::pair(is_known, !reproduction::HasDecidingScript(files, folder)), path);
  }
  if (reports.empty()) return;
  summary.notices.push_back(
      (reports.size() == 1 ? "The report for the server's maintainers is "
                           : std::to_string(reports.size()) +
                                 " reports for the server's maintainers were saved, such as ") +
      reports.begin()->second);
}

}  // namespace

// In trouble even so, and with patience, it is not tried again for each scenario.
Result<std::unique_ptr<driver::Driver>> Probe(const RunOptions& options) {
  auto probe = options.make_driver(driver::ForTrial());
  if (!probe.ok()) return probe;
  const auto trouble = probe.value()->Trouble();
  if (!trouble || !std::holds_alternative<verdict::TimedOut>(trouble->outcome)) return probe;
  driver::DriverOptions slow;
  slow.patience = kConfirmingPatience;
  return options.make_driver(slow);
}

Result<std::unique_ptr<driver::Driver>> ReferenceFor(const Scenario& scenario,
                                                     const driver::TargetInfo& info,
                                                     const driver::DriverFactory& make_reference) {
  const bool is_comparison =
      scenario.suite == verdict::Suite::kCompatibility && scenario.expectations.empty();
  const bool may_be_disputed = scenario.suite == verdict::Suite::kConformance && !info.is_reference;
  if (!make_reference || scenario::IsOfJetstream(scenario) || (!is_comparison && !may_be_disputed))
    return std::unique_ptr<driver::Driver>();
  auto reference = make_reference({});
  if (!reference.ok()) return reference;
  const auto has = reference.value()->Info().capabilities;
  for (const std::string& need : scenario.needs) {
    if (std::ranges::find(has, need) == has.end()) return std::unique_ptr<driver::Driver>();
  }
  return reference;
}

Result<verdict::RunSummary> Run(const Suite& suite, const std::vector<Scenario>& scenarios,
                                const RunOptions& given, const RunEvents& events,
                                env::FileSystem& files, env::Clock& clock) {
  RunOptions options = given;
  auto probe = Probe(options);
  if (!probe.ok()) return probe.status();
  Shared<Lessons> lessons;
  if (lessons.get() == nullptr) return Status(Code::kIo, "no memory that jobs can share");
  const int64_t began = clock.NowNs();
  const driver::TargetInfo info = probe.value()->Info();
  verdict::RunSummary summary = BeginSummary(options, info, clock);
  for (const Scenario& scenario : scenarios) AddClaims(scenario, suite, summary);
  if (!options.keep.empty()) {
    ATREST_TRY(MayKeepIn(files, options.keep));
    ATREST_TRY(files.RemoveAll(ResultsIn(options.keep)));
    ATREST_TRY(WriteHead(files, options.keep, HeadOf(options, info)));
  }
  const policy::Mode mode = policy::ModeOf(summary);
  VerdictOrder verdicts(WeightsOf(scenarios, info), mode, events, clock);
  summary.planned = verdicts.planned();
  RunContext context{suite, options, files, clock, *lessons.get(), mode};
  // Whoever examines scenarios in another way has its own patience, and may need no tracer.
  const bool are_all_examined =
      options.examine && std::ranges::all_of(scenarios, [&](const Scenario& each) {
        return IsExamined(each, options);
      });
  const bool has_described_itself = !probe.value()->Trouble();
  ATREST_ASSIGN(const auto troubled,
                TryTarget(std::move(probe).value(), !are_all_examined, context, summary));
  ATREST_TRY(driver::SetupError());
  if (!troubled && NeedsOneJob(options)) options.jobs = 1;
  if (events.starting) events.starting(summary);
  if (troubled) {
    for (size_t i = 0; i < scenarios.size() && Interruption::Signal() == 0; ++i) {
      const bool is_skipped =
          has_described_itself && !scenario::IsForKindOfServer(scenarios[i], info.capabilities);
      verdicts.Add(i, is_skipped ? RunScenario(scenarios[i], context)
                                 : JudgeTrouble(*troubled, scenarios[i], context));
    }
    summary.verdicts = verdicts.Take();
  } else {
    ATREST_TRY(RunAndConfirm(scenarios, context, verdicts, summary));
  }
  AddBrokenClaims(suite, summary);
  // With a baseline, each regression names its own report.
  if (options.launcher && !options.keep.empty() && !options.baseline)
    NoteSavedReports(options, files, summary);
  if (summary.verdicts.size() < scenarios.size()) summary.interrupted = Interruption::Signal();
  EndSummary(summary, began, clock);
  return summary;
}

}  // namespace atrest::runner
