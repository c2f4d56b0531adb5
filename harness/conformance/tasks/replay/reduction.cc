#include "harness/conformance/tasks/replay/reduction.h"

#include <algorithm>
#include <memory>
#include <ranges>
#include <set>
#include <tuple>
#include <utility>

#include "harness/conformance/decide/policy/decision.h"
#include "harness/conformance/decide/policy/failure.h"
#include "harness/conformance/decide/shrink/repair.h"
#include "harness/conformance/decide/shrink/setting_changes.h"
#include "harness/conformance/oracles/model/expectation.h"
#include "harness/conformance/tasks/run/scenario_attempts.h"
#include "harness/scenario/kinds.h"
#include "harness/scenario/needs.h"
#include "harness/scenario/print.h"
#include "harness/scenario/verdict/known_race.h"
#include "harness/scenario/verdict/requirement_traits.h"
#include "reference/env/posix_env.h"

namespace atrest::answer {
namespace {

using scenario::Expectation;
using scenario::Scenario;
using verdict::Oracle;

class StepCounter : public runner::AnotherJudge {
 public:
  StepCounter(size_t& last, std::function<bool()> is_over)
      : last_(last), is_over_(std::move(is_over)) {}

  Status Before(size_t index, driver::Driver& /*driver*/) override {
    last_ = index;
    if (is_over_ && is_over_()) return {Code::kInvalid, "the time for the reduction is over"};
    return {};
  }
  std::string Difference() const override { return ""; }

