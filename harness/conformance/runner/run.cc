#include "harness/conformance/runner/run.h"

#include <algorithm>
#include <array>
#include <atomic>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <utility>

#include "harness/conformance/runner/calibrate.h"
#include "harness/conformance/runner/confirmation.h"
#include "harness/conformance/runner/execute.h"
#include "harness/conformance/runner/failure_recorder.h"
#include "harness/conformance/runner/failure_text.h"
#include "harness/conformance/runner/kept_run.h"
#include "harness/conformance/runner/own_format/plaintext_copy.h"
#include "harness/conformance/runner/record_evidence.h"
#include "harness/conformance/runner/summary.h"
#include "harness/conformance/runner/verdict_json.h"
#include "harness/conformance/runner/verdict_order.h"
#include "harness/conformance/suite/choose.h"
#include "harness/drivers/process/interruption.h"
#include "harness/drivers/process/jobs.h"
#include "harness/drivers/process/setup_error.h"
#include "harness/scenario/needs.h"
#include "harness/scenario/print.h"

namespace atrest::runner {
namespace {

using scenario::Scenario;
using verdict::Verdict;

// How much longer a target is waited for when a timeout is confirmed.
constexpr int kSlow = 3;

driver::DriverOptions DriverOptionsFor(const Scenario& scenario, const RunOptions& options) {
  driver::DriverOptions made;
  made.seed = options.seed;
  if (!options.keep.empty()) made.directory = options.keep + "/" + scenario.id + "/store";
  return made;
}

Verdict HarnessError(const Scenario& scenario, const std::string& message) {
  Verdict verdict;
  verdict.scenario = scenario.id;
  verdict.title = scenario.title;
  verdict.suite = scenario.suite;
  verdict.level = scenario.level;
  verdict.requirements = scenario.requirements;
  verdict.kind = verdict::Kind::kHarnessError;
  verdict.message = message;
  return verdict;
}

// What the jobs of a run have learned about the target.
struct Lessons {
  // A timeout was confirmed, so the next one is believed.
  std::atomic<bool> has_blamed = false;
  std::atomic<bool> has_formed_cluster = false;
  std::atomic<bool> has_failed_to_form = false;

  bool FormsNoCluster() const { return has_failed_to_form && !has_formed_cluster; }
};

constexpr char kNoClusterNotice[] =
    "No cluster forms: the nodes start, but elect no leader. The remaining cluster scenarios end "
    "without waiting for one.";

// What is the same for all scenarios of a run.
struct Context {
  const Suite& suite;
  const RunOptions& options;
  env::FileSystem& files;
  env::Clock& clock;
  Lessons& lessons;
  int patience = 1;
  bool record = true;
  bool is_first = true;  // It is false if a failure is being repeated.
};

bool IsExamined(const Scenario& scenario, const RunOptions& options) {
  return options.examine && (!options.is_examined || options.is_examined(scenario));
}

std::string CommandFor(const Scenario& scenario, const RunOptions& options) {
  return (options.command.empty() ? "atrest run " + scenario.id : options.command) +
         TargetArguments(options);
}

Verdict Settled(Verdict verdict, const RunOptions& options) {
  if (options.settle) options.settle(verdict);
  return verdict;
}

// Lets no step begin once somebody asks the run to end; else does what those below do, null for
// nobody.
class EndsEarly : public StepObserver {
 public:
  explicit EndsEarly(std::array<StepObserver*, 4> below) : below_(below) {}
  Status Before(size_t index, driver::Driver& driver) override {
    if (Interruption::Signal() != 0) return Status(Code::kInvalid, "the run was ended early");
    for (StepObserver* observer : below_) {
      if (observer != nullptr) ATREST_TRY(observer->Before(index, driver));
    }
    return Status();
  }
  Status After(size_t index, const scenario::Step& step,
               const std::vector<verdict::Observation>& seen, driver::Driver& driver) override {
    for (StepObserver* observer : below_) {
      if (observer != nullptr) ATREST_TRY(observer->After(index, step, seen, driver));
    }
    return Status();
  }

