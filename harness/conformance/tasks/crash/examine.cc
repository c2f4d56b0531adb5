#include "harness/conformance/tasks/crash/examine.h"

#include <algorithm>
#include <memory>
#include <optional>
#include <utility>
#include <vector>

#include "harness/base/shell_word.h"
#include "harness/conformance/cases/crash/requirements.h"
#include "harness/conformance/cases/crash/workloads.h"
#include "harness/conformance/decide/policy/defect_match.h"
#include "harness/conformance/tasks/crash/crash_text.h"
#include "harness/drivers/process/disk_watch.h"
#include "harness/scenario/history_facts.h"
#include "harness/scenario/needs.h"
#include "harness/scenario/own_cipher.h"
#include "harness/scenario/verdict/requirement_traits.h"
#include "reference/base/assign.h"

namespace atrest::crash {
namespace {

using verdict::CrashExample;
using verdict::Verdict;

void NameAfter(const scenario::Scenario& workload, Verdict& verdict) {
  verdict.scenario = workload.id;
  verdict.title = workload.title;
  verdict.requirements = {kAckedSurvives, kSafeSurvives, kNoPlaintext, kRightPayload, kRecovers};
}

// The first conformance finding fails the workload, and the others are further findings.
void AddFindings(std::vector<verdict::Finding> findings, Verdict& verdict) {
  const auto own =
      std::ranges::find(findings, verdict::Suite::kConformance, &verdict::Finding::suite);
  if (own != findings.end() && verdict.kind != verdict::Kind::kHarnessError) {
    if (verdict.kind == verdict::Kind::kUndecided) {
      verdict.unchecked.push_back(verdict.primary.message);
      verdict.unobserved = {verdict.primary.message};
    }
    verdict.kind = verdict::Kind::kFail;
    verdict.primary = std::move(*own);
    findings.erase(own);
  }
  verdict.findings = std::move(findings);
}

// Reports would otherwise name a cipher that the store has never used.
scenario::Scenario WithoutForeignCiphers(scenario::Scenario workload,
                                         const driver::DriverFactory& make) {
  if (scenario::IsOfJetstream(workload) ||
      verdict::TraitsOf(workload.requirements.front()).needs_cipher)
    return workload;
  const auto target = make({});
  if (!target.ok()) return workload;
  const std::vector<std::string> ciphers = target.value()->Info().ciphers;
  for (scenario::Step& step : workload.steps) {
    auto* start = std::get_if<scenario::Start>(&step.action);
    if (start != nullptr && scenario::IsForeignCipher(ciphers, start->settings.cipher.value_or("")))
      start->settings.cipher.reset();
  }
  return workload;
}

class Examination {
 public:
  Examination(const scenario::Scenario& scenario, const ExamineOptions& options,
              const suite::Suite& suite, env::FileSystem& files)
      : workload_(WithoutForeignCiphers(Prepared(scenario), options.exploration.judge.make_driver)),
        options_(options),
        suite_(suite),
        files_(files) {}

  Verdict Run() {
    const std::vector<scenario::StepResult> results(workload_.steps.size(),
                                                    {scenario::StepResult::Kind::kFaulted});
    const auto history = std::make_shared<const verdict::History>(FactsOf(workload_, results));
    // This chooses only the states to save. The policy matches each of them again, with its lists.
    const auto rules = suite::ScorecardRules::Load(files_, suite_.root());
    ExplorationOptions exploration = options_.exploration;
    exploration.is_explained = [&](const verdict::Finding& state) {
      return rules.ok() &&
             policy::MatchDefects({rules.value().defects, {options_.release}}, *history, {&state})
                     .front()
                     .defect != nullptr;
    };
    Exploration explored = Explore(workload_, exploration, suite_, files_);
    Verdict verdict = std::move(explored.verdict);
    NameAfter(workload_, verdict);
    if (explored.timeline.points.empty()) {
      if (!verdict.findings.empty()) verdict.history = history;
      return verdict;
    }
    verdict.trace.clear();
    verdict.log.clear();
    const Status gathered = Gather(explored);
    verdict.history = history;
    verdict.survey = std::move(explored.states);
    for (verdict::Finding& of_control : std::exchange(verdict.findings, {}))
      findings_.push_back(std::move(of_control));
    AddFindings(std::move(findings_), verdict);
    if (gathered.code() == Code::kUnsupported) {
      verdict.unchecked.push_back("The store tools were not crash-tested: " + gathered.message());
    } else if (!gathered.ok()) {
      verdict.kind = verdict::Kind::kHarnessError;
      verdict.primary = {.message = gathered.message()};
    }
    verdict.timeline = std::make_shared<const verdict::CrashTimeline>(std::move(explored.timeline));
    return verdict;
  }

