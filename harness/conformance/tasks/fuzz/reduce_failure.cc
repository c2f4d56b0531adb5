#include "harness/conformance/tasks/fuzz/reduce_failure.h"

#include <algorithm>
#include <nlohmann/json.hpp>
#include <optional>

#include "harness/base/packed_json.h"
#include "harness/base/parse_json.h"
#include "harness/base/print_json.h"
#include "harness/conformance/decide/generated/recognition.h"
#include "harness/conformance/tasks/fuzz/sought_failure.h"
#include "harness/conformance/decide/shrink/reproduce.h"
#include "harness/conformance/execute/condensed_file.h"
#include "harness/conformance/tasks/run/failure_recorder.h"
#include "harness/conformance/decide/attempt/attempt.h"
#include "harness/conformance/oracles/run/saved_secrets.h"
#include "harness/drivers/process/interruption.h"
#include "harness/drivers/process/jobs.h"
#include "harness/drivers/process/scheduler.h"
#include "harness/scenario/needs.h"
#include "harness/scenario/print.h"
#include "reference/base/assign.h"

namespace atrest::campaign {

NLOHMANN_DEFINE_TYPE_NON_INTRUSIVE(Reduced, reproduced, file, steps, executions, complete,
                                   step_lines, expected, seen, lines)

namespace {

constexpr int64_t kNsInMs = 1'000'000;
constexpr char kSameAnswers[] = "K-same-answers";

// Whether all of IDS are requirements of SUITE.
bool AreOf(verdict::Suite suite, const std::vector<std::string>& ids,
           const scenario::Requirements& known) {
  return std::ranges::all_of(ids, [&](const std::string& id) {
    const scenario::Requirement* requirement = known.Find(id);
    return requirement != nullptr && requirement->suite == suite;
  });
}

// With a baseline, a job can upload the folder "new" alone.
std::string FolderOf(const Failure& failure, const ReduceOptions& options) {
  if (failure.is_cleared()) return options.directory + "/" + policy::NameOfRule(failure.rule);
  if (!options.has_baseline) return options.directory;
  return options.directory + (failure.fails_run() ? "/new" : "/accepted");
}

std::string ReportFolderOf(const Failure& failure, const ReduceOptions& options) {
  return FolderOf(failure, options) + "/" + NameOf(failure);
}

std::string TextOfCase(const Failure& failure, const scenario::Scenario& scenario,
                       const Cases& cases, bool is_minimal) {
  std::string text = scenario::PrintScenario(scenario);
  const CaseOptions& options = cases.options();
  if (is_minimal || !(failure.defect == "") || options.known.record.Present().empty())
    return text;
  nlohmann::ordered_json json = ParseOrderedJson(text);
  json[kAcceptKnownDefects] = true;
  return JsonText(json, 2) + "\n";
}

// Executes the reduced scenario once more, and saves a report if it fails in the same way.
Status SaveReport(const Failure& failure, const scenario::Scenario& scenario, const Cases& cases,
                  const ReduceOptions& options, env::FileSystem& files, Reduced& reduced) {
  const shrink::Bench bench = LookingFor(failure, cases);
  driver::DriverOptions made;
  made.seed = bench.seed;
  ATREST_ASSIGN(const auto target, bench.make_driver(made));
  runner::FailureRecorder recorder(scenario, options.launcher, bench.suite);
  runner::ExecuteOptions how;
  how.oracles = runner::ExecuteOptions::Oracles::kAll;
  how.observer = &recorder;
  std::unique_ptr<driver::Driver> reference;
  if (scenario.suite == verdict::Suite::kCompatibility) {
    ATREST_ASSIGN(reference, bench.make_reference(made));
    how.reference = reference.get();
  }
  auto executed = runner::ExecuteChecked(scenario, *target, bench.make_driver, bench.suite,
                                         bench.fixtures, how);
  verdict::Verdict& verdict = executed.verdict;
  bench.sift(scenario, executed);
  const auto found = std::ranges::find_if(executed.findings, [&](const runner::Found& one) {
    return shrink::FingerprintOf(failure.suite, one.finding) == failure.fingerprint();
  });
  if (found != executed.findings.end()) {
    verdict.kind = verdict::Kind::kFail;
    verdict.primary = found->finding;
    verdict::CiteByDefault(scenario.requirements.front(), verdict.primary);
    executed.last = found->step;
  } else if (verdict.kind == verdict::Kind::kFail ||
             failure.kind != verdict::NameOf(verdict.kind)) {
    return {};
  }
  const verdict::Finding& shown = verdict.primary;
  reduced.expected = shown.expected;
  reduced.seen = verdict::SeenOf(shown);
  if (!shown.seen.empty() && !shown.place.empty()) reduced.seen += " (" + shown.place + ")";
  if (!failure.is_new()) verdict.primary.defect = failure.defect;
  verdict.title = generate::Properties()[failure.property].sentence;
  const std::string folder = ReportFolderOf(failure, options);
  ATREST_TRY(files.MakeDirectories(folder));
  ATREST_TRY(env::WriteWhole(files, folder + "/scenario.json",
                             AsBytes(scenario::PrintScenario(scenario))));
  return recorder.Save(verdict, executed.last, *target, files, folder);
}

}  // namespace

Status Cases::Reduce(const Failure& failure, const ReduceOptions& options, env::FileSystem& files,
                     env::Clock& clock, Reduced& reduced) const {
  const scenario::Scenario given =
      Citing(failure, ScenarioOf(failure.seed), suite().requirements());
  shrink::Fingerprint fingerprint = failure.fingerprint();
  // Who breaks no requirement by name breaks the first that the scenario cites, and whether the
  // reference does so too is not asked again.
  if (fingerprint.requirement.empty() && fingerprint.oracle != verdict::Oracle::kNone)
    fingerprint.requirement = given.requirements.front();
  if (failure.disputed()) fingerprint.kind = verdict::NameOf(verdict::Kind::kFail);
  // What never comes again is kept as it was.
  ATREST_ASSIGN(reduced, Save(failure, options, files));
  shrink::Limits limits;
  // A long history takes more executions to reduce.
  limits.executions_max = std::max<uint64_t>(options.executions_max, 2 * given.steps.size());
  limits.time_ms = options.time_ms;
  limits.clock = &clock;
  if (failure.recurrence.is_race()) limits.confirm_of = kTriesOfRace;
  const auto minimum =
      shrink::Reproduce(LookingFor(failure, *this), given, fingerprint, limits, files,
                        {reduced.file, shrink::StoreBeforeOf(reduced.file)});
  if (!minimum.ok()) return minimum.status();
  ATREST_TRY(runner::SavedSecrets(options.launcher.secrets, minimum.value().scenario)
                 .HideInStore(files, shrink::StoreBeforeOf(reduced.file)));
  reduced.reproduced = minimum.value().reproduced;
  reduced.executions = minimum.value().executions;
  reduced.complete = minimum.value().complete;
  if (!reduced.reproduced) return Status();
  reduced.steps = minimum.value().scenario.steps.size();
  const scenario::Scenario smallest =
      Citing(failure, minimum.value().scenario, suite().requirements());
  ATREST_TRY(env::WriteWhole(files, reduced.file,
                             AsBytes(TextOfCase(failure, smallest, *this, reduced.complete))));
  reduced.step_lines = StepLines(smallest);
  if (failure.disputed()) return Status();
  return SaveReport(failure, smallest, *this, options, files, reduced);
}

std::string NameOf(const Failure& failure) {
  std::string name = verdict::NameOf(failure.suite);
  for (const std::string& part :
       {failure.requirement, std::string(NameOf(failure.oracle)), failure.about,
        failure.requirement.empty() ? failure.kind : std::string(),
        failure.disputed() ? std::string("disputed") : std::string(), failure.defect}) {
    if (!part.empty()) name += "-" + part;
  }
  constexpr char kPlain[] = "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789-";
  for (char& c : name) {
    if (std::string_view(kPlain).find(c) == std::string_view::npos) c = '-';
  }
  return name;
}

scenario::Scenario Citing(const Failure& failure, scenario::Scenario scenario,
                          const scenario::Requirements& requirements) {
  const scenario::Requirement* broken = requirements.Find(failure.requirement);
  const bool is_of_suite = broken != nullptr && broken->suite == failure.suite;
  scenario.id = NameOf(failure);
  scenario.title = "Generated: " + shrink::Show(failure.fingerprint());
  if (is_of_suite) {
    scenario.requirements = {broken->id};
  } else if (failure.oracle == verdict::Oracle::kReference &&
             AreOf(failure.suite, {kSameAnswers}, requirements)) {
    scenario.requirements = {kSameAnswers};
  } else if (!AreOf(failure.suite, scenario.requirements, requirements)) {
    // What breaks no requirement of its suite by name is counted against the one to keep
    // messages, or outside conformance against the suite's first.
    const auto& all = requirements.all();
    const auto first = std::ranges::find(all, failure.suite, &scenario::Requirement::suite);
    if (first != all.end()) scenario.requirements = {first->id};
    const char* const kept = scenario::IsOfJetstream(scenario) ? "J-kept" : "A-kept";
    if (AreOf(failure.suite, {kept}, requirements)) scenario.requirements = {kept};
  }
  scenario.suite = failure.suite;
  scenario.attempts = failure.attempts;
  for (const std::string& cited : scenario.requirements) {
    const scenario::Requirement* known = requirements.Find(cited);
    if (known != nullptr) scenario.level = std::max(scenario.level, known->level);
  }
  return scenario;
}

std::string Cases::FileOf(const Failure& failure, const ReduceOptions& options) const {
  return ReportFolderOf(failure, options) + ".json";
}

Result<Reduced> Cases::Save(const Failure& failure, const ReduceOptions& options,
                            env::FileSystem& files) const {
  const scenario::Scenario given =
      Citing(failure, ScenarioOf(failure.seed), suite().requirements());
  const std::string stem = ReportFolderOf(failure, options);
  Reduced saved;
  saved.file = FileOf(failure, options);
  saved.steps = given.steps.size();
  ATREST_TRY(files.MakeDirectories(FolderOf(failure, options)));
  ATREST_TRY(reproduction::RemoveFailure(files, stem));
  ATREST_TRY(env::WriteWhole(files, saved.file,
                             AsBytes(TextOfCase(failure, given, *this, /*is_minimal=*/false))));
  const std::string store = StoreOf(failure.seed);
  const std::string copy = stem + ".store-after";
  ATREST_TRY(files.RemoveAll(copy));
  if (options_.stores.empty() || !failure.recurrence.is_race() || !files.Exists(store))
    return saved;
  ATREST_TRY(files.MakeDirectories(copy));
  ATREST_TRY(judge::CopyStore(files, store, files, copy));
  return saved;
}

std::vector<Result<Reduced>> ReduceAll(const std::vector<Failure>& failures,
                                       const CaseSource& cases, const ReduceOptions& options,
                                       env::FileSystem& files, env::Clock& clock) {
  const int64_t until_ms = clock.NowNs() / kNsInMs + options.time_ms;
  const auto left_ms = [&] { return until_ms - clock.NowNs() / kNsInMs; };
  const auto unreduced = [&](size_t piece) {
    Reduced reduced;
    reduced.file = cases.FileOf(failures[piece], options);
    return reduced;
  };
  std::vector<Result<Reduced>> all(failures.size(), Reduced());
  runner::Jobs jobs;
  jobs.jobs = options.jobs;
  jobs.pieces = failures.size();
  jobs.work = [&](size_t piece) {
    // Shrinking keeps a core busy, so further jobs would not be admitted.
    const uint64_t at_once =
        std::min<uint64_t>(options.jobs, runner::Scheduler::kPiecesPerBusyCore * Processors());
    const uint64_t rounds = (failures.size() - piece + at_once - 1) / at_once;
    ReduceOptions own = options;
    own.time_ms = left_ms() / static_cast<int64_t>(rounds);
    Reduced reduced = unreduced(piece);
    const Status done = cases.Reduce(failures[piece], own, files, clock, reduced);
    return PackedJson({{"reduced", reduced}, {"error", done.message()}});
  };
  jobs.done = [&](size_t piece, const std::optional<std::string>& answer, const std::string& how) {
    Reduced reduced = unreduced(piece);
    if (!answer) reduced.trouble = "the process that reduced ended by " + how;
    const nlohmann::json said = answer ? UnpackedJson(*answer) : nlohmann::json::object();
    if (answer) said.at("reduced").get_to(reduced);
    const std::string error = said.value("error", "");
    const std::string report =
        ReportFolderOf(failures[piece], options) + "/" + reproduction::kReportFile;
    if (files.Exists(report)) reduced.report = report;
    all[piece] = error.empty() ? Result<Reduced>(std::move(reduced)) : Status(Code::kIo, error);
  };
  jobs.is_stopped = [&] {
    return runner::Interruption::Signal() != 0 || left_ms() < -options.grace_ms;
  };
  jobs.is_urgent = [] { return true; };
  jobs.is_over = [&] { return left_ms() <= 0; };
  if (const Status ran = runner::DoInJobs(jobs); !ran.ok()) all.assign(all.size(), ran);
  return all;
}

std::vector<std::string> StepLines(const scenario::Scenario& scenario) {
  std::vector<std::string> lines;
  lines.reserve(scenario.steps.size());
  for (const scenario::Step& step : scenario.steps)
    lines.push_back((step.node.empty() ? "" : step.node + ": ") + scenario::Describe(step.action));
  return lines;
}

}  // namespace atrest::campaign
