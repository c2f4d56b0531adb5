#include <unistd.h>

#include <csignal>
#include <iostream>
#include <memory>
#include <optional>

#include "harness/base/printable.h"
#include "harness/base/text.h"
#include "harness/cli/command.h"
#include "harness/cli/conformance/baseline_option.h"
#include "harness/cli/conformance/campaign_steps.h"
#include "harness/cli/conformance/fuzz_arguments.h"
#include "harness/cli/conformance/fuzz_rounds.h"
#include "harness/cli/conformance/category_properties.h"
#include "harness/cli/conformance/run_lists.h"
#include "harness/cli/conformance/run_reporters.h"
#include "harness/cli/conformance/run_scorecard.h"
#include "harness/cli/conformance/saved_reports.h"
#include "harness/cli/output_file.h"
#include "harness/conformance/tasks/fuzz/campaign_report.h"
#include "harness/conformance/report/explanation.h"
#include "harness/conformance/execute/calibrate.h"
#include "harness/conformance/tasks/run/summary.h"
#include "harness/conformance/cases/suite/shards.h"
#include "harness/conformance/execute/targets/registry.h"
#include "harness/drivers/process/interruption.h"
#include "harness/drivers/process/setup_error.h"
#include "harness/drivers/process/temporary_folder.h"
#include "harness/scenario/needs.h"
#include "harness/scenario/print.h"
#include "harness/scenario/verdict/own_users.h"
#include "reference/env/posix_env.h"