 private:
  static bool IsComparable(const SymptomGroup& group) {
    return group.violation.requirement != kToolsCope && group.violation.requirement != kNoPlaintext;
  }

  Status Gather(Exploration& explored) {
    const std::optional<Exploration> control = ExploreUnencrypted(explored.groups);
    if (control) explored.timeline.unencrypted = control->timeline.states;
    std::optional<CrashExample> only_encrypted;
    for (SymptomGroup& group : explored.groups) {
      CrashExample& example = group.simplest.example;
      const bool needs_encryption = control && IsComparable(group) && Compare(group, *control);
      ATREST_TRY(Save(group));
      if (needs_encryption && !only_encrypted) only_encrypted = example;
      findings_.push_back(FindingOf(group));
      explored.states[group.state] = findings_.back();
    }
    for (SymptomGroup& other : explored.unexplained) {
      ATREST_TRY(Save(other));
      explored.states[other.state] = FindingOf(other);
    }
    if (only_encrypted) {
      only_encrypted->cause =
          "an unencrypted store survives crashes that the encrypted one does not";
      only_encrypted->summary =
          "An unencrypted store survives crashes that the encrypted one does not.";
      only_encrypted->is_comparison = true;
      findings_.push_back(
          FindingOf(kLikeUnencrypted, "only encrypted", only_encrypted->cause, only_encrypted));
    }
    const std::string& tools = options_.exploration.judge.tools;
    if (tools.empty() || explored.last_store.files.empty()) return Status();
    ATREST_ASSIGN(const ToolBench bench,
                  ToolBench::Make(tools, explored.last_store, explored.last_plan));
    ATREST_ASSIGN(const auto faults, bench.CrashTheTools(options_.exploration.model));
    for (const std::string& fault : faults)
      findings_.push_back(FindingOf(kToolsCope, fault, fault, std::nullopt));
    return Status();
  }

  // Only the models that GROUPS need are tried, and only until all their symptoms have shown.
  std::optional<Exploration> ExploreUnencrypted(const std::vector<SymptomGroup>& groups) const {
    const std::optional<scenario::Scenario> unencrypted = Unencrypted(workload_);
    if (!options_.compares_unencrypted || !unencrypted ||
        std::ranges::none_of(groups, IsComparable))
      return std::nullopt;
    ExplorationOptions options = options_.exploration;
    options.judge.tools.clear();
    options.model = CrashModel::kKill;
    for (const SymptomGroup& group : groups) {
      if (!IsComparable(group)) continue;
      options.model = std::max(options.model, group.simplest.example.model);
      options.sought.try_emplace(Generalised(group.violation.text), group.simplest.example.model);
    }
    return Explore(*unencrypted, options, suite_, files_);
  }

  // Describes in GROUP how CONTROL fares under the same model. Returns whether it survives.
  static bool Compare(SymptomGroup& group, const Exploration& control) {
    CrashExample& example = group.simplest.example;
    if (control.verdict.kind != verdict::Kind::kPass) {
      example.unencrypted = "unknown: " + control.verdict.primary.message;
      return false;
    }
    const SymptomGroup* nearest = nullptr;
    for (const SymptomGroup& other : control.groups) {
      const bool is_same = Generalised(other.violation.text) == Generalised(group.violation.text);
      if (other.simplest.example.model <= example.model && (nearest == nullptr || is_same))
        nearest = &other;
    }
    if (nearest != nullptr) {
      example.unencrypted = "fails too: " + nearest->message;
      return false;
    }
    const bool is_sample = control.timeline.left_out > 0;
    example.unencrypted = std::string("survives ") + (is_sample ? "a sample of the" : "all") +
                          " crashes of this workload under the model " + NameOf(example.model);
    return !is_sample;
  }

