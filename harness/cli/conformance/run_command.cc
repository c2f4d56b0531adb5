#include <algorithm>
#include <functional>
#include <iostream>
#include <iterator>
#include <memory>
#include <optional>

#include "harness/base/text.h"
#include "harness/cli/command.h"
#include "harness/cli/conformance/baseline_option.h"
#include "harness/cli/conformance/regression_folder.h"
#include "harness/cli/conformance/run_format.h"
#include "harness/cli/conformance/run_histories.h"
#include "harness/cli/conformance/run_lists.h"
#include "harness/cli/conformance/run_reporters.h"
#include "harness/cli/conformance/run_saving.h"
#include "harness/cli/conformance/run_scorecard.h"
#include "harness/cli/conformance/run_workloads.h"
#include "harness/cli/conformance/saved_reports.h"
#include "harness/cli/conformance/target_runs.h"
#include "harness/conformance/cases/crash/requirements.h"
#include "harness/conformance/tasks/exhaustive/enumerate.h"
#include "harness/conformance/decide/policy/listed_failures.h"
#include "harness/conformance/oracles/run/opaque/selection.h"
#include "harness/conformance/oracles/run/recognition.h"
#include "harness/conformance/tasks/run/run.h"
#include "harness/conformance/tasks/run/summary.h"
#include "harness/conformance/cases/suite/choose.h"
#include "harness/conformance/cases/suite/evidence.h"
#include "harness/conformance/cases/suite/gate.h"
#include "harness/conformance/cases/suite/category_selection.h"
#include "harness/conformance/cases/suite/variants.h"
#include "harness/drivers/process/interruption.h"
#include "harness/drivers/process/jobs.h"
#include "harness/scenario/needs.h"
#include "reference/env/posix_env.h"

