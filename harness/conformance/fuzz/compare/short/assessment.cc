#include "harness/conformance/fuzz/compare/short/assessment.h"

#include <algorithm>
#include <set>
#include <utility>

#include "harness/base/text.h"
#include "harness/conformance/fuzz/compare/fault.h"
#include "harness/conformance/fuzz/compare/result_facts.h"
#include "harness/conformance/fuzz/compare/whole_answers.h"
#include "harness/conformance/judge/disk/disk_finding.h"
#include "harness/conformance/policy/same_failure.h"
#include "harness/scenario/kinds.h"
#include "harness/scenario/needs.h"

namespace atrest::compare {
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
  Mismatch mismatch;  // The twin is on the left.
};

std::optional<Mismatch> MismatchOfStep(const RecordedStep& twin, const RecordedStep& changed,
                                       bool is_jetstream, bool compares_details) {
  const verdict::Observation& left = twin.seen.front();
  const verdict::Observation& right = changed.seen.front();
  const ResultFacts results(is_jetstream, /*is_dense=*/true);
  if (auto mismatch = FirstMismatch(results.Of(left), results.Of(right))) return mismatch;
  if (!compares_details || WithoutTimes(left.answer) == WithoutTimes(right.answer))
    return std::nullopt;
  auto [values, members] = WholeAnswers().Compare(changed.step->action, left.answer, right.answer);
  if (!values.empty()) return values.front();
  return members.empty() ? std::nullopt : std::optional(members.front());
}

// A start with a wrong key may be refused, and a refusal that matters has ended the course.
std::vector<StepMismatch> MismatchesOfHistory(const RecordedSteps& twin,
                                              const RecordedSteps& changed, const Trial& trial) {
  std::vector<StepMismatch> all;
  for (size_t i = 0; i < changed.size(); ++i) {
    const bool may_refuse =
        scenario::Is<scenario::Start>(changed[i]->step->action) && i + 1 < changed.size();
    if (twin[i] == changed[i] || twin[i]->seen.empty() || changed[i]->seen.empty() || may_refuse)
      continue;
    // The details of a cluster say which node leads, and how far the others lag.
    if (auto mismatch = MismatchOfStep(*twin[i], *changed[i], scenario::IsOfJetstream(trial.head),
                                       !trial.head.cluster && !changed[i]->is_of_history))
      all.push_back({i, *std::move(mismatch)});
  }
  return all;
}

scenario::Scenario ScenarioOfHistory(const Trial& trial, const RecordedSteps& steps) {
  scenario::Scenario alone = trial.head;
  alone.steps.clear();
  for (const RecordedStep* step : steps) alone.steps.push_back(*step->step);
  std::set<std::string> needs = scenario::NeedsOf(alone.steps);
  needs.insert(alone.needs.begin(), alone.needs.end());
  if (alone.cluster) needs.erase("file");
  alone.needs.assign(needs.begin(), needs.end());
  return alone;
}

verdict::Verdict ModelsVerdict(const scenario::Scenario& alone, const RecordedSteps& steps,
                               driver::Driver& server) {
  std::vector<const Transcript::Seen*> answers;
  answers.reserve(steps.size());
  for (const RecordedStep* step : steps) answers.push_back(&step->seen);
  verdict::Verdict verdict = VerdictOfAnswers(alone, answers, server, /*has_trace=*/true);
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
  return std::ranges::count(finding.impacts, effect, &verdict::Impact::effect) > 0;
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

// A stream that is lost fails every later step too, which is no further harm. Once the twin has
// lost it, the copy can do no worse. After one reused sequence, all later ones are off too.
std::vector<Deviation> HarmOfChange(const verdict::Verdict& changed, const verdict::Verdict& twin) {
  const policy::FailureComparison comparison(changed, twin);
  std::vector<Deviation> all;
  const size_t lost_at = FirstStepWith(verdict::Effect::kStreamLost, changed);
  const size_t twin_lost_at = FirstStepWith(verdict::Effect::kStreamLost, twin);
  const size_t reused_at = FirstStepWith(verdict::Effect::kSequenceReused, changed);
  for (const policy::Failure& failure : policy::FailuresOf(changed)) {
    verdict::Finding finding = failure.finding();
    const bool is_exposure = finding.oracle == verdict::Oracle::kDisk;
    const bool is_consequence =
        !is_exposure && !failure.is_primary() &&
        (finding.step > lost_at || finding.step >= twin_lost_at ||
         SkipsReturnedMessages(finding, changed) ||
         (finding.step > reused_at && HasImpact(finding, verdict::Effect::kSequenceReused)));
    if (!IsHarmful(failure) || is_consequence || comparison.Recurs(failure)) continue;
    if (failure.is_primary()) finding.suite = verdict::Suite::kConformance;
    const std::string kind = KindOfHarm(finding);
    if (std::ranges::count(all, kind, &Deviation::kind) == 0)
      all.push_back({kind, verdict::Summary(finding), std::move(finding)});
  }
  return all;
}

// What a replay must expect, if the step has failed or has lacked a message where its twin has not.
std::optional<scenario::Expectation> WhatTwinDidBetter(const RecordedStep& twin,
                                                       const RecordedStep& changed) {
  const verdict::Outcome& left = twin.seen.front().outcome;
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
  const Mismatch& mismatch = at.mismatch;
  return {step + ' ' + KindOf(mismatch.field), "in " + step + ", " + mismatch.field + " is " +
                                                   mismatch.right + ", and the twin has " +
                                                   mismatch.left};
}

// The model has nothing against either store, but it promises little after a kill, for example.
std::optional<Deviation> HarmThatTwinShows(const std::vector<StepMismatch>& mismatches,
                                           const RecordedSteps& twin, const RecordedSteps& changed,
                                           const std::string& requirement) {
  for (const StepMismatch& at : mismatches) {
    auto expectation = WhatTwinDidBetter(*twin[at.step], *changed[at.step]);
    if (!expectation) continue;
    Deviation deviation = DeviationAt(at, *changed[at.step]);
    expectation->requirement = requirement;
    deviation.expectation = std::move(expectation);
    deviation.harm = {.oracle = verdict::Oracle::kTwin,
                      .check = verdict::Check::kTwin,
                      .requirement = requirement,
                      .message = deviation.summary,
                      .symptom = deviation.kind,
                      .harm = verdict::Harm::kNone,
                      .step = at.step,
                      .suite = verdict::Suite::kConformance};
    deviation.kind.insert(0, "harm: ");
    return deviation;
  }
  return std::nullopt;
}

bool HasLeak(const RecordedSteps& steps, const Leak& leak) {
  return std::ranges::any_of(steps, [&](const RecordedStep* step) {
    return std::ranges::any_of(step->leaks, [&](const Leak& other) {
      return other.history == leak.history && other.is_from_before == leak.is_from_before;
    });
  });
}

}  // namespace

