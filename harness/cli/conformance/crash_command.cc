// The command `atrest crash`: chooses the workloads, and runs them as `atrest run` runs scenarios.
#include <unistd.h>

#include <algorithm>
#include <functional>
#include <iostream>
#include <iterator>
#include <map>
#include <memory>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "harness/base/input_file.h"
#include "harness/base/limits.h"
#include "harness/cli/command.h"
#include "harness/cli/conformance/run_lists.h"
#include "harness/cli/conformance/run_reporters.h"
#include "harness/cli/conformance/run_scorecard.h"
#include "harness/cli/conformance/run_workloads.h"
#include "harness/cli/conformance/saved_reports.h"
#include "harness/cli/conformance/target.h"
#include "harness/conformance/cases/crash/workloads.h"
#include "harness/conformance/decide/policy/exit_code.h"
#include "harness/conformance/tasks/crash/examine.h"
#include "harness/conformance/tasks/crash/progress_log.h"
#include "harness/conformance/tasks/run/failure_text.h"
#include "harness/conformance/tasks/run/run.h"
#include "harness/conformance/tasks/run/summary.h"
#include "harness/drivers/process/interruption.h"
#include "harness/drivers/process/jobs.h"
#include "harness/scenario/loader.h"
#include "harness/scenario/needs.h"
#include "harness/scenario/overlap.h"
#include "reference/base/nearest.h"
#include "reference/env/posix_env.h"

namespace atrest::cli {
namespace {

using Workloads = std::vector<scenario::Scenario>;

constexpr uint64_t kGeneratedByDefault = 2;
constexpr uint64_t kCrashCountMax = 1'000'000;
constexpr char kGeneratedPrefix[] = "crash/generated/";

struct CrashArguments {
  std::vector<std::string> patterns;
  std::string model = "xfs";
  uint64_t max_states = crash::ExplorationOptions().states_max;
  uint64_t seed = 1;
  uint64_t jobs = 0;  // With 0, the target decides.
  bool unsynced_acks = false;
  bool no_tools = false;
  bool no_unencrypted = false;
  bool strict = false;
  bool update = false;
  std::string known;
  std::string keep = "crash-states";
  std::string replay;
  std::string root;
  TargetArguments target;
  ReportArguments reports;
};

bool HasCapability(const driver::TargetInfo& target, const std::string& name) {
  return std::ranges::contains(target.capabilities, name);
}

void CheckCrashUsage(const CrashArguments& arguments) {
  if (!arguments.target.store.empty()) {
    throw CommandError{ExitCode::kUsage,
                       "crash cannot test an SQL store, because the database writes its files. "
                       "`atrest run sql/outage` kills the server and the database instead"};
  }
  const bool chooses = !arguments.patterns.empty();
  if (!arguments.replay.empty() && (chooses || arguments.update))
    throw CommandError{ExitCode::kUsage, "--state tests one saved state, and takes no workloads"};
  if (arguments.update && (chooses || arguments.known == "none" || arguments.model != "xfs")) {
    throw CommandError{ExitCode::kUsage,
                       "--add-known needs a list, all default workloads and the model xfs"};
  }
}

class CrashCommand {
 public:
  explicit CrashCommand(const CrashArguments& arguments)
      : arguments_(arguments),
        root_(FindRoot(arguments.root)),
        suite_(ValueOr(suite::Suite::Open(files_, root_), ExitCode::kHarnessFailed)),
        opened_(OpenTarget(arguments.target, root_)),
        target_(Probe()) {}

  ExitCode Run() {
    runner::RunOptions options = RunOptions();
    const crash::ExamineOptions examine = ExamineOptions(options);
    Workloads workloads;
    crash::SavedState saved;
    if (arguments_.replay.empty()) {
      workloads = Chosen();
      options.confirms_alone = true;
      options.examine = [&](const scenario::Scenario& workload, bool is_first) {
        env::SystemClock clock;
        // On a terminal, the line replaces the count of finished workloads.
        const char* const wipe = ::isatty(STDERR_FILENO) == 1 ? "\r\x1b[K" : "";
        crash::ProgressLog progress(wipe + workload.id, clock, std::cerr);
        crash::ExamineOptions how = examine;
        how.name = CommandNameOf(workload.id);
        if (!is_first) how.keep.clear();
        if (!arguments_.reports.quiet) how.exploration.progress = std::ref(progress);
        return crash::Examine(workload, how, suite_, files_);
      };
    } else {
      saved = ValueOr(crash::LoadState(files_, arguments_.replay, suite_.requirements()));
      if (!IsForTarget(saved.workload))
        throw CommandError{ExitCode::kUsage, "the state was saved by another kind of server"};
      workloads = {saved.workload};
      options.examine = [&](const scenario::Scenario& /*workload*/, bool /*is_first*/) {
        return crash::ExamineSaved(saved, examine.exploration.judge);
      };
    }
    return Report(workloads, std::move(options));
  }

