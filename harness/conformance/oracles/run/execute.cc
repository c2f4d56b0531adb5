#include "harness/conformance/oracles/run/execute.h"

#include <algorithm>
#include <optional>

#include "harness/conformance/oracles/model/expectation.h"
#include "harness/conformance/execute/evidence_notes.h"
#include "harness/conformance/execute/key_mask.h"
#include "harness/conformance/oracles/run/effect_watch.h"
#include "harness/conformance/oracles/run/loss_watch.h"
#include "harness/conformance/oracles/run/opaque/adaptation.h"
#include "harness/conformance/oracles/run/opaque/cipher_switch.h"
#include "harness/conformance/execute/perform.h"
#include "harness/conformance/execute/snapshot_watch.h"
#include "harness/drivers/process/setup_error.h"
#include "harness/scenario/kinds.h"
#include "harness/scenario/needs.h"
#include "harness/scenario/overlap.h"
#include "harness/scenario/sql.h"
#include "reference/base/assign.h"
#include "reference/env/folders.h"
#include "reference/env/mem_file_system.h"

namespace atrest::runner {
namespace {

using verdict::Kind;

// The driver of NATS Streaming takes any early end for a refusal. A node refuses a wrong key by a
// deliberate panic, from which its driver removes the prefix, so only real faults match here.
void TakePanicForCrash(const scenario::Scenario& scenario, const scenario::Step& step,
                       verdict::Outcome& outcome) {
  const auto* started = std::get_if<verdict::Started>(&outcome);
  if (started == nullptr || started->ok) return;
  const std::string refusal = started->refusal;
  const bool is_panic = refusal.starts_with("panic: ") || refusal.starts_with("runtime error: ");
  const auto is_listed = [&](const scenario::Expectation& expectation) {
    return expectation.step == step.label && oracle::ListsRefusal(expectation);
  };
  if (is_panic && std::ranges::none_of(scenario.expectations, is_listed))
    outcome = verdict::Crashed{"exit 2, " + refusal};
}

class Execution {
 public:
  // `adaptation` is null unless the target has its own format.
  Execution(const scenario::Scenario& scenario, Adaptation* adaptation, driver::Driver& driver,
            const Suite& suite, env::FileSystem& fixtures, const ExecuteOptions& options)
      : scenario_(scenario),
        adaptation_(adaptation),
        driver_(driver),
        suite_(suite),
        options_(options),
        performer_(scenario, driver, suite, fixtures),
        cipher_switch_(scenario, driver.Info()),
        snapshots_(scenario, driver),
        effects_(scenario, driver),
        losses_(scenario, driver),
        mask_(scenario.keys, options.is_users_file),
        judge_(scenario, driver, options, OnReference(fixtures)) {}

  Executed Run() {
    if (options_.peer != nullptr || (!IsInTrouble() && !LacksSomething() && HasNodes())) {
      if (options_.record && options_.disk && options_.oracles != ExecuteOptions::Oracles::kNone)
        driver_.StartRecording();
      if (options_.oracles != ExecuteOptions::Oracles::kNone)
        driver_.WatchState();
      const Status surveyed = DoAllSteps();
      if (!surveyed.ok()) judge_.BreakOffSurvey(surveyed.message());
    }
    Executed executed = judge_.Conclude();
    snapshots_.Conclude(executed.verdict);
    cipher_switch_.Conclude(executed);
    effects_.Conclude(executed.verdict);
    notes_.Conclude(executed.verdict);
    mask_.Hide(executed.verdict);
    for (judge::Found& found : executed.findings) mask_.Hide(found.finding);
    executed.lasting_losses = losses_.lasting();
    return executed;
  }

 private:
  // An error is one of the survey.
  Status DoAllSteps() {
    for (size_t i = 0; i < scenario_.steps.size(); ++i) {
      has_ended_early_ = options_.ends_at_loss && losses_.Prevents(i);
      if (has_ended_early_) return DoSurvey(judge_.PlanEarlyEnd(i));
      if (EndsWith(i)) break;
    }
    return options_.surveys ? Survey() : Status();
  }

  judge::OnReference OnReference(env::FileSystem& fixtures) {
    if (options_.reference == nullptr) return {};
    beside_.emplace(scenario_, *options_.reference, suite_, fixtures);
    return [this](const scenario::Action& action) -> Result<verdict::Observation> {
      ATREST_ASSIGN(auto seen, beside_->Perform({"", action}, {}));
      return std::move(seen.front());
    };
  }

