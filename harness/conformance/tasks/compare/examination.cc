#include "harness/conformance/tasks/compare/examination.h"

#include <algorithm>
#include <stdexcept>
#include <utility>

#include "harness/base/threads.h"
#include "harness/conformance/tasks/compare/blame.h"

namespace atrest::compare {
namespace {

using policy::Gravity;
using policy::Retry;
using verdict::Rule;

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
Gravity GravityOf(const Divergence& suspect, bool has_baseline) {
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
  std::vector<Divergence> further;
  std::string doubt;

  NLOHMANN_DEFINE_TYPE_INTRUSIVE(Trial, recurring, is_reversed, further, doubt)
};

Examination::Examination(Divergence suspect, Round round, bool needs_others, const Pair& pair,
                         policy::Kinship kinship)
    : suspect_(std::move(suspect)),
      round_(std::move(round)),
      pair_(pair),
      gravity_(GravityOf(suspect_, kinship.has_baseline)),
      sides_{suspect_.difference.blames, kinship},
      sought_(suspect_.difference),
      must_trace_(round_ && (needs_others || sought_.history.empty())) {
  if (!must_trace_ && !suspect_.is_end && gravity_ != Gravity::kHarm) round_.reset();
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

bool Examination::HasBaseline() const {
  return gravity_ != Gravity::kResult && SymptomOfCase().is_known();
}

bool Examination::MayNeedOthers() const {
  return round_ && !has_recurred_ && sightings_.counts().baseline_seen == 0;
}

// Until the oracles have been asked, nothing is put down to the release or to the baseline.
Rule Examination::Decided() const {
  const bool has_sides = gravity_ != Gravity::kResult && !NeedsBlame();
  return sightings_.Decide(HasBaseline(), has_sides ? &sides_ : nullptr);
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
  if (suspect_.histories.size() > kNarrowHistoriesMax &&
      pending_.own + pending_.baseline > Processors())
    return Need::kNothing;
  if (must_trace_) return Need::kTrace;
  if (NeedsBlame() && !sides_.kinship.is_close()) return Need::kBlame;
  const Rule rule = Decided();
  if (rule == Rule::kOtherRelease) return Need::kNothing;
  const Retry next = sightings_.Next(HasBaseline(), pending_);
  if (next == Retry::kAlone) return Need::kAttempt;
  if (MayNeedOthers()) return pending_.own > 0 ? Need::kNothing : Need::kTrace;
  if (rule == Rule::kFlaky || rule == Rule::kBaseline) return Need::kNothing;
  if (NeedsBlame())
    return has_recurred_ || gravity_ == Gravity::kResult ? Need::kBlame : Need::kNothing;
  return next == Retry::kOnBaseline && rule != Rule::kImprovement ? Need::kBaselineAttempt
                                                                  : Need::kNothing;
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
    std::optional<Divergence> traced = Traced(suspect_, round, pair_);
    return std::pair(traced.has_value(), traced ? *std::move(traced) : Untraced(suspect_, round));
  };
  return TaskOf(trace, [this](std::pair<bool, Divergence> traced) {
    --running_other_;
    round_.reset();
    must_trace_ = false;
    if (traced.first || gravity_ == Gravity::kHarm) suspect_ = std::move(traced.second);
    if (!traced.first) return sightings_.Take(Retry::kAlone, /*is_seen=*/false);
    is_blamed_ = false;
    sightings_ = engine::Sightings(gravity_);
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
  ++pending_.own;
  const auto attempt = [this, is_turned = begun_++ % 2 == 1] {
    const Case one = Loaded(suspect_.case_text);
    const PairOutcome outcome = RunPair(one, pair_, {.is_turned = is_turned});
    Trial trial;
    if (const auto seen = Recurring(sought_, outcome)) trial.recurring = {*seen};
    trial.is_reversed = IsReversed(sought_, outcome);
    if (gravity_ < Gravity::kHarm) trial.further = SuspectsOf(one, outcome);
    std::erase_if(trial.further, [&](const Divergence& it) {
      return GravityOf(it, sides_.kinship.has_baseline) != Gravity::kHarm ||
             it.difference.fault.kind == sought_.fault.kind;
    });
    trial.doubt = outcome.inconclusive;
    return trial;
  };
  return TaskOf(attempt, [this](const Trial& trial) { TakeAttempt(trial); });
}

void Examination::TakeAttempt(const Trial& trial) {
  --pending_.own;
  further_.insert(further_.end(), trial.further.begin(), trial.further.end());
  if (trial.recurring.empty() && !trial.doubt.empty()) {
    ++in_vain_;
    doubt_ = trial.doubt;
    return;
  }
  if (trial.is_reversed && gravity_ != Gravity::kResult)
    sightings_.Take(Retry::kOnBaseline, /*is_seen=*/true);
  if (trial.recurring.empty()) return sightings_.Take(Retry::kAlone, /*is_seen=*/false);
  const Difference& seen = trial.recurring.front();
  Difference& first = suspect_.difference;
  // Alone, a history may have other answers than in its round.
  if (!std::exchange(has_recurred_, true)) {
    first = seen;
    if (!is_blamed_) sides_.blames = seen.blames;
  }
  const bool is_same = seen.step == first.step && seen.mismatch.left == first.mismatch.left;
  sightings_.Take(Retry::kAlone, is_same || !sought_.fault.kind.empty());
}

// A smaller fault is not the same one. The saved case must tolerate it, or it would blame both.
Task Examination::BaselineAttempt() {
  ++pending_.baseline;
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
    --pending_.baseline;
    if (!shown.doubt.empty()) {
      ++in_vain_;
      doubt_ = shown.doubt;
      return;
    }
    Fault& fault = suspect_.difference.fault;
    const bool is_seen = shown.size >= (SymptomOfCase().fault.empty() ? 1 : fault.size);
    sightings_.Take(Retry::kOnBaseline, is_seen);
    if (!is_seen) fault.tolerated = std::max(fault.tolerated, shown.size);
  });
}

Divergence Examination::Outcome() const {
  Divergence divergence = suspect_;
  divergence.difference.blames = sides_.blames;
  divergence.gravity = gravity_;
  divergence.rule = Decided();
  // A difference that may need other histories is not chance before they have been tried.
  if (MayNeedOthers() && divergence.rule == Rule::kFlaky) divergence.rule = Rule::kUnanswered;
  divergence.recurrence = sightings_.counts();
  divergence.has_recurred = has_recurred_;
  divergence.doubt = doubt_;
  divergence.shows = SymptomOfCase();
  return divergence;
}

}  // namespace atrest::compare
