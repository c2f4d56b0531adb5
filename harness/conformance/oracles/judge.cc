#include "harness/conformance/oracles/judge.h"

#include <algorithm>
#include <span>
#include <utility>

#include "harness/conformance/oracles/loss_requirement.h"
#include "harness/conformance/oracles/model/jetstream/rules.h"
#include "harness/conformance/oracles/replica_oracle.h"
#include "harness/conformance/oracles/survey.h"
#include "harness/conformance/oracles/trace.h"
#include "harness/scenario/absence.h"
#include "harness/scenario/kinds.h"
#include "harness/scenario/needs.h"
#include "harness/scenario/verdict/identity.h"
#include "harness/scenario/verdict/own_users.h"
#include "harness/scenario/verdict/requirement_traits.h"
#include "harness/scenario/verdict/skip_reasons.h"
#include "harness/scenario/verdict/weight.h"
#include "reference/base/check.h"

namespace atrest::judge {
namespace {

using verdict::Kind;
using verdict::Observation;
using verdict::Obstacle;
using verdict::Oracle;
using Speak = Options::Oracles;

// What an outcome that ends every scenario, whatever the step was, amounts to.
struct Ending {
  Kind kind;
  std::string message;
  Obstacle obstacle = Obstacle::kOther;
  std::string feature = {};
  std::string evidence = {};
};

// A driver gives its reason as text, because saved runs hold it so.
Ending SkipFor(const verdict::Unimplemented& lacking) {
  const std::string& why = lacking.why;
  const std::string message = verdict::kUnimplemented + why;
  if (why.ends_with(verdict::kWhyNoPreviousKey))
    return {Kind::kSkipped, message, Obstacle::kMissingFeature, scenario::kNeedsKeyRotation};
  if (why.starts_with(verdict::kWhyNoCipherSwitch))
    return {Kind::kSkipped, message, Obstacle::kMissingFeature, scenario::kNeedsCipherSwitch};
  const bool is_of_login =
      why.ends_with(verdict::kWhyNoAccounts) || why.ends_with(verdict::kWhyNoMqtt);
  return {Kind::kSkipped, message, is_of_login ? Obstacle::kSetup : Obstacle::kUnimplemented};
}

std::optional<Ending> EndingOf(const verdict::Outcome& outcome) {
  if (const auto* crash = std::get_if<verdict::Crashed>(&outcome))
    return Ending{.kind = Kind::kCrashed,
                  .message = "the target ended by itself: " + crash->how,
                  .evidence = crash->how};
  if (const auto* undecided = std::get_if<verdict::Undecided>(&outcome))
    return Ending{Kind::kUndecided, undecided->why,
                  undecided->is_of_setup ? Obstacle::kSetup : Obstacle::kOther};
  if (const auto* late = std::get_if<verdict::TimedOut>(&outcome))
    return Ending{Kind::kTimeout, late->why};
  if (const auto* violated = std::get_if<verdict::Violated>(&outcome))
    return Ending{Kind::kHarnessError, "the protocol is broken: " + violated->why};
  if (const auto* lacking = std::get_if<verdict::Unimplemented>(&outcome)) return SkipFor(*lacking);
  return std::nullopt;
}

// Whether a driver's outcome is one of a step like ACTION; an ending fits any.
bool Fits(const scenario::Action& action, const verdict::Outcome& outcome) {
  return EndingOf(outcome) || scenario::IsOutcomeOf(action, outcome);
}

// Whether the harness gave up in the middle of a step, because a hook has failed or because the
// server turned out to be beyond its reach. It then kills the server, wherever that is.
bool WasAbandoned(const Observation& seen) {
  const auto* undecided = std::get_if<verdict::Undecided>(&seen.outcome);
  return (undecided != nullptr && undecided->is_of_setup) ||
         std::holds_alternative<verdict::Unimplemented>(seen.outcome);
}

bool CountsInAnyHistory(const verdict::Finding& finding) {
  return finding.oracle == Oracle::kUnchecked ||
         (verdict::HarmOf(finding) == verdict::Harm::kExposure &&
          verdict::TraitsOf(finding.requirement).searches_for != verdict::Sought::kNothing);
}

bool NeedsServer(const scenario::Action& action) {
  return scenario::KindOf(action).server == scenario::StepKind::Server::kRunning;
}

bool Contains(const std::vector<std::string>& names, const std::string& name) {
  return std::ranges::find(names, name) != names.end();
}

bool IsWarning(const verdict::LogLine& line) {
  return line.level == "WRN" || line.level == "ERR" || line.level == "FTL";
}

bool HasFailed(const Observation& seen) {
  if (const auto* started = std::get_if<verdict::Started>(&seen.outcome)) return !started->ok;
  if (const auto* published = std::get_if<verdict::Published>(&seen.outcome))
    return published->acked == 0 && !published->error.empty();
  if (const auto* read = std::get_if<verdict::Read>(&seen.outcome)) return !read->error.empty();
  if (const auto* answer = std::get_if<verdict::Answered>(&seen.outcome))
    return !answer->error.empty();
  return EndingOf(seen.outcome).has_value();
}

bool IsOnDisk(const Found& found) {
  return found.finding.oracle == Oracle::kDisk && !found.by_model;
}

bool SendsUnknownOptions(const scenario::Scenario& scenario) {
  return std::ranges::any_of(scenario.steps, [](const scenario::Step& step) {
    return oracle::HasUnknownOptions(step.action);
  });
}

}  // namespace

Judge::Judge(const scenario::Scenario& scenario, driver::Driver& target, const Options& options,
             OnReference on_reference)
    : scenario_(scenario),
      target_(target),
      options_(options),
      oracles_(scenario, target, options.disk && options.oracles != Speak::kNone,
               std::move(on_reference)) {
  if (options.is_users_file) oracles_.JudgeAsUsersFile();
  verdict_.scenario = scenario.id;
  verdict_.title = scenario.title;
  verdict_.suite = scenario.suite;
  verdict_.level = scenario.level;
  verdict_.requirements = scenario.requirements;
  const driver::TargetInfo info = target.Info();
  verdict_.self = info.is_reference;
  verdict_.is_for_other_server = !scenario::IsForKindOfServer(scenario, info.capabilities);
  verdict_.needs_older_server = Contains(scenario.needs, "older_server");
}

void Judge::ObserveTrouble(const Observation& trouble) {
  NoteLog(trouble);
  if (!EndsByOutcome(trouble))
    End(Kind::kHarnessError, "the driver is in a trouble that it does not name");
}

bool Judge::EndsByOutcome(const Observation& seen) {
  const auto ending = EndingOf(seen.outcome);
  if (!ending) return false;
  verdict_.obstacle = ending->obstacle;
  verdict_.feature = ending->feature;
  return End(ending->kind, OfNode(seen) + ending->message, ending->evidence);
}

bool Judge::CanDo(size_t index, const scenario::Step& step) {
  now_ = index;
  if (options_.oracles != Speak::kNone) oracles_.Before(step);
  missed_kill_ = missed_kill_ || NeverCameToItsKill(step.action);
  // No node returns to a cluster that has refused to start.
  const bool is_absence = was_refused_ && !step.node.empty() &&
                          scenario::HasOnlyAbsences(scenario_) &&
                          !scenario::Is<scenario::Inspect>(step.action);
  const bool is_down = was_refused_ || refused_nodes_.contains(step.node);
  if (!is_absence && !(NeedsServer(step.action) && is_down) && !LacksServerFor(step)) return true;
  is_unseen_ = is_unseen_ || (was_refused_ && !oracles_.FoundReasonToRefuse());
  if (options_.trace) NoteLine(scenario::Describe(step.action) + ": (the server does not run)");
  noted_ = now_ + 1;
  return false;
}

// A kill that no operation of the target has brought on proves nothing of how it survives one.
bool Judge::NeverCameToItsKill(const scenario::Action& action) {
  if (const auto* interrupt = std::get_if<scenario::Interrupt>(&action))
    awaits_kill_ = interrupt->how == scenario::Interrupt::How::kKill;
  if (!awaits_kill_ || !std::holds_alternative<scenario::Kill>(action)) return false;
  awaits_kill_ = false;
  return options_.oracles == Speak::kOfSuite && !target_.InterruptCame();
}

Result<bool> Judge::Observe(const scenario::Step& step, const std::vector<Observation>& seen) {
  for (const Observation& one : seen) {
    if (!Fits(step.action, one.outcome))
      return Status(Code::kInvalid, "the driver gave an outcome of another kind of step");
    publishes_.Add(one.outcome);
  }
  NoteResult(seen);
  NoteReports(step.action, seen);
  NoteRefusedNodes(step, seen);
  if (scenario::Is<scenario::Tamper, scenario::Interrupt>(step.action))
    is_damaged_ = !scenario::HasOnlyAbsences(scenario_);
  NoteCiphertexts(seen.front());
  if (options_.trace) Note(step, seen);
  if (options_.oracles != Speak::kNone) {
    const bool is_ending = std::ranges::any_of(
        seen, [](const auto& one) { return EndingOf(one.outcome).has_value(); });
    auto found = oracles_.Observe(now_, step, seen, is_ending);
    if (!found.ok()) return found.status();
    // The files are then in a state that no scenario or list describes. A secret in them is one.
    if (std::ranges::any_of(seen, WasAbandoned)) {
      std::erase_if(found.value(),
                    [](const Found& one) { return !CountsInAnyHistory(one.finding); });
    }
    if (Weigh(std::move(found).value(), is_ending)) return true;
  }
  // What is expected of the step must hold of each node that it is done to.
  for (const Observation& one : seen) {
    if (EndsByOtherLayout(step, one) || EndsByOutcome(one)) return true;
    if (options_.oracles == Speak::kOfSuite ? EndsByExpectation(step, one) : PassesOver(one))
      return true;
  }
  return false;
}

void Judge::NoteRefusedNodes(const scenario::Step& step, const std::vector<Observation>& seen) {
  const bool may_refuse = std::ranges::any_of(scenario_.expectations, [&](const auto& expectation) {
    return expectation.may_refuse && expectation.step == step.label;
  });
  for (const Observation& one : seen) {
    const auto* started = std::get_if<verdict::Started>(&one.outcome);
    if (started == nullptr) continue;
    if (one.node.empty()) refused_nodes_.clear();
    refused_nodes_.erase(one.node);
    has_refused_node_ = has_refused_node_ || (!started->ok && !one.node.empty());
    if (started->ok || !may_refuse) continue;
    refused_nodes_.insert(one.node);
    reported_ = true;
  }
}

void Judge::NoteResult(const std::vector<Observation>& seen) {
  using Result = scenario::StepResult::Kind;
  results_.resize(results_.size() > now_ ? results_.size() + 1 : now_ + 1);
  results_.back().kind = std::ranges::any_of(seen, HasFailed) ? Result::kFailed : Result::kRight;
  for (const Observation& one : seen) {
    for (const verdict::LogLine& line : one.log) {
      if (IsWarning(line)) results_.back().warnings.push_back(line.text);
    }
  }
}

// Whether anybody was told that something is wrong, since the last start or tampering.
void Judge::NoteReports(const scenario::Action& action, const std::vector<Observation>& seen) {
  const bool afresh = scenario::Is<scenario::Start, scenario::Tamper>(action);
  if (afresh) reported_ = false;
  for (const Observation& one : seen) {
    for (const verdict::LogLine& line : one.log) {
      if (IsWarning(line)) reported_ = true;
    }
  }
}

// Whether what the oracles found ends the scenario.
bool Judge::Weigh(std::vector<Found> all, bool is_ending) {
  must_start_ = false;
  std::ranges::stable_sort(all, verdict::IsGraver, &Found::finding);
  bool is_over = false;
  for (Found& found : all) {
    ATREST_CHECK(found.finding.check != verdict::Check::kNone);
    found.finding.step = found.step;
    if (found.finding.oracle == Oracle::kUnchecked) {
      if (found.finding.symptom == verdict::kRecordingGapSymptom)
        verdict_.has_recording_gaps = true;
      NoteUnchecked(found.finding.message);
      continue;
    }
    if (found.by_model && found.finding.level == verdict::Level::kInfo) {
      state_findings_.NoteListed(found.finding);
      continue;
    }
    must_start_ = must_start_ || (found.by_model && found.about_start);
    if (found.by_model) CiteLoss(found.finding);
    NoteLoss(found.finding);
    if (SetsAside(found)) continue;
    if (StateFindings::Takes(found.finding)) {
      state_findings_.Add(std::move(found));
      continue;
    }
    state_findings_.NoteOther(found.finding);
    if (options_.oracles == Speak::kAll) {
      Gather(std::move(found));
      continue;
    }
    NoteFurther(found);
    if (is_over || !Counts(found)) continue;
    if (IsOnDisk(found)) {
      if (!on_disk_ || IsGraver(found.finding, on_disk_->finding)) on_disk_ = std::move(found);
    } else if (!is_ending && !found.disputed) {
      is_over = Fail(std::move(found));
    } else if (!is_ending && !disputed_) {
      // It blames nobody, and so hides nothing that comes later.
      disputed_ = std::move(found);
    }
  }
  return is_over;
}

// Keeps a finding whether or not it fails the scenario. What the scenario provokes on purpose is
// left to its own question: the loss and the malformed files that follow its tampering or its
// failed writes, and the hardening model's objections to a wrong key or setting.
void Judge::NoteFurther(const Found& found) {
  constexpr size_t kFindingsMax = 100;
  const oracle::Finding& finding = found.finding;
  const bool is_must = finding.level == verdict::Level::kMust;
  // The model of NATS Streaming covers only a part of the language. It lacks raw requests and the
  // expiry of channels, for example, so it counts only where a scenario asks for it.
  const bool is_modelled = scenario::IsOfJetstream(scenario_);
  const bool applies_anywhere = IsOnDisk(found)
                                    ? (is_must || finding.level == verdict::Level::kShould) &&
                                          finding.requirement != "H-loss-reported"
                                    : found.by_model && is_modelled && is_must &&
                                          (!is_damaged_ || StateFindings::Takes(finding));
  const bool is_provoked = is_damaged_ && found.suite == verdict::Suite::kCompatibility;
  const bool is_noted = !is_provoked && (applies_anywhere || Counts(found));
  // One readable payload fails any run, so the first is kept whatever the suite.
  const bool is_first_leak = is_must && verdict::IsReadablePayload(finding) &&
                             std::ranges::none_of(verdict_.findings, verdict::IsReadablePayload);
  const bool has_room = verdict_.findings.size() < kFindingsMax / (finding.is_layout ? 2 : 1);
  if (found.disputed || !((is_noted && has_room) || is_first_leak)) return;
  verdict::Finding further = finding;
  verdict::CiteByDefault(scenario_.requirements.front(), further);
  further.suite =
      verdict::SuiteOfFurtherFinding(further.requirement, finding.level, scenario_.suite);
  // Harmless differences may be many, and must leave room for harm.
  const auto is_same = [&](const verdict::Finding& other) {
    const bool are_harmless = IsOtherBuild() && further.is_harmless && other.is_harmless;
    return IsSameKind(other, further) || (are_harmless && other.requirement == further.requirement);
  };
  if (std::ranges::none_of(verdict_.findings, is_same))
    verdict_.findings.push_back(std::move(further));
}

void Judge::CiteLoss(oracle::Finding& finding) const {
  if (finding.requirement.empty() && !target_.Info().observables().knows_key_rules)
    finding.requirement = RequirementOfLoss(scenario_, results_);
}

void Judge::NoteUnchecked(const std::string& sentence) {
  if (!Contains(verdict_.unchecked, sentence)) verdict_.unchecked.push_back(sentence);
}

bool Judge::Counts(const Found& found) const {
  const oracle::Finding& finding = found.finding;
  if (finding.oracle == Oracle::kReplicas) return true;  // A step has asked for it.
  const verdict::Asked asked{scenario_.suite, Contains(scenario_.requirements, finding.requirement),
                             JudgesItself(scenario_)};
  return IsOnDisk(found) ? verdict::CountsOnDisk(finding.requirement, finding.level, asked)
                         : verdict::CountsAmongAnswers(found.suite, finding.level, asked);
}

// A known defect may explain only some findings of a kind. All exposures and all of JetStream are
// therefore kept, and otherwise the first of each kind with each harm.
void Judge::Gather(Found found) {
  constexpr size_t kGatheredMax = 2000;
  const verdict::Level level = found.finding.level;
  if (level != verdict::Level::kMust && level != verdict::Level::kShould) return;
  const bool is_known = std::ranges::any_of(found_, [&](const Found& other) {
    return other.finding.oracle == found.finding.oracle &&
           other.finding.requirement == found.finding.requirement &&
           other.disputed == found.disputed && other.finding.impacts == found.finding.impacts;
  });
  const bool keeps_all =
      oracles_.streams() != nullptr || verdict::HarmOf(found.finding) == verdict::Harm::kExposure;
  if (!is_known || (keeps_all && found_.size() < kGatheredMax)) found_.push_back(std::move(found));
}

// Whether the scenario is over after this step, by its expectations, with the verdict set.
bool Judge::EndsByExpectation(const scenario::Step& step, const Observation& seen) {
  bool start_is_expected = false;  // or its refusal: somebody speaks of it
  for (const scenario::Expectation& expectation : scenario_.expectations) {
    if (step.label.empty() || expectation.step != step.label) continue;
    start_is_expected = start_is_expected || expectation.started || expectation.refusal ||
                        expectation.exit_code || expectation.may_refuse;
    // No requirement asks a JetStream server to report a message that damage has cost it.
    const bool may_lose = reported_ || scenario::IsOfJetstream(scenario_);
    auto findings = CheckExpectation(expectation, step.action, seen, may_lose);
    if (findings.empty()) continue;
    if (findings.front().is_harmless) {
      if (EndsByDifference(step, seen, OnNodeOf(seen, std::move(findings.front())))) return true;
      continue;
    }
    const bool is_of_search =
        verdict::TraitsOf(scenario_.requirements.front()).searches_for != verdict::Sought::kNothing;
    if (is_of_search && (expectation.receives || expectation.started.value_or(false)))
      CiteLoss(findings.front());
    findings.front().impacts =
        oracles_.survey().ImpactsOf(now_, scenario_, expectation, seen.outcome);
    return Fail({now_, scenario_.suite, OnNodeOf(seen, std::move(findings.front()))});
  }
  return JudgesItself(scenario_) ? PassesOver(seen)
                                 : EndsWithARefusal(step, seen, start_is_expected);
}

// Where oracles alone judge, what a refused server cannot do is passed over, to the next start. Of
// a node that is refused nobody knows whether the others go on without it.
bool Judge::PassesOver(const Observation& seen) {
  const auto* started = std::get_if<verdict::Started>(&seen.outcome);
  if (started == nullptr || !seen.node.empty()) return false;
  was_refused_ = !started->ok;
  is_unseen_ = false;
  refusal_ = started->refusal;
  return false;
}

// A refused start leaves nothing to act on. Where an expectation spoke of it, it held; otherwise it
// is right in conformance (the model allowed it) and in hardening (to refuse is the best way to
// notice), and a difference in compatibility. Of a node, others go on: somebody has to speak of it.
bool Judge::EndsWithARefusal(const scenario::Step& step, const Observation& seen,
                             bool is_expected) {
  const auto* started = std::get_if<verdict::Started>(&seen.outcome);
  if (started == nullptr || started->ok) return false;
  if (!seen.node.empty()) return !is_expected && FailByRefusal(step, seen);
  if (is_expected && &step != &scenario_.steps.back()) return false;
  if (!is_expected && scenario_.suite == verdict::Suite::kCompatibility)
    return FailByRefusal(step, seen);
  // Who starts never can be made to deliver nothing false: that shows nothing.
  if (must_start_ && !is_expected) {
    return End(Kind::kUndecided,
               "the target refused a start that nothing speaks against: " + started->refusal);
  }
  // A refusal may be right, and still have destroyed what a user expects after the next start.
  const auto is_start = [](const scenario::Step& it) {
    return scenario::Is<scenario::Start>(it.action);
  };
  const auto rest = std::span(scenario_.steps).subspan(now_ + 1);
  const auto restart = static_cast<size_t>(std::ranges::find_if(rest, is_start) - rest.begin());
  if (options_.is_users_file && !is_expected && IsAwaitedFrom(now_ + 1 + restart)) {
    return End(Kind::kUndecided,
               "the target refused a start, so the later expectations were not checked. If that is "
               "right, expect `refused` of it, and remove its stop: " +
                   started->refusal);
  }
  is_unseen_ = !is_expected && IsAwaitedFrom(now_ + 1) && !oracles_.FoundReasonToRefuse();
  return EndUnseen(started->refusal);
}

// At a refused start. For its settings alone it may be refused, but then nothing was seen of what
// the scenario is about; where oracles alone judge hardening, the refusal is what they ask for.
bool Judge::EndUnseen(const std::string& refusal) {
  const bool is_asked_for =
      JudgesItself(scenario_) && scenario_.suite != verdict::Suite::kConformance;
  if (!is_unseen_ || is_asked_for || options_.oracles != Speak::kOfSuite)
    return End(Kind::kRejectedAsExpected, refusal);
  return End(Kind::kUndecided,
             "the target refused a start, and what the scenario asks for behind it was not seen: " +
                 refusal);
}

// Whether an expectation is about the step with this index, or a later one.
bool Judge::IsAwaitedFrom(size_t index) const {
  const auto behind = scenario_.steps.begin() + static_cast<std::ptrdiff_t>(index);
  return std::any_of(behind, scenario_.steps.end(), [&](const scenario::Step& later) {
    return !later.label.empty() &&
           std::ranges::find(scenario_.expectations, later.label, &scenario::Expectation::step) !=
               scenario_.expectations.end();
  });
}

// Whether the target has refused every message, although the scenario is not about that. A scenario
// that expects something of a publish, or that injects a fault, may be.
bool Judge::HasTestedNothing() const {
  const auto is_judged_publish = [&](const scenario::Step& step) {
    return scenario::Is<scenario::Publish, scenario::MqttPublish>(step.action) &&
           !step.label.empty() &&
           std::ranges::count(scenario_.expectations, step.label, &scenario::Expectation::step) > 0;
  };
  const auto injects_fault = [](const scenario::Step& step) {
    return scenario::Is<scenario::Interrupt, scenario::Database>(step.action);
  };
  return publishes_.is_all_refused() && std::ranges::none_of(scenario_.steps, is_judged_publish) &&
         std::ranges::none_of(scenario_.steps, injects_fault);
}

bool Judge::ObserveSurvey(const scenario::Step& step, const Observation& seen) {
  const auto ending = EndingOf(seen.outcome);
  const bool is_late = ending && ending->kind == Kind::kTimeout;
  if ((ending && ending->kind != Kind::kCrashed) || !Fits(step.action, seen.outcome)) {
    BreakOffSurvey(ending ? ending->message : "the driver gave an outcome of another kind of step",
                   is_late ? Kind::kTimeout : Kind::kUndecided);
    return false;
  }
  results_.resize(std::max(results_.size(), now_ + 1));
  Survey& survey = oracles_.survey();
  std::vector<verdict::Finding> found;
  if (ending) {
    found = {{.oracle = Oracle::kModel,
              .message = ending->message,
              .symptom = NameOf(ending->kind),
              .evidence = ending->evidence,
              .step = results_.size()}};
    survey.Add(found.front());
  } else {
    found = survey.Observe(results_.size(), step.action, seen, "");
  }
  for (verdict::Finding& finding : found) {
    finding.step = results_.size();
    NoteLoss(finding);
  }
  if (is_checking_finally_) NoteFinalCheck(step, seen, std::move(found));
  NoteResult({seen});
  surveyed_.push_back(step);
  const auto* started = std::get_if<verdict::Started>(&seen.outcome);
  if (started == nullptr || started->ok) return !ending;
  // In a final check, the model has judged the refusal.
  if (!is_checking_finally_) BreakOffSurvey("the server refused to start: " + started->refusal);
  return false;
}

Judged Judge::Conclude() {
  ConcludeDifference();
  const bool is_unseen = verdict_.kind == Kind::kUndecided && is_unseen_;
  if (verdict_.kind == Kind::kPass || verdict_.kind == Kind::kRejectedAsExpected || is_unseen)
    ConcludeWhatPassed();
  ConcludeStateAfterEnd();
  ConcludeHarm();
  ConcludeUnparsedRecords();
  ConcludeLayout();
  NoteWhatWasNotJudged();
  std::erase_if(verdict_.findings, [&](const verdict::Finding& finding) {
    return IsSameKind(finding, verdict_.primary);
  });
  NameCiphertexts(verdict_.primary);
  for (verdict::Finding& finding : verdict_.findings) NameCiphertexts(finding);
  for (Found& found : found_) NameCiphertexts(found.finding);
  // The refusal trial may yet add findings.
  const bool has_trial = is_damaged_ || Contains(scenario_.requirements, "H-refusal");
  if (verdict::IsFailure(verdict_) || !verdict_.findings.empty() || !found_.empty() || has_trial)
    AttachCircumstances();
  return {std::move(verdict_), std::move(found_), now_, publishes_};
}

// The scenario's own question is answered first: what else is wrong on disk fails only what would
// pass otherwise.
void Judge::ConcludeWhatPassed() {
  ConcludeState();
  if (on_disk_) {
    Fail(std::move(*on_disk_));
  } else if (disputed_) {
    Fail(std::move(*disputed_));
  } else if (missed_kill_) {
    End(Kind::kSkipped,
        "the target does not do as many writes or syncs as the interrupt waits for");
  } else if (const std::string why = oracles_.WhyUndecided(); !why.empty()) {
    End(Kind::kUndecided, why);
  } else if (JudgesItself(scenario_) && oracles_.has_missed() && SendsUnknownOptions(scenario_)) {
    End(Kind::kUndecided,
        "the model does not know what \"options\" do, so \"expect\" has to list what is right");
  } else if (JudgesItself(scenario_) && oracles_.has_missed()) {
    End(Kind::kUndecided,
        "what clients saw behind steps that name a node was judged by nobody: a list in \"expect\" "
        "has to say what is right");
  } else if (HasTestedNothing()) {
    End(Kind::kUndecided, publishes_.WhyNothingWasTested());
  } else if (was_refused_) {
    EndUnseen(refusal_);
  }
  if (options_.oracles != Speak::kAll || verdict_.kind == Kind::kFail) return;
  const auto blames = std::ranges::find_if(found_, [](const Found& found) {
    return found.suite == verdict::Suite::kConformance && !found.disputed;
  });
  if (blames != found_.end()) Blame(blames->finding);
}

bool Judge::Fail(Found found) {
  found.finding.step = std::max(found.finding.step, found.step);  // A final check comes later.
  Blame(found.finding);
  if (found.disputed) verdict_.kind = Kind::kDisputed;
  found_ = {std::move(found)};
  return true;
}

void Judge::Blame(const oracle::Finding& finding) {
  verdict_.kind = Kind::kFail;
  verdict_.primary = finding;
  verdict::CiteByDefault(scenario_.requirements.front(), verdict_.primary);
}

bool Judge::End(Kind kind, const std::string& message, const std::string& evidence) {
  verdict_.kind = kind;
  verdict_.primary = {.message = message, .evidence = evidence, .step = now_};
  if (kind == Kind::kCrashed || kind == Kind::kTimeout) verdict_.primary.symptom = NameOf(kind);
  return true;
}

bool Judge::EndForLackOf(const std::string& need, const std::string& why) {
  verdict_.obstacle = why.empty() ? Obstacle::kMissingFeature : Obstacle::kSetup;
  verdict_.feature = need;
  return End(Kind::kSkipped, verdict::LacksCapability(need) + (why.empty() ? "" : ": " + why));
}

bool Judge::BreakOff(const std::string& why) {
  if (options_.trace && noted_ <= now_) NoteLine(scenario::Describe(scenario_.steps[now_].action));
  return End(Kind::kHarnessError, why);
}

}  // namespace atrest::judge
