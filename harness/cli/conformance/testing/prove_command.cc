#include <algorithm>
#include <iostream>
#include <memory>
#include <set>

#include "harness/base/text.h"
#include "harness/base/version.h"
#include "harness/cli/conformance/run_reporters.h"
#include "harness/cli/conformance/target.h"
#include "harness/cli/conformance/testing/selftest_commands.h"
#include "harness/cli/output_file.h"
#include "harness/conformance/cases/crash/workloads.h"
#include "harness/conformance/cases/suite/choose.h"
#include "harness/conformance/tasks/run/run.h"
#include "harness/conformance/tasks/run/summary.h"
#include "harness/conformance/testing/prove/crash_trial.h"
#include "harness/conformance/testing/prove/matrix.h"
#include "harness/conformance/testing/prove/prove.h"
#include "harness/conformance/testing/prove/sim_trial.h"
#include "harness/conformance/testing/prove/sql/selection.h"
#include "harness/conformance/testing/prove/trial.h"
#include "harness/drivers/database/instance.h"
#include "harness/drivers/process/jobs.h"
#include "harness/drivers/process/platform.h"
#include "harness/scenario/needs.h"
#include "harness/scenario/sql.h"
#include "reference/base/sanitized.h"
#include "reference/env/posix_env.h"
#include "reference/env/temporary_directory.h"

namespace atrest::cli {
namespace {

using Rows = std::vector<const fault::Row*>;

constexpr char kInproc[] = "inproc";
constexpr char kReference[] = "reference";
constexpr char kSim[] = "sim";
constexpr int64_t kNsPerSecond = 1'000'000'000;
// Fewer generated cases where each takes a server.
constexpr uint64_t kCases = 1000;
constexpr uint64_t kServerCases = 40;
constexpr uint64_t kQuickCases = 300;
// Simulated clusters. Some faults show in one of a hundred: a survivor gets the larger number.
constexpr uint64_t kSimRuns = 64;
constexpr uint64_t kSimRunsMax = 512;
// The sanitizers make the trials about this much slower.
#ifdef ATREST_SANITIZED
constexpr unsigned kSlowdown = 10;
#else
constexpr unsigned kSlowdown = 1;
#endif
// What one fault may take, many times what it does: the machine may be busy.
constexpr unsigned kSecondsMax = 240 * kSlowdown;
constexpr unsigned kServerSecondsMax = 900 * kSlowdown;

struct ProveArguments {
  std::vector<std::string> patterns;
  std::vector<std::string> targets;
  std::string root;
  std::string json;
  std::string markdown;
  uint64_t seed = 1;
  uint64_t seeds = 1;
  uint64_t cases = 0;
  uint64_t jobs = 1;
  bool quick = false;
  bool quiet = false;
};

Rows RowsFor(const std::vector<std::string>& patterns) {
  Rows rows;
  for (const fault::Row& row : fault::Rows()) {
    const auto matches = [&](const std::string& pattern) {
      return suite::MatchesPattern(pattern, std::string(row.name));
    };
    if (!prove::IsFaultOn(row, driver::HostPlatform())) continue;
    if (patterns.empty() || std::ranges::any_of(patterns, matches)) rows.push_back(&row);
  }
  return rows;
}

// A fault is tried in this process where its code runs there, and that is asked for; one of cluster
// nodes in the simulator alone.
Rows RowsOn(const std::string& target, const Rows& rows, const ProveArguments& arguments) {
  const bool runs_inproc = std::ranges::find(arguments.targets, kInproc) != arguments.targets.end();
  const auto is_there = [&](const fault::Row* row) {
    if (target == kSim) return row->place == fault::Place::kCluster;
    if (target == kInproc) return row->place == fault::Place::kStore;
    return row->place == fault::Place::kServer ||
           (row->place == fault::Place::kStore && !runs_inproc);
  };
  Rows chosen;
  std::ranges::copy_if(rows, std::back_inserter(chosen), is_there);
  return chosen;
}

class Proof {
 public:
  Proof(const ProveArguments& arguments, const std::string& root)
      : arguments_(arguments),
        root_(root),
        suite_(ValueOr(suite::Suite::Open(files_, root), ExitCode::kHarnessFailed)) {
    matrix_.early_end = arguments.quick;
    matrix_.version = suite::kVersion;
    matrix_.date = runner::Rfc3339(clock_.NowNs() / kNsPerSecond);
  }

