#include "harness/conformance/fuzz/compare/examination.h"

#include <algorithm>
#include <stdexcept>
#include <utility>

#include "harness/base/threads.h"
#include "harness/conformance/fuzz/compare/blame.h"
#include "harness/conformance/policy/decision.h"

namespace atrest::compare {
namespace {

using policy::Gravity;

constexpr size_t kInVainMax = 4;
// The oracles read the state of every stream after each step.
constexpr size_t kBlamedHistoriesMax = 3;
// A wider case keeps a processor busy, and too many of them would disturb each other's timers.
constexpr size_t kNarrowHistoriesMax = 8;

bool IsReversed(Difference sought, const PairOutcome& outcome) {
  sought.fault.side = 1 - sought.fault.side;
  return !sought.fault.kind.empty() && Recurring(sought, outcome).has_value();
}

}  // namespace

// What only the baseline does wrong fails nothing, so it need not be hunted. Stock servers have
// races, so a known defect must recur, and so must a loss that differs only in its size.
Gravity GravityOf(const Suspect& suspect, bool has_baseline) {
  const Fault& fault = suspect.difference.fault;
  if (suspect.is_end && !suspect.is_dense) return Gravity::kResult;
  if (fault.kind.empty() || (has_baseline && fault.side == 0)) return Gravity::kAnswer;
  const policy::Blame& blame = suspect.difference.blames[fault.side];
  const bool is_known = blame.is_on_record && !blame.defects.empty();
  const bool is_shared = fault.tolerated > 0 && fault.kind != kExposure;
  return fault.is_harm && !is_known && !is_shared ? Gravity::kHarm : Gravity::kFault;
}

struct Examination::Trial {
  std::vector<Difference> recurring;  // One or none.
  bool is_reversed = false;           // The other server has had the fault.
  std::vector<Suspect> further;
  std::string doubt;