  Status Save(SymptomGroup& group) {
    SavedState& state = group.simplest;
    if (options_.keep.empty()) return Status();
    const std::string folder =
        options_.keep + "/" + workload_.id + "/state-" + std::to_string(++saved_);
    state.example.replay =
        "atrest crash --state " + report::ShellWord(folder) + options_.target_arguments;
    ATREST_TRY(driver::WatchDisk(options_.keep));
    ATREST_TRY(SaveState(state, files_, folder));
    // A failure of atrest's own tools is nothing for the server's maintainers.
    if (group.violation.requirement == kToolsCope)
      return reproduction::RemoveFailure(files_, folder);
    state.example.report = folder + "/" + reproduction::kReportFile;
    reproduction::Failure failure = FailureOf(group, suite_.requirements());
    failure.release = options_.release;
    return reproduction::WriteFailure(failure, options_.launcher, files_, folder);
  }

  const scenario::Scenario workload_;
  const ExamineOptions& options_;
  const suite::Suite& suite_;
  env::FileSystem& files_;
  std::vector<verdict::Finding> findings_;
  size_t saved_ = 0;
};

}  // namespace

Verdict Examine(const scenario::Scenario& scenario, const ExamineOptions& options,
                const suite::Suite& suite, env::FileSystem& files) {
  Verdict verdict = Examination(scenario, options, suite, files).Run();
  verdict.replay = "atrest crash " +
                   report::ShellWord(options.name.empty() ? scenario.id : options.name) +
                   " --model " + NameOf(options.exploration.model) + " --known-failures none" +
                   options.target_arguments;
  // A finding without a state of its own needs the whole workload.
  const auto has_state = [](const verdict::Finding& finding) { return finding.crash != nullptr; };
  if (has_state(verdict.primary) && !verdict.primary.crash->replay.empty() &&
      std::ranges::all_of(verdict.findings, has_state))
    verdict.replay = verdict.primary.crash->replay;
  return verdict;
}

Verdict ExamineSaved(const SavedState& state, const StateJudgeOptions& options) {
  Verdict verdict;
  NameAfter(state.workload, verdict);
  const auto& start = std::get<scenario::Start>(state.workload.steps[state.start_step].action);
  StateJudge judge(options, state.workload, {start.settings, state.workload.keys, state.candidates},
                   state.excused);
  const auto judged = judge.Judge(state.image, judge.RecoverPatiently(state.image), {state.moment},
                                  state.held, state.held);
  if (!judged.ok() || !judged.value().recovery.inconclusive.empty()) {
    verdict.kind = judged.ok() ? verdict::Kind::kUndecided : verdict::Kind::kHarnessError;
    verdict.primary.message =
        judged.ok() ? judged.value().recovery.inconclusive : judged.status().message();
    return verdict;
  }
  CrashExample example = state.example;
  example.states = 1;
  example.acknowledged = DescribeOwed(state.moment.owed);
  example.served = verdict.trace = judged.value().recovery.trace;
  example.log = verdict.log = judged.value().recovery.warnings;
  std::vector<verdict::Finding> findings;
  for (const Violation& violation : judged.value().violations) {
    example.cause = violation.text + (violation.fate.empty() ? "" : ", and " + violation.fate);
    example.summary = SummaryOf(state.crash, violation);
    findings.push_back(FindingOf(violation.requirement, violation.text, example.cause, example));
    findings.back().impacts = violation.impacts;
  }
  AddFindings(std::move(findings), verdict);
  return verdict;
}

}  // namespace atrest::crash
