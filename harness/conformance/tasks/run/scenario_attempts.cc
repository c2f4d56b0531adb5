#include "harness/conformance/tasks/run/scenario_attempts.h"

#include <algorithm>
#include <iterator>
#include <optional>
#include <set>
#include <utility>
#include <vector>

#include "harness/conformance/cases/suite/choose.h"
#include "harness/conformance/cases/suite/variants.h"
#include "harness/conformance/decide/attempt/attempt.h"
#include "harness/conformance/decide/attempt/control.h"
#include "harness/conformance/decide/generated/recognition.h"
#include "harness/conformance/decide/policy/baseline.h"
#include "harness/conformance/decide/policy/decision.h"
#include "harness/conformance/oracles/run/opaque/scrambled_scenario.h"
#include "harness/conformance/oracles/run/record_evidence.h"
#include "harness/conformance/tasks/run/failure_recorder.h"
#include "harness/conformance/tasks/run/kept_run.h"
#include "harness/conformance/tasks/run/paired_attempts.h"
#include "harness/conformance/tasks/run/summary.h"
#include "harness/drivers/process/interruption.h"
#include "harness/scenario/needs.h"
#include "harness/scenario/print.h"
#include "harness/scenario/verdict/identity.h"

namespace atrest::runner {
namespace {

using policy::Attempt;
using policy::Retry;
using scenario::Scenario;
using verdict::Verdict;

constexpr int64_t kRematchNs = 90'000'000'000;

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
  verdict.primary.message = message;
  return verdict;
}

std::string CommandFor(const Scenario& scenario, const RunOptions& options, size_t attempts = 1) {
  if (!options.command.empty()) return options.command + TargetArguments(options);
  return "atrest run " + scenario.id + TargetArguments(options) + AttemptsArgument(attempts);
}

// New harm may be a race, unless the target is the deterministic reference.
size_t AttemptsToShow(const Verdict& settled, const RunOptions& options) {
  const bool is_harmed =
      std::ranges::any_of(policy::NewFailuresOf(settled), [](const policy::Failure& failure) {
        return failure.is_violation() && policy::CountsOnce(failure.finding());
      });
  return policy::AttemptsToRepeat(is_harmed && options.may_race && !settled.self, {});
}

// Whether a failure counts in this run, but would not in a plain one.
bool NeedsStrictToRepeat(const Verdict& settled, const policy::Mode& mode) {
  policy::Mode plain = mode;
  plain.is_strict = false;
  return std::ranges::any_of(policy::NewFailuresOf(settled), [&](const policy::Failure& failure) {
    return policy::FailsRun(failure, mode) && !policy::FailsRun(failure, plain);
  });
}

Verdict Settled(Verdict verdict, const RunContext& context) {
  const RunOptions& options = context.options;
  if (options.settle) options.settle(verdict);
  return verdict;
}

// Lets no step begin once somebody asks the run to end.
class EndsEarly : public Observers {
 public:
  using Observers::Observers;
  Status Before(size_t index, driver::Driver& driver) override {
    if (Interruption::Signal() != 0) return {Code::kInvalid, "the run was ended early"};
    return Observers::Before(index, driver);
  }
};

// Adds to VERDICT what ANOTHER judge has against a scenario that would pass.
void Ask(const AnotherJudge& another, const Scenario& scenario, Verdict& verdict) {
  const bool passes =
      verdict.kind == verdict::Kind::kPass || verdict.kind == verdict::Kind::kRejectedAsExpected;
  const std::string difference = passes ? another.Difference() : "";
  if (difference.empty()) return;
  verdict.kind = verdict::Kind::kFail;
  verdict.primary = {.oracle = verdict::Oracle::kMeasured,
                     .check = verdict::Check::kMeasured,
                     .requirement = scenario.requirements.front(),
                     .message = difference};
}

// The file of SCENARIO, or as it would be written where it comes from none.
std::string TextOf(Scenario scenario, const Suite& suite, size_t attempts) {
  const auto text = suite.TextOf(scenario.id);
  if (text.ok() && attempts <= scenario.attempts) return text.value();
  scenario.attempts = std::max<uint64_t>(scenario.attempts, attempts);
  return scenario::PrintScenario(scenario);
}

// VERDICT with the bytes that it speaks of.
Verdict WithRecords(Verdict verdict, const Scenario& scenario, driver::Driver& driver) {
  if (verdict.kind == verdict::Kind::kFail)
    verdict.records = RecordsOf(verdict.primary, driver.files(), driver.directory(), scenario.keys);
  return verdict;
}

std::string FolderFor(const Scenario& scenario, const RunContext& context) {
  return context.options.keep + "/" + scenario.id;
}

SavedSecrets SecretsToHideIn(const Scenario& scenario, const RunOptions& options) {
  return options.launcher ? SavedSecrets(options.launcher->secrets, scenario) : SavedSecrets();
}

Attempt JudgeOn(driver::Driver& driver, const Scenario& written, const RunContext& context,
                Stopwatch* stopwatch = nullptr) {
  const RunOptions& options = context.options;
  const ScrambledScenario scrambled(written,
                                    NeedsScrambling(written, driver.Info(), context.suite));
  const Scenario& scenario = scrambled.scenario();
  ExecuteOptions execute;
  execute.record = context.record;
  execute.is_users_file = options.is_users_file;
  const auto reference = ReferenceFor(scenario, driver.Info(), options.make_reference);
  if (!reference.ok()) return {HarnessError(scenario, reference.status().message())};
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
  execute.surveys = !options.goes_on;
  if (options.goes_on) execute.oracles = ExecuteOptions::Oracles::kAll;
  // A file that is replayed asks about its own steps only.
  execute.checks_finally =
      execute.surveys && context.suite.TextOf(suite::OriginalOf(scenario.id)).ok();
  EndsEarly keepers({keeper ? &*keeper : nullptr, recorder ? &*recorder : nullptr});
  execute.survey_keeper = keeper ? &keepers : nullptr;
  Checked executed =
      ExecuteChecked(scenario, driver, options.make_driver, context.suite, context.files, execute);
  Verdict& verdict = executed.verdict;
  if (options.goes_on) verdict = campaign::VerdictOfCase(executed);
  scrambled.RestoreMessages(verdict);
  if (stopwatch != nullptr) stopwatch->Book(Profile::kJudging);
  if (another) Ask(*another, scenario, verdict);
  verdict.has_recording_gaps = verdict.has_recording_gaps || !context.record;
  const Verdict settled = keeper ? Settled(verdict, context) : Verdict();
  if (keeper) {
    const std::string text = TextOf(written, context.suite, AttemptsToShow(settled, options));
    const Status kept = keeper->End(text, verdict);
    if (!kept.ok()) return {HarnessError(scenario, kept.message())};
  }
  if (recorder) {
    size_t step = executed.findings.empty() ? executed.last : executed.findings.front().step;
    if (options.is_for_one_finding) step = settled.primary.step;
    const Status saved =
        recorder->Save(settled, step, driver, context.files, FolderFor(scenario, context));
    if (!saved.ok()) return {HarnessError(scenario, saved.message())};
  }
  return AttemptOf(WithRecords(verdict, scenario, driver), executed, driver);
}

Attempt TryOne(const Scenario& scenario, const RunContext& context, int patience) {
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
  Attempt attempt = JudgeOn(*driver.value(), scenario, context, stopwatch ? &*stopwatch : nullptr);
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

Attempt JudgeWithoutCluster(const Scenario& scenario, const RunContext& context) {
  auto target = context.options.make_driver({});
  if (!target.ok()) return {HarnessError(scenario, target.status().message())};
  const std::vector<std::string> can = target.value()->Info().capabilities;
  const auto has = [&](const std::string& need) { return std::ranges::contains(can, need); };
  const bool is_skipped =
      !scenario::IsForKindOfServer(scenario, can) || !std::ranges::all_of(scenario.needs, has);
  if (is_skipped) return JudgeOn(*target.value(), scenario, context);
  const verdict::Observation trouble{verdict::TimedOut{driver::kNoCluster}, {}};
  return JudgeOn(*driver::WithTrouble(std::move(target).value(), trouble), scenario, context);
}

bool LacksCluster(const Scenario& scenario, const RunContext& context) {
  return scenario.cluster && context.lessons.FormsNoCluster();
}

// A verdict has only the first exposure of each kind, and an opaque format is not surveyed after
// its first failure. A comparison needs the rest too, so the scenario is executed again to its end.
void CompleteSurvey(const Scenario& written, const RunContext& context, int patience,
                    Verdict& verdict) {
  std::set<std::string> exposed;
  for (const policy::Failure& failure : policy::NewFailuresOf(verdict)) {
    if (verdict::HarmOf(failure.finding()) == verdict::Harm::kExposure)
      exposed.insert(failure.finding().requirement);
  }
  const bool is_unsurveyed = context.mode.has_own_format && verdict.kind == verdict::Kind::kFail &&
                             verdict.primary.known.empty();
  if (exposed.empty() && !is_unsurveyed) return;
  driver::DriverOptions made;
  made.seed = context.options.seed;
  made.patience = patience;
  const auto target = context.options.make_driver(made);
  if (!target.ok()) return verdict::NoteUnobserved(target.status().message(), verdict);
  ExecuteOptions execute;
  execute.oracles = ExecuteOptions::Oracles::kAll;
  execute.record = context.record;
  const ScrambledScenario scrambled(
      written, NeedsScrambling(written, target.value()->Info(), context.suite));
  const Executed whole =
      ExecuteWith(scrambled.scenario(), *target.value(), context.suite, context.files, execute);
  for (const Found& found : whole.findings) {
    if (exposed.contains(found.finding.requirement)) verdict.survey.push_back(found.finding);
  }
  if (!is_unsurveyed) return;
  std::ranges::copy(whole.verdict.survey, std::back_inserter(verdict.survey));
  if (whole.verdict.kind == verdict::Kind::kCrashed ||
      whole.verdict.kind == verdict::Kind::kTimeout)
    verdict.survey.push_back(whole.verdict.primary);
}

Attempt MakeAttempt(const Scenario& scenario, const RunContext& context, int patience) {
  const RunOptions& options = context.options;
  if (IsExamined(scenario, options))
    return {Settled(options.examine(scenario, context.doubtful == nullptr), context)};
  Attempt attempt = LacksCluster(scenario, context) ? JudgeWithoutCluster(scenario, context)
                                                    : TryOne(scenario, context, patience);
  attempt.verdict.replay = CommandFor(scenario, options);
  attempt.verdict = Settled(std::move(attempt.verdict), context);
  if (const size_t attempts = AttemptsToShow(attempt.verdict, options); attempts > 1)
    attempt.verdict.replay = CommandFor(scenario, options, attempts);
  if (options.command.empty() && NeedsStrictToRepeat(attempt.verdict, context.mode))
    attempt.verdict.replay += " --strict";
  if (options.baseline) CompleteSurvey(scenario, context, patience, attempt.verdict);
  return attempt;
}

// What the run has learned about the target does not apply to the baseline, nor the reverse.
Attempt TryOnBaseline(const Scenario& scenario, const RunContext& own, int patience,
                      bool needs_survey) {
  Lessons lessons;
  const RunContext context{own.suite, *own.options.baseline, own.files, own.clock, lessons,
                           own.mode,  own.patience,          own.record};
  Attempt attempt = MakeAttempt(scenario, context, patience);
  if (needs_survey && !IsExamined(scenario, context.options))
    CompleteSurvey(scenario, context, patience, attempt.verdict);
  return attempt;
}

// The saved run keeps the first attempt, which is the evidence.
Attempt RepeatUnsaved(const Scenario& scenario, const RunContext& first, int patience) {
  RunOptions options = first.options;
  options.keep.clear();
  const Verdict repeated;
  return MakeAttempt(scenario,
                     {first.suite, options, first.files, first.clock, first.lessons, first.mode,
                      first.patience, first.record, &repeated},
                     patience);
}

// Whoever examines a scenario has a patience of its own.
policy::AttemptRules RulesFor(const Scenario& scenario, const RunContext& context, int64_t began) {
  const RunOptions& options = context.options;
  const bool seeks_race = options.seeks_race && options.seeks_race(scenario);
  policy::Mode mode = context.mode;
  mode.has_returned = [&context](const std::string& id) { return context.lessons.HasReturned(id); };
  const bool is_costly = options.is_whole_run && suite::IsEnumeration(scenario.id);
  std::function<bool()> has_time;
  if (context.may_be_first_regression && options.baseline)
    has_time = [&context, began] { return context.clock.NowNs() - began < kRematchNs; };
  return {.mode = mode,
          .trusts_timeouts = context.lessons.has_blamed || LacksCluster(scenario, context) ||
                             IsExamined(scenario, options),
          .race_attempts = std::max<size_t>(
              {options.attempts, scenario.attempts, seeks_race ? policy::kRaceAttemptsMax : 1}),
          .is_alone = context.doubtful != nullptr,
          .seeks_fixes = options.baseline && !is_costly && context.doubtful == nullptr,
          .has_time_for_rematch = has_time};
}

std::string DefectOf(const policy::Failure& failure, const RunOptions& options) {
  return options.id_by_facts ? options.id_by_facts(failure.verdict(), failure.finding())
                             : failure.finding().defect;
}

void NameRegressions(const RunContext& context, Verdict& verdict) {
  for (const policy::Failure& failure : policy::RegressionsOf(verdict, context.mode)) {
    verdict::Finding& finding = policy::CopyOf(failure, verdict);
    if (std::string defect = DefectOf(failure, context.options); defect != finding.defect) {
      finding.defect = std::move(defect);
      finding.is_of_other_releases = false;
    }
    const verdict::Recurrence& counts = finding.recurrence;
    if (counts.seen > 1 && counts.baseline_attempts >= policy::kSightingsOfDifference)
      context.lessons.NoteReturn(finding.defect);
  }
}

// A failure that the baseline shares needs no list, so it keeps only the name that its facts give.
void NameSharedFailures(const RunOptions& options, Verdict& verdict) {
  bool is_renamed = false;
  for (const policy::Failure& failure : policy::FailuresOf(verdict)) {
    verdict::Finding& finding = policy::CopyOf(failure, verdict);
    const bool is_users = !finding.listing.reason.empty() && !finding.listing.is_supplied;
    if (finding.recurrence.baseline_seen == 0 || is_users) continue;
    std::string defect = finding.is_of_other_releases ? "" : DefectOf(failure, options);
    if (defect == finding.defect) continue;
    finding.defect = std::move(defect);
    finding.known.clear();
    finding.listing = {};
    finding.has_signature = finding.is_of_other_releases = false;
    is_renamed = true;
  }
  if (is_renamed)
    verdict = policy::Decide(verdict, {}, {.kind = policy::Question::Kind::kRepetition});
}

// The baseline has no lists, so those of the target name the defects that it has shown.
void NameFixes(const Verdict& baseline, const RunContext& context, Verdict& verdict) {
  const Verdict named = Settled(baseline, context);
  for (verdict::Finding& fix : verdict.fixes) {
    for (const policy::Failure& failure : policy::FailuresOf(named)) {
      if (IsSameHarm(failure.finding(), fix))
        fix.defect = DefectOf(failure, *context.options.baseline);
    }
  }
}

void TryControl(const Scenario& scenario, const RunContext& own, Verdict& verdict) {
  if (!own.options.tries_controls || IsExamined(scenario, own.options) || !NeedsControl(verdict) ||
      LacksCluster(scenario, own) || Interruption::Signal() != 0)
    return;
  const std::optional<Scenario> control = ControlOf(scenario);
  if (!control) return;
  RunOptions options = own.options;
  options.keep.clear();
  options.also = nullptr;
  const RunContext context{own.suite,   options,  own.files,    own.clock,
                           own.lessons, own.mode, own.patience, /*record=*/false};
  CompareWithControl(TryOne(*control, context, own.patience).verdict, verdict);
}

// `seconds` grows by the time of each execution, and `on_baseline` gets the baseline's first.
engine::Parts PartsOf(const Scenario& test, const RunContext& context, double& seconds,
                      std::optional<Verdict>& on_baseline) {
  const RunOptions& options = context.options;
  const auto execute = [&](const engine::Members& members, Retry reason) {
    const RunOptions& side = reason == Retry::kOnBaseline ? *options.baseline : options;
    Verdict verdict = side.examine_part(test, members);
    if (reason == Retry::kOnBaseline && !on_baseline) on_baseline = verdict;
    seconds += verdict.seconds;
    return verdict;
  };
  return {.execute = execute,
          .decide = [&](Verdict& verdict) { verdict = Settled(std::move(verdict), context); },
          .report = options.report_parts,
          .saves = !options.keep.empty(),
          .confirms_later = options.confirms_alone && context.doubtful == nullptr};
}

}  // namespace

void Lessons::NoteReturn(const std::string& defect) {
  if (defect.empty() || HasReturned(defect)) return;
  for (std::atomic<size_t>& slot : returns_) {
    size_t unused = 0;
    if (slot.compare_exchange_strong(unused, std::hash<std::string>()(defect))) return;
  }
}

bool Lessons::HasReturned(const std::string& defect) const {
  const size_t hash = std::hash<std::string>()(defect);
  return std::ranges::any_of(returns_, [&](const auto& slot) { return slot.load() == hash; });
}

bool IsExamined(const Scenario& scenario, const RunOptions& options) {
  return options.examine && (!options.is_examined || options.is_examined(scenario));
}

Verdict RunScenario(const Scenario& scenario, const RunContext& context) {
  const int64_t began = context.clock.NowNs();
  int patience = context.patience;
  bool has_failed = false;
  std::optional<Verdict> on_baseline;  // The first.
  const auto make = [&](Retry reason) {
    if (reason == Retry::kNone && context.doubtful != nullptr) return Attempt{*context.doubtful};
    if (reason == Retry::kMorePatiently) patience *= kConfirmingPatience;
    if (reason == Retry::kOnBaseline) {
      Attempt attempt = TryOnBaseline(scenario, context, patience, has_failed);
      if (!on_baseline) on_baseline = attempt.verdict;
      return attempt;
    }
    return reason == Retry::kAlone ? RepeatUnsaved(scenario, context, patience)
                                   : MakeAttempt(scenario, context, patience);
  };
  // Exhaustive tests are performed together, so each says how much of that time was its own.
  double own_seconds = 0;
  const auto make_timed = [&](Retry reason) {
    Attempt attempt = make(reason);
    own_seconds += attempt.verdict.seconds;
    return attempt;
  };
  const auto rules = [&](const Verdict& latest) {
    has_failed = has_failed || !policy::NewFailuresOf(latest).empty();
    return RulesFor(scenario, context, began);
  };
  engine::Plan plan{make_timed, rules, context.options.baseline != nullptr};
  // The other tests keep the cores busy by themselves.
  if (!IsExamined(scenario, context.options) && context.options.jobs > 1) {
    plan.make_rounds = [&] {
      return RoundsSideBySide([&](Retry it) { return make(it).verdict; }, context.options.jobs);
    };
  }
  const bool is_exhaustive = context.options.examine_part && suite::IsEnumeration(scenario.id);
  Verdict verdict = is_exhaustive ? engine::SettleInParts(
                                        plan, PartsOf(scenario, context, own_seconds, on_baseline))
                                        .value()
                                  : engine::Settle(plan).value().front();
  if (verdict.kind == verdict::Kind::kTimeout && patience != context.patience)
    context.lessons.has_blamed = true;
  if (on_baseline && !verdict.fixes.empty()) NameFixes(*on_baseline, context, verdict);
  if (context.doubtful != nullptr) verdict.fixes = context.doubtful->fixes;
  policy::AcceptIntended(context.options.intended, context.mode, verdict);
  NameRegressions(context, verdict);
  NameSharedFailures(context.options, verdict);
  TryControl(scenario, context, verdict);
  verdict.seconds = is_exhaustive ? own_seconds : SecondsOf(context.clock.NowNs() - began);
  return verdict;
}

Verdict JudgeTrouble(driver::Driver& target, const Scenario& scenario, const RunContext& context) {
  return Settled(JudgeOn(target, scenario, context).verdict, context);
}

Verdict LostVerdict(const Scenario& scenario, const std::string& why, const RunOptions& options) {
  Verdict lost =
      HarnessError(scenario, "the process that ran the scenario gave no verdict: " + why);
  lost.obstacle = verdict::Obstacle::kOwnFault;
  if (!IsExamined(scenario, options)) lost.replay = CommandFor(scenario, options);
  if (options.settle) options.settle(lost);
  return lost;
}

}  // namespace atrest::runner
