#include <filesystem>
#include <system_error>
#include <algorithm>
#include <iostream>
#include <memory>
#include <optional>

#include "harness/base/parse_json.h"
#include "harness/base/print_json.h"
#include "harness/cli/conformance/baseline_option.h"
#include "harness/cli/conformance/run_lists.h"
#include "harness/cli/conformance/scenario_file.h"
#include "harness/cli/number_values.h"
#include "harness/conformance/tasks/replay/reduction.h"
#include "harness/conformance/decide/policy/attempts.h"
#include "harness/conformance/report/reproduction/failure_folder.h"
#include "harness/conformance/oracles/run/saved_secrets.h"
#include "harness/conformance/execute/targets/registry.h"
#include "harness/scenario/encryption_change.h"
#include "harness/scenario/print.h"
#include "harness/scenario/verdict/known_race.h"

namespace atrest::cli {
namespace {

constexpr int64_t kMsPerSecond = 1000;
constexpr size_t kRareAttempts = 20;

struct MinimiseArguments {
  FileArguments file;
  std::string out;
  std::string baseline;
  std::string confirm = "1/1";
  int64_t time_s = 60;
  size_t executions = 1000;
};

// "2/5": failed twice within five executions.
void ParseConfirm(const std::string& text, shrink::Limits& limits) {
  const auto number = [](const std::string& digits) -> size_t {
    const bool is_one = !digits.empty() && digits.size() < 4 &&
                        digits.find_first_not_of("0123456789") == std::string::npos;
    return is_one ? std::stoul(digits) : 0;
  };
  const size_t slash = std::min(text.find('/'), text.size());
  limits.confirm_needed = number(text.substr(0, slash));
  limits.confirm_of = number(text.substr(std::min(slash + 1, text.size())));
  if (limits.confirm_needed == 0 || limits.confirm_of < limits.confirm_needed) {
    throw CommandError{ExitCode::kUsage,
                       "--confirm must have the form K/N, where K is from 1 to N"};
  }
}

// A flaky failure may need several executions.
answer::Showing FirstFailure(const answer::Show& show, const scenario::Scenario& scenario,
                             size_t executions) {
  answer::Showing shown;
  for (size_t i = 0; i < executions && shown.symptoms.empty(); ++i) shown = show(scenario);
  if (!shown.symptoms.empty()) return shown;
  const verdict::Verdict& verdict = shown.verdict;
  if (verdict.kind == verdict::Kind::kHarnessError)
    throw CommandError{ExitCode::kHarnessFailed, verdict.primary.message};
  if (verdict.kind == verdict::Kind::kUndecided)
    throw CommandError{ExitCode::kUndecided,
                       "the scenario is inconclusive: " + verdict.primary.message};
  throw CommandError{ExitCode::kNothingRun, "the scenario does not fail on this target"};
}

class MinimiseRun {
 public:
  explicit MinimiseRun(const MinimiseArguments& arguments)
      : arguments_(arguments), file_(arguments.file), bench_(file_.bench()) {
    const TargetArguments& target = arguments.file.target;
    limits_.executions_max = arguments.executions;
    limits_.time_ms = arguments.time_s * kMsPerSecond;
    limits_.clock = &clock_;
    limits_.adds_nothing = true;
    ParseConfirm(arguments.confirm, limits_);
    lists_.record = RecordOf(file_.suite(), ListNameOf(target.name, target.store),
                             [&] { return ValueOr(bench_.make_driver({}))->Info(); });
    const std::string out =
        arguments.out.empty() ? Beside(arguments.file.file, ".minimal.json") : arguments.out;
    if (std::error_code error; std::filesystem::equivalent(out, arguments.file.file, error))
      throw CommandError{ExitCode::kUsage, out + " is the scenario itself. Choose another --out"};
    output_ = {out, shrink::StoreBeforeOf(out)};
  }

  ExitCode Run() {
    file_.RequireThatTargetStarts();
    const answer::Show target = ShowOn(bench_.make_driver, lists_);
    const answer::Showing seen = FirstFailure(
        target, file_.scenario(), std::max<size_t>(limits_.confirm_of, file_.scenario().attempts));
    const answer::Reduction as_given(file_.scenario(), seen, target, ChooseWitness());
    const answer::Reduction reduction = as_given.WithoutNeedlessChange();
    for (const answer::Symptom& symptom : reduction.sought()) {
      std::cout << shrink::Show(symptom.fingerprint)
                << (symptom.defect.empty() ? "" : ", the known defect " + symptom.defect)
                << std::endl;
    }
    shrink::Minimum minimum = Reduce(reduction);
    if (!minimum.reproduced && reduction.sought().front().is_harm() &&
        limits_.confirm_of < kRareAttempts && limits_.confirm_needed == 1) {
      std::cout << "The failure did not repeat, so each candidate gets up to " << kRareAttempts
                << " runs." << std::endl;
      limits_.confirm_of = kRareAttempts;
      minimum = Reduce(reduction);
    }
    if (!minimum.reproduced) {
      throw CommandError{ExitCode::kUndecided,
                         "the scenario failed once, and then no more; try --confirm 1/" +
                             std::to_string(std::min<size_t>(10 * limits_.confirm_of, 999))};
    }
    const bool is_harm =
        reduction.sought().front().is_harm() && !seen.verdict.self && !file_.target().is_in_process;
    const size_t attempts =
        policy::AttemptsToRepeat(is_harm, {.seen = 1, .attempts = limits_.confirm_of});
    minimum.scenario.attempts = std::max<uint64_t>(minimum.scenario.attempts, attempts);
    std::string text = TextOf(minimum.scenario);
    const bool is_larger = text.size() > file_.text().size();
    if (is_larger) {
      // The saved store must be that of the file's own steps.
      limits_.executions_max = limits_.confirm_of;
      minimum = Reduce(as_given);
      minimum.scenario = file_.scenario();
      text = file_.text();
    }
    Must(env::WriteWhole(file_.files(), output_.scenario, AsBytes(text)), ExitCode::kUsage);
    Must(runner::SavedSecrets(file_.target().launcher->secrets, minimum.scenario)
             .HideInStore(file_.files(), output_.store_before),
         ExitCode::kHarnessFailed);
    Print(minimum, reduction.is_fixed(), is_larger);
    return ExitCode::kAsExpected;
  }