 private:
  // The probe is gone afterwards, because no thread may exist when jobs are forked.
  driver::TargetInfo Probe() const {
    const auto probe = ValueOr(opened_.make({}));
    driver::TargetInfo info = probe->Info();
    if (probe->Trouble()) return info;  // The run reports it.
    if (!HasCapability(info, "file")) {
      throw CommandError{ExitCode::kUsage,
                         "crash testing needs a single server with a file store, not a cluster or "
                         "a store in memory"};
    }
    if (arguments_.replay.empty()) Must(probe->StartCrashRecording());
    return info;
  }

  runner::RunOptions RunOptions() const {
    runner::RunOptions options;
    options.target = arguments_.target.name;
    options.details = DetailsOf(arguments_.target);
    if (!arguments_.root.empty()) options.details += " --root " + runner::Quoted(arguments_.root);
    options.answer_ms = arguments_.target.answer_ms;
    options.make_driver = opened_.make;
    options.seed = arguments_.seed;
    options.jobs = arguments_.jobs != 0 ? arguments_.jobs : opened_.default_jobs;
    options.may_run_only_once = !opened_.adapter.empty();
    options.apart = true;
    options.strict = arguments_.strict;
    if (arguments_.replay.empty()) options.configuration["model"] = arguments_.model;
    return options;
  }

  crash::ExamineOptions ExamineOptions(const runner::RunOptions& run) const {
    crash::ExamineOptions options{.compares_unencrypted = !arguments_.no_unencrypted,
                                  .keep = arguments_.keep == "none" ? "" : arguments_.keep,
                                  .target_arguments = runner::TargetArguments(run),
                                  .release = runner::ReleaseOf(target_),
                                  .launcher = *opened_.launcher};
    crash::ExplorationOptions& exploration = options.exploration;
    exploration.judge = {opened_.make, arguments_.seed};
    const bool has_known_format = HasCapability(target_, "format:jetstream") ||
                                  HasCapability(target_, scenario::kNeedsStanFiles);
    if (has_known_format && !arguments_.no_tools) exploration.judge.tools = OwnProgram();
    verdict::FindIn(verdict::kCrashModels, arguments_.model, exploration.model);
    exploration.states_max = arguments_.max_states;
    exploration.has_unsynced_acks = arguments_.unsynced_acks;
    return options;
  }

  bool IsForTarget(const scenario::Scenario& workload) const {
    return scenario::IsOfJetstream(workload) == HasCapability(target_, scenario::kNeedsJetstream);
  }

  Workloads Chosen() {
    Workloads all = ValueOr(crash::ShippedWorkloads(suite_, files_), ExitCode::kHarnessFailed);
    Workloads chosen;
    if (arguments_.patterns.empty())
      std::ranges::copy_if(all, std::back_inserter(chosen),
                           [&](const auto& one) { return IsForTarget(one); });
    for (const std::string& pattern : arguments_.patterns) AddMatching(pattern, all, chosen);
    const uint64_t generated = arguments_.patterns.empty() ? kGeneratedByDefault : 0;
    for (uint64_t i = 0; i < generated; ++i)
      chosen.push_back(crash::GeneratedWorkload(arguments_.seed + i, target_));
    std::set<std::string> ids;
    std::erase_if(chosen,
                  [&](const scenario::Scenario& one) { return !ids.insert(one.id).second; });
    return chosen;
  }

  // PATTERN is a file, the id of a generated history, or a pattern for SHIPPED and the scenarios.
  void AddMatching(const std::string& pattern, const Workloads& shipped, Workloads& chosen) {
    if (pattern.ends_with(".json") && files_.Exists(pattern)) return Add(LoadFile(pattern), chosen);
    const std::string seed = pattern.substr(std::min(pattern.size(), sizeof kGeneratedPrefix - 1));
    if (pattern.starts_with(kGeneratedPrefix) && !seed.empty() && seed.size() < 20 &&
        seed.find_first_not_of("0123456789") == std::string::npos)
      return chosen.push_back(crash::GeneratedWorkload(std::stoull(seed), target_));
    Workloads matching;
    std::ranges::copy_if(shipped, std::back_inserter(matching),
                         [&](const auto& one) { return suite::MatchesPattern(pattern, one.id); });
    if (!pattern.starts_with("crash/"))
      std::ranges::move(ValueOr(suite_.Load({pattern})), std::back_inserter(matching));
    const auto all_ids = [&] {
      std::vector<std::string> ids = ValueOr(suite_.Ids(), ExitCode::kHarnessFailed);
      for (const scenario::Scenario& workload : shipped) ids.push_back(workload.id);
      return ids;
    };
    if (matching.empty())
      throw CommandError{ExitCode::kUsage,
                         "no workload matches " + pattern + DidYouMean(pattern, all_ids())};
    // A pattern that also matches other scenarios just passes over clusters and overlaps.
    const auto is_unfit = [](const auto& one) { return one.cluster || HasOverlapStep(one); };
    if (!std::ranges::all_of(matching, is_unfit)) std::erase_if(matching, is_unfit);
    for (scenario::Scenario& workload : matching) Add(std::move(workload), chosen);
  }