namespace atrest::cli {
namespace {

constexpr int64_t kMsPerSecond = 1000;
constexpr int64_t kNanosecondsPerMs = 1'000'000;
constexpr int64_t kJetstreamCaseFactor = 10;
constexpr int64_t kNodeFaultCaseFactor = 30;  // A repetition doubles the limits of its steps.
constexpr char kReference[] = "inproc";

// What the commands that repeat a failure need.
void SayTarget(const FuzzArguments& arguments, campaign::Report& report) {
  report.target = arguments.target.name;
  report.more_arguments = DetailsOf(arguments.target);
  if (!arguments.root.empty()) report.more_arguments += " --root " + runner::Quoted(arguments.root);
  const std::string seed = std::to_string(arguments.driver_seed);
  if (arguments.driver_seed != 1) {
    report.fuzz_arguments = " --driver-seed " + seed;
    report.replay_arguments = " --seed " + seed;
  }
  if (arguments.messages != 0)
    report.fuzz_arguments += " --message-count " + std::to_string(arguments.messages);
  if (!arguments.features.empty()) report.fuzz_arguments += " --features " + arguments.features;
  if (!arguments.known.empty()) report.fuzz_arguments += " --known-failures none";
  if (arguments.strict) {
    report.fuzz_arguments += " --strict";
    report.replay_arguments += " --strict";
  }
  if (!arguments.baseline.empty())
    report.fuzz_arguments += " --baseline " + runner::Quoted(arguments.baseline);
  if (arguments.has_case_time)
    report.fuzz_arguments += " --case-time " + std::to_string(arguments.case_ms);
}

// Everything that a campaign is a function of.
std::vector<std::pair<std::string, std::string>> OptionsOf(const FuzzArguments& arguments,
                                                           const std::string& version) {
  std::string patterns;
  for (const std::string& pattern : arguments.patterns)
    patterns += (patterns.empty() ? "" : " ") + pattern;
  std::vector<std::pair<std::string, std::string>> all = {
      {"target", arguments.target.name + DetailsOf(arguments.target)},
      {"version", version},
      {"seed", std::to_string(arguments.jobs.seed)},
      {"cases", arguments.jobs.cases == campaign::kEndless ? "no limit"
                                                           : std::to_string(arguments.jobs.cases)},
      {"steps", std::to_string(arguments.steps)},
      {"time", std::to_string(arguments.time_s)},
      {"jobs", std::to_string(arguments.jobs.jobs)},
      {"shard", arguments.shard},
      {"property", patterns.empty() ? "*" : patterns},
      {"driver seed", std::to_string(arguments.driver_seed)}};
  if (arguments.messages != 0) all.emplace_back("messages", std::to_string(arguments.messages));
  if (!arguments.features.empty()) all.emplace_back("features", arguments.features);
  return all;
}

// Each group gets only the time that those before it leave. A case that is not on record is saved
// even if none is left.
void ReduceFailures(const FuzzArguments& arguments, const campaign::Cases& cases, int64_t shrink_ms,
                    campaign::JobsOutcome& outcome, campaign::Report& report) {
  const bool keeps = !arguments.keep.empty();
  const auto scratch = ValueOr(driver::TemporaryFolder::Make(), ExitCode::kHarnessFailed);
  campaign::ReduceOptions options;
  options.directory = keeps ? arguments.keep : scratch.path();
  options.has_baseline = report.has_baseline;
  options.launcher = *arguments.target.launcher;
  options.jobs = arguments.jobs.jobs;
  env::PosixFileSystem files;
  std::vector<size_t> failing;
  std::vector<size_t> others;
  std::vector<size_t> known;
  for (const size_t index : campaign::InOrder(outcome.tally)) {
    const campaign::Failure& failure = outcome.tally.failure(index);
    if (failure.is_difference()) continue;
    if (failure.fails_run())
      report.whole_cases[index] = campaign::StepLines(cases.ScenarioOf(failure.seed));
    // Each execution of a case without an answer would cost a whole time limit.
    if (!keeps && (!failure.fails_run() || failure.rule == verdict::Rule::kUnanswered)) continue;
    (!failure.is_new() ? known : failure.fails_run() ? failing : others).push_back(index);
    if (!failure.is_new() || !keeps) continue;
    const auto saved = cases.Save(failure, options, files);
    if (outcome.failed.ok()) outcome.failed = saved.status();
    if (saved.ok()) (report.reduced[index] = saved.value()).trouble = "there was no time for it";
  }
  if (shrink_ms <= 0 || outcome.interrupted || outcome.tally.failure_count() == 0) return;
  env::SystemClock clock;
  const int64_t began = clock.NowNs();
  CampaignProgress progress(shrink_ms);
  for (const std::vector<size_t>& group : {failing, others, known}) {
    options.time_ms = shrink_ms - (clock.NowNs() - began) / kNanosecondsPerMs;
    if (!group.empty()) progress.Update(0, group.size(), "failures shrunk");
    Reduce(group, cases, options, outcome, report);
  }
  const suite::ScorecardRules rules = DefectRulesOf(cases.suite());
  for (auto& [index, reduced] : report.reduced) {
    if (outcome.tally.failure(index).is_difference()) continue;
    NameDefectInReport(reduced.report, outcome.tally.failure(index).defect, rules, files);
    if (!keeps) reduced.file = reduced.report = "";
  }
}

// What the target says of itself. One that does not get ready shows nothing about its encryption.
driver::TargetInfo Probe(const driver::DriverFactory& make) {
  const auto probe = ValueOr(make({}), ExitCode::kUsage);
  const auto trouble = probe->Trouble();
  if (!trouble) return probe->Info();
  if (const auto* crashed = std::get_if<verdict::Crashed>(&trouble->outcome))
    throw CommandError{ExitCode::kUndecided, "the target ended by itself: " + crashed->how};
  if (const auto* late = std::get_if<verdict::TimedOut>(&trouble->outcome))
    throw CommandError{ExitCode::kUndecided, late->why};
  const auto* violated = std::get_if<verdict::Violated>(&trouble->outcome);
  throw CommandError{ExitCode::kUndecided,
                     violated ? "the protocol is broken: " + violated->why
                              : "the driver is in a trouble that it does not name"};
}

generate::HistoryOptions HistoryOptionsFor(const FuzzArguments& arguments,
                                           const driver::TargetInfo& info,
                                           const std::string& root) {
  generate::HistoryOptions history;
  if (std::ranges::find(info.capabilities, "jetstream") == info.capabilities.end()) {
    if (arguments.messages == 0 && arguments.features.empty()) return history;
    throw CommandError{ExitCode::kUsage, "--message-count and --features need a JetStream target"};
  }
  if (arguments.has_steps) history.steps = arguments.steps;
  history.messages = arguments.messages;
  history.swarm = arguments.features.empty();
  if (!history.swarm) history.features = ParseFeatures(arguments.features);
  if (info.lacks.contains(verdict::kOwnAccounts)) {
    history.features.erase(generate::Feature::kAccounts);
    history.features.erase(generate::Feature::kSettings);  // Monitoring needs a system account.
  }
  if (info.lacks.contains(verdict::kMqttLogin)) history.features.erase(generate::Feature::kMqtt);
  history.server = generate::ReleaseIn(info.version);
  if (!arguments.target.older_server.empty()) {
    TargetArguments older = static_cast<const TargetArguments&>(arguments.target);
    older.server = older.older_server;
    history.older_server = generate::ReleaseIn(Probe(OpenTarget(older, root).make).version);
  }
  return history;
}

// The features that the histories among the chosen properties can use.
generate::Features FeaturesOf(const campaign::CaseOptions& options) {
  generate::Features features;
  for (const size_t index : options.properties) {
    const generate::Property& property = generate::Properties()[index];
    if (property.history != generate::Property::History::kNone)
      features.merge(generate::UsableFeatures(HistoryOptionsOf(property, options.generate)));
  }
  return features;
}

// The generator steers around the same defects that the campaign recognises.
void LearnKnownDefects(const FuzzArguments& arguments, const suite::Suite& suite,
                       const driver::TargetInfo& info, campaign::CaseOptions& options,
                       campaign::Report& report) {
  if (!arguments.known.empty()) return;
  const TargetArguments& target = arguments.target;
  options.known.record =
      RecordOf(suite, ListNameOf(target.name, target.store), [&] { return info; });
  if (const auto older = options.generate.history.older_server)
    options.known.record.AddRelease(older->ToString());
  for (const suite::Defect* defect : options.known.record.Present()) {
    // A baseline can tell whether a defect has returned, so the cases do not avoid it for that.
    if (arguments.baseline.empty() || !options.known.record.IsInherited(defect->id))
      options.generate.defects.insert(defect->id);
    report.summaries[defect->id] = defect->summary;
    report.costs[defect->id] = defect->cost;
  }
}

// Before 2.12, variants meet more defects than the signatures bound, so they run only on request.
std::set<std::string> GuestCapabilities(const generate::GenerateOptions& options) {
  std::set<std::string> capabilities = options.capabilities;
  const generate::Release oldest = options.history.older_server.value_or(options.history.server);
  if (capabilities.contains("jetstream") && oldest < generate::Release{2, 12, 0}) {
    capabilities.erase("kill");
    capabilities.erase("nodes");
  }
  return capabilities;
}

void SetCaseOptions(const FuzzArguments& arguments, const driver::TargetInfo& info,
                    const std::string& root, campaign::CaseOptions& options) {
  options.driver_seed = arguments.driver_seed;
  options.is_strict = arguments.strict;
  options.case_ms = arguments.case_ms;
  options.generate.steps = arguments.steps;
  options.generate.history = HistoryOptionsFor(arguments, info, root);
  options.generate.capabilities = {info.capabilities.begin(), info.capabilities.end()};
  options.generate.has_own_users = info.lacks.contains(verdict::kOwnAccounts);
  options.properties = campaign::PropertiesFor(arguments.selected, options.generate.capabilities);
  if (arguments.selected.empty())
    options.properties =
        generate::WithGuestTurns(options.properties, GuestCapabilities(options.generate));
  // Each step on a cluster that has lost a stream waits for a leader that never comes.
  const bool has_node_faults = std::ranges::any_of(options.properties, [](size_t index) {
    const generate::Property& property = generate::Properties()[index];
    return property.node_faults != generate::NodeFaults::kNone ||
           (property.variants == generate::Property::Variants::kClusters &&
            property.tell != nullptr);
  });
  if ((has_node_faults || options.generate.capabilities.contains("jetstream")) &&
      !arguments.has_case_time)
    options.case_ms *= has_node_faults ? kNodeFaultCaseFactor : kJetstreamCaseFactor;
  // A store with its own format is compared only if the user asks for nothing else.
  const bool compares =
      !scenario::HasOwnFormat(info.capabilities) ||
      std::ranges::all_of(options.properties, [](size_t index) {
        return generate::Properties()[index].suite == verdict::Suite::kCompatibility;
      });
  if (!info.is_reference && compares) {
    TargetArguments reference;
    reference.store = arguments.target.store;
    reference.name = reference.store.empty() ? kReference : "reference";
    options.make_reference = OpenTarget(reference, root).make;
  }
  // A case of a target in this process is deterministic, and takes less time than a fork.
  options.is_apart = !arguments.target.is_in_process;
  options.attempts = arguments.attempts;
  if (arguments.keep.empty() || !options.is_apart) return;
  // The shards of a campaign may share the folder.
  options.stores = arguments.keep + "/.stores-" + std::to_string(::getpid());
  options.secrets = arguments.target.launcher->secrets;
}

Target AddBaseline(FuzzArguments& arguments, campaign::CaseOptions& options,
                   campaign::Report& report) {
  const Baseline baseline = BaselineFor(arguments.baseline, arguments.target, arguments.root);
  options.make_baseline = baseline.target.make;
  options.is_apart = true;
  report.has_baseline = true;
  report.options.emplace_back("baseline", baseline.release);
  if (!arguments.has_jobs)
    arguments.jobs.jobs = std::min(arguments.jobs.jobs, baseline.target.default_jobs);
  return baseline.target;
}

void Announce(const FuzzArguments& arguments, const driver::TargetInfo& info,
              const campaign::CaseOptions& options, campaign::Report& report) {
  verdict::RunSummary named;
  named.target = arguments.target.name;
  named.target_version = info.version;
  named.own_name = info.name;
  std::cout << "Testing " << report::Printable(report::TargetTitle(named))
            << " with random cases\n";
  for (const auto& [name, value] : report.options) {
    if (arguments.verbose) std::cout << "  " << name << ": " << report::Printable(value) << '\n';
  }
  std::cout.flush();
  if (arguments.patterns.empty() && GuestCapabilities(options.generate) != report.capabilities)
    report.unchecked.emplace_back("On this release, `property/variants/*` runs only if named.");
  if (scenario::HasOwnFormat(info.capabilities)) {
    report.unchecked.emplace_back("Crashes during a write are tested by `atrest run --ci`.");
  }
}

void WriteCases(const campaign::Cases& cases, const FuzzArguments& arguments) {
  env::PosixFileSystem files;
  const campaign::JobOptions& jobs = arguments.jobs;
  Must(files.MakeDirectories(arguments.write_cases), ExitCode::kUsage);
  for (uint64_t i = jobs.shard; i < jobs.cases && runner::Interruption::Signal() == 0;
       i += jobs.shards) {
    const uint64_t seed = jobs.seed + i;
    const std::string path = arguments.write_cases + "/" + std::to_string(seed) + ".json";
    Must(env::WriteWhole(files, path, AsBytes(scenario::PrintScenario(cases.ScenarioOf(seed)))),
         ExitCode::kUsage);
  }
  if (const int signal = runner::Interruption::Signal()) runner::Interruption::EndBy(signal);
}

std::unique_ptr<campaign::JobsOutcome> RunCases(const campaign::Cases& cases,
                                                const campaign::JobOptions& jobs) {
  env::SystemClock clock;
  CampaignProgress progress(jobs.time_ms);
  const uint64_t planned = jobs.cases == campaign::kEndless ? 0 : CasesOfShard(jobs);
  return RunJobs(cases, jobs, clock, WatchFor(progress, planned, "cases"));
}

// Otherwise the second server would be blamed for a port or a folder that the first one has.
void FitJobsToServers(const campaign::CaseOptions& options, campaign::JobOptions& jobs,
                      campaign::Report& report) {
  const auto runs_only_once = [](const driver::DriverFactory& make) {
    return make && runner::RunsOnlyOnce(make);
  };
  if (jobs.jobs == 1 || !options.is_apart ||
      !(runs_only_once(options.make_driver) || runs_only_once(options.make_baseline)))
    return;
  jobs.jobs = 1;
  for (auto& [name, value] : report.options) {
    if (name == "jobs") value = "1";
  }
  std::cout << "The server cannot run twice at once, so there is only one job." << std::endl;
}

void CheckArguments(FuzzArguments& arguments) {
  ResolveTarget(arguments.target, arguments.root);
  if (!arguments.has_jobs) arguments.jobs.jobs = driver::DefaultJobs(arguments.target.name);
  if (!arguments.known.empty() && arguments.known != "none") {
    throw CommandError{ExitCode::kUsage,
                       "a list names scenarios, so fuzz accepts only --known-failures none"};
  }
  const suite::Shard shard = ValueOr(suite::Shard::Parse(arguments.shard));
  arguments.jobs.shard = shard.index;
  arguments.jobs.shards = shard.count;
  arguments.patterns.insert(arguments.patterns.end(), arguments.rows.begin(), arguments.rows.end());
  arguments.jobs.time_ms = arguments.time_s * kMsPerSecond;
  if (arguments.time_s > 0 && !arguments.has_cases && arguments.write_cases.empty())
    arguments.jobs.cases = campaign::kEndless;
}

// The rounds come first. The cases get what they leave of the two time limits.
ExitCode RunCampaign(FuzzArguments& arguments, const std::optional<Rounds>& rounds,
                     campaign::CaseOptions& options, const campaign::Cases& cases,
                     campaign::Report& report, OutputFile& json) {
  FitJobsToServers(options, arguments.jobs, report);
  campaign::JobOptions jobs = arguments.jobs;
  int64_t shrink_ms = arguments.shrink_s * kMsPerSecond;
  const auto compared =
      rounds ? CompareWithBaseline(arguments, *rounds, cases, {jobs.time_ms, shrink_ms}, report)
             : nullptr;
  if ((rounds && rounds->are_alone) || (compared && !compared->failed.ok())) jobs.cases = 0;
  if (jobs.time_ms > 0) {
    options.end_ns =
        env::SystemClock().NowNs() + (jobs.time_ms + campaign::kOvertimeMs) * kNanosecondsPerMs;
  }
  const auto outcome = RunCases(cases, jobs);
  if (compared) {
    // The differences keep their indices, by which the report knows them.
    compared->tally.Add(outcome->tally);
    outcome->tally = compared->tally;
    if (!compared->failed.ok()) outcome->failed = compared->failed;
  }
  report.outcome = outcome.get();
  if (driver::SetupError().ok()) ReduceFailures(arguments, cases, shrink_ms, *outcome, report);
  if (!options.stores.empty()) (void)env::PosixFileSystem().RemoveAll(options.stores);
  Must(driver::SetupError());
  return EndCampaign(report, &json);
}

ExitCode Fuzz(FuzzArguments arguments) {
  CheckArguments(arguments);
  const std::string root = FindRoot(arguments.root);
  env::PosixFileSystem files;
  const auto suite = ValueOr(suite::Suite::Open(files, root), ExitCode::kHarnessFailed);

  std::vector<std::string> words = arguments.patterns;
  const bool asks_for_rounds = std::erase(words, campaign::kDenseProperty) > 0;
  const bool has_only_rounds = asks_for_rounds && words.empty();
  if (asks_for_rounds && !arguments.write_cases.empty())
    throw CommandError{
        ExitCode::kUsage,
        "a round of differential testing depends on answers, so it cannot be written"};
  const auto selected = PropertyPatternsOf(words, suite);
  if (!selected) return ExitCode::kNothingRun;
  arguments.selected = *selected;
  campaign::CaseOptions options;
  arguments.target = OpenTarget(arguments.target, root);
  options.make_driver = arguments.target.make;
  const auto info = Probe(options.make_driver);
  SetCaseOptions(arguments, info, root, options);

  campaign::Report report;
  LearnKnownDefects(arguments, suite, info, options, report);
  report.options = OptionsOf(arguments, info.version);
  const Target baseline =
      arguments.baseline.empty() ? Target() : AddBaseline(arguments, options, report);
  const bool can_compare =
      report.has_baseline && options.generate.capabilities.contains(scenario::kNeedsJetstream);
  if (!can_compare && (asks_for_rounds || !arguments.accepted.empty())) {
    throw CommandError{ExitCode::kUsage,
                       "answers are compared only with --baseline, and only for JetStream"};
  }
  report.requirements = &suite.requirements();
  SayTarget(arguments, report);
  report.capabilities = options.generate.capabilities;
  report.is_verbose = arguments.verbose;
  report.seed = arguments.jobs.seed;
  report.steps = arguments.steps;
  report.history_steps = options.generate.history.steps;
  report.features = FeaturesOf(options);
  OutputFile json(arguments.json);
  const runner::Interruption interruption;
  Announce(arguments, info, options, report);
  if (options.properties.empty()) {
    return EndWith({.nothing = "no property that was asked for is for this target"});
  }
  const campaign::Cases cases(suite, files, options);
  if (!arguments.write_cases.empty()) {
    WriteCases(cases, arguments);
    return ExitCode::kAsExpected;
  }
  const auto why = options.is_apart
                       ? runner::WhyItNeverStarts(options.make_driver, /*has_tried_plain=*/false)
                       : std::nullopt;
  Must(driver::SetupError());
  if (why) {
    const auto empty = std::make_unique<campaign::JobsOutcome>();
    report.outcome = empty.get();
    report.why_untested = "nothing was tested: " + *why;
    if (json.is_wanted()) json.Finish(campaign::JsonOf(report));
    return EndWith(campaign::ConclusionOf(report));
  }
  std::optional<Rounds> rounds;
  if (can_compare && (asks_for_rounds || words.empty())) rounds = {baseline, has_only_rounds};
  return RunCampaign(arguments, rounds, options, cases, report, json);
}

ExitCode RunFuzz(const FuzzArguments& arguments) {
  if (!arguments.list) return Fuzz(arguments);
  std::vector<std::string> words = arguments.patterns;
  words.insert(words.end(), arguments.rows.begin(), arguments.rows.end());
  return ListProperties(words, arguments.root);
}

}  // namespace

void AddFuzzCommand(options::Verb program, RunVerb& chosen) {
  const options::Verb verb = program.Add("fuzz", "Test a server with randomly generated scenarios");
  auto arguments = std::make_shared<FuzzArguments>();
  AddFuzzOptions(verb, *arguments);
  verb.WhenChosen([verb, arguments, &chosen] {
    arguments->has_case_time = verb.Of("--case-time").IsGiven();
    arguments->has_cases = verb.Of("--cases").IsGiven();
    arguments->has_steps = verb.Of("--steps").IsGiven();
    arguments->has_jobs = verb.Of("--jobs").IsGiven();
    chosen = [arguments] {
      return RunFuzz(*arguments);
    };
  });
}

}  // namespace atrest::cli