  prove::Matrix Run(const Rows& rows) {
    const int64_t began = clock_.NowNs();
    for (const std::string& target : arguments_.targets) {
      const Rows chosen = RowsOn(target, rows, arguments_);
      if (!chosen.empty()) RunOn(target, chosen);
      if (target != kReference) continue;
      RunCrashes(rows);
      RunNodes(rows);
      for (const char* store : {scenario::kPostgres, scenario::kMysql}) RunSql(store, rows);
    }
    matrix_.options = Options();
    matrix_.seconds = runner::SecondsOf(clock_.NowNs() - began);
    return std::move(matrix_);
  }

 private:
  // The seeds one after the other; what they show is one.
  void RunOn(const std::string& target, const Rows& rows) {
    const size_t first = matrix_.tried.size();
    for (uint64_t i = 0; i < arguments_.seeds; ++i) {
      std::vector<prove::Tried> all = target == kSim ? RunSim(rows, i) : RunSeed(target, rows, i);
      if (i == 0) {
        std::ranges::move(all, std::back_inserter(matrix_.tried));
        continue;
      }
      for (size_t k = 0; k < all.size(); ++k)
        prove::Merge(all[k].evidence, matrix_.tried[first + k].evidence);
    }
  }

  std::vector<prove::Tried> RunSeed(const std::string& target, const Rows& rows, uint64_t index) {
    TargetArguments named;
    named.name = target;
    named.store = prove::DatabaseOf(*rows.front());
    prove::TrialOptions options;
    options.make_driver = OpenTarget(named, root_).make;
    options.make_reference = ReferenceFactory(root_);
    const bool is_of_nodes = rows.front()->place == fault::Place::kNodes;
    options.cases = named.store.empty() && !is_of_nodes ? CasesOn(target) : arguments_.cases;
    options.seed = arguments_.seed + index * std::max<uint64_t>(options.cases, 1);
    auto scenarios = is_of_nodes
                         ? ValueOr(suite_.Load({"cluster/state", "cluster/snapshot/catch_up"}),
                                   ExitCode::kHarnessFailed)
                         : ScenariosFor(options.make_driver);
    std::set<std::string> quick;
    const auto also = ValueOr(suite_.LoadQuick(), ExitCode::kHarnessFailed);
    auto quick_ones = suite::QuickOf(scenarios, also);
    for (const auto& scenario : quick_ones) quick.insert(scenario.id);
    // A scenario depends on the seed by the entropy of the target alone, and a server takes time:
    // after the first round it is asked the quick ones only.
    if (target != kInproc && index > 0) scenarios = std::move(quick_ones);
    if (!named.store.empty()) scenarios = prove::ScenariosForSqlFaults(scenarios, rows, quick);
    const unsigned seconds_max = target == kInproc ? kSecondsMax : kServerSecondsMax;
    const env::TemporaryDirectory folder;
    options.seconds_max = seconds_max;
    options.temporary = folder.path();
    prove::Trial trial(suite_, files_, options, std::move(scenarios), std::move(quick));
    Say(target + (named.store.empty() ? "" : " on " + named.store) +
        ": the reference as it is, seed " + std::to_string(options.seed));
    Must(trial.Learn(arguments_.jobs), ExitCode::kHarnessFailed);
    return Try(trial, target, rows, target == kInproc ? "" : folder.path(), seconds_max);
  }

  // A missing database is an error only if nothing but faults of the SQL store was asked for.
  void RunSql(const std::string& store, Rows rows) {
    const bool is_only_sql = std::ranges::none_of(
        rows, [](const fault::Row* row) { return prove::DatabaseOf(*row).empty(); });
    std::erase_if(rows, [&](const fault::Row* row) { return prove::DatabaseOf(*row) != store; });
    if (rows.empty()) return;
    const auto kind = database::DriverNamed(store).value_or(database::Driver::kPostgres);
    const Status prepared = driver::DatabaseInstance::Prepare({kind});
    if (prepared.code() == Code::kUnsupported && !is_only_sql) {
      std::cerr << "atrest: skipping " << rows.size()
                << " faults of the SQL store: " << prepared.message() << '\n';
      return;
    }
    Must(prepared, ExitCode::kHarnessFailed);
    RunOn(kReference, rows);
  }

