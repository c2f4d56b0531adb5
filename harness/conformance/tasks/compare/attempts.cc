#include "harness/conformance/tasks/compare/attempts.h"

#include <algorithm>
#include <deque>
#include <map>
#include <memory>
#include <utility>

#include "harness/base/threads.h"
#include "harness/conformance/cases/rounds/round.h"
#include "harness/conformance/decide/engine/parts.h"
#include "harness/conformance/decide/policy/decision.h"
#include "harness/conformance/tasks/compare/blame.h"
#include "harness/conformance/tasks/compare/tasks.h"
#include "harness/drivers/process/interruption.h"
#include "harness/scenario/verdict/failed_case.h"
#include "reference/base/assign.h"

namespace atrest::compare {
namespace {

using engine::Members;
using policy::Gravity;
using policy::Retry;
using verdict::Rule;

constexpr size_t kInVainMax = 4;
// A round meets far more races than a scenario. Each of these attempts also lets the other server
// show the fault, and makes it less likely that a race looks steady.
constexpr size_t kAttemptsOfDifference = 5;
// The oracles read the state of every stream after each step.
constexpr size_t kBlamedHistoriesMax = 3;
// A wider case keeps a processor busy, and too many of them would disturb each other's timers.
constexpr size_t kNarrowHistoriesMax = 8;

// What one execution has shown.
struct PairAttempt {
  std::vector<Difference> recurring = {};  // One or none.
  bool is_on_other = false;                // The other server has had the fault.
  uint64_t size_on_other = 0;              // If it has had a smaller one.
  std::vector<Suspect> further = {};
  std::string doubt = {};
};
NLOHMANN_DEFINE_TYPE_NON_INTRUSIVE(PairAttempt, recurring, is_on_other, size_on_other, further,
                                   doubt)

// The model has judged a fault already, but the signature of an exposure needs the disk oracle, and
// an improvement needs a check of the build's whole state.
bool NeedsAllOracles(const Suspect& suspect, const policy::Kinship& kinship) {
  const std::string& kind = suspect.difference.fault.kind;
  if (kind.empty() || suspect.gravity == Gravity::kResult) return true;
  return suspect.histories.size() <= kBlamedHistoriesMax &&
         (suspect.gravity == Gravity::kAnswer || kind == kMissingMessages ||
          (kind == kExposure && !kinship.is_close()));
}

bool CanAskOtherServer(const Suspect& suspect, const policy::Kinship& kinship) {
  return suspect.gravity != Gravity::kResult &&
         SymptomOf(suspect.difference, kinship.has_baseline).is_known();
}

// Until the oracles have been asked, nothing is put down to the release or to the baseline.
Rule RuleOfSuspect(const Suspect& suspect, const policy::Kinship& kinship, bool is_blamed,
                   bool is_complete) {
  const policy::Sides sides{suspect.difference.blames, kinship};
  const bool has_sides =
      suspect.gravity != Gravity::kResult && (is_blamed || !NeedsAllOracles(suspect, kinship));
  const bool is_certain =
      is_complete || (suspect.gravity >= Gravity::kHarm && !CanAskOtherServer(suspect, kinship));
  return policy::RuleOfRepeated(is_certain ? verdict::Kind::kFail : verdict::Kind::kUndecided,
                                suspect.recurrence, has_sides ? &sides : nullptr);
}

class PairAttempts {
 public:
  PairAttempts(const Suspect& suspect, const Case* round, const Bench& bench)
      : sought_(suspect), round_(round), bench_(bench), pair_(bench.pair) {}

  Result<Settled> Run() {
    // Between releases most differences are accepted, however often they recur, so the oracles are
    // asked first. Otherwise most are chance, and the oracles are asked once one has recurred.
    const bool is_narrow = round_ == nullptr || !sought_.difference.history.empty();
    if (!bench_.kinship.is_close() && is_narrow) ATREST_TRY(Blame(own_));
    if (Decided(own_) == Rule::kOtherRelease) return Concluded(own_);
    Members members;
    if (round_ != nullptr) members.append_range(HistoriesOf(*round_));
    const verdict::Finding settled = engine::SettleFinding(
        FindingIn(members),
        {.sightings = policy::SightingsNeeded(sought_.gravity),
         .attempts_min = kAttemptsOfDifference},
        /*has_baseline=*/sought_.gravity != Gravity::kResult,
        {.execute = [this](const Members& some, Retry reason) { return Execute(some, reason); },
         .is_over = [this] { return IsOver(own_) || IsOver(*counted_); }});
    ATREST_TRY(error_);
    Part& part = IsOver(own_) ? own_ : PartWith(settled.failed_case->members);
    verdict::Recurrence& counts = part.suspect.recurrence = settled.recurrence;
    if (part.needs_no_baseline) counts.baseline_attempts = 0;
    if (part.is_on_other && counts.baseline_seen == 0) {
      ++counts.baseline_seen;
      ++counts.baseline_attempts;
    }
    if (!counts.is_outvoted && !part.is_on_other && !IsGivenUp(part)) ATREST_TRY(Blame(part));
    return Concluded(part);
  }