namespace atrest::cli {
namespace {


using Scenarios = std::vector<scenario::Scenario>;

struct RunArguments {
  uint64_t jobs = 0;  // 0: by the target
  bool profile = false;
  std::vector<std::string> patterns;
  std::vector<std::string> given_patterns;  // These may name variants, which have no files.
  bool names_scenarios = false;             // Otherwise, whole rows or all of them are asked for.
  std::vector<std::string> suites;
  bool ci = false;  // It is also set by --gate.
  bool gate = false;
  bool quick = false;
  bool slow = false;
  std::optional<uint64_t> depth;
  std::string known;
  std::string baseline;
  std::vector<std::string> intended;
  bool update = false;
  std::string root;
  TargetChoice choice;
  std::vector<Target> targets;  // What the choice comes to.
  ReportArguments reports;
  SavingArguments saving;
  std::string selection;  // The arguments that have chosen the scenarios, as a shell takes them.
  runner::RunOptions options;
};

bool IsWholeSuite(const RunArguments& arguments) {
  return arguments.patterns.empty() && arguments.suites.empty() && !arguments.quick &&
         !arguments.gate;
}

// A CI job updates the entries of its own scenarios. Any other update without a selection also
// takes those that otherwise run only on request.
bool RunsEverything(const RunArguments& arguments) {
  return arguments.update && !arguments.ci && IsWholeSuite(arguments);
}

std::string SelectionOf(const RunArguments& arguments) {
  std::string text;
  for (const std::string& pattern : arguments.patterns) text += " " + runner::Quoted(pattern);
  if (arguments.ci) text += arguments.gate ? " --gate" : " --ci";
  if (arguments.options.strict) text += " --strict";
  if (arguments.quick) text += " --quick";
  if (arguments.slow) text += " --slow";
  if (arguments.depth) text += " --depth " + std::to_string(*arguments.depth);
  for (const std::string& name : arguments.suites) text += " --suite " + name;
  return text;
}

runner::RunOptions OptionsFor(const RunArguments& arguments, const Target& target) {
  runner::RunOptions options = RunOptionsFor(target, arguments.root, arguments.options);
  if (arguments.jobs != 0) options.jobs = arguments.jobs;
  options.tries_controls = true;
  options.confirms_alone = true;
  if (arguments.ci) options.configuration["ci"] = "yes";
  return options;
}

void CheckUsage(const RunArguments& arguments, bool several) {
  const bool for_one = !arguments.reports.junit.empty() || !arguments.options.keep.empty() ||
                       !arguments.known.empty() || arguments.update;
  if (several && for_one) {
    throw CommandError{ExitCode::kUsage,
                       "--junit, --keep, --known-failures and --update are for one target"};
  }
  if (several && !(arguments.saving.shard.empty() && arguments.saving.results.empty()))
    throw CommandError{ExitCode::kUsage, "--shard and --results are for one target"};
  if (arguments.update && arguments.known == "none")
    throw CommandError{ExitCode::kUsage,
                       "--update needs a list, so --known-failures cannot be none"};
  if (arguments.update && arguments.ci && arguments.known.empty())
    throw CommandError{ExitCode::kUsage, "with --ci, --update needs --known-failures FILE"};
  if (!arguments.intended.empty() && arguments.baseline.empty())
    throw CommandError{ExitCode::kUsage, "--accept-regression needs a --baseline"};
  if (arguments.update && !arguments.baseline.empty())
    throw CommandError{ExitCode::kUsage, "--update lists every failure, so it takes no --baseline"};
  if (arguments.update && !IsWholeSuite(arguments) && arguments.known.empty())
    throw CommandError{ExitCode::kUsage, "with a selection, --update needs --known-failures FILE"};
  if (arguments.update && !arguments.saving.shard.empty()) {
    throw CommandError{ExitCode::kUsage,
                       "shards would overwrite each other's list; save each with --results, and "
                       "give --update to `atrest judge`"};
  }
}

// Several targets share one sample, so that their results can be compared.
policy::ListedFailures ListedForTargets(const RunArguments& arguments, const suite::Suite& suite) {
  policy::ListedFailures listed;
  for (const Target& target : arguments.targets) {
    const runner::RunOptions options = OptionsFor(arguments, target);
    const auto describe = [&] { return ValueOr(runner::Probe(options))->Info(); };
    const RunLists lists(suite, ListNameOf(target.name, target.store), describe, arguments.known,
                         arguments.update);
    std::ranges::copy(lists.listed(), std::back_inserter(listed));
  }
  return listed;
}

// What of ALL is run, in the order it is run in; CONFIGURATION says so in reports.
Scenarios Chosen(const RunArguments& arguments, const suite::Suite& suite,
                 const suite::ScorecardRules& rules, Scenarios all,
                 std::map<std::string, std::string>& configuration) {
  if (!arguments.suites.empty()) {
    std::erase_if(all, [&](const scenario::Scenario& scenario) {
      return std::ranges::find(arguments.suites, verdict::NameOf(scenario.suite)) ==
             arguments.suites.end();
    });
  }
  std::erase_if(all, [&](const scenario::Scenario& scenario) {
    return suite::IsSlow(scenario.id) && !arguments.slow && !RunsEverything(arguments) &&
           std::ranges::none_of(arguments.patterns, suite::IsSlow);
  });
  if (arguments.quick) {
    const auto also = ValueOr(suite.LoadQuick(), ExitCode::kHarnessFailed);
    const bool is_simulated = std::ranges::all_of(arguments.targets, [](const auto& target) {
      return target.name == "inproc" || target.name == "sim";
    });
    all = suite::WithOneOfEach(
        policy::ChoicesOfSample(ListedForTargets(arguments, suite), rules),
        is_simulated ? suite::QuickOf(all, also) : suite::QuickOnServers(all, also), all);
    configuration["quick"] = "yes";
  }
  return all;
}

std::vector<std::string> IdsOf(const Scenarios& scenarios) {
  std::vector<std::string> ids;
  for (const scenario::Scenario& scenario : scenarios) ids.push_back(scenario.id);
  return ids;
}

// The trials belong to the rows, so a root whose scorecard does not name them has none.
bool HasShortHistories(const RunArguments& arguments, const suite::ScorecardRules& rules) {
  const auto has_trials = [](const suite::ScorecardRow& row) {
    return std::ranges::any_of(row.scenarios, suite::IsEnumeration);
  };
  return std::ranges::any_of(rules.rows, has_trials) &&
         (arguments.suites.empty() || std::ranges::count(arguments.suites, "conformance") > 0);
}

// That of most trials.
size_t DepthOf(const RunArguments& arguments) {
  const bool is_short = arguments.quick || arguments.gate;
  return arguments.depth.value_or(is_short ? 1 : enumeration::kDefaultDepth);
}

TrialDepth DepthsOf(const RunArguments& arguments, const std::optional<suite::Gate>& gate) {
  if (!gate || arguments.quick || arguments.depth)
    return [depth = DepthOf(arguments)](const std::string& /*trial*/) { return depth; };
  return [&gate](const std::string& test) { return gate->DepthOf(test); };
}

void CheckPatterns(const RunArguments& arguments, const suite::Suite& suite,
                   const suite::ScorecardRules& rules, const Scenarios& matching) {
  env::PosixFileSystem files;
  const auto with_workloads = [&](std::vector<std::string> ids) {
    if (arguments.ci && !arguments.patterns.empty())
      std::ranges::move(WorkloadIds(suite, files), std::back_inserter(ids));
    if (HasShortHistories(arguments, rules))
      std::ranges::move(enumeration::TrialIds(), std::back_inserter(ids));
    return ids;
  };
  SayUnmatched(arguments.patterns, with_workloads(IdsOf(matching)),
               [&] { return with_workloads(SelectableNames(rules)); });
}

// Replaces the names of rows among the patterns by what a whole run has of those rows.
void ResolveRows(RunArguments& arguments, const std::optional<suite::Gate>& gate,
                 suite::ScorecardRules& rules) {
  suite::ScenarioRows available = rules.scenario_rows;
  if (!arguments.slow)
    std::erase_if(available, [](const auto& it) { return suite::IsSlow(it.first); });
  for (const std::string& word : arguments.patterns) {
    if (word != suite::OriginalOf(word) && suite::RowCalled(suite::OriginalOf(word), rules))
      throw CommandError{ExitCode::kUsage,
                         word + ": only a scenario has variants, and not a category"};
  }
  const auto of_workloads = rules.RowOfRequirement(crash::kAckedSurvives);
  if (arguments.ci && of_workloads) available["crash/*"] = *of_workloads;
  if (HasShortHistories(arguments, rules)) {
    for (const std::string& id : enumeration::TrialIds())
      available[id] = rules.RowOfScenario(id, {});
  }
  const suite::RowSelection selection = suite::SelectRows(arguments.patterns, rules, available);
  arguments.names_scenarios = !arguments.patterns.empty() && !selection.has_only_rows;
  if (selection.has_only_rows) rules.asked_rows = selection.rows;
  if (gate && arguments.patterns.empty()) rules.asked_rows = gate->categories();
  const auto raft_logs = rules.RowNamed("cluster");
  if (arguments.gate && raft_logs && !rules.asked_rows.empty()) rules.asked_rows.insert(*raft_logs);
  arguments.given_patterns = arguments.patterns = selection.patterns;
  for (std::string& pattern : arguments.patterns) pattern = suite::OriginalOf(pattern);
}

// The crash workloads of --ci belong to the conformance suite, and --quick takes a sample of them.
void AddCiWorkloads(const RunArguments& arguments, const Target& target, const suite::Suite& suite,
                    env::FileSystem& files, runner::RunOptions& options, Scenarios& scenarios) {
  constexpr size_t kSampleStep = 5;
  if (!arguments.suites.empty() && std::ranges::count(arguments.suites, "conformance") == 0) return;
  Scenarios workloads = AddWorkloads(target, arguments.patterns, suite, files, options);
  for (size_t i = 0; i < workloads.size();
       i += arguments.quick && !arguments.gate ? kSampleStep : 1)
    scenarios.push_back(std::move(workloads[i]));
}

// A cluster is too dear for --quick.
void AddShortHistories(const RunArguments& arguments, const runner::RunOptions& options,
                       Scenarios& scenarios) {
  for (scenario::Scenario& trial : TrialScenarios(arguments.given_patterns, options)) {
    if (!arguments.quick || !trial.cluster) scenarios.push_back(std::move(trial));
  }
}

// --ci adds its variants to a row or a folder, but not to a single scenario. A store with its own
// format has the variants for its rows instead, and repeats every history on its cluster. If it is
// a program, it is also run in each way.
std::vector<std::string> VariantPatterns(const RunArguments& arguments, const suite::Suite& suite,
                                         const driver::TargetInfo& target) {
  std::vector<std::string> patterns = arguments.given_patterns;
  if (!arguments.ci || arguments.quick || arguments.gate) return patterns;
  const bool is_own = suite::EvidenceFor(target.capabilities) == verdict::Evidence::kOwnFormat;
  if (is_own) {
    if (!arguments.names_scenarios)
      patterns.emplace_back("*+cluster");
    if (std::ranges::count(target.capabilities, "program") == 0) return patterns;
  }
  for (const std::string& id :
       ValueOr(suite.LoadCiVariants(target.version), ExitCode::kUsage)) {
    if (is_own && !suite::NamesWayToRun(id)) continue;
    if (!arguments.names_scenarios ||
        std::ranges::count(arguments.patterns, suite::OriginalOf(id)) == 0)
      patterns.push_back(id);
  }
  return patterns;
}

// A pattern without marks also selects the variants of its scenarios.
bool SelectsVariant(const std::string& pattern, const std::string& id) {
  const std::string marks = suite::MarksOf(pattern);
  return suite::MatchesPattern(pattern, id) ||
         (suite::MatchesPattern(suite::OriginalOf(pattern), suite::OriginalOf(id)) &&
          (marks.empty() || suite::MatchesPattern(marks, suite::MarksOf(id))));
}

// A store with its own format gets the variants that its rows need. Unless the user has chosen the
// scenarios, it does not get those that say nothing about it. `info` gets what it says of itself.
Scenarios FittedToTarget(const RunArguments& arguments, const suite::Suite& suite,
                         const suite::ScorecardRules& rules, Scenarios scenarios,
                         runner::RunOptions& options, driver::TargetInfo& info) {
  const auto target = ValueOr(runner::Probe(options));
  info = target->Info();
  if (scenario::HasOwnFormat(info.capabilities) && !arguments.names_scenarios &&
      std::ranges::count(arguments.suites, "compatibility") == 0)
    options.left_out = runner::LeaveOutForeign(info, rules, scenarios);
  scenarios = runner::WithVariants(scenarios, info, rules, VariantPatterns(arguments, suite, info));
  const std::vector<std::string>& patterns = arguments.given_patterns;
  if (patterns == arguments.patterns || target->Trouble()) return scenarios;
  for (const std::string& pattern : patterns) {
    const auto matches = [&](const auto& each) { return SelectsVariant(pattern, each.id); };
    if (pattern != suite::OriginalOf(pattern) && std::ranges::none_of(scenarios, matches))
      throw CommandError{ExitCode::kUsage, "the target has no variant " + pattern};
  }
  std::erase_if(scenarios, [&](const scenario::Scenario& each) {
    return std::ranges::none_of(
        patterns, [&](const std::string& pattern) { return SelectsVariant(pattern, each.id); });
  });
  return scenarios;
}

// The baseline is judged as the target is, but without lists, and none of its files are saved.
Target AddBaseline(const RunArguments& arguments, const Target& target, const suite::Suite& suite,
                   env::FileSystem& files, Scenarios scenarios, const TrialDepth& depths,
                   runner::RunOptions& options) {
  const Baseline baseline = BaselineFor(arguments.baseline, target, arguments.root);
  runner::RunOptions other = OptionsFor(arguments, baseline.target);
  other.keep.clear();
  SettleFormat(scenarios, baseline.target, other);
  if (arguments.ci) AddCiWorkloads(arguments, baseline.target, suite, files, other, scenarios);
  ExamineTrials({depths, arguments.quick, arguments.gate, /*is_baseline=*/true}, suite, files,
                other);
  other.id_by_facts = IdsOfFixes(baseline.target, suite);
  options.baseline = std::make_shared<const runner::RunOptions>(std::move(other));
  options.configuration["baseline"] = baseline.release;
  options.is_whole_run = arguments.given_patterns.empty();
  options.intended = IntendedIn(arguments.intended);
  return baseline.target;
}

// Says what only a comparison with the baseline needs, and makes its saved folders.
void ConcludeComparison(const RunArguments& arguments, const Target& target, const Target& baseline,
                        const suite::Suite& suite, verdict::RunSummary& summary) {
  if (target.program && baseline.program &&
      summary.configuration["baseline"].contains(summary.target_version + " (")) {
    summary.configuration["builds"] = "the build is " + target.program->program +
                                      " and the baseline is " + baseline.program->program;
  }
  runner::RunOptions plain = arguments.options;
  plain.keep.clear();
  plain.attempts = 1;
  const BuildUnderTest build{target, RunOptionsFor(target, arguments.root, plain)};
  const std::string mode = arguments.gate ? " --gate" : arguments.ci ? " --ci" : "";
  const std::string depth = arguments.depth ? " --depth " + std::to_string(*arguments.depth) : "";
  OfferRegressions(build, {baseline, RunOptionsFor(baseline, arguments.root, plain)},
                   "atrest run" + mode + depth + (plain.strict ? " --strict" : "") +
                       runner::TargetArguments(build.options) + " --baseline " +
                       runner::Quoted(arguments.baseline),
                   arguments.options.keep, suite, summary);
}

// Returns a sentence on the tests that the user has named and that the gate does not have.
std::string LeaveOutOfGate(const RunArguments& arguments, const suite::Gate& gate,
                           Scenarios& scenarios) {
  const auto is_unmatched = [&](const std::string& pattern) {
    return std::ranges::none_of(scenarios,
                                [&](const auto& each) { return SelectsVariant(pattern, each.id); });
  };
  std::vector<std::string> outside = arguments.given_patterns;
  std::erase_if(outside, is_unmatched);
  std::erase_if(scenarios, [&](const scenario::Scenario& each) {
    return !(arguments.names_scenarios ? gate.Admits(each) : gate.Has(each));
  });
  std::erase_if(outside, std::not_fn(is_unmatched));
  if (!arguments.names_scenarios || outside.empty()) return "";
  return Join(outside) + (outside.size() > 1 ? " are" : " is") +
         " outside the gate. Use --ci in place of --gate to run all that you have named.";
}

// The scenarios that the arguments ask for.
Scenarios Load(const RunArguments& arguments, const suite::Suite& suite,
               const suite::ScorecardRules& rules, runner::RunOptions& options) {
  const std::vector<std::string> everything = {"*", std::string(suite::kOldFolder)};
  auto all = ValueOr(suite.Load(RunsEverything(arguments) ? everything : arguments.patterns),
                     ExitCode::kHarnessFailed);
  CheckPatterns(arguments, suite, rules, all);
  return Chosen(arguments, suite, rules, std::move(all), options.configuration);
}

// Adds what only this command knows to the results that are saved.
void DescribeRun(const RunArguments& arguments, const suite::ScorecardRules& rules,
                 const RunLists& lists, RunSaving& saving) {
  runner::RunResults& results = saving.results();
  results.is_whole = IsWholeSuite(arguments);
  results.needs_own_list = lists.LacksOwnList() && arguments.baseline.empty();
  for (const size_t row : rules.asked_rows) results.asked_rows.insert(rules.rows[row].id);
  if (!saving.is_shard()) return;
  results.identity["list of known defects"] = lists.Fingerprint();
  results.identity["depth of the short histories"] = std::to_string(DepthOf(arguments));
}

// Compares the run with its lists, which it may update first, and saves its results.
void Conclude(const RunArguments& arguments, const runner::RunOptions& options, RunLists& lists,
              RunSaving& saving, verdict::RunSummary& summary) {
  // The changes come first, so that the scorecard stays on the screen.
  if (arguments.update) lists.Update(summary, IsWholeSuite(arguments), arguments.reports.quiet);
  const size_t own_notices = summary.notices.size();
  lists.Conclude(summary);
  if (arguments.update) saving.results().needs_own_list = false;
  saving.Save(summary, own_notices);
  if (saving.is_shard()) return;
  const std::string command = "atrest run" + arguments.selection + runner::TargetArguments(options);
  AdviseOnRegressions(summary);
  if (!saving.results().needs_own_list) return;
  const std::string root =
      arguments.root.empty() ? "" : " --root " + runner::Quoted(arguments.root);
  summary.notices.push_back(AdviceToRecordList(
      saving.location().empty() ? command
                                : "atrest judge " + runner::Quoted(saving.location()) + root));
}

ExitCode RunScenarios(RunArguments arguments) {
  if (arguments.gate) {
    arguments.ci = true;
    arguments.options.configuration["gate"] = "yes";
  }
  arguments.selection = SelectionOf(arguments);
  const std::vector<TargetArguments> named = TargetsOf(arguments.choice, arguments.root);
  const std::string root = FindRoot(arguments.root);
  env::PosixFileSystem files;
  env::SystemClock clock;
  const auto suite = ValueOr(suite::Suite::Open(files, root), ExitCode::kHarnessFailed);
  CheckUsage(arguments, named.size() > 1);
  auto rules = ScorecardRulesOf(suite);
  std::optional<suite::Gate> gate;
  if (arguments.gate) gate = ValueOr(suite::Gate::Load(files, root, rules));
  ResolveRows(arguments, gate, rules);
  arguments.targets = OpenTargets(named, root);
  arguments.options.make_reference = ReferenceFactory(root);
  const auto chosen = Load(arguments, suite, rules, arguments.options);

  const TrialDepth depths = DepthsOf(arguments, gate);
  runner::Shared<runner::Profile> profile;
  const auto run = [&](const Target& target, const runner::RunEvents& events) {
    runner::RunOptions options = OptionsFor(arguments, target);
    const runner::Recognition recognition = SettleFormat(chosen, target, options);
    driver::TargetInfo info;
    Scenarios scenarios = FittedToTarget(arguments, suite, rules, chosen, options, info);
    if (arguments.ci) AddCiWorkloads(arguments, target, suite, files, options, scenarios);
    if (HasShortHistories(arguments, rules))
      AddShortHistories(arguments, options, scenarios);
    const std::string outside = gate ? LeaveOutOfGate(arguments, *gate, scenarios) : "";
    if (!outside.empty() && !arguments.reports.quiet) std::cerr << "atrest: " << outside << '\n';
    RunSaving saving(arguments.saving);
    std::map<std::string, std::string>& identity = saving.results().identity;
    if (saving.is_shard()) identity["build"] = FingerprintOfBuild(target);
    std::optional<Target> baseline;
    if (!arguments.baseline.empty())
      baseline = AddBaseline(arguments, target, suite, files, chosen, depths, options);
    if (baseline && saving.is_shard()) identity["baseline"] = FingerprintOfBuild(*baseline);
    const auto describe = [&] { return info; };
    RunLists lists(suite, ListNameOf(target.name, target.store), describe, arguments.known,
                   arguments.update,
                   arguments.ci ? RunLists::Of::kBoth : RunLists::Of::kScenarios);
    options.settle = [&](verdict::Verdict& verdict) { lists.Settle(verdict); };
    options.id_by_facts = [&](const verdict::Verdict& verdict, const verdict::Finding& finding) {
      return lists.record().IdByFacts(verdict, finding);
    };
    options.known_failures = lists.name();
    if (arguments.profile) options.profile = profile.get();
    ExamineTrials({depths, arguments.quick, arguments.gate}, suite, files, options);
    options.keeps_surveys = arguments.update;
    DescribeRun(arguments, rules, lists, saving);
    saving.TakePart(suite, info, DepthOf(arguments), scenarios, options);
    auto summary =
        ValueOr(runner::Run(suite, scenarios, options, events, files, clock), ExitCode::kUsage);
    runner::ReportRecognition(recognition, summary);
    runner::AddBrokenClaims(suite, summary);
    if (!outside.empty()) summary.notices.push_back(outside);
    if (baseline) ConcludeComparison(arguments, target, *baseline, suite, summary);
    Conclude(arguments, options, lists, saving, summary);
    NameDefectsInReports(summary, options.keep, rules, files);
    return summary;
  };
  const runner::Interruption interruption;
  const auto runs = RunSideBySide(arguments.targets, arguments.reports, rules, run);
  if (arguments.targets.size() > 1) PrintSideBySide(runs, arguments.reports, rules);
  const ExitCode code = ExitCodeOrSignal(runs);

  if (arguments.profile && profile.get() != nullptr) {
    std::cerr << profile.get()->Text();
    for (const auto& each : runs) std::cerr << runner::ProfileOfTrials(each.verdicts);
  }
  return code;
}

void AddSelectionOptions(options::Verb verb, RunArguments& arguments) {
  verb.Take("scenario", arguments.patterns,
            "Categories such as wrong-key, scenario IDs, directories such as "
            "crypto/round_trip, or patterns with * and ? "
            "(default: all scenarios). Name jetstream/old to run the JetStream scenarios on old "
            "stores, whose closed blocks a start does not load; by default only some run so. "
            "Append +kill, +cold or +cluster to run a variant");
  verb.Flag("--ci", arguments.ci,
            "Run the whole CI job, which adds the crash tests and the variants of scenarios");
  verb.Flag(
      "--gate", arguments.gate,
      "Run the short job for a pull request. It has the categories about encryption, the "
      "tests of known encryption bugs, and a cluster for each change. Use it with "
      "--baseline");
  AddSavingOptions(verb, arguments.saving);
  verb.Take("--suite", arguments.suites, "Run only the scenarios of this suite; may be repeated")
      .OneOf({"conformance", "compatibility", "hardening"})
      .OneEach();
  verb.Flag("--quick", arguments.quick,
            "Run a small subset of the selected scenarios that covers their folders, "
            "requirements and known defects. On server programs, only a sample of the cluster "
            "scenarios runs");
  verb.Take(
          "--depth", arguments.depth,
          "The bound of exhaustive testing: try every operation sequence of up to N steps with "
          "each change of encryption. The default is 2, or 1 with --quick and for most of --gate. "
          "--gate and a depth from 2 on also pair each setting and operation with the change. "
          "Each further step takes about 15 times as long")
      .Within(0, enumeration::kDepthMax);
  verb.Flag("--slow", arguments.slow,
            "Also run the scenarios in directories named slow, which take minutes. Otherwise they "
            "run only if you name such a directory");
}

}  // namespace

void AddRunCommand(options::Verb program, RunVerb& chosen) {
  const options::Verb verb =
      program.Add("run", "Run the test scenarios against a server and report the results");
  auto arguments = std::make_shared<RunArguments>();
  AddSelectionOptions(verb, *arguments);
  AddServerJobsOption(verb, arguments->jobs);
  AddAttemptsOption(verb, arguments->options.attempts, "scenario");
  verb.Flag("--profile", arguments->profile, "Print a timing breakdown to standard error");
  AddTargetOptions(verb, arguments->choice);
  verb.Take("--fallback-target", arguments->choice.fallback,
            "The target to assume if the program of --server does not say what it is")
      .Called("NAME");
  AddBaselineOption(verb, arguments->baseline, arguments->choice.common);
  AddIntendedOption(verb, arguments->intended);
  AddReportOptions(verb, arguments->reports);
  verb.Take("--known-failures", arguments->known,
            "Compare the results with the list of known defects in FILE, and fail on any "
            "difference. Use \"none\" for no list (default: the target's list in "
            "scenarios/known_failures, if it has one)");
  verb.Flag("--update", arguments->update,
            "Make the list of known defects match this run. The entries of other scenarios stay");
  verb.Take("--keep", arguments->options.keep,
            "Save the run in DIR, including the store of each scenario. `atrest judge` can report "
            "it again later");
  verb.Take("--seed", arguments->options.seed,
            "Seed for the target's random number generator, if the target accepts one")
      .ShowDefault();
  AddStrictOption(verb, arguments->options.strict);
  verb.Take("--root", arguments->root,
            "Directory that contains scenarios/ and fixtures/ (default: the enclosing atrest "
            "checkout, or else the installed files)");
  verb.WhenChosen(
      [arguments, &chosen] { chosen = [arguments] { return RunScenarios(*arguments); }; });
}

}  // namespace atrest::cli