 private:
  // The file may be written more tightly than atrest prints.
  std::string TextOf(const scenario::Scenario& minimal) const {
    const std::string text = scenario::PrintScenario(minimal);
    return text.size() <= file_.text().size() ? text : JsonText(ParseOrderedJson(text)) + "\n";
  }

  answer::Show ShowOn(const driver::DriverFactory& make_driver, const policy::Lists& lists) {
    runner::RunOptions options;
    options.make_driver = make_driver;
    options.make_reference = bench_.make_reference;
    options.seed = bench_.seed;
    return answer::ShowOn(options, lists, file_.suite(), file_.files(),
                          [this] { return deadline_ns_ && clock_.NowNs() > *deadline_ns_; });
  }

  answer::Witness ChooseWitness() {
    if (arguments_.baseline.empty()) return {ShowOn(bench_.make_reference, no_lists_)};
    const FileArguments& given = arguments_.file;
    const Baseline baseline = BaselineFor(arguments_.baseline, file_.target(), given.root);
    const answer::Show show = ShowOn(baseline.target.make, no_lists_);
    const verdict::Verdict verdict = show(file_.scenario()).verdict;
    if (verdict::IsPass(verdict)) return {show, /*is_given=*/true};
    throw CommandError{ExitCode::kUsage,
                       "the baseline does not pass the scenario: " + verdict.primary.message};
  }

  // The first reproduction may outlast the time limit.
  shrink::Minimum Reduce(const answer::Reduction& reduction) {
    const int64_t until_ns = clock_.NowNs() + limits_.time_ms * 1'000'000;
    deadline_ns_.reset();
    const auto run = [&](const scenario::Scenario& candidate) -> std::optional<size_t> {
      if (deadline_ns_ && reduction.is_fixed()) return std::nullopt;
      const std::optional<size_t> step = reduction.StepOfFailure(candidate);
      if (step) deadline_ns_ = until_ns;
      return step;
    };
    shrink::Limits limits = limits_;
    if (reduction.is_fixed()) limits.executions_max = limits.confirm_of;
    return ValueOr(
        shrink::Reproduce(bench_, reduction.start(), reduction.sought().front().fingerprint, run,
                          limits, file_.files(), output_),
        ExitCode::kUsage);
  }

  void Print(const shrink::Minimum& minimum, bool is_fixed, bool is_larger) const {
    std::cout << file_.scenario().steps.size() << " steps became " << minimum.scenario.steps.size();
    if (!is_fixed && !is_larger) {
      std::cout << " in " << minimum.executions << " executions"
                << (minimum.complete ? "" : " (the limit came before the end)");
    }
    std::cout << '\n';
    if (is_fixed) {
      std::cout << "The steps up to the failure are unchanged, because the listed expectations "
                   "may be wrong for other steps. To reduce them, name a server that passes the "
                   "scenario with --baseline.\n";
    }
    if (is_larger)
      std::cout << "The file is copied unchanged, because its reduced form takes more bytes.\n";
    if (scenario::UsesKey(file_.scenario()) && !scenario::UsesKey(minimum.scenario))
      std::cout << "The failure needs no encryption.\n";
    for (const scenario::Step& step : minimum.scenario.steps)
      std::cout << "    step  " << scenario::Describe(step.action) << '\n';
    std::cout << "scenario " << output_.scenario << "\nstore    " << output_.store_before << '\n';
  }

  const MinimiseArguments& arguments_;
  ScenarioFile file_;
  const shrink::Bench bench_;
  env::SystemClock clock_;
  shrink::Limits limits_;
  shrink::Output output_;
  policy::Lists lists_;
  const policy::Lists no_lists_;
  std::optional<int64_t> deadline_ns_;  // It is set once the failure has been reproduced.
};

}  // namespace

void AddMinimiseCommand(options::Verb program, RunVerb& chosen) {
  const options::Verb verb =
      program.Add("minimise", "Reduce a failing scenario to as few steps as possible");
  auto arguments = std::make_shared<MinimiseArguments>();
  AddFileOptions(verb, arguments->file);
  verb.Take("--out", arguments->out,
            "Output file (default: the input file name, ending in .minimal.json)");
  verb.Take("--baseline", arguments->baseline,
            "A server that passes the scenario, as an executable or as any value of --target. The "
            "reduced scenario must pass on it too")
      .Called("PROGRAM")
      .Converted(NameWithoutLogin);
  verb.Take("--confirm", arguments->confirm,
            "For intermittent failures: run each candidate up to N times, and treat it as failing "
            "if it fails K times")
      .ShowDefault();
  verb.Take("--time", arguments->time_s, "Time limit for the reduction, such as 90s or 5m")
      .Called(kSeconds)
      .ShowDefault()
      .Within(1, 86'400);
  verb.Take("--executions", arguments->executions, "Maximum number of scenario runs").ShowDefault();
  verb.WhenChosen([arguments, &chosen] {
    chosen = [arguments] {
      ResolveTarget(arguments->file.target, arguments->file.root);
      return MinimiseRun(*arguments).Run();
    };
  });
}

}  // namespace atrest::cli