 private:
  // The suspect with some histories of its round.
  struct Part {
    Suspect suspect;
    bool is_blamed = false;
    bool is_on_other = false;
    // It is an improvement or due to the release, or no server can show it alone.
    bool needs_no_baseline = false;
    uint64_t size_on_other = 0;  // The largest of its smaller faults.
    size_t in_vain = 0;          // Executions that have shown nothing either way.
    size_t begun = 0;
    // Attempts mostly wait, so they are made side by side, before the engine asks for them.
    std::map<Retry, std::deque<PairAttempt>> ahead = {};
  };

  Part& PartWith(const Members& members) {
    std::set<std::string> histories(members.begin(), members.end());
    if (members.empty()) histories = sought_.histories;
    if (!parts_.contains(histories)) {
      const bool is_own = histories == sought_.histories;
      parts_.emplace(histories,
                     Part{is_own ? sought_ : WithHistories(sought_, *round_, histories)});
    }
    return parts_.at(histories);
  }

  verdict::Finding FindingIn(const Members& members) const {
    const Difference& difference = sought_.difference;
    const auto& [field, left, right] = difference.mismatch;
    verdict::Finding finding = Contrast(verdict::Oracle::kReference, "", field, left, right);
    finding.check = verdict::Check::kReference;
    finding.suite = verdict::Suite::kConformance;
    finding.symptom = difference.kind;
    finding.cause = CauseOf(difference);
    finding.failed_case = std::make_shared<const verdict::FailedCase>(verdict::FailedCase{
        .subject = round_ == nullptr ? "" : difference.history, .members = members});
    return finding;
  }

  bool IsGivenUp(const Part& part) const { return part.in_vain >= kInVainMax || is_late_; }
  bool IsOver(const Part& part) const {
    return !error_.ok() || part.is_on_other || part.needs_no_baseline || IsGivenUp(part);
  }

  Rule Decided(const Part& part) const {
    return RuleOfSuspect(part.suspect, bench_.kinship, part.is_blamed, !IsGivenUp(part));
  }

  Settled Concluded(const Part& part) {
    Settled settled{part.suspect, std::move(further_)};
    settled.suspect.rule = Decided(part);
    settled.suspect.has_same_blocks = bench_.kinship.has_same_blocks;
    return settled;
  }

  // The engine tries each half of a round once. What the other server does in the unrelated streams
  // of such a half says nothing about the suspect.
  verdict::Verdict Execute(const Members& members, Retry reason) {
    Part& part = PartWith(members);
    if (part.begun > 0) counted_ = &part;
    const Result<bool> is_seen = IsSeen(part, reason);
    if (!is_seen.ok()) error_ = is_seen.status();
    if (is_seen.ok() && is_seen.value()) return engine::WithViolations({}, {FindingIn(members)});
    verdict::Verdict verdict;
    if (IsGivenUp(part)) verdict.kind = verdict::Kind::kUndecided;
    return verdict;
  }

  Result<bool> IsSeen(Part& part, Retry reason) {
    if (reason == Retry::kOnBaseline) {
      ATREST_TRY(Blame(part));
      part.needs_no_baseline =
          !policy::FailsRun(Decided(part)) || !CanAskOtherServer(part.suspect, bench_.kinship);
    }
    std::deque<PairAttempt>& ahead = part.ahead[reason];
    while (ahead.empty() && !IsOver(part)) ATREST_TRY(MakeAhead(part, reason));
    if (ahead.empty()) return false;
    const PairAttempt attempt = std::move(ahead.front());
    ahead.pop_front();
    if (reason == Retry::kOnBaseline) return attempt.is_on_other;
    if (attempt.recurring.empty()) return false;
    Difference seen = attempt.recurring.front();
    Difference& first = part.suspect.difference;
    if (part.is_blamed) seen.blames = first.blames;
    seen.fault.tolerated = std::max(seen.fault.tolerated, part.size_on_other);
    // Alone, a history may have other answers than in its round.
    if (!std::exchange(part.suspect.has_recurred, true)) first = seen;
    return !seen.fault.kind.empty() ||
           (seen.step == first.step && seen.mismatch.left == first.mismatch.left);
  }

  // Most differences are chance, so no more attempts are made at once than would refute one.
  size_t AttemptsAhead(const Part& part, Retry reason) const {
    if (reason == Retry::kOnBaseline) return kAttemptsOfDifference;
    const bool is_narrowing = part.begun == 0 && part.suspect.histories.size() > 1;
    if (sought_.gravity == Gravity::kResult || is_narrowing) return 1;
    return sought_.gravity == Gravity::kHarm ? kAttemptsOfDifference : policy::kMissesMax;
  }