  void RunNodes(Rows rows) {
    std::erase_if(rows, [](const fault::Row* row) { return row->place != fault::Place::kNodes; });
    if (!rows.empty()) RunOn(kReference, rows);
  }

  // Crash states do not depend on a seed.
  void RunCrashes(Rows rows) {
    std::erase_if(rows, [](const fault::Row* row) { return row->place != fault::Place::kCrash; });
    if (rows.empty()) return;
    auto workloads = ValueOr(crash::ShippedWorkloads(suite_, files_), ExitCode::kHarnessFailed);
    std::erase_if(workloads, scenario::IsOfJetstream);
    TargetArguments named;
    named.name = kReference;
    const prove::CrashTrial trial(suite_, files_, OpenTarget(named, root_).make,
                                  std::move(workloads));
    const env::TemporaryDirectory traces;
    Say(std::string(kReference) + ": crash states");
    std::ranges::move(Try(trial, kReference, rows, traces.path(), kServerSecondsMax),
                      std::back_inserter(matrix_.tried));
  }

  std::vector<prove::Tried> RunSim(const Rows& rows, uint64_t index) {
    prove::SimTrialOptions options;
    options.runs = CasesOn(kSim);
    if (arguments_.cases == 0) options.runs_max = kSimRunsMax;
    options.seed = arguments_.seed + index * options.runs;
    Say(std::string(kSim) + ": clusters from seed " + std::to_string(options.seed));
    return Try(prove::SimTrial(suite_, options), kSim, rows, "", kServerSecondsMax);
  }

  std::vector<prove::Tried> Try(const prove::FaultTrial& trial, const std::string& target,
                                const Rows& rows, const std::string& traces, unsigned seconds_max) {
    AddChecks(trial);
    prove::ProveOptions how;
    how.jobs = arguments_.jobs;
    how.early_end = arguments_.quick;
    how.traces = traces;
    how.seconds_max = seconds_max;
    const auto told = [this](const prove::Tried& tried) {
      Say(std::string(tried.row->name) + ": " + prove::NameOf(prove::OutcomeOf(tried)));
    };
    return ValueOr(prove::Prove(trial, target, rows, how, files_, clock_, told),
                   ExitCode::kHarnessFailed);
  }

  uint64_t CasesOn(const std::string& target) const {
    if (arguments_.cases > 0) return arguments_.cases;
    if (target == kSim) return kSimRuns;
    if (target != kInproc) return kServerCases;
    return arguments_.quick ? kQuickCases : kCases;
  }

  std::vector<scenario::Scenario> ScenariosFor(const driver::DriverFactory& make) {
    auto all = ValueOr(suite_.Load({}), ExitCode::kHarnessFailed);
    const auto info = ValueOr(make({}), ExitCode::kUsage)->Info();
    std::erase_if(all, [&](const scenario::Scenario& scenario) {
      if (scenario.cluster) return true;  // the simulator tries the faults of nodes
      return std::ranges::any_of(scenario.needs, [&](const std::string& need) {
        return std::ranges::find(info.capabilities, need) == info.capabilities.end();
      });
    });
    return all;
  }

  void AddChecks(const prove::FaultTrial& trial) {
    for (const std::string& check : trial.Checks()) {
      if (known_checks_.insert(check).second) matrix_.checks.push_back(check);
    }
  }

  std::vector<std::pair<std::string, std::string>> Options() const {
    std::string targets;
    for (const std::string& target : arguments_.targets)
      targets += (targets.empty() ? "" : ", ") + target;
    std::string cases;
    for (const std::string& target : arguments_.targets)
      cases += (cases.empty() ? "" : ", ") + std::to_string(CasesOn(target));
    return {{"target", targets},
            {"checks", std::to_string(matrix_.checks.size())},
            {"cases a fault", cases},
            {"seed", std::to_string(arguments_.seed)},
            {"seeds", std::to_string(arguments_.seeds)}};
  }

  void Say(const std::string& line) const {
    if (!arguments_.quiet) std::cerr << line << '\n';
  }