  static void Add(scenario::Scenario workload, Workloads& chosen) {
    if (workload.cluster) {
      throw CommandError{ExitCode::kUsage,
                         workload.id + " needs a cluster, but crash testing is for single servers"};
    }
    if (scenario::HasOverlapStep(workload)) {
      throw CommandError{ExitCode::kUsage,
                         workload.id + " has an overlap, but crash testing needs requests in turn"};
    }
    chosen.push_back(std::move(workload));
  }

  scenario::Scenario LoadFile(const std::string& path) {
    const Bytes text = ValueOr(input::ReadFile(files_, path, limits::kScenarioBytes));
    const std::string name = path.substr(path.rfind('/') + 1);
    const std::string id = "crash/file/" + name.substr(0, name.rfind('.'));
    command_names_.emplace(id, path);
    return ValueOr(scenario::LoadScenario(path, id, AsText(text), suite_.requirements()));
  }

  std::string CommandNameOf(const std::string& id) const {
    const auto found = command_names_.find(id);
    return found == command_names_.end() ? id : found->second;
  }

  // A saved state is replayed to see its defect, so it has no list unless the user names one.
  ExitCode Report(const Workloads& workloads, runner::RunOptions options) {
    const bool has_list = arguments_.replay.empty() || !arguments_.known.empty();
    RunLists lists(
        suite_, options.target, [&] { return target_; }, has_list ? arguments_.known : "none",
        arguments_.update, RunLists::Of::kCrashes);
    options.settle = [&](verdict::Verdict& verdict) { lists.Settle(verdict); };
    const runner::Interruption interruption;
    const suite::ScorecardRules rules = DefectRulesOf(suite_);
    RunReporters reporters(arguments_.reports, rules);
    env::SystemClock clock;
    auto summary =
        ValueOr(runner::Run(suite_, workloads, options, reporters.Events(), files_, clock));
    if (arguments_.update) lists.Update(summary, /*is_whole=*/false, arguments_.reports.quiet);
    lists.Conclude(summary);
    NameDefectsInReports(summary, /*keep=*/"", rules, files_);
    reporters.Finish(summary);
    std::cout.flush();
    if (summary.interrupted != 0) runner::Interruption::EndBy(summary.interrupted);
    return policy::ExitCodeOf(summary);
  }

  const CrashArguments& arguments_;
  const std::string root_;
  env::PosixFileSystem files_;
  const suite::Suite suite_;
  const Target opened_;
  const driver::TargetInfo target_;
  std::map<std::string, std::string> command_names_;  // For the ids that are no valid arguments.
};

void AddWorkloadOptions(options::Verb verb, CrashArguments& arguments) {
  verb.Take("scenario", arguments.patterns,
            "Workloads: scenario files, or IDs and patterns of scenarios and of the default "
            "workloads, such as crash/jetstream/new_block. crash/generated/SEED is a random "
            "operation sequence (default: all default workloads)");
  verb.Take("--model", arguments.model,
            "The kind of crash: a kill, a kill with a partial last write (torn), or a power loss "
            "on ext4 or XFS. Each model includes those before it")
      .OneOf({"kill", "torn", "ext4", "xfs"})
      .ShowDefault();
  verb.Take("--seed", arguments.seed,
            "Seed of the first random operation sequence, and of the target")
      .ShowDefault();
  verb.Take("--max-states", arguments.max_states,
            "Test an evenly spaced sample of N states if a workload has more")
      .ShowDefault()
      .Within(1, kCrashCountMax);
  verb.Flag("--unsynced-acks", arguments.unsynced_acks,
            "The target does not promise that acknowledged messages survive a power loss");
  verb.Flag("--no-unencrypted", arguments.no_unencrypted,
            "Do not repeat failing workloads without encryption");
  verb.Flag("--no-tools", arguments.no_tools,
            "Do not test the store tools of atrest on the states");
}

}  // namespace

void AddCrashCommand(options::Verb program, RunVerb& chosen) {
  const options::Verb verb =
      program.Add("crash", "Test every state that a kill or a power loss can leave");
  auto arguments = std::make_shared<CrashArguments>();
  AddWorkloadOptions(verb, *arguments);
  verb.Take("--keep", arguments->keep,
            "Save the simplest state of each failure in DIR. Use \"none\" to save nothing")
      .ShowDefault();
  verb.Take("--state", arguments->replay, "Test the saved state in this directory again");
  AddServerJobsOption(verb, arguments->jobs);
  AddTargetOptions(verb, arguments->target);
  AddReportOptions(verb, arguments->reports);
  verb.Take("--known-failures", arguments->known,
            "Accept the known defects that FILE lists. Use \"none\" to report them as failures "
            "(default: the target's list in scenarios/known_failures/crash, if it has one)");
  verb.Flag("--add-known", arguments->update,
            "Add the failures of this run to the list of known defects");
  AddStrictOption(verb, arguments->strict);
  verb.Take("--root", arguments->root,
            "Directory that contains scenarios/ and fixtures/ (default: the enclosing atrest "
            "checkout, or else the installed files)");
  verb.WhenChosen([arguments, &chosen] {
    chosen = [arguments] {
      CheckCrashUsage(*arguments);
      ResolveTarget(arguments->target, arguments->root);
      return CrashCommand(*arguments).Run();
    };
  });
}

}  // namespace atrest::cli
