#include <array>
#include <iostream>
#include <memory>
#include <optional>
#include <set>
#include <sstream>

#include "harness/base/printable.h"
#include "harness/base/text.h"
#include "harness/cli/command.h"
#include "harness/cli/conformance/row_properties.h"
#include "harness/cli/conformance/run_lists.h"
#include "harness/cli/conformance/run_reporters.h"
#include "harness/conformance/fuzz/campaign/cases.h"
#include "harness/conformance/fuzz/campaign/recognition.h"
#include "harness/conformance/fuzz/compare/compare.h"
#include "harness/conformance/targets/registry.h"
#include "harness/drivers/process/interruption.h"
#include "harness/drivers/process/jobs.h"
#include "harness/drivers/server/own_format.h"
#include "reference/env/posix_env.h"

namespace atrest::cli {
namespace {

using compare::Case;
using compare::CaseReport;
using verdict::ExitCode;

constexpr uint64_t kReplayFileMax = 1u << 24;

struct CompareArguments {
  std::string left;
  std::string right;
  std::vector<std::string> rows;
  std::string left_program;
  std::string right_program;
  std::string store;
  std::string keep;  // "": nothing is written
  std::string replay;
  std::string root;
  bool verbose = false;
  uint64_t seed = 1;   // of the first case; the next has the next
  uint64_t cases = 1;  // how many
  uint64_t jobs = 1;
  size_t steps = 30;
  size_t shrink_runs_max = 150;
};

struct Counts {
  std::array<uint64_t, 4> by_kind = {};  // By CaseReport::Kind.
  uint64_t idle = 0;                     // The equal cases in which nothing was stored.
  std::string why_idle;                  // Of one of them.
};

compare::Target TargetOnSide(bool is_left, const CompareArguments& arguments) {
  TargetArguments given;
  given.name = is_left ? arguments.left : arguments.right;
  given.server = is_left ? arguments.left_program : arguments.right_program;
  if (given.name.empty()) throw CommandError{ExitCode::kUsage, "the name of a target is empty"};
  ResolveTarget(given, arguments.root, is_left ? "--server-a" : "--server-b");
  const std::string name = given.name;
  compare::Target target;
  target.make = driver::WithCipherProbe(
      [name](const driver::DriverOptions& options) { return driver::MakeDriver(name, options); });
  // Two seeds, so that what is random differs even between two runs of one program.
  target.options.seed = is_left ? 1 : 2;
  target.options.targets = FindRoot(arguments.root) + "/harness/targets";
  target.options.executables = OwnDirectory();
  target.options.server = given.server;
  target.options.store = arguments.store;
  // Both are driven alike: the barrier of a control channel leaves other traces than one by
  // messages.
  target.options.wire_only = true;
  RequireTarget(name, target.options);
  return target;
}

// What a comparison stands on. Not to be moved: the pair refers to the rest.
struct Bench {
  explicit Bench(const CompareArguments& arguments)
      : suite(ValueOr(suite::Suite::Open(files, FindRoot(arguments.root)))),
        pair{suite, files, TargetOnSide(/*is_left=*/true, arguments),
             TargetOnSide(/*is_left=*/false, arguments)} {}
  Bench(const Bench&) = delete;
  Bench& operator=(const Bench&) = delete;

