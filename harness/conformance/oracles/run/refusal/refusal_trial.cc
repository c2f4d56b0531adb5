#include "harness/conformance/oracles/run/refusal/refusal_trial.h"

#include <algorithm>
#include <utility>

#include "harness/conformance/oracles/run/opaque/altered_stores.h"
#include "harness/scenario/history_facts.h"
#include "harness/scenario/kinds.h"
#include "harness/scenario/needs.h"
#include "reference/base/assign.h"

namespace atrest::runner {
namespace {

StoreKind StoreKindOf(const ExperimentSetup& setup) {
  if (!setup.finished.Info().observables().knows_layout) return StoreKind::kOpaque;
  return scenario::IsOfJetstream(setup.scenario) ? StoreKind::kJetstream : StoreKind::kStan;
}

bool HoldsNothing(const Holdings& holdings) {
  return std::ranges::all_of(holdings, &Holding::empty);
}

}  // namespace

RefusalTrial::RefusalTrial(const ExperimentSetup& setup, size_t start, const StoreImage& intact)
    : scenario_(setup.scenario),
      start_(start),
      intact_(intact),
      is_jetstream_(scenario::IsOfJetstream(setup.scenario)),
      kind_(StoreKindOf(setup)),
      encounter_(PlanEncounter(setup.scenario, start)),
      plan_{{}, setup.scenario.keys, {}, /*seed=*/104},
      target_(setup, plan_) {}

// A crash is a way to refuse, so it is an outcome like the others.
Result<verdict::Outcome> RefusalTrial::Do(driver::Driver& driver, const scenario::Action& action) {
  if (has_crashed_) return verdict::Outcome(verdict::Crashed{});
  ATREST_ASSIGN(verdict::Observation seen, driver::Do(driver, action, plan_.keys));
  has_crashed_ = std::holds_alternative<verdict::Crashed>(seen.outcome);
  has_complained_ = has_complained_ || HasComplaint(seen);
  ATREST_TRY(CheckAnswered(action, seen.outcome));
  return std::move(seen.outcome);
}

bool RefusalTrial::LacksMessages(const StoreProbe& consumer, const ServedStore& served) const {
  for (size_t i = 0; expected_ && i < served.size(); ++i) {
    const StoreProbe& probe = encounter_.probes[i];
    if (probe.account == consumer.account && probe.stream == consumer.stream)
      return served[i].messages.size() < (*expected_)[i].messages.size();
  }
  return false;
}

Result<ServedStore> RefusalTrial::RunOnce(driver::Driver& driver, const Encounter::Run& run,
                                          bool reads_consumers) {
  ServedStore served(encounter_.probes.size(), Served{"not read"});
  ATREST_ASSIGN(const verdict::Outcome outcome, Do(driver, run.start));
  const auto* started = std::get_if<verdict::Started>(&outcome);
  if (started == nullptr || !started->ok) return served;
  for (const scenario::Action& creation : run.creations) ATREST_TRY(Do(driver, creation).status());
  for (size_t i = 0; i < served.size(); ++i) {
    const StoreProbe& probe = encounter_.probes[i];
    if (!probe.consumer.empty() && !reads_consumers) break;
    for (scenario::Action action : probe.actions) {
      // A consumer may wait for ever at a message that its stream cannot read. Its position does
      // not count in such a stream, so after one such wait it is asked only whether it exists.
      const bool may_stall = scenario::Is<scenario::Fetch>(action) && LacksMessages(probe, served);
      if (may_stall && has_stalled_)
        action = scenario::Fetch{probe.stream, probe.consumer, /*max=*/0};
      const Result<verdict::Outcome> seen = Do(driver, action);
      if (may_stall && seen.status().code() == Code::kTimeout) has_stalled_ = true;
      ATREST_TRY(seen.status());
      if (std::holds_alternative<verdict::Read>(seen.value())) served[i] = ServedOf(seen.value());
    }
  }
  ATREST_TRY(Do(driver, scenario::Stop{}).status());
  return served;
}

// A fetch would move its consumer, so only the messages are read.
Result<StoreImage> RefusalTrial::Meet(const StoreImage& image, ServedStore& served) {
  if (std::exchange(has_crashed_, false)) target_.Discard();
  ATREST_ASSIGN(driver::Driver* const driver, target_.Load(image, {}));
  for (const Encounter::Run& run : encounter_.runs) {
    ATREST_ASSIGN(served, RunOnce(*driver, run, /*reads_consumers=*/false));
  }
  return target_.Files();
}

Result<ServedStore> RefusalTrial::Survey(const StoreImage& image) {
  if (std::exchange(has_crashed_, false)) target_.Discard();
  ATREST_ASSIGN(driver::Driver* const driver, target_.Load(image, {}));
  const bool had_stalled = has_stalled_;
  auto served = RunOnce(*driver, {encounter_.last_start}, /*reads_consumers=*/true);
  if (has_stalled_ == had_stalled) return served;
  // This is repeated only once, so a server that hangs as a whole still gives an error.
  target_.Discard();
  return Survey(image);
}

Status RefusalTrial::CheckServes() {
  if (!expected_) {
    ATREST_ASSIGN(expected_, Survey(intact_));
  }
  if (std::ranges::any_of(*expected_, [](const Served& one) { return !one.messages.empty(); }))
    return {};
  return {Code::kUnsupported, "the target delivers no message from an intact copy of its files"};
}

// After a kill, a log ends at its first bad checksum, so only a stopped store must report a loss.
void RefusalTrial::JudgeAnswers(const ServedStore& met, const std::string& damage) {
  const bool must_report =
      start_ > 0 && scenario::Is<scenario::Stop>(scenario_.steps[start_ - 1].action);
  for (size_t i = 0; expected_ && i < met.size(); ++i) {
    const TrialAnswer answer{met[i], has_complained_ || !met[i].error.empty()};
    for (verdict::Finding& finding :
         JudgeDamagedAnswer(answer, (*expected_)[i], must_report, damage, scenario_,
                            encounter_.probes[i].stream)) {
      finding.check = verdict::Check::kDamagedAnswer;
      wrong_answers_.push_back(std::move(finding));
    }
  }
}

Status RefusalTrial::Try(const StoreImage& damaged, bool judges_answers) {
  const auto attempt = [&]() -> Status {
    has_complained_ = false;
    ServedStore met;
    ATREST_ASSIGN(const StoreImage left, Meet(damaged, met));
    const DamageUndo undo(intact_, damaged, left, kind_);
    if (judges_answers) JudgeAnswers(met, undo.DescribeDamage());
    if (!undo.MayHaveDestroyed()) return {};
    if (!expected_) {
      ATREST_ASSIGN(expected_, Survey(intact_));
    }
    Holdings missing;
    for (size_t i = 0; i < expected_->size(); ++i)
      missing.push_back(HoldingOf((*expected_)[i], !encounter_.probes[i].consumer.empty()));
    Holdings unexcused = missing;
    for (const StoreImage& repair : undo.Repairs()) {
      if (HoldsNothing(unexcused)) return {};
      ATREST_ASSIGN(const ServedStore served, Survey(repair));
      StrikeServed(served, missing);
      unexcused = missing;
      StrikeExcused(encounter_.probes, *expected_, met, undo.Allowance(), is_jetstream_, unexcused);
    }
    if (HoldsNothing(unexcused)) return {};
    losses_.push_back({undo.DescribeDamage(), undo.DescribeDestruction(), std::move(unexcused)});
    losses_.back().changed_byte = undo.DescribeChangedByte();
    if (has_stalled_) losses_.back().check = verdict::Check::kRefusalAfterStall;
    for (const StoreProbe& probe : encounter_.probes) {
      verdict::Impact& impact = losses_.back().circumstances.emplace_back();
      impact.stream = scenario::QualifiedStream(probe.account, probe.stream);
      impact.consumer = probe.consumer;
      undo.AddCircumstances(impact);
    }
    return {};
  };
  const Status tried = attempt();
  if (tried.ok()) return {};
  target_.Discard();
  return tried.WithPrefix("after " + DamageUndo(intact_, damaged, damaged, kind_).DescribeDamage() +
                          ", ");
}

// The control comes last, so it has also lost whatever has expired in the meantime.
Result<std::vector<verdict::Finding>> RefusalTrial::Conclude() {
  std::vector<verdict::Finding> findings = std::move(wrong_answers_);
  if (losses_.empty()) return findings;
  ServedStore met;
  ATREST_ASSIGN(const StoreImage left, Meet(intact_, met));
  ATREST_ASSIGN(const ServedStore control, Survey(left));
  for (Loss& loss : losses_) {
    StrikeUnserved(control, loss.missing);
    for (size_t i = 0; i < control.size(); ++i) {
      if (!loss.missing[i].empty()) findings.push_back(FindingOf(loss, i, control[i]));
    }
  }
  return findings;
}

verdict::Finding RefusalTrial::FindingOf(const Loss& loss, size_t probe,
                                         const Served& intact) const {
  const StoreProbe& asked = encounter_.probes[probe];
  const std::string lost = DescribeLoss(asked, loss.missing[probe], is_jetstream_);
  const bool creates = std::ranges::any_of(
      encounter_.runs, [](const Encounter::Run& run) { return !run.creations.empty(); });
  const std::string deed =
      std::string(creates ? "a start and a repeated creation have " : "a start has ") +
      loss.destruction;
  const verdict::Impact& found = loss.circumstances[probe];
  verdict::Impact impact =
      ImpactOf(loss.missing[probe], intact, scenario_, found.stream, found.consumer);
  impact.bounds.insert(found.bounds.begin(), found.bounds.end());
  impact.facts = found.facts;
  impact.facts_from = start_;
  if (creates) impact.facts.insert("created_again");
  return {.oracle = verdict::Oracle::kExperiment,
          .check = loss.check,
          .requirement = kRefusalRequirement,
          .level = verdict::Level::kShould,
          .message = "undoing " + loss.damage + " does not bring back " + lost + ": " + deed,
          .place = "after undoing " + loss.damage + loss.changed_byte,
          .expected = "everything back",
          .seen = "the loss of " + lost + ", because " + deed,
          .symptom = asked.consumer.empty() ? "messages destroyed" : "a consumer destroyed",
          .trigger = loss.damage,
          .impacts = {impact},
          .step = start_};
}

}  // namespace atrest::runner