  Status MakeAhead(Part& part, Retry reason) {
    ATREST_ASSIGN(const Case one, CaseOf(part.suspect));
    const uint64_t jobs = bench_.JobsFor(part.suspect.histories.size());
    const size_t end = part.begun + std::min<size_t>(AttemptsAhead(part, reason), jobs);
    const auto next = [&]() -> std::optional<Task> {
      if (part.begun == end) return std::nullopt;
      // The servers take turns at going first, because the second has more time for its work.
      const auto attempt = [&, is_turned = part.begun++ % 2 == 1] {
        return Result<PairAttempt>(reason == Retry::kOnBaseline
                                       ? OnOtherServer(one, part.suspect.difference, is_turned)
                                       : OnBothServers(one, is_turned));
      };
      return TaskOf(attempt, [&](PairAttempt made) { Take(std::move(made), part, reason); });
    };
    ATREST_TRY(DoTasks(jobs, next, bench_.is_over));
    is_late_ = bench_.is_over();
    return runner::Interruption::Signal() == 0 ? Status() : Status(Code::kIo, "interrupted");
  }

  void Take(PairAttempt attempt, Part& part, Retry reason) {
    further_.append_range(std::exchange(attempt.further, {}));
    if (attempt.recurring.empty() && !attempt.doubt.empty()) {
      ++part.in_vain;
      part.suspect.doubt = attempt.doubt;
      return;
    }
    if (attempt.is_on_other && sought_.gravity != Gravity::kResult) part.is_on_other = true;
    // The saved case must tolerate a smaller fault, or it would blame both servers.
    uint64_t& tolerated = part.suspect.difference.fault.tolerated;
    part.size_on_other = std::max(part.size_on_other, attempt.size_on_other);
    tolerated = std::max(tolerated, part.size_on_other);
    part.ahead[reason].push_back(std::move(attempt));
  }

  PairAttempt OnBothServers(const Case& one, bool is_turned) const {
    const PairOutcome outcome = RunPair(one, pair_, {.is_turned = is_turned});
    PairAttempt attempt{.doubt = outcome.inconclusive};
    Difference sought = sought_.difference;
    PairOutcome relevant = outcome;
    // A wide case has some lesser difference of each kind by chance.
    if (sought_.gravity < Gravity::kHarm && !sought_.is_end && round_ != nullptr &&
        !sought.history.empty())
      std::erase_if(relevant.others, [&](const auto& it) { return it.history != sought.history; });
    if (const auto seen = Recurring(sought, relevant)) attempt.recurring = {*seen};
    sought.fault.side = 1 - sought.fault.side;
    attempt.is_on_other = !sought.fault.kind.empty() && Recurring(sought, outcome).has_value();
    if (sought_.gravity >= Gravity::kHarm) return attempt;
    attempt.further = SuspectsOf(one, outcome, bench_.kinship.has_baseline);
    std::erase_if(attempt.further, [&](const Suspect& it) {
      return it.gravity != Gravity::kHarm || it.difference.fault.kind == sought.fault.kind;
    });
    return attempt;
  }

  PairAttempt OnOtherServer(Case one, const Difference& difference, bool is_turned) const {
    // No model vouches for this fault, so its control must have the timing of the other attempts.
    if (difference.fault.kind == kMissingMessages) return OnBothServers(one, is_turned);
    const bool has_baseline = bench_.kinship.has_baseline;
    one.shows = SymptomOf(difference, has_baseline);
    const Shown shown =
        RunAlone(one, pair_, WrongSideOf(difference, has_baseline) == 0 ? pair_.right : pair_.left);
    const bool is_seen = shown.size >= (one.shows.fault.empty() ? 1 : difference.fault.size);
    return {
        .is_on_other = is_seen, .size_on_other = is_seen ? 0 : shown.size, .doubt = shown.doubt};
  }

  Status Blame(Part& part) {
    if (part.is_blamed || !NeedsAllOracles(part.suspect, bench_.kinship)) return {};
    part.is_blamed = true;
    Difference& difference = part.suspect.difference;
    ATREST_ASSIGN(const Case one, CaseOf(part.suspect));
    const policy::Blames blames = BlamesFor(one, difference, pair_);
    // A rare fault need not show again.
    if (!difference.fault.is_harm || !blames[difference.fault.side].finding.empty())
      difference.blames = blames;
    return {};
  }

  Result<Case> CaseOf(const Suspect& suspect) const {
    return LoadCase("a difference", suspect.case_text, pair_.suite.requirements());
  }

  const Suspect& sought_;
  const Case* const round_;
  const Bench& bench_;
  const Pair& pair_;
  std::map<std::set<std::string>, Part> parts_;
  std::vector<Suspect> further_;
  Part& own_ = PartWith({});
  const Part* counted_ = &own_;
  bool is_late_ = false;
  Status error_;
};

}  // namespace

uint64_t Bench::JobsFor(size_t histories) const {
  return histories > kNarrowHistoriesMax ? std::min<uint64_t>(jobs, Processors() + 1) : jobs;
}

Result<Settled> Settle(const Suspect& suspect, const Case* round, const Bench& bench) {
  return PairAttempts(suspect, round, bench).Run();
}

Suspect WithoutAttempts(Suspect suspect, const policy::Kinship& kinship) {
  suspect.rule = RuleOfSuspect(suspect, kinship, /*is_blamed=*/false, /*is_complete=*/false);
  return suspect;
}

}  // namespace atrest::compare
