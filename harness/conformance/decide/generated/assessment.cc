#include "harness/conformance/decide/generated/assessment.h"

#include <algorithm>
#include <memory>
#include <ranges>
#include <set>
#include <string_view>
#include <utility>
#include <variant>

#include "harness/base/text.h"
#include "harness/conformance/cases/rounds/round.h"
#include "harness/conformance/decide/generated/fault.h"
#include "harness/conformance/decide/policy/same_failure.h"
#include "harness/conformance/oracles/peer/result_facts.h"
#include "harness/conformance/oracles/peer/whole_answers.h"
#include "harness/scenario/kinds.h"
#include "harness/scenario/needs.h"
#include "harness/scenario/verdict/circumstances.h"
#include "harness/scenario/verdict/failed_case.h"

namespace atrest::enumeration {
namespace {

using RecordedSteps = std::vector<const RecordedStep*>;

std::vector<RecordedSteps> StepsByHistory(const CourseRecord& record, size_t histories) {
  std::vector<RecordedSteps> all(histories);
  std::vector<bool> has_begun(histories);
  for (const RecordedStep* step : record.steps) {
    if (step->owner.history != StepOwner::kAll) {
      all[step->owner.history].push_back(step);
      has_begun[step->owner.history] = true;
      continue;
    }
    // A channel's history may begin with a restart, and it then has nothing to lose there.
    const bool begins_run =
        step->is_of_history && scenario::Is<scenario::Start>(step->step->action);
    for (size_t history = 0; history < histories; ++history) {
      if (begins_run && !has_begun[history]) all[history].clear();
      all[history].push_back(step);
    }
  }
  return all;
}

// Parsing every answer would cost more than asking for it.
std::string WithoutTimes(std::string answer) {
  constexpr size_t kDateSize = sizeof "2000-01-01" - 1;
  for (size_t at = 0; (at = answer.find("\":\"2", at)) != std::string::npos; ++at) {
    const size_t begin = at + 3;
    if (begin + kDateSize < answer.size() && answer[begin + kDateSize] == 'T')
      answer.erase(begin, answer.find('"', begin) - begin);
  }
  return answer;
}

struct StepMismatch {
  size_t step;
  compare::Mismatch mismatch;  // The control is on the left.
};

constexpr std::string_view kSettingPrefix = "config.";

bool IsOfSetting(const compare::Mismatch& mismatch) {
  return mismatch.field.starts_with(kSettingPrefix);
}

// A changed setting comes before other details, because it is harm.
std::optional<compare::Mismatch> MismatchOfStep(const RecordedStep& control,
                                                const RecordedStep& changed, bool is_jetstream,
                                                bool compares_details) {
  const verdict::Observation& left = control.seen.front();
  const verdict::Observation& right = changed.seen.front();
  const compare::ResultFacts results(is_jetstream, /*is_dense=*/true);
  if (auto mismatch = compare::FirstMismatch(results.Of(left), results.Of(right))) return mismatch;
  if (changed.is_of_history || WithoutTimes(left.answer) == WithoutTimes(right.answer))
    return std::nullopt;
  auto [values, members] =
      compare::WholeAnswers().Compare(changed.step->action, left.answer, right.answer);
  if (const auto setting = std::ranges::find_if(values, IsOfSetting); setting != values.end())
    return *setting;
  if (!compares_details) return std::nullopt;
  if (!values.empty()) return values.front();
  return members.empty() ? std::nullopt : std::optional(members.front());
}

// A start with a wrong key may be refused, and a refusal that matters has ended the course.
std::vector<StepMismatch> MismatchesOfHistory(const RecordedSteps& control,
                                              const RecordedSteps& changed,
                                              const ExhaustiveTest& test) {
  std::vector<StepMismatch> all;
  for (size_t i = 0; i < changed.size(); ++i) {
    const bool may_refuse =
        scenario::Is<scenario::Start>(changed[i]->step->action) && i + 1 < changed.size();
    if (control[i] == changed[i] || control[i]->seen.empty() || changed[i]->seen.empty() ||
        may_refuse)
      continue;
    // The details of a cluster say which node leads, and how far the others lag.
    if (auto mismatch = MismatchOfStep(*control[i], *changed[i], scenario::IsOfJetstream(test.head),
                                       !test.head.cluster))
      all.push_back({i, *std::move(mismatch)});
  }
  return all;
}

verdict::Verdict ModelsVerdict(const scenario::Scenario& alone, const RecordedSteps& steps,
                               driver::Driver& server, bool has_trace) {
  std::vector<const compare::Transcript::Seen*> answers;
  answers.reserve(steps.size());
  for (const RecordedStep* step : steps) answers.push_back(&step->seen);
  verdict::Verdict verdict = compare::VerdictOfAnswers(alone, answers, server, has_trace);
  verdict.survey.clear();
  for (verdict::Finding& finding : verdict.findings)
    verdict::CiteByDefault(alone.requirements.front(), finding);
  return verdict;
}

// A wrong number costs nothing by itself, and the hardening model asks for more than is promised.
bool IsHarmful(const policy::Failure& failure) {
  const verdict::Finding& finding = failure.finding();
  const auto is_number = [](const auto& it) { return it.effect == verdict::Effect::kWrongNumber; };
  if (!failure.is_violation() || finding.is_disputed) return false;
  if (finding.oracle == verdict::Oracle::kDisk) return true;
  return failure.suite() == verdict::Suite::kConformance &&
         (finding.impacts.empty() || !std::ranges::all_of(finding.impacts, is_number));
}

bool HasHarm(const verdict::Verdict& verdict) {
  return std::ranges::any_of(policy::FailuresOf(verdict), IsHarmful);
}

std::string KindOfHarm(const verdict::Finding& finding) {
  std::set<std::string> effects;
  for (const verdict::Impact& impact : finding.impacts)
    effects.insert(verdict::NameIn(verdict::kEffects, impact.effect));
  effects.erase("");
  if (effects.empty()) effects = {finding.requirement, finding.symptom};
  return "harm: " + finding.defect + ' ' + Join(effects);
}

bool HasImpact(const verdict::Finding& finding, verdict::Effect effect) {
  return std::ranges::contains(finding.impacts, effect, &verdict::Impact::effect);
}

// SIZE_MAX if there is none.
size_t FirstStepWith(verdict::Effect effect, const verdict::Verdict& verdict) {
  size_t first = SIZE_MAX;
  for (const verdict::Finding& finding : verdict.findings) {
    if (HasImpact(finding, effect)) first = std::min(first, finding.step);
  }
  return first;
}

// A consumer does no harm by passing over removed messages that have come back.
bool SkipsReturnedMessages(const verdict::Finding& finding, const verdict::Verdict& verdict) {
  std::set<uint64_t> back;
  for (const verdict::Finding& other : verdict.findings) {
    for (const verdict::Impact& impact : other.impacts) {
      if (impact.effect == verdict::Effect::kMessagesBack && other.step < finding.step)
        back.insert(impact.sequences.begin(), impact.sequences.end());
    }
  }
  return !finding.impacts.empty() && std::ranges::all_of(finding.impacts, [&](const auto& impact) {
    return impact.effect == verdict::Effect::kMessagesUndelivered && !impact.sequences.empty() &&
           std::ranges::includes(back, impact.sequences);
  });
}

// A stream that is lost fails every later step too, which is no further harm. After one reused
// sequence, all later ones are off too.
bool IsConsequence(const verdict::Finding& finding, const verdict::Verdict& verdict) {
  return finding.oracle != verdict::Oracle::kDisk &&
         (finding.step > FirstStepWith(verdict::Effect::kStreamLost, verdict) ||
          SkipsReturnedMessages(finding, verdict) ||
          (finding.step > FirstStepWith(verdict::Effect::kSequenceReused, verdict) &&
           HasImpact(finding, verdict::Effect::kSequenceReused)));
}

Deviation WithEvidence(Deviation deviation, const verdict::Verdict& verdict,
                       const RecordedSteps& steps, bool is_of_control) {
  verdict::Finding& harm = *deviation.harm;
  if (is_of_control) deviation.kind.insert(0, "twin ");
  deviation.step = steps[harm.step];
  harm.cause = "short histories: " + deviation.kind;
  harm.failed_case = std::make_shared<const verdict::FailedCase>(verdict::FailedCase{
      .is_of_control = is_of_control, .steps = verdict::StepsOf(verdict, verdict::Finding())});
  return deviation;
}

// `control` is null for the control itself. Harm that both have is reported once, as that of the
// control.
std::vector<Deviation> HarmIn(const verdict::Verdict& verdict, const RecordedSteps& steps,
                              const verdict::Verdict* control) {
  std::vector<Deviation> all;
  for (const policy::Failure& failure : policy::FailuresOf(verdict)) {
    verdict::Finding finding = failure.finding();
    if (!IsHarmful(failure) || (!failure.is_primary() && IsConsequence(finding, verdict)) ||
        (control != nullptr && policy::FailureComparison(verdict, *control).Recurs(failure)))
      continue;
    if (failure.is_primary()) {
      finding.suite = verdict::Suite::kConformance;
      finding.step = steps.size() - 1;
    }
    finding.step = std::min(finding.step, steps.size() - 1);
    Deviation deviation = WithEvidence({KindOfHarm(finding), verdict::Summary(finding), finding},
                                       verdict, steps, /*is_of_control=*/control == nullptr);
    if (!std::ranges::contains(all, deviation.kind, &Deviation::kind))
      all.push_back(std::move(deviation));
  }
  return all;
}

// What a replay must expect, if the step has failed or has lacked a message where its control has
// not.
std::optional<scenario::Expectation> WhatControlDidBetter(const RecordedStep& control,
                                                          const RecordedStep& changed) {
  const verdict::Outcome& left = control.seen.front().outcome;
  const verdict::Outcome& right = changed.seen.front().outcome;
  if (left.index() != right.index()) return std::nullopt;
  scenario::Expectation expected;
  if (const auto* started = std::get_if<verdict::Started>(&left)) {
    if (started->ok && !std::get<verdict::Started>(right).ok) expected.started = true;
  } else if (const auto* published = std::get_if<verdict::Published>(&left)) {
    if (published->error.empty() && !std::get<verdict::Published>(right).error.empty())
      expected.published = true;
  } else if (const auto* answered = std::get_if<verdict::Answered>(&left)) {
    if (answered->error.empty() && !std::get<verdict::Answered>(right).error.empty())
      expected.answer = "";
  } else if (const auto* read = std::get_if<verdict::Read>(&left)) {
    const auto& other = std::get<verdict::Read>(right);
    const auto is_missing = [&](const verdict::Delivery& owed) {
      const auto same =
          std::ranges::find(other.deliveries, owed.sequence, &verdict::Delivery::sequence);
      return same == other.deliveries.end() || same->payload != owed.payload;
    };
    const bool lacks = scenario::Is<scenario::Read>(changed.step->action) &&
                       std::ranges::any_of(read->deliveries, is_missing);
    if (!read->error.empty() || (!lacks && other.error.empty())) return std::nullopt;
    expected.receives.emplace();
    for (const verdict::Delivery& owed : read->deliveries)
      expected.receives->push_back({owed.sequence, owed.payload, {}});
  }
  const bool is_any =
      expected.started || expected.published || expected.answer || expected.receives;
  return is_any ? std::optional(expected) : std::nullopt;
}

Deviation DeviationAt(const StepMismatch& at, const RecordedStep& changed) {
  const std::string step = scenario::KindOf(changed.step->action).name;
  const compare::Mismatch& mismatch = at.mismatch;
  return {step + ' ' + compare::KindOf(mismatch.field), "in " + step + ", " + mismatch.field +
                                                            " is " + mismatch.right +
                                                            ", and the twin has " + mismatch.left};
}

// The model may have lost track of a consumer that the control still serves.
std::vector<verdict::Impact> ImpactsOfRefusal(const scenario::Action& action) {
  std::vector<verdict::Impact> impacts;
  const auto note = [&](const auto& step) {
    if constexpr (requires { step.stream + step.consumer; })
      impacts = {{verdict::Effect::kConsumerLost, step.stream, step.consumer}};
  };
  if (const auto* step = std::get_if<scenario::JetstreamStep>(&action)) std::visit(note, *step);
  return impacts;
}

// Another limit deletes messages later, and a copy without its origin misses them.
std::optional<verdict::Finding> ChangedSettingIn(const std::vector<StepMismatch>& mismatches,
                                                 const RecordedSteps& changed,
                                                 const std::string& requirement) {
  const auto found = std::ranges::find_if(mismatches, IsOfSetting, &StepMismatch::mismatch);
  if (found == mismatches.end()) return std::nullopt;
  const auto& [field, before, after] = found->mismatch;
  const std::string stream = compare::StreamOfStep(changed[found->step]->step->action);
  const std::string symptom = verdict::kChangedSetting + field.substr(kSettingPrefix.size());
  return verdict::Finding{.oracle = verdict::Oracle::kModel,
                          .check = verdict::Check::kDefinitions,
                          .requirement = requirement,
                          .message = stream + ' ' + symptom + " from " + before + " to " + after,
                          .symptom = symptom,
                          .impacts = {{.stream = stream}},
                          .step = found->step,
                          .suite = verdict::Suite::kConformance};
}

// The model has nothing against either store, but it promises little after a kill, for example.
std::optional<Deviation> HarmThatControlShows(const std::vector<StepMismatch>& mismatches,
                                              const RecordedSteps& control,
                                              const RecordedSteps& changed,
                                              const std::string& requirement) {
  for (const StepMismatch& at : mismatches) {
    auto expectation = WhatControlDidBetter(*control[at.step], *changed[at.step]);
    if (!expectation) continue;
    Deviation deviation = DeviationAt(at, *changed[at.step]);
    expectation->requirement = requirement;
    deviation.expectation = std::move(expectation);
    deviation.harm = {.oracle = verdict::Oracle::kControl,
                      .check = verdict::Check::kControl,
                      .requirement = requirement,
                      .message = deviation.summary,
                      .symptom = deviation.kind,
                      .evidence = at.mismatch.right,
                      .harm = verdict::Harm::kNone,
                      .step = at.step,
                      .suite = verdict::Suite::kConformance};
    deviation.harm->impacts = ImpactsOfRefusal(changed[at.step]->step->action);
    deviation.kind.insert(0, "harm: ");
    return deviation;
  }
  return std::nullopt;
}

// Leaves the mismatches that none of the harm can have caused.
void DropExplained(const std::vector<Deviation>& harm, const verdict::Verdict& verdict,
                   const RecordedSteps& changed, std::vector<StepMismatch>& mismatches) {
  for (const Deviation& deviation : harm) {
    if (deviation.harm->oracle == verdict::Oracle::kDisk) continue;
    const bool explains_reads = MayExplainMissingMessages(*deviation.harm, verdict);
    std::erase_if(mismatches, [&](const StepMismatch& at) {
      return explains_reads || !scenario::Is<scenario::Read>(changed[at.step]->step->action);
    });
  }
}

}  // namespace

bool MayExplainMissingMessages(const verdict::Finding& harm, const verdict::Verdict& verdict) {
  const auto has_queue = [](const verdict::Event& event) {
    return std::ranges::any_of(event.streams | std::views::values, [](const verdict::Facts& facts) {
      return facts.contains("interest") || facts.contains("work_queue");
    });
  };
  return harm.impacts.empty() ||
         std::ranges::any_of(harm.impacts, &std::string::empty, &verdict::Impact::consumer) ||
         std::ranges::any_of(verdict.history->events, has_queue);
}

scenario::Scenario ScenarioOf(const ExhaustiveTest& test, bool is_control,
                              const RecordedSteps& steps) {
  scenario::Scenario made = test.head;
  if (is_control) {
    made.title = "Every short operation sequence survives a restart";
    made.requirements = {test.control_requirement};
  }
  made.steps.clear();
  for (const RecordedStep* step : steps) made.steps.push_back(*step->step);
  std::set<std::string> needs = scenario::NeedsOf(made.steps);
  needs.insert(made.needs.begin(), made.needs.end());
  if (made.cluster) needs.erase("file");
  made.needs.assign(needs.begin(), needs.end());
  return made;
}

Assessor::Assessor(const ExhaustiveTest& test, const StoreBench& store, const CourseRecord& control,
                   const CourseRecord& changed, const JudgingRules& rules, driver::Driver& server)
    : test_(test),
      rules_(rules),
      store_(store),
      control_record_(control),
      changed_record_(changed),
      server_(server),
      control_(StepsByHistory(control, store.histories.size())),
      changed_(StepsByHistory(changed, store.histories.size())) {}

// A control without a key has none, because its record has no leaks.
std::vector<verdict::Finding> Assessor::ExposuresIn(const RecordedSteps& steps,
                                                    size_t history) const {
  std::vector<verdict::Finding> findings;
  for (size_t index = 0; index < steps.size(); ++index) {
    for (const Leak& leak : steps[index]->leaks) {
      if (!leak.history.empty() && leak.history != store_.histories[history].name) continue;
      verdict::Finding finding = FindingOf(leak, test_, /*is_at_end=*/index + 1 == steps.size());
      finding.step = index;
      const auto is_same = [&](const verdict::Finding& other) {
        return other.file == finding.file && other.symptom == finding.symptom &&
               other.requirement == finding.requirement;
      };
      if (std::ranges::none_of(findings, is_same)) findings.push_back(std::move(finding));
    }
  }
  return findings;
}

std::vector<Deviation> Assessor::LeaksOfControl(size_t history) const {
  const RecordedSteps& control = control_[history];
  const auto exposures = ExposuresIn(control, history);
  if (exposures.empty()) return {};
  verdict::Verdict verdict = ModelsVerdict(ScenarioOf(test_, /*is_control=*/true, control), control,
                                           server_, /*has_trace=*/true);
  std::ranges::copy(exposures, std::back_inserter(verdict.findings));
  if (rules_.settle) rules_.settle(verdict);
  std::vector<Deviation> all = HarmIn(verdict, control, nullptr);
  std::erase_if(all, [](const Deviation& it) { return it.harm->oracle != verdict::Oracle::kDisk; });
  return all;
}

Deviation Assessor::Hang(size_t history) const {
  const RecordedSteps& steps = changed_[history == StepOwner::kAll ? 0 : history];
  const bool is_control = &changed_record_ == &control_record_;
  const scenario::Scenario alone = ScenarioOf(test_, is_control, steps);
  const std::string step = scenario::KindOf(steps.back()->step->action).name;
  Deviation hang{"harm: hang", "the server does not answer " + step};
  hang.harm = {.oracle = verdict::Oracle::kModel,
               .requirement = alone.requirements.front(),
               .message = hang.summary,
               .symptom = "hang",
               .harm = verdict::Harm::kNone,
               .step = steps.size() - 1,
               .suite = verdict::Suite::kConformance};
  return WithEvidence(std::move(hang), ModelsVerdict(alone, steps, server_, /*has_trace=*/true),
                      steps, is_control);
}

std::vector<Deviation> Assessor::Assess(size_t history, JudgedControls& judged) const {
  const RecordedSteps& control = control_[history];
  const RecordedSteps& changed = changed_[history];
  const auto judge = [&](bool is_control, bool has_trace) {
    const RecordedSteps& steps = is_control ? control : changed;
    return ModelsVerdict(ScenarioOf(test_, is_control, steps), steps, server_, has_trace);
  };
  std::vector<StepMismatch> mismatches = MismatchesOfHistory(control, changed, test_);
  const auto is_control_harmed = [&] {
    const auto [entry, is_first] = judged.try_emplace({&control_record_, history});
    if (is_first) entry->second = HasHarm(judge(/*is_control=*/true, /*has_trace=*/false));
    return entry->second;
  };
  const auto controls_exposures = ExposuresIn(control, history);
  verdict::Verdict of_control;
  std::vector<Deviation> of_both;
  if (is_control_harmed() || !controls_exposures.empty()) {
    of_control = judge(/*is_control=*/true, /*has_trace=*/true);
    std::ranges::copy(controls_exposures, std::back_inserter(of_control.findings));
    if (rules_.settle) rules_.settle(of_control);
    of_both = HarmIn(of_control, control, nullptr);
  }
  // This copy may be the control of another test.
  if (mismatches.empty() && !changed_record_.is_broken)
    judged.try_emplace({&changed_record_, history}, is_control_harmed());
  const auto exposures = ExposuresIn(changed, history);
  if (mismatches.empty() && exposures.empty()) return of_both;
  verdict::Verdict of_copy = judge(/*is_control=*/false, /*has_trace=*/true);
  std::ranges::copy(exposures, std::back_inserter(of_copy.findings));
  if (auto setting = ChangedSettingIn(mismatches, changed, test_.head.requirements.front()))
    of_copy.findings.push_back(*std::move(setting));
  if (rules_.settle) rules_.settle(of_copy);
  const std::vector<Deviation> own = HarmIn(of_copy, changed, &of_control);
  of_both.insert(of_both.end(), own.begin(), own.end());
  const std::string& requirement = test_.head.requirements.front();
  const size_t differing = mismatches.size();
  DropExplained(of_both, of_copy, changed, mismatches);
  while (auto harm = HarmThatControlShows(mismatches, control, changed, requirement)) {
    if (!harm->harm->impacts.empty() && rules_.settle) {
      of_copy.findings.push_back(*harm->harm);
      rules_.settle(of_copy);
      harm->harm = of_copy.findings.back();
      harm->kind += ' ' + harm->harm->defect;
    }
    of_both.push_back(WithEvidence(*std::move(harm), of_copy, changed, /*is_of_control=*/false));
    DropExplained(of_both, of_copy, changed, mismatches);
  }
  if (differing > 0 && mismatches.size() == differing)
    of_both.push_back(DeviationAt(mismatches.front(), *changed[mismatches.front().step]));
  return of_both;
}

}  // namespace atrest::enumeration