 private:
  size_t& last_;
  const std::function<bool()> is_over_;
};

// The reduced scenario cites the requirement that is violated, and so belongs to its suite. The
// disk oracle speaks in every suite, and only what is documented moves a scenario to conformance.
verdict::Suite SuiteFor(const verdict::Finding& finding, verdict::Suite own) {
  const verdict::RequirementTraits traits = verdict::TraitsOf(finding.requirement);
  const bool stays = finding.oracle == Oracle::kDisk &&
                     (traits.any_store || traits.suite != verdict::Suite::kConformance);
  return stays ? own : traits.suite;
}

Symptom SymptomOf(const policy::Failure& failure) {
  const verdict::Finding& finding = failure.finding();
  const verdict::Verdict& verdict = failure.verdict();
  Symptom symptom{
      .fingerprint = failure.kind() == verdict::Kind::kFail
                         ? shrink::FingerprintOf(SuiteFor(finding, verdict.suite), finding)
                         : shrink::FingerprintOf(verdict).value_or(shrink::Fingerprint()),
      .harm = verdict::HarmOf(finding),
      .defect = finding.defect,
      .is_panic = verdict::IsPanic(finding),
      .step = finding.step,
      .is_primary = failure.is_primary()};
  const auto first = std::ranges::find_if(
      finding.impacts, [](const auto& impact) { return impact.effect != verdict::Effect::kNone; });
  if (first == finding.impacts.end()) return symptom;
  symptom.effect = first->effect;
  if (symptom.harm == verdict::Harm::kLoss) symptom.missing = first->sequences;
  return symptom;
}

bool IsAmong(const Symptom& symptom, const std::vector<Symptom>& others) {
  return std::ranges::any_of(others, [&](const Symptom& other) { return symptom.IsLike(other); });
}

// One symptom of each harm and each known defect; without harm, the first. The finding of an oracle
// is preferred, because it stays right in any history.
std::vector<Symptom> SoughtAmong(const std::vector<Symptom>& all) {
  std::vector<Symptom> sought;
  std::set<std::tuple<verdict::Harm, bool, std::string>> kinds;
  for (const Symptom& symptom : all) {
    const auto replaces = [&](const Symptom& other) {
      return symptom.is_listed() && !other.is_listed() && other.harm == symptom.harm;
    };
    if (symptom.is_harm() && std::ranges::none_of(all, replaces) &&
        kinds.emplace(symptom.harm, symptom.is_panic, symptom.defect).second)
      sought.push_back(symptom);
  }
  if (sought.empty()) sought.push_back(all.front());
  return sought;
}

// It is empty for a step without a label, and for one that has followed the scenario.
std::string LabelAt(const Scenario& scenario, size_t step) {
  return step < scenario.steps.size() ? scenario.steps[step].label : "";
}

}  // namespace

bool Symptom::IsLike(const Symptom& other) const {
  shrink::Fingerprint in_that_suite = fingerprint;
  in_that_suite.suite = other.fingerprint.suite;
  return in_that_suite == other.fingerprint && harm == other.harm && effect == other.effect &&
         defect == other.defect;
}

bool Symptom::is_listed() const {
  return fingerprint.oracle == Oracle::kExpectation || fingerprint.oracle == Oracle::kTampering;
}

Show ShowOn(runner::RunOptions options, const policy::Lists& lists, const suite::Suite& suite,
            env::FileSystem& files, std::function<bool()> is_over) {
  options.is_users_file = true;
  return [options, &lists, &suite, &files, is_over](Scenario scenario) {
    scenario.attempts = 1;  // The caller decides how often a candidate is tried.
    Showing shown;
    runner::RunOptions own = options;
    own.also = [&](const Scenario& /*scenario*/) {
      return std::make_unique<StepCounter>(shown.last_step, is_over);
    };
    own.settle = [&](verdict::Verdict& verdict) {
      verdict = policy::Decide(
          verdict, lists, {.kind = policy::Question::Kind::kBug, .cited = scenario.requirements});
    };
    if (scenario.suite != verdict::Suite::kCompatibility || !scenario.expectations.empty())
      own.make_reference = nullptr;
    env::SystemClock clock;
    runner::Lessons lessons;
    lessons.has_blamed = true;  // A timeout is not worth a longer attempt here.
    shown.verdict = runner::RunScenario(scenario, {suite, own, files, clock, lessons});
    for (const policy::Failure& failure : policy::NewFailuresOf(shown.verdict)) {
      if (failure.is_violation() || failure.kind() == verdict::Kind::kTimeout)
        shown.symptoms.push_back(SymptomOf(failure));
    }
    return shown;
  };
}

Reduction::Reduction(Scenario file, const Showing& seen, Show target, Witness witness)
    : target_(std::move(target)), witness_(std::move(witness)) {
  Plan(std::move(file), seen);
  if (witness_.is_given) return;
  if (!needs_witness_ || !verdict::IsPass(witness_.show(start_).verdict)) witness_.show = nullptr;
  if (is_fixed() && start_.suite != verdict::Suite::kConformance) TryWithModel();
}

void Reduction::Plan(Scenario file, const Showing& seen) {
  start_ = std::move(file);
  original_ = seen.symptoms;
  sought_ = SoughtAmong(original_);
  needs_witness_ = std::ranges::any_of(sought_, [&](const Symptom& symptom) {
    return symptom.is_listed() || IsContradicted(symptom);
  });
  if (!needs_witness_) DropNeedlessExpectations();
}

// Whether the file lists an answer to the failing step that the model would reject as well.
bool Reduction::IsContradicted(const Symptom& symptom) const {
  if (symptom.fingerprint.oracle != Oracle::kModel) return false;
  return std::ranges::any_of(start_.expectations, [&](const Expectation& expectation) {
    if (expectation.step != LabelAt(start_, symptom.step)) return false;
    const auto is_unlisted = [&](uint64_t sequence) {
      return !std::ranges::contains(*expectation.receives, sequence,
                                    &scenario::ExpectedDelivery::sequence);
    };
    return oracle::ListsRefusal(expectation) ||
           (expectation.receives && std::ranges::any_of(symptom.missing, is_unlisted));
  });
}

// An expectation is needed if the model objects to its step without it. If that step is a read, the
// model would blame a correct server for any other read that lacks the same messages.
void Reduction::DropNeedlessExpectations() {
  const auto is_failing = [&](const Expectation& expectation) {
    return std::ranges::any_of(original_, [&](const Symptom& symptom) {
      return symptom.is_primary && symptom.fingerprint.oracle != Oracle::kDisk &&
             expectation.step == LabelAt(start_, symptom.step);
    });
  };
  std::vector<Expectation> undecided = start_.expectations;
  std::erase_if(undecided, is_failing);
  if (start_.suite != verdict::Suite::kConformance) {
    // The model does not judge these suites, and without a list another oracle would.
    needs_witness_ = undecided.empty() && !start_.expectations.empty();
    if (!needs_witness_) start_.expectations = std::move(undecided);
    return;
  }
  Scenario reduced = start_;
  reduced.expectations.clear();
  while (!undecided.empty()) {
    const std::vector<Symptom> symptoms = target_(reduced).symptoms;
    const auto needed = std::ranges::find_if(undecided, [&](const Expectation& expectation) {
      return std::ranges::any_of(symptoms, [&](const Symptom& symptom) {
        return symptom.fingerprint.oracle != Oracle::kDisk &&
               expectation.step == LabelAt(reduced, symptom.step);
      });
    });
    if (needed == undecided.end()) break;
    const auto step = std::ranges::find(reduced.steps, needed->step, &scenario::Step::label);
    if (scenario::KindOf(step->action).outcome == verdict::Outcome(verdict::Read()).index()) {
      needs_witness_ = true;
      return;
    }
    reduced.expectations.push_back(*needed);
    undecided.erase(needed);
  }
  start_ = std::move(reduced);
}

// Only a conformance scenario asks the model, which may confirm what the file has listed.
void Reduction::TryWithModel() {
  Scenario restated = start_;
  restated.suite = verdict::Suite::kConformance;
  restated.requirements = {scenario::IsOfJetstream(restated) ? "J-kept" : "A-kept"};
  for (Expectation& expectation : restated.expectations)
    expectation.requirement = restated.requirements.front();
  const Showing seen = target_(restated);
  if (seen.symptoms.empty() || seen.symptoms.front().step != original_.front().step) return;
  Reduction other = *this;
  other.Plan(std::move(restated), seen);
  if (other.needs_witness_) return;
  start_ = std::move(other.start_);
  original_ = std::move(other.original_);
  sought_ = std::move(other.sought_);
  needs_witness_ = false;
}

Reduction Reduction::WithoutNeedlessChange() const {
  constexpr size_t kKeyAndCipher = 2;
  const auto is_of_model = [](const Symptom& it) {
    return it.fingerprint.oracle == Oracle::kModel;
  };
  if (is_fixed() || std::ranges::none_of(sought_, is_of_model)) return *this;
  for (const auto& simplify : shrink::SimplifyEncryption() | std::views::take(kKeyAndCipher)) {
    Reduction other = *this;
    simplify(other.start_);
    if (scenario::PrintScenario(other.start_) == scenario::PrintScenario(start_)) continue;
    shrink::Repair(other.start_);
    const Showing shown = target_(other.start_);
    const auto seen = std::ranges::find_if(shown.symptoms, is_of_model);
    if (seen == shown.symptoms.end()) continue;
    for (std::vector<Symptom>* const symptoms : {&other.sought_, &other.original_}) {
      for (Symptom& symptom : *symptoms | std::views::filter(is_of_model)) {
        symptom.fingerprint.requirement = seen->fingerprint.requirement;
        symptom.fingerprint.suite = seen->fingerprint.suite;
      }
    }
    if (other.Accepts(other.start_, shown)) return other;
  }
  return *this;
}

bool Reduction::Accepts(const Scenario& candidate, const Showing& shown) const {
  const auto is_shown = [&](const Symptom& symptom) { return IsAmong(symptom, shown.symptoms); };
  if (!std::ranges::all_of(sought_, is_shown)) return false;
  if (witness_.show) return verdict::IsPass(witness_.show(candidate).verdict);
  if (needs_witness_) return true;
  // Any other objection may be to an answer that the file had listed as right. An expectation on
  // the step that ends the scenario was not checked.
  return std::ranges::none_of(shown.symptoms, [&](const Symptom& symptom) {
    if (symptom.is_listed()) return true;
    if (symptom.fingerprint.oracle == Oracle::kDisk) return false;
    const bool has_expectation = std::ranges::contains(
        candidate.expectations, LabelAt(candidate, symptom.step), &Expectation::step);
    return symptom.is_primary ? has_expectation || !IsAmong(symptom, original_)
                              : !symptom.is_harm() && !IsAmong(symptom, original_);
  });
}

std::optional<size_t> Reduction::StepOfFailure(const Scenario& candidate) const {
  const Showing shown = target_(candidate);
  if (!Accepts(candidate, shown)) return std::nullopt;
  size_t step = 0;
  for (const Symptom& symptom : sought_) {
    const auto is_same = [&](const Symptom& other) { return symptom.IsLike(other); };
    step = std::max(step, std::ranges::find_if(shown.symptoms, is_same)->step);
  }
  const size_t last = candidate.steps.size() - 1;
  if (step >= last) return last;
  if (step == shown.last_step && shown.symptoms.front().is_primary) return step;
  // The scenario has gone on after the failure, which may therefore need the later steps to count.
  Scenario cut = candidate;
  cut.steps.resize(step + 1);
  shrink::Repair(cut);
  return Accepts(cut, target_(cut)) ? step : last;
}

}  // namespace atrest::answer