 private:
  std::array<StepObserver*, 4> below_;
};

// Adds to VERDICT what ANOTHER judge has against a scenario that would pass.
void Ask(const AnotherJudge& another, const Scenario& scenario, Verdict& verdict) {
  const bool passes =
      verdict.kind == verdict::Kind::kPass || verdict.kind == verdict::Kind::kRejectedAsExpected;
  const std::string difference = passes ? another.Difference() : "";
  if (difference.empty()) return;
  verdict.kind = verdict::Kind::kFail;
  verdict.oracle = kAnotherOracle;
  verdict.requirement = scenario.requirements.front();
  verdict.message = difference;
}

// The file of SCENARIO, or as it would be written where it comes from none.
std::string TextOf(const Scenario& scenario, const Suite& suite) {
  const auto text = suite.TextOf(scenario.id);
  return text.ok() ? text.value() : scenario::PrintScenario(scenario);
}

// VERDICT with the bytes that it speaks of.
Verdict WithRecords(Verdict verdict, const Scenario& scenario, driver::Driver& driver) {
  if (verdict.kind == verdict::Kind::kFail)
    verdict.records =
        RecordsNamedIn(verdict.message, driver.files(), driver.directory(), scenario.keys);
  return verdict;
}

std::string FolderFor(const Scenario& scenario, const Context& context) {
  return context.options.keep + "/" + scenario.id;
}

SavedSecrets SecretsToHideIn(const Scenario& scenario, const RunOptions& options) {
  return options.launcher ? SavedSecrets(options.launcher->secrets, scenario) : SavedSecrets();
}

Verdict JudgeOn(driver::Driver& driver, const Scenario& scenario, const Context& context,
                Stopwatch* stopwatch = nullptr) {
  const RunOptions& options = context.options;
  ExecuteOptions execute;
  execute.record = context.record;
  execute.requirements = options.requirements;
  execute.checks = suite::ChecksOf(options.suite_version);
  const auto reference = ReferenceFor(scenario, driver.Info(), options.make_reference);
  if (!reference.ok()) return HarnessError(scenario, reference.status().message());
  execute.reference = reference.value().get();
  std::optional<KeepObserver> keeper;
  if (!options.keep.empty())
    keeper.emplace(context.files, FolderFor(scenario, context), SecretsToHideIn(scenario, options));
  const auto another = options.also ? options.also(scenario) : nullptr;
  std::optional<FailureRecorder> recorder;
  if (keeper && options.launcher) recorder.emplace(scenario, *options.launcher, context.suite);
  EndsEarly observer(
      {stopwatch, keeper ? &*keeper : nullptr, another.get(), recorder ? &*recorder : nullptr});
  execute.observer = &observer;
  Executed executed = ExecuteWith(scenario, driver, context.suite, context.files, execute);
  Verdict& verdict = executed.verdict;
  if (stopwatch != nullptr) stopwatch->Book(Profile::kJudging);
  if (another) Ask(*another, scenario, verdict);
  const Status checked = CheckForPlaintextCopy(scenario, driver, options.make_driver, verdict);
  if (!checked.ok()) return HarnessError(scenario, checked.message());
  if (keeper) {
    const Status kept = keeper->End(TextOf(scenario, context.suite), verdict, driver);
    if (!kept.ok()) return HarnessError(scenario, kept.message());
  }
  if (recorder) {
    const Verdict settled = Settled(verdict, options);
    const size_t step = executed.findings.empty() ? executed.last : executed.findings.front().step;
    const Status saved =
        recorder->Save(settled, step, driver, context.files, FolderFor(scenario, context));
    if (!saved.ok()) return HarnessError(scenario, saved.message());
  }
  return WithRecords(std::move(verdict), scenario, driver);
}

struct Attempt {
  Verdict verdict;
  bool lost_leader = false;
  std::string disturbance = {};
};

Attempt TryOne(const Scenario& scenario, const Context& context, int patience) {
  std::optional<Stopwatch> stopwatch;
  if (context.options.profile != nullptr)
    stopwatch.emplace(*context.options.profile, context.clock);
  driver::DriverOptions made = DriverOptionsFor(scenario, context.options);
  made.patience = patience;
  // A directory kept by an earlier run would be opened as a store.
  const Status cleared =
      made.directory.empty() ? Status() : context.files.RemoveAll(FolderFor(scenario, context));
  if (!cleared.ok()) return {HarnessError(scenario, cleared.message())};
  auto driver = context.options.make_driver(made);
  if (!driver.ok()) return {HarnessError(scenario, driver.status().message())};
  Verdict verdict = JudgeOn(*driver.value(), scenario, context, stopwatch ? &*stopwatch : nullptr);
  Attempt attempt{std::move(verdict), driver.value()->LostLeaderUnasked(),
                  driver.value()->Disturbance()};
  if (driver.value()->FormedNoCluster()) {
    context.lessons.has_failed_to_form = true;
  } else if (scenario.cluster && attempt.verdict.kind != verdict::Kind::kSkipped) {
    context.lessons.has_formed_cluster = true;
  }
  if (made.directory.empty()) return attempt;
  // The servers have worked in the saved store itself, so they must end first.
  driver.value().reset();
  const Status hidden =
      SecretsToHideIn(scenario, context.options).HideInStore(context.files, made.directory);
  return hidden.ok() ? attempt : Attempt{HarnessError(scenario, hidden.message())};
}

bool IsKnownFailure(const Verdict& verdict, const RunOptions& options) {
  return !Settled(verdict, options).known.empty();
}

// A machine that stalls costs a cluster its leader, and the exact expectations of compatibility are
// of a run without that. What the other suites ask for has to hold through any election.
// In any suite, a new failure after a disturbance counts once it has been seen twice.
Verdict TryUndisturbed(const Scenario& scenario, const Context& context, int patience) {
  constexpr size_t kRepeatsMax = 2;
  // Test clusters have short Raft timeouts, so a busy machine can spoil several attempts in a row.
  constexpr size_t kElectionRepeatsMax = 4;
  std::vector<std::string> earlier;
  std::set<std::string> messages;
  for (;;) {
    Attempt attempt = TryOne(scenario, context, patience);
    Verdict& verdict = attempt.verdict;
    const bool fails =
        verdict.kind == verdict::Kind::kFail || verdict.kind == verdict::Kind::kUndecided;
    const bool is_repeated = !messages.insert(verdict.message).second;
    std::string doubt;
    size_t repeats_max = kRepeatsMax;
    if (fails && attempt.lost_leader && scenario.suite == verdict::Suite::kCompatibility) {
      doubt = "in an earlier attempt a leader lost its role unasked";
      repeats_max = kElectionRepeatsMax;
    } else if (fails && !attempt.disturbance.empty() && !is_repeated &&
               !IsKnownFailure(verdict, context.options)) {
      doubt = "an earlier attempt was disturbed (" + attempt.disturbance + ")";
    }
    // A disturbance can make a message look lost, but it cannot put a secret on the disk.
    if (doubt.empty() || earlier.size() >= repeats_max ||
        (context.options.is_ci && HasNewExposure(Settled(verdict, context.options)))) {
      verdict.trace.insert(verdict.trace.begin(), earlier.begin(), earlier.end());
      return std::move(verdict);
    }
    earlier.push_back(doubt + ": " + verdict.message);
  }
}

Verdict JudgeWithoutCluster(const Scenario& scenario, const Context& context) {
  auto target = context.options.make_driver({});
  if (!target.ok()) return HarnessError(scenario, target.status().message());
  const std::vector<std::string> can = target.value()->Info().capabilities;
  const auto has = [&](const std::string& need) { return std::ranges::count(can, need) > 0; };
  const bool is_skipped =
      !scenario::IsForKindOfServer(scenario, can) || !std::ranges::all_of(scenario.needs, has);
  if (is_skipped) return JudgeOn(*target.value(), scenario, context);
  return JudgeOn(*driver::AsUnformedCluster(std::move(target).value()), scenario, context);
}

// A timeout is confirmed with more patience before the target is blamed for it: the machine may
// have been busy.
Verdict RunOne(const Scenario& scenario, const Context& context) {
  const int64_t began = context.clock.NowNs();
  if (IsExamined(scenario, context.options)) {
    Verdict examined = context.options.examine(scenario, context.is_first);
    examined.seconds = SecondsOf(context.clock.NowNs() - began);
    return examined;
  }
  const auto lacks_cluster = [&] { return scenario.cluster && context.lessons.FormsNoCluster(); };
  Verdict verdict = lacks_cluster() ? JudgeWithoutCluster(scenario, context)
                                    : TryUndisturbed(scenario, context, context.patience);
  if (verdict.kind == verdict::Kind::kTimeout && !context.lessons.has_blamed && !lacks_cluster() &&
      !IsKnownFailure(verdict, context.options) &&
      !(context.options.is_ci && HasNewLossOrExposure(Settled(verdict, context.options)))) {
    const std::string first = verdict.message;
    verdict = TryUndisturbed(scenario, context, context.patience * kSlow);
    if (verdict.kind == verdict::Kind::kTimeout) {
      context.lessons.has_blamed = true;
    } else {
      verdict.trace.insert(verdict.trace.begin(), "a first attempt timed out: " + first);
    }
  }
  verdict.replay = CommandFor(scenario, context.options);
  verdict.seconds = SecondsOf(context.clock.NowNs() - began);
  return verdict;
}

// A target that is asked for no more than its name, and then started and stopped. In trouble even
// so, and with patience, it is not tried again for each scenario.
Result<std::unique_ptr<driver::Driver>> Probe(const RunOptions& options) {
  auto probe = options.make_driver({});
  if (!probe.ok()) return probe;
  const auto trouble = probe.value()->Trouble();
  if (!trouble || !std::holds_alternative<verdict::TimedOut>(trouble->outcome)) return probe;
  driver::DriverOptions slow;
  slow.patience = kSlow;
  return options.make_driver(slow);
}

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
  const auto untraced = options.make_driver({});
  if (!untraced.ok()) return {recorded, true};
  const Calibration plain = Calibrate(*untraced.value(), options.answer_ms, clock);
  return {plain, plain.rounds == 0};
}

// Why a target is in trouble; one of the outcomes that driver.h names for it.
std::string WhyOf(const verdict::Observation& trouble) {
  if (const auto* crashed = std::get_if<verdict::Crashed>(&trouble.outcome)) return crashed->how;
  if (const auto* late = std::get_if<verdict::TimedOut>(&trouble.outcome)) return late->why;
  if (const auto* wrong = std::get_if<verdict::Violated>(&trouble.outcome)) return wrong->why;
  return "it was not ready";
}

KeptHead HeadOf(const RunOptions& options, const driver::TargetInfo& info,
                const std::vector<Scenario>& scenarios) {
  KeptHead head{options.target, options.server, options.seed, info, {}, options.requirements};
  head.suite_version = options.suite_version;
  for (const Scenario& scenario : scenarios) {
    if (!IsExamined(scenario, options)) head.scenarios.push_back(scenario.id);
  }
  return head;
}

// `take` gets each settled verdict with the index of its scenario.
using TakeVerdict = std::function<void(size_t index, Verdict verdict)>;

Status RunInJobs(const std::vector<Scenario>& scenarios, const Context& context,
                 const TakeVerdict& take) {
  const std::vector<size_t> order = suite::StartingOrder(scenarios, context.options.jobs);
  Jobs jobs;
  jobs.jobs = context.options.jobs;
  jobs.pieces = scenarios.size();
  jobs.is_stopped = [] { return Interruption::Signal() != 0; };
  jobs.is_urgent = Interruption::IsUrgent;
  jobs.work = [&](size_t piece) { return Packed(RunOne(scenarios[order[piece]], context)); };
  jobs.done = [&](size_t piece, const std::optional<std::string>& answer, const std::string& how) {
    const size_t index = order[piece];
    const Scenario& scenario = scenarios[index];
    const auto verdict = answer ? Unpacked(*answer) : Status(Code::kIo, how);
    if (verdict.ok()) return take(index, Settled(verdict.value(), context.options));
    Verdict lost = HarnessError(scenario, "the process that ran the scenario gave no verdict: " +
                                              verdict.status().message());
    if (!IsExamined(scenario, context.options)) lost.replay = CommandFor(scenario, context.options);
    take(index, Settled(lost, context.options));
  };
  return DoInJobs(jobs);
}

Status RunAll(const std::vector<Scenario>& scenarios, const Context& context,
              const TakeVerdict& take) {
  if (context.options.jobs > 1 || context.options.apart) return RunInJobs(scenarios, context, take);
  for (size_t i = 0; i < scenarios.size(); ++i)
    take(i, Settled(RunOne(scenarios[i], context), context.options));
  return driver::SetupError();
}

// The saved run keeps the first attempt, which is the evidence.
std::optional<Verdict> RunAlone(const Scenario& scenario, const Context& first) {
  RunOptions options = first.options;
  options.keep.clear();
  options.jobs = 1;
  Lessons lessons;
  lessons.has_blamed = true;
  const Context context{first.suite, options,        first.files,  first.clock,
                        lessons,     first.patience, first.record, /*is_first=*/false};
  std::optional<Verdict> again;
  const auto take = [&](size_t /*index*/, Verdict verdict) { again = std::move(verdict); };
  if (!RunAll({scenario}, context, take).ok() || Interruption::Signal() != 0) return std::nullopt;
  return again;
}

Status RunAndConfirm(const std::vector<Scenario>& scenarios, const Context& context,
                     VerdictOrder& verdicts, verdict::RunSummary& summary) {
  bool has_announced = false;
  ATREST_TRY(RunAll(scenarios, context, [&](size_t index, Verdict verdict) {
    verdicts.Add(index, std::move(verdict));
    if (context.lessons.FormsNoCluster() && !std::exchange(has_announced, true))
      verdicts.Announce(kNoClusterNotice);
  }));
  summary.verdicts = verdicts.Take();
  if (!context.options.is_ci || summary.verdicts.size() < scenarios.size()) return {};
  const auto repeat = [&](size_t index) {
    verdicts.Announce("Trying " + scenarios[index].id + " again, alone.");
    return RunAlone(scenarios[index], context);
  };
  ConfirmFailures(repeat, summary);
  summary.interrupted = Interruption::Signal();
  return driver::SetupError();
}

// Names the report of a new failure if there is one, and otherwise that of a known defect.
// Among those, it prefers one whose script can decide.
void NoteSavedReports(const RunOptions& options, env::FileSystem& files,
                      verdict::RunSummary& summary) {
  std::multimap<std::pair<bool, bool>, std::string> reports;
  for (const Verdict& verdict : summary.verdicts) {
    const auto findings = BlamedFindings(verdict);
    const std::string folder = options.keep + "/" + verdict.scenario;
    const std::string path = folder + "/" + reproduction::kReportFile;
    if (findings.empty() || !files.Exists(path)) continue;
    const bool is_known = !findings.front().known.empty();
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
                                const RunOptions& options, const RunEvents& events,
                                env::FileSystem& files, env::Clock& clock) {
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
    ATREST_TRY(WriteHead(files, options.keep, HeadOf(options, info, scenarios)));
  }
  const auto applicable = std::ranges::count_if(scenarios, [&](const Scenario& each) {
    return scenario::IsForKindOfServer(each, info.capabilities);
  });
  summary.planned = static_cast<size_t>(applicable);
  VerdictOrder verdicts(scenarios.size(), summary.planned, events, clock);
  Context context{suite, options, files, clock, *lessons.get()};
  if (const auto trouble = probe.value()->Trouble()) {
    summary.trouble = WhyOf(*trouble);
    if (events.starting) events.starting(summary);
    for (size_t i = 0; i < scenarios.size(); ++i)
      verdicts.Add(i, Settled(JudgeOn(*probe.value(), scenarios[i], context), options));
    summary.verdicts = verdicts.Take();
  } else {
    // Whoever examines scenarios in another way has its own patience, and may need no tracer.
    const bool are_all_examined =
        options.examine && std::ranges::all_of(scenarios, [&](const Scenario& each) {
          return IsExamined(each, options);
        });
    if (are_all_examined) probe.value().reset();
    const auto [calibration, record] =
        are_all_examined ? std::pair(Calibration(), true)
                         : CalibrateWithRecording(std::move(probe).value(), options, clock);
    ATREST_TRY(driver::SetupError());
    if (!record) summary.notices.emplace_back(kNotUnderTracer);
    if (!are_all_examined) summary.calibration = Describe(calibration, options.answer_ms);
    if (events.starting) events.starting(summary);
    context.patience = calibration.patience;
    context.record = record;
    ATREST_TRY(RunAndConfirm(scenarios, context, verdicts, summary));
  }
  AddBrokenClaims(suite, summary);
  if (options.launcher && !options.keep.empty()) NoteSavedReports(options, files, summary);
  if (summary.verdicts.size() < scenarios.size()) summary.interrupted = Interruption::Signal();
  EndSummary(summary, began, clock);
  return summary;
}

}  // namespace atrest::runner