  bool IsInTrouble() {
    auto trouble = driver_.Trouble();
    if (!trouble) return false;
    NameTheStore(driver_, *trouble);
    mask_.Observe({*trouble});
    judge_.ObserveTrouble(*trouble);
    return true;
  }

  bool LacksSomething() {
    const driver::TargetInfo info = driver_.Info();
    const bool is_jetstream =
        std::ranges::find(info.capabilities, "jetstream") != info.capabilities.end();
    if (is_jetstream && !scenario::IsOfJetstream(scenario_))
      return judge_.End(Kind::kSkipped,
                        "the target is a JetStream server, and the scenario is for NATS Streaming");
    if (!scenario::DatabaseAmong(info.capabilities).empty()) {
      const std::string why = suite_.WhyOnlyForFiles(scenario_.id);
      if (!why.empty()) return judge_.End(Kind::kSkipped, "not for an SQL store: " + why);
    }
    for (const std::string& need : scenario_.needs) {
      if (std::ranges::find(info.capabilities, need) != info.capabilities.end()) continue;
      const auto why = info.lacks.find(need);
      return judge_.EndForLackOf(need, why == info.lacks.end() ? "" : why->second);
    }
    if (adaptation_ != nullptr && !adaptation_->why_skipped().empty())
      return judge_.End(Kind::kSkipped, adaptation_->why_skipped());
    if (judge::JudgesItself(scenario_) && scenario_.suite == verdict::Suite::kCompatibility &&
        options_.reference == nullptr)
      return judge_.End(Kind::kUndecided, "there is no reference to compare with");
    return false;
  }

  bool HasNodes() {
    if (!scenario_.cluster) return true;
    const Status made = driver_.MakeNodes(*scenario_.cluster);
    return made.ok() || !judge_.End(Kind::kHarnessError, made.message());
  }

  // Does step number INDEX and has it judged; whether the scenario is over.
  bool EndsWith(size_t index) {
    const scenario::Step& step = scenario_.steps[index];
    if (!judge_.CanDo(index, step)) return false;
    const auto is_over = options_.peer != nullptr ? DoBesidePeer(index) : Do(index, step);
    return is_over.ok() ? is_over.value() : judge_.BreakOff(is_over.status().message());
  }

  Result<bool> DoBesidePeer(size_t index) {
    ATREST_ASSIGN(const bool is_admitted, options_.peer->Admits(index));
    if (!is_admitted) return false;
    return options_.peer->Follow(index, performer_.Perform(scenario_.steps[index], {}));
  }

  // Sets `replacement` if another step was performed in place of `planned`.
  Result<std::vector<verdict::Observation>> Perform(const scenario::Step& planned,
                                                    std::optional<scenario::Step>& replacement) {
    if (adaptation_ == nullptr) {
      const bool inspects = std::holds_alternative<scenario::Inspect>(planned.action);
      return performer_.Perform(planned, inspects ? judge_.Canaries() : std::vector<std::string>());
    }
    ATREST_ASSIGN(replacement, adaptation_->Resolve(planned, driver_));
    ATREST_ASSIGN(auto seen, performer_.Perform(replacement ? *replacement : planned, {}));
    if (auto retry = adaptation_->WithDefaultCipher(planned, seen)) {
      ATREST_ASSIGN(seen, performer_.Perform(*retry, {}));
      replacement = std::move(retry);
    }
    adaptation_->Observe(seen);
    return seen;
  }

  Result<bool> Do(size_t index, const scenario::Step& planned) {
    if (options_.observer != nullptr) ATREST_TRY(options_.observer->Before(index, driver_));
    effects_.Before(index);
    std::optional<scenario::Step> replacement;
    ATREST_ASSIGN(auto seen, Perform(planned, replacement));
    ATREST_TRY(driver::SetupError());
    effects_.After(index, seen.front().recording.get());
    for (verdict::Observation& one : seen) {
      if (options_.is_users_file) TakePanicForCrash(scenario_, planned, one.outcome);
    }
    const scenario::Step& step = replacement ? *replacement : planned;
    snapshots_.Observe(step, seen.front());
    if (scenario::Is<scenario::Start>(step.action)) last_start_ = step.action;
    is_killed_ = scenario::EndsInKill(step.action);
    cipher_switch_.Observe(index, step, seen);
    mask_.Observe(seen);
    notes_.Observe(step, seen);
    if (options_.observer != nullptr)
      ATREST_TRY(options_.observer->After(index, step, seen, driver_));
    if (const auto* golden = std::get_if<scenario::UseGolden>(&step.action);
        golden != nullptr && options_.oracles != ExecuteOptions::Oracles::kNone) {
      ATREST_ASSIGN(const auto known, suite_.KnownContents(golden->name));
      judge_.Adopt(known);
    }
    ATREST_ASSIGN(const bool is_over, judge_.Observe(step, seen));
    losses_.Observe(step, judge_.TakeLosses());
    return is_over;
  }