  NLOHMANN_DEFINE_TYPE_INTRUSIVE(Trial, recurring, is_reversed, further, doubt)
};

Examination::Examination(Suspect suspect, Round round, bool needs_others, const Pair& pair,
                         policy::Kinship kinship)
    : suspect_(std::move(suspect)),
      round_(std::move(round)),
      pair_(pair),
      gravity_(GravityOf(suspect_, kinship.has_baseline)),
      sides_{suspect_.difference.blames, kinship},
      sought_(suspect_.difference),
      must_trace_(round_ && (needs_others || sought_.history.empty())) {
  if (!must_trace_ && !suspect_.is_end && gravity_ != Gravity::kHarm) round_.reset();
  BeginCounting();
}

void Examination::BeginCounting() {
  const size_t sightings = gravity_ == Gravity::kAnswer ? 0 : 1;
  made_ = {.seen = sightings, .attempts = sightings};
}

Case Examination::Loaded(const std::string& text) const {
  auto one = LoadCase("a difference", text, pair_.suite.requirements());
  if (!one.ok()) throw std::runtime_error(one.status().message());  // The pool reports it.
  return std::move(one).value();
}

size_t Examination::WrongSide() const {
  const Fault& fault = suspect_.difference.fault;
  if (sides_.kinship.has_baseline) return policy::IsImprovement(sides_) ? 0 : 1;
  if (!fault.kind.empty()) return fault.side;
  return !sides_.blames[0].finding.empty() && sides_.blames[1].finding.empty() ? 0 : 1;
}

Symptom Examination::SymptomOfCase() const {
  const Difference& difference = suspect_.difference;
  const Fault& fault = difference.fault;
  if (!fault.kind.empty() && fault.kind != kMissingMessages && fault.side == WrongSide())
    return {fault.kind, fault.stream, fault.tolerated};
  const std::string& right = difference.values[1 - WrongSide()];
  if (right.empty() || difference.values[0] == difference.values[1]) return {.needs_both = true};
  return {.field = difference.mismatch.field,
          .value = right,
          .step = difference.step,
          .part = difference.part,
          .has_records = difference.has_records};
}

// What no server can show alone is not tried on the baseline.
policy::Wanted Examination::WantedNow() const {
  policy::Wanted wanted = policy::AttemptsWanted(gravity_, made_);
  if (!SymptomOfCase().is_known()) wanted.baseline_attempts = 0;
  return wanted;
}

verdict::Verdict Examination::Decided() const {
  const Fault& fault = suspect_.difference.fault;
  verdict::Finding finding{.oracle = verdict::Oracle::kReference,
                           .message = fault.message,
                           .symptom = suspect_.difference.kind,
                           .step = suspect_.difference.step,
                           .recurrence = made_};
  if (!SymptomOfCase().is_known())
    finding.recurrence.baseline_attempts =
        policy::AttemptsWanted(gravity_, made_).baseline_attempts;
  // Until the oracles have been asked, nothing is put down to the release or to the baseline.
  return policy::DecideDifference(std::move(finding), gravity_,
                                  NeedsBlame() ? policy::Sides() : sides_);
}

// The model has judged a fault already, but the signature of an exposure needs the disk oracle, and
// an improvement needs a check of the build's whole state.
bool Examination::NeedsBlame() const {
  const std::string& kind = sought_.fault.kind;
  if (is_blamed_) return false;
  if (kind.empty() || gravity_ == Gravity::kResult) return true;
  return suspect_.histories.size() <= kBlamedHistoriesMax &&
         (gravity_ == Gravity::kAnswer || kind == kMissingMessages ||
          (kind == kExposure && !sides_.kinship.is_close()));
}

// Between releases most differences are accepted, however often they recur, so the oracles are
// asked first. Otherwise most are chance, and the oracles are asked once one has recurred.
Examination::Need Examination::NextNeed() const {
  if (in_vain_ >= kInVainMax || running_other_ > 0) return Need::kNothing;
  if (suspect_.histories.size() > kNarrowHistoriesMax && running_ + running_alone_ > Processors())
    return Need::kNothing;
  if (must_trace_) return Need::kTrace;
  if (NeedsBlame() && !sides_.kinship.is_close()) return Need::kBlame;
  const verdict::Rule rule = policy::RuleOf(policy::Failure(Decided()), {});
  if (rule == verdict::Rule::kOtherRelease) return Need::kNothing;
  const policy::Wanted wanted = WantedNow();
  if (made_.attempts + running_ < wanted.attempts) return Need::kAttempt;
  if (round_ && !has_recurred_ && made_.baseline_seen == 0)
    return running_ > 0 ? Need::kNothing : Need::kTrace;
  if (wanted.attempts == 0) return Need::kNothing;
  if (NeedsBlame())
    return has_recurred_ || gravity_ == Gravity::kResult ? Need::kBlame : Need::kNothing;
  const bool has_enough = made_.baseline_attempts + running_alone_ >= wanted.baseline_attempts;
  return has_enough || rule == verdict::Rule::kImprovement ? Need::kNothing
                                                           : Need::kBaselineAttempt;
}

bool Examination::IsOver() const { return !is_busy() && NextNeed() == Need::kNothing; }

std::optional<Task> Examination::Next() {
  switch (NextNeed()) {
    case Need::kTrace:
      return Trace();
    case Need::kBlame:
      return Blame();
    case Need::kAttempt:
      return Attempt();
    case Need::kBaselineAttempt:
      return BaselineAttempt();
    case Need::kNothing:
      break;
  }
  return std::nullopt;
}

// Harm that has not shown again keeps all histories of its round.
Task Examination::Trace() {
  ++running_other_;
  const auto trace = [this] {
    const Case round = Loaded(*round_);
    std::optional<Suspect> traced = Traced(suspect_, round, pair_);
    return std::pair(traced.has_value(), traced ? *std::move(traced) : Untraced(suspect_, round));
  };
  return TaskOf(trace, [this](std::pair<bool, Suspect> traced) {
    --running_other_;
    round_.reset();
    must_trace_ = false;
    if (traced.first) is_blamed_ = false;
    if (traced.first || gravity_ == Gravity::kHarm) suspect_ = std::move(traced.second);
    if (traced.first) return BeginCounting();
    ++made_.attempts;
  });
}

Task Examination::Blame() {
  ++running_other_;
  return TaskOf(
      [this] { return BlamesFor(Loaded(suspect_.case_text), suspect_.difference, pair_); },
      [this](const policy::Blames& blames) {
        --running_other_;
        is_blamed_ = true;
        // A rare fault need not show again.
        const Fault& fault = suspect_.difference.fault;
        if (!fault.is_harm || !blames[fault.side].finding.empty()) sides_.blames = blames;
      });
}

// The servers take turns at going first, because the second has more time for background work.
Task Examination::Attempt() {
  ++running_;
  const auto attempt = [this, is_turned = begun_++ % 2 == 1] {
    const Case one = Loaded(suspect_.case_text);
    const PairOutcome outcome = RunPair(one, pair_, {.is_turned = is_turned});
    Trial trial;
    if (const auto seen = Recurring(sought_, outcome)) trial.recurring = {*seen};
    trial.is_reversed = IsReversed(sought_, outcome);
    if (gravity_ < Gravity::kHarm) trial.further = SuspectsOf(one, outcome);
    std::erase_if(trial.further, [&](const Suspect& it) {
      return GravityOf(it, sides_.kinship.has_baseline) != Gravity::kHarm ||
             it.difference.fault.kind == sought_.fault.kind;
    });
    trial.doubt = outcome.inconclusive;
    return trial;
  };
  return TaskOf(attempt, [this](const Trial& trial) { TakeAttempt(trial); });
}

void Examination::TakeAttempt(const Trial& trial) {
  --running_;
  further_.insert(further_.end(), trial.further.begin(), trial.further.end());
  if (trial.recurring.empty() && !trial.doubt.empty()) {
    ++in_vain_;
    doubt_ = trial.doubt;
    return;
  }
  ++made_.attempts;
  if (trial.is_reversed && gravity_ != Gravity::kResult) {
    ++made_.baseline_attempts;
    ++made_.baseline_seen;
  }
  if (trial.recurring.empty()) return;
  const Difference& seen = trial.recurring.front();
  Difference& first = suspect_.difference;
  // Alone, a history may have other answers than in its round.
  if (!std::exchange(has_recurred_, true)) {
    first = seen;
    if (!is_blamed_) sides_.blames = seen.blames;
  }
  const bool is_same = seen.step == first.step && seen.mismatch.left == first.mismatch.left;
  if (is_same || !sought_.fault.kind.empty()) ++made_.seen;
}

// A smaller fault is not the same one. The saved case must tolerate it, or it would blame both.
Task Examination::BaselineAttempt() {
  ++running_alone_;
  const auto attempt = [this, is_turned = begun_++ % 2 == 1] {
    Case one = Loaded(suspect_.case_text);
    // No model vouches for this fault, so its control must have the timing of the other attempts.
    if (sought_.fault.kind == kMissingMessages) {
      const PairOutcome outcome = RunPair(one, pair_, {.is_turned = is_turned});
      return Shown{outcome.inconclusive, IsReversed(sought_, outcome) ? 1U : 0U};
    }
    one.shows = SymptomOfCase();
    return RunAlone(one, pair_, WrongSide() == 0 ? pair_.right : pair_.left);
  };
  return TaskOf(attempt, [this](const Shown& shown) {
    --running_alone_;
    if (!shown.doubt.empty()) {
      ++in_vain_;
      doubt_ = shown.doubt;
      return;
    }
    Fault& fault = suspect_.difference.fault;
    ++made_.baseline_attempts;
    if (shown.size >= (SymptomOfCase().fault.empty() ? 1 : fault.size)) {
      ++made_.baseline_seen;
    } else {
      fault.tolerated = std::max(fault.tolerated, shown.size);
    }
  });
}

Divergence Examination::Outcome() const {
  const verdict::Verdict verdict = Decided();
  Divergence divergence{.suspect = suspect_,
                        .blames = sides_.blames,
                        .gravity = gravity_,
                        .rule = policy::RuleOf(policy::Failure(verdict), {}),
                        .recurrence = made_,
                        .has_recurred = has_recurred_,
                        .doubt = doubt_};
  // A difference that may need other histories is not chance before they have been tried.
  if (round_ && !has_recurred_ && divergence.rule == verdict::Rule::kFlaky)
    divergence.rule = verdict::Rule::kUnanswered;
  divergence.shows = SymptomOfCase();
  return divergence;
}

}  // namespace atrest::compare