  env::PosixFileSystem files;
  suite::Suite suite;
  compare::Pair pair;
};

std::string TitleOf(const Case& one, const CompareArguments& arguments) {
  return arguments.left + " and " + arguments.right + " differ in the case of seed " +
         std::to_string(one.seed);
}

// The path of the file; without --keep, how to get one.
std::string WriteReplay(Case one, const CompareArguments& arguments) {
  if (arguments.keep.empty()) return "none without --keep DIR";
  env::PosixFileSystem files;
  const std::string path = arguments.keep + "/seed-" + std::to_string(one.seed) + ".json";
  one.scenario.title = TitleOf(one, arguments);
  const std::string text = compare::PrintCase(one);
  Must(files.MakeDirectories(arguments.keep), ExitCode::kHarnessFailed);
  Must(env::WriteWhole(files, path, AsBytes(text)), ExitCode::kHarnessFailed);
  return path;
}

void ShowDifference(std::ostream& out, const CaseReport& report) {
  const compare::Mismatch& mismatch = report.difference.mismatch;
  out << "  step " << report.difference.step << ", " << mismatch.field << '\n'
      << "    left:  " << mismatch.left << '\n'
      << "    right: " << mismatch.right << '\n';
}

// The known defects that the oracles recognise when the target performs the scenario alone.
std::set<std::string> DefectsMetBy(const compare::Target& target, const compare::Pair& pair,
                                   const scenario::Scenario& scenario) {
  std::set<std::string> defects;
  const auto make = [&](const driver::DriverOptions&) { return target.make(target.options); };
  const auto probe = make({});
  if (!probe.ok()) return defects;
  const driver::TargetInfo info = probe.value()->Info();
  const auto executed =
      shrink::ExecuteOn({pair.suite, pair.fixtures, make, {}}, scenario, /*all_oracles=*/true);
  if (!executed.ok()) return defects;
  const auto record =
      RecordOf(pair.suite, ListNameOf(info.name, target.options.store), [&] { return info; });
  const verdict::Verdict verdict = campaign::VerdictOfCase(executed.value());
  for (const auto& [finding, match] : record.Match(verdict)) {
    if (match.defect != nullptr) defects.insert(match.defect->id + ": " + match.defect->summary);
  }
  return defects;
}

// A defect that both targets meet explains no difference.
void ShowStepsAndDefects(std::ostream& out, const scenario::Scenario& scenario,
                         const compare::Pair& pair) {
  for (size_t i = 0; i < scenario.steps.size(); ++i) {
    const scenario::Step& step = scenario.steps[i];
    out << "  " << i << ". " << (step.node.empty() ? "" : step.node + ": ")
        << report::Printable(scenario::Describe(step.action)) << '\n';
  }
  const std::array met = {DefectsMetBy(pair.left, pair, scenario),
                          DefectsMetBy(pair.right, pair, scenario)};
  for (size_t side = 0; side < met.size(); ++side) {
    for (const std::string& defect : met[side]) {
      if (met[1 - side].contains(defect)) continue;
      out << "  only the " << (side == 0 ? "left" : "right") << " shows the known defect " << defect
          << '\n';
    }
  }
}

std::string Show(const Case& one, const CaseReport& report, const CompareArguments& arguments,
                 const compare::Pair& pair) {
  std::ostringstream out;
  const std::string seed = "seed " + std::to_string(one.seed);
  switch (report.kind) {
    case CaseReport::Kind::kEqual:
      if (!report.why.empty()) out << seed << ": " << report::Printable(report.why) << '\n';
      if (arguments.verbose) out << seed << ": equal\n";
      break;
    case CaseReport::Kind::kInconclusive:
      out << seed << ": inconclusive: " << report.why << '\n';
      break;
    case CaseReport::Kind::kUnsteady:
      out << seed << ": a difference that was not seen again\n";
      ShowDifference(out, report);
      out << "  replay: " << WriteReplay(one, arguments) << '\n';
      break;
    case CaseReport::Kind::kDifferent:
      out << seed << ": " << arguments.left << " (left) and " << arguments.right
          << " (right) differ; shrunk to " << report.shrunk.scenario.steps.size() << " steps\n";
      ShowDifference(out, report);
      ShowStepsAndDefects(out, report.shrunk.scenario, pair);
      out << "  replay: " << WriteReplay(report.shrunk, arguments) << '\n';
      break;
  }
  if (arguments.verbose) {
    for (const std::string& line : report.trace) out << "  " << line << '\n';
  }
  return out.str();
}

// The properties that the seeds take in turn. Without rows, there is only the null pointer.
std::vector<const generate::Property*> PropertiesToCompare(
    const CompareArguments& arguments, const suite::Suite& suite,
    const generate::GenerateOptions& options) {
  if (arguments.rows.empty()) return {nullptr};
  const auto patterns = PropertyPatternsOf(arguments.rows, suite);
  if (!patterns) return {};
  std::vector<const generate::Property*> properties;
  for (const size_t index : campaign::PropertiesFor(*patterns, options.capabilities)) {
    const generate::Property& property = generate::Properties()[index];
    if (compare::IsComparable(property)) properties.push_back(&property);
  }
  if (properties.empty())
    std::cout << "these targets cannot be compared in " << report::Printable(Join(arguments.rows))
              << '\n';
  return properties;
}

// Each case is a piece of work: its answer is the kind of its report, a digit, a line with
// CaseReport::idle, and what is printed.
Counts CompareInJobs(const CompareArguments& arguments, const compare::Pair& pair) {
  const auto options = ValueOr(compare::CommonOptions(pair.left, pair.right, arguments.steps));
  const auto properties = PropertiesToCompare(arguments, pair.suite, options);
  Counts counts = {};
  if (properties.empty()) return counts;
  std::string failed;
  runner::Jobs jobs;
  jobs.jobs = arguments.jobs;
  jobs.pieces = arguments.cases;
  jobs.work = [&](size_t number) {
    const uint64_t seed = arguments.seed + number;
    const Case one = compare::MakeCase(seed, options, properties[seed % properties.size()]);
    const CaseReport report = compare::CompareCase(one, pair, arguments.shrink_runs_max);
    const bool is_equal = report.kind == CaseReport::Kind::kEqual;
    return std::to_string(static_cast<int>(report.kind)) +
           (is_equal ? report::Printable(report.idle) : "") + "\n" +
           Show(one, report, arguments, pair);
  };
  jobs.done = [&](size_t number, const std::optional<std::string>& answer, const std::string& how) {
    if (answer) {
      ++counts.by_kind.at(static_cast<size_t>(answer->front() - '0'));
      const size_t line_end = answer->find('\n');
      if (line_end > 1) {
        ++counts.idle;
        counts.why_idle = answer->substr(1, line_end - 1);
      }
      std::cout << answer->substr(line_end + 1) << std::flush;
    } else if (failed.empty()) {
      failed = "the job of seed " + std::to_string(arguments.seed + number) + " failed: " + how;
    }
  };
  jobs.is_stopped = [&] { return runner::Interruption::Signal() != 0 || !failed.empty(); };
  jobs.is_urgent = runner::Interruption::IsUrgent;
  Must(runner::DoInJobs(jobs), ExitCode::kHarnessFailed);
  if (!failed.empty()) throw CommandError{ExitCode::kHarnessFailed, failed};
  return counts;
}

ExitCode Conclude(const Counts& counts) {
  const auto of = [&](CaseReport::Kind kind) {
    return counts.by_kind.at(static_cast<size_t>(kind));
  };
  const uint64_t different = of(CaseReport::Kind::kDifferent);
  const uint64_t unsteady = of(CaseReport::Kind::kUnsteady);
  const uint64_t inconclusive = of(CaseReport::Kind::kInconclusive);
  const uint64_t equal = of(CaseReport::Kind::kEqual);
  std::cout << equal << " equal, " << different << " different, " << unsteady << " unsteady, "
            << inconclusive << " inconclusive\n";
  if (different + unsteady > 0) return ExitCode::kConformanceFailed;
  if (inconclusive > 0) return ExitCode::kUndecided;
  if (equal > 0 && counts.idle == equal) {
    std::cout << "inconclusive: " << counts.why_idle << '\n';
    return ExitCode::kUndecided;
  }
  return equal > 0 ? ExitCode::kAsExpected : ExitCode::kNothingRun;
}

// Performs the case of a file as it is, and keeps the stores where that was asked for.
ExitCode Replay(const CompareArguments& arguments, bool keep) {
  Bench bench(arguments);
  const auto json = ValueOr(env::ReadWhole(bench.files, arguments.replay, kReplayFileMax));
  const Case one =
      ValueOr(compare::LoadCase(arguments.replay, AsText(json), bench.suite.requirements()));
  if (keep) {
    for (auto* target : {&bench.pair.left, &bench.pair.right}) {
      target->options.directory =
          arguments.keep + (target == &bench.pair.left ? "/left" : "/right");
      // A directory kept by an earlier run would be opened as a store.
      Must(bench.files.RemoveAll(target->options.directory), ExitCode::kHarnessFailed);
    }
  }
  const compare::PairOutcome outcome = compare::RunPair(one, bench.pair);
  for (const std::string& line : outcome.trace) std::cout << line << '\n';
  CaseReport report;
  if (outcome.difference) {
    report.difference = *outcome.difference;
    ShowDifference(std::cout, report);
    return ExitCode::kConformanceFailed;
  }
  if (!outcome.cut_short.empty()) std::cout << report::Printable(outcome.cut_short) << '\n';
  const std::string& doubt = outcome.inconclusive.empty() ? outcome.idle : outcome.inconclusive;
  std::cout << (doubt.empty() ? "equal" : "inconclusive: " + report::Printable(doubt)) << '\n';
  return doubt.empty() ? ExitCode::kAsExpected : ExitCode::kUndecided;
}

ExitCode RunCompare(const CompareArguments& arguments, bool keep) {
  if (!arguments.replay.empty() && !arguments.rows.empty())
    throw CommandError{ExitCode::kUsage, "--case-file has its own steps, so it takes no row"};
  if (!arguments.replay.empty()) return Replay(arguments, keep);
  const Bench bench(arguments);
  const runner::Interruption interruption;
  std::cout << "compare " << arguments.left << " (left) with " << arguments.right
            << " (right): seeds " << arguments.seed << " to "
            << arguments.seed + std::max<uint64_t>(arguments.cases, 1) - 1 << ", "
            << arguments.steps << " steps each\n"
            << std::flush;
  const ExitCode code = Conclude(CompareInJobs(arguments, bench.pair));
  std::cout.flush();
  if (runner::Interruption::Signal() != 0)
    runner::Interruption::EndBy(runner::Interruption::Signal());
  return code;
}

}  // namespace

void AddCompareCommand(options::Verb program, RunVerb& chosen) {
  const options::Verb verb =
      program.Add("compare", "Run the same random steps on two servers and show any difference");
  auto arguments = std::make_shared<CompareArguments>();
  verb.Take("left", arguments->left,
            "The first server: its program, or any other target (see `atrest list --targets`)")
      .Required()
      .Converted(NameWithoutLogin);
  verb.Take("right", arguments->right, "The second server").Required().Converted(NameWithoutLogin);
  verb.Take("row", arguments->rows,
            "Compare only in these rows of the scorecard, such as wrong-key");
  verb.Take("--seed", arguments->seed, "Seed of the first case; each later case adds 1")
      .ShowDefault();
  verb.Take("--cases", arguments->cases, "Number of cases to run").ShowDefault();
  verb.Take("--steps", arguments->steps, "Approximate number of steps per case")
      .ShowDefault()
      .Within(1, 10'000);
  verb.Take("--server-a", arguments->left_program, "Server executable for the first target");
  verb.Take("--server-b", arguments->right_program, "Server executable for the second target");
  AddStoreOption(verb, arguments->store);
  const options::Option keep = verb.Take(
      "--keep", arguments->keep,
      "Directory in which to save each case where the targets differ. With --case-file, the "
      "directory receives the stores of the two targets");
  AddJobsOption(verb, arguments->jobs, "Number of cases to run in parallel");
  verb.Take("--shrink-runs", arguments->shrink_runs_max,
            "Maximum number of runs spent on reducing one case")
      .ShowDefault();
  verb.Take("--case-file,--replay", arguments->replay,
            "Run the case saved in FILE instead of random cases");
  verb.Take("--root", arguments->root,
            "Directory that contains scenarios/ and fixtures/ (default: the enclosing atrest "
            "checkout, or else the installed files)");
  verb.Flag("--verbose", arguments->verbose, "Print the result of each step");
  verb.WhenChosen([arguments, keep, &chosen] {
    const bool keeps = keep.IsGiven();
    chosen = [arguments, keeps] { return RunCompare(*arguments, keeps); };
  });
}

}  // namespace atrest::cli