  // A restart changes the store, so one that is to be saved gets its files back.
  Status Survey() {
    std::vector<scenario::Step> steps;
    if (adaptation_ == nullptr) steps = judge_.PlanSurvey();
    if (steps.empty() && options_.checks_finally) steps = judge_.PlanFinalCheck();
    // The plans take the server to be running until a kill step.
    if (is_killed_ && !steps.empty())
      steps.insert(steps.begin(), {{"", scenario::Kill{}}, {"", last_start_}});
    const bool restores = options_.survey_keeper != nullptr && !steps.empty() &&
                          scenario::Is<scenario::Start>(steps.front().action) &&
                          scenario::DatabaseAmong(driver_.Info().capabilities).empty();
    if (!restores) return DoSurvey(steps);
    constexpr char kCopy[] = "/store";
    env::MemFileSystem memory;
    ATREST_TRY(memory.MakeDirectories(kCopy));
    ATREST_TRY(env::CopyFolder(driver_.files(), driver_.directory(), memory, kCopy));
    ATREST_TRY(DoSurvey(steps));
    ATREST_TRY(driver_.files().RemoveAll(driver_.directory()));
    ATREST_TRY(driver_.files().MakeDirectories(driver_.directory()));
    return env::CopyFolder(memory, kCopy, driver_.files(), driver_.directory());
  }

  Status DoSurvey(const std::vector<scenario::Step>& steps) {
    StepObserver* const keeper = options_.survey_keeper;
    size_t index = scenario_.steps.size();
    for (const scenario::Step& planned : steps) {
      if (has_ended_early_ && losses_.MayHang(planned.action)) continue;
      if (keeper != nullptr) ATREST_TRY(keeper->Before(index, driver_));
      std::optional<scenario::Step> replacement;
      ATREST_ASSIGN(const auto seen, Perform(planned, replacement));
      const scenario::Step& step = replacement ? *replacement : planned;
      if (keeper != nullptr) ATREST_TRY(keeper->After(index, step, seen, driver_));
      mask_.Observe(seen);
      if (!judge_.ObserveSurvey(step, seen.front())) break;
      losses_.Observe(step, judge_.TakeLosses());
      ++index;
    }
    return {};
  }

  const scenario::Scenario& scenario_;
  Adaptation* const adaptation_;
  driver::Driver& driver_;
  const Suite& suite_;
  const ExecuteOptions& options_;
  Performer performer_;
  CipherSwitch cipher_switch_;
  SnapshotWatch snapshots_;
  EffectWatch effects_;
  LossWatch losses_;
  KeyMask mask_;
  EvidenceNotes notes_;
  scenario::Action last_start_;
  bool has_ended_early_ = false;
  bool is_killed_ = false;           // By the latest step, which was an overlap.
  std::optional<Performer> beside_;  // on the reference
  judge::Judge judge_;
};

}  // namespace

Executed ExecuteWith(const scenario::Scenario& scenario, driver::Driver& driver, const Suite& suite,
                     env::FileSystem& fixtures, ExecuteOptions options) {
  if (options.peer != nullptr || driver.Info().observables().knows_layout)
    return Execution(scenario, nullptr, driver, suite, fixtures, options).Run();
  Adaptation adaptation(scenario, options.oracles != ExecuteOptions::Oracles::kNone);
  Executed executed =
      Execution(adaptation.scenario(), &adaptation, driver, suite, fixtures, options).Run();
  adaptation.Conclude(executed.verdict);
  return executed;
}

verdict::Verdict Execute(const scenario::Scenario& scenario, driver::Driver& driver,
                         const Suite& suite, env::FileSystem& fixtures) {
  return ExecuteWith(scenario, driver, suite, fixtures, {}).verdict;
}

}  // namespace atrest::runner