  const ProveArguments& arguments_;
  const std::string root_;
  env::PosixFileSystem files_;
  env::SystemClock clock_;
  const suite::Suite suite_;
  std::set<std::string> known_checks_;
  prove::Matrix matrix_;
};

void CheckTargets(ProveArguments& arguments) {
  if (arguments.targets.empty()) arguments.targets = {kInproc, kReference, kSim};
  for (const std::string& target : arguments.targets) {
    if (target != kInproc && target != kReference && target != kSim)
      throw CommandError{ExitCode::kUsage, "faults are in the targets inproc, reference and sim"};
  }
  // Each is tried on once, however often it is named.
  std::set<std::string> seen;
  std::erase_if(arguments.targets,
                [&](const std::string& target) { return !seen.insert(target).second; });
}

bool AreAnyThere(const Rows& rows, const ProveArguments& arguments) {
  return std::ranges::any_of(arguments.targets, [&](const std::string& target) {
    const auto is_run_apart = [](const fault::Row* row) {
      return row->place == fault::Place::kCrash || row->place == fault::Place::kNodes ||
             !prove::DatabaseOf(*row).empty();
    };
    return !RowsOn(target, rows, arguments).empty() ||
           (target == kReference && std::ranges::any_of(rows, is_run_apart));
  });
}

ExitCode ProveAll(ProveArguments arguments) {
  CheckTargets(arguments);
  if (!fault::AreBuiltIn()) throw CommandError{ExitCode::kUsage, fault::kNotBuiltIn};
  const Rows rows = RowsFor(arguments.patterns);
  if (!AreAnyThere(rows, arguments)) {
    std::cerr << "atrest: no fault that was asked for is in that target\n";
    return ExitCode::kNothingRun;
  }
  const std::string root = FindRoot(arguments.root);
  OutputFile json(arguments.json);
  OutputFile markdown(arguments.markdown);
  const prove::Matrix matrix = Proof(arguments, root).Run(rows);
  prove::PrintMatrix(matrix, std::cout);
  json.Finish(prove::JsonOf(matrix));
  markdown.Finish(prove::MarkdownOf(matrix));
  const prove::Figures figures = prove::FiguresOf(matrix);
  Conclusion conclusion;
  if (figures.trouble > 0)
    conclusion.error = Counted(figures.trouble, "trial") + " could not be run";
  if (!figures.gate() && figures.trouble == 0)
    conclusion.failures.emplace_back("a fault was missed, or a conforming variant was rejected");
  return EndWith(conclusion);
}

}  // namespace

void AddProveCommand(options::Verb program, RunVerb& chosen) {
  const options::Verb verb = program.Add(
      "prove",
      "Check that the harness detects deliberate bugs\n\n"
      "The harness must detect every fault of the reference server, and accept all of its "
      "conforming variants. `atrest list --faults` describes both.");
  verb.Footer("Examples:\n  atrest-selftest prove --quick --target inproc\n");
  auto arguments = std::make_shared<ProveArguments>();
  verb.Take("--match", arguments->patterns,
            "Test only the faults whose name matches this pattern, in which * matches any text; "
            "may be repeated");
  verb.Take("--target", arguments->targets,
            "Where to test the faults: inproc (the reference server's storage layer, inside "
            "atrest), reference (atrest-server) or sim (a simulated cluster); may be repeated. By "
            "default, each fault is tested on the fastest target that supports that fault")
      .OneEach();
  verb.Take("--jobs", arguments->jobs, "Number of faults to test in parallel")
      .ShowDefault()
      .Within(1, runner::kJobsMax);
  verb.Take("--seed", arguments->seed,
            "Seed of the first random test case, and of the target's random number generator")
      .ShowDefault();
  verb.Take("--rounds", arguments->seeds, "Number of rounds, each with different random test cases")
      .ShowDefault()
      .Within(1, 10'000);
  verb.Take("--cases", arguments->cases,
            "Number of random test cases per fault (default: depends on the target)");
  verb.Flag("--quick", arguments->quick,
            "Stop testing a fault as soon as it is detected, and try the scenarios of `atrest run "
            "--quick` first");
  verb.Flag("--quiet", arguments->quiet, "Do not print progress");
  verb.Take("--json-file", arguments->json, "Write the results to FILE as JSON");
  verb.Take("--markdown", arguments->markdown, "Write the results to FILE as Markdown");
  verb.Take("--root", arguments->root,
            "Directory that contains scenarios/ and fixtures/ (default: the enclosing atrest "
            "checkout, or else the installed files)");
  verb.WhenChosen([arguments, &chosen] { chosen = [arguments] { return ProveAll(*arguments); }; });
}

}  // namespace atrest::cli