TwinComparison::TwinComparison(const Trial& trial, std::span<const ShortHistory> histories,
                               const CourseRecord& twin, const CourseRecord& changed,
                               driver::Driver& server)
    : trial_(trial),
      histories_(histories),
      server_(server),
      is_jetstream_(scenario::IsOfJetstream(trial.head)),
      twin_(StepsByHistory(twin, histories.size())),
      changed_(StepsByHistory(changed, histories.size())) {}

// What the twin exposes too is not due to the change. NATS Streaming never converts old messages,
// and JetStream has had two starts and two reads for it by the last step.
std::vector<verdict::Finding> TwinComparison::ExposuresIn(const Steps& changed, const Steps& twin,
                                                          const std::string& name) const {
  std::vector<verdict::Finding> findings;
  std::set<std::string> files;
  for (size_t index = 0; index < changed.size(); ++index) {
    for (const Leak& leak : changed[index]->leaks) {
      const bool is_old = leak.is_from_before && !HasKey(trial_.changed.before);
      if (leak.history != name || (is_old && (!is_jetstream_ || index + 1 < changed.size())) ||
          HasLeak(twin, leak) || !files.insert(leak.file).second)
        continue;
      disktruth::Finding found{
          disktruth::Check::kCanary,
          is_jetstream_ ? "J-encrypted" : (trial_.head.cluster ? "D-10" : "D-01"),
          verdict::Level::kMust,
          leak.file,
          leak.offset,
          "no plaintext",
          "a payload that was published under a key",
          ""};
      if (is_old) {
        found.check = disktruth::Check::kCipher;
        found.requirement = "H-js-converted";
        found.level = verdict::Level::kShould;
        found.seen = leak.file.ends_with(".blk") ? "a block of a stream is still in plaintext"
                                                 : "a payload from before the first key";
      }
      verdict::Finding& finding = findings.emplace_back(disktruth::ForVerdict(found));
      finding.step = index;
      finding.suite = is_old ? verdict::Suite::kHardening : verdict::Suite::kConformance;
    }
  }
  return findings;
}

std::optional<HistoryAssessment> TwinComparison::Assess(size_t history,
                                                        const SettleVerdict& settle) const {
  const Steps& twin = twin_[history];
  const Steps& changed = changed_[history];
  const std::vector<StepMismatch> mismatches = MismatchesOfHistory(twin, changed, trial_);
  const auto exposures = ExposuresIn(changed, twin, histories_[history].name);
  if (mismatches.empty() && exposures.empty()) return std::nullopt;
  HistoryAssessment result{{}, ScenarioOfHistory(trial_, changed)};
  result.verdict = ModelsVerdict(result.scenario, changed, server_);
  const verdict::Verdict of_twin = ModelsVerdict(ScenarioOfHistory(trial_, twin), twin, server_);
  const bool is_faulted = HasHarm(result.verdict);
  // If the answers are the same, so are the faults in them.
  if (mismatches.empty()) result.verdict.findings.clear();
  std::ranges::copy(exposures, std::back_inserter(result.verdict.findings));
  if (settle) settle(result.verdict);
  result.deviations = HarmOfChange(result.verdict, of_twin);
  const bool is_explained = std::ranges::any_of(result.deviations, [](const Deviation& it) {
    return it.harm->oracle != verdict::Oracle::kDisk;
  });
  if (mismatches.empty() || is_explained) return result;
  Deviation other = DeviationAt(mismatches.front(), *changed[mismatches.front().step]);
  if (HasHarm(of_twin)) {
    other = {"better", is_faulted ? "the twin is harmed too, and no less"
                                  : "the twin is harmed, and the copy is not"};
  } else if (auto harm =
                 HarmThatTwinShows(mismatches, twin, changed, trial_.head.requirements.front())) {
    other = *std::move(harm);
  }
  result.deviations.push_back(std::move(other));
  return result;
}

}  // namespace atrest::compare
