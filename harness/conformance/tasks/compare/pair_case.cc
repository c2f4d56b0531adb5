#include "harness/conformance/tasks/compare/pair_case.h"

#include <algorithm>
#include <list>
#include <memory>
#include <optional>
#include <set>
#include <utility>

#include "harness/conformance/cases/rounds/arguments.h"
#include "harness/conformance/cases/rounds/round.h"
#include "harness/conformance/tasks/compare/blame.h"
#include "harness/conformance/tasks/compare/tasks.h"
#include "harness/conformance/tasks/fuzz/campaign_jobs.h"

namespace atrest::compare {

NLOHMANN_DEFINE_TYPE_NON_INTRUSIVE(Settled, suspect, further)

namespace {

using policy::Gravity;

constexpr size_t kRepeatsOfRoundMax = 2;
// A settlement ends so much before it would be killed, and so keeps what it has met.
constexpr int64_t kReturnMs = 3'000;
constexpr size_t kFailuresMax = 8;  // With so many, only harm is still settled.

// What one execution has shown.
struct Discovery {
  campaign::Compared compared = {};
  std::string inconclusive = {};
  std::string idle = {};
  std::vector<Suspect> suspects = {};
  std::string round = {};  // As PrintCase writes it, if it has several histories and a suspect.
};
NLOHMANN_DEFINE_TYPE_NON_INTRUSIVE(Discovery, compared, inconclusive, idle, suspects, round)

class Performance {
 public:
  Performance(const PairCase& one, const Bench& bench, Lessons& lessons)
      : case_(one), bench_(bench), lessons_(lessons), wanted_(one.attempts) {}

  Result<campaign::Compared> Run() {
    ATREST_TRY(DoTasks(
        bench_.jobs, [this] { return NextTask(); },
        [this] { return case_.is_late(campaign::kOvertimeMs); }));
    ConcludeNeedless();
    for (const Waiting& it : waiting_) {
      // Once the outcome is certain, only harm is still worth a line.
      if (!lessons_.failures.empty() && it.suspect.gravity < Gravity::kHarm) {
        ++compared_.unexamined;
      } else {
        Note(WithoutAttempts(it.suspect, BenchNow().kinship));
      }
    }
    Count();
    return std::move(compared_);
  }

 private:
  struct Waiting {
    Suspect suspect;
    std::shared_ptr<const std::string> round;  // It may be null.
    bool is_begun = false;
  };
  // The step of a difference in its round, with the left answer.
  using Mark = std::pair<size_t, std::string>;
  static Mark MarkOf(const Suspect& it) { return {it.step_in_round, it.difference.mismatch.left}; }

  Bench BenchNow() const {
    Bench bench = bench_;
    bench.kinship.has_same_blocks = lessons_.has_same_blocks;
    bench.is_over = [this] { return case_.is_late(campaign::kOvertimeMs - kReturnMs); };
    return bench;
  }

  std::optional<Task> NextTask() {
    ConcludeNeedless();
    if (auto task = NextSettlement()) return task;
    // A difference that has not recurred alone may need the other streams. Besides, a history ends
    // where the servers diverge, and a round where one of them ends.
    if (executing_ == 0 && waiting_.empty() && !WantsExecution() && steps_to_repeat_ > 0 &&
        case_.histories > 0 && begun_ < case_.attempts + kRepeatsOfRoundMax) {
      steps_ = std::exchange(steps_to_repeat_, 0);
      wanted_ = begun_ + 1;
    }
    const bool is_dense = case_.histories > 0 || case_.given.is_dense;
    if (!WantsExecution() || executing_ >= (is_dense ? bench_.JobsFor(case_.histories) : 1))
      return std::nullopt;
    ++executing_;
    return TaskOf(
        [this, is_first = begun_++ == 0] { return Result<Discovery>(Discover(is_first)); },
        [this](Discovery found) { TakeDiscovery(std::move(found)); });
  }

  bool WantsExecution() const {
    return begun_ == 0 ||
           (begun_ < wanted_ && !case_.is_late(0) && (!has_failed_ || begun_ >= case_.attempts));
  }

  std::optional<Task> NextSettlement() {
    if (waiting_.empty() || is_asking_for_blocks_ || BenchNow().is_over()) return std::nullopt;
    if (!lessons_.knows_blocks) {
      is_asking_for_blocks_ = true;
      const auto ask = [this] { return Result<bool>(HaveSameBlocks(bench_.pair)); };
      return TaskOf(ask, [this](bool are_same) {
        is_asking_for_blocks_ = false;
        lessons_.knows_blocks = true;
        lessons_.has_same_blocks = are_same;
      });
    }
    // One example of a cause often settles the others, so they wait for it.
    std::map<std::string, size_t> examples;
    for (auto it = waiting_.begin(); it != waiting_.end(); ++it) {
      const size_t most = it->suspect.gravity >= Gravity::kHarm ? 1 : 2;
      if (++examples[CauseOf(it->suspect.difference)] > most || std::exchange(it->is_begun, true))
        continue;
      return TaskOf([this, it] { return SettleOne(*it); },
                    [this, it](Settled settled) {
                      TakeSettled(std::move(settled), it->suspect);
                      waiting_.erase(it);
                    });
    }
    return std::nullopt;
  }

  // Any stream can make a server panic or stall, also in the step of another. Any other difference
  // gets the other streams once it has recurred in its round, but not alone.
  Result<Settled> SettleOne(const Waiting& it) const {
    const Suspect& suspect = it.suspect;
    const bool may_need_others = suspect.is_end || suspect.gravity == Gravity::kHarm ||
                                 suspect.difference.history.empty() ||
                                 unsteady_.contains(MarkOf(suspect));
    if (!it.round || !may_need_others) return Settle(suspect, nullptr, BenchNow());
    const auto round = LoadCase("a round", *it.round, bench_.pair.suite.requirements());
    return round.ok() ? Settle(suspect, &round.value(), BenchNow()) : round.status();
  }

  void ConcludeNeedless() {
    std::erase_if(waiting_, [this](const Waiting& it) {
      if (it.is_begun) return false;
      const std::string cause = CauseOf(it.suspect.difference);
      if (lessons_.failures.contains(cause)) {
        Note(lessons_.failures.at(cause));
        return true;
      }
      if (it.suspect.gravity >= Gravity::kHarm) return false;
      if (steady_.contains(cause)) return true;
      const size_t failures = lessons_.failures.size();
      const bool is_certain = failures >= kFailuresMax || (failures > 0 && case_.is_late(0));
      if (is_certain) ++compared_.unexamined;
      return is_certain;
    });
  }

  void TakeSettled(Settled settled, const Suspect& first) {
    const Suspect& suspect = settled.suspect;
    Enqueue(std::move(settled.further), nullptr);
    if (suspect.is_chance()) {
      ++compared_.unsteady;
      unsteady_.insert(MarkOf(first));
      const bool may_repeat = lessons_.failures.empty();
      if (may_repeat && begun_ == 1)
        steps_to_repeat_ = std::max(steps_to_repeat_, first.step_in_round + 1);
      if (may_repeat && IsIncomplete()) steps_to_repeat_ = SIZE_MAX;
    } else if (suspect.rule != verdict::Rule::kUnanswered) {
      // The next fault of this kind may be one that no known defect explains.
      if (suspect.gravity == Gravity::kAnswer) steady_.insert(CauseOf(first.difference));
      if (suspect.is_end && left_out_.size() + suspect.histories.size() < case_.histories) {
        left_out_.insert_range(suspect.histories);
        steps_to_repeat_ = SIZE_MAX;
      }
    }
    Note(suspect);
  }

  void Note(const Suspect& suspect) {
    case_.decided(suspect);
    has_failed_ = has_failed_ || suspect.counts();
    if (suspect.counts()) lessons_.failures.emplace(CauseOf(suspect.difference), suspect);
  }

  bool IsIncomplete() const {
    constexpr uint64_t kPercentMin = 90;
    return best_ && 100 * best_->compared.compared < kPercentMin * best_->compared.steps;
  }

  Discovery Discover(bool is_first) const {
    Pair pair = is_first ? case_.first_pair : bench_.pair;
    pair.is_over = [&] { return case_.is_late(case_.overtime_ms); };
    if (case_.histories == 0) return Described(case_.given, RunPair(case_.given, pair));
    // A target may lack a setting of the round's starts, and then stores nothing.
    Discovery found = DiscoverInRound(pair, /*is_plain=*/false);
    if (found.idle.empty() || !found.suspects.empty()) return found;
    return DiscoverInRound(pair, /*is_plain=*/true);
  }

  Discovery DiscoverInRound(const Pair& pair, bool is_plain) const {
    Case round = MakeRound(case_.seed, case_.histories, case_.options, is_plain);
    const size_t steps = round.scenario.steps.size();
    std::set<std::string> histories = HistoriesOf(round);
    std::erase_if(histories, [&](const std::string& it) { return left_out_.contains(it); });
    round = PartOfRound(round, histories, steps_ - 1);
    Arguments arguments(round.scenario, Arguments::Numbers::kAsWritten);
    const PairOutcome outcome = RunPair(round, pair, {.arguments = &arguments});
    Discovery found = Described(round, outcome);
    campaign::Compared& counts = found.compared;
    counts.steps += steps - round.scenario.steps.size();
    counts.histories = (case_.histories * counts.steps + steps - 1) / steps;
    counts.unreached = outcome.unreached;
    if (!outcome.idle.empty()) counts.compared = 0;
    counts.trace.clear();
    return found;
  }

  Discovery Described(const Case& one, const PairOutcome& outcome) const {
    Discovery found{{.steps = outcome.planned,
                     .compared = outcome.compared,
                     .notices = outcome.notices,
                     .accepted = outcome.accepted,
                     .trace = {{one.seed, outcome.trace}}},
                    outcome.inconclusive,
                    outcome.idle,
                    SuspectsOf(one, outcome, bench_.kinship.has_baseline)};
    const std::string why =
        (one.is_dense ? outcome.inconclusive + outcome.idle : "") + outcome.cut_short;
    if (!why.empty()) {
      found.compared.notices.insert((case_.histories > 0 ? "The round" : "The case") +
                                    (" of seed " + std::to_string(one.seed)) +
                                    " is incomplete: " + why + ".");
    }
    if (one.is_dense && !found.suspects.empty() && HistoriesOf(one).size() > 1)
      found.round = PrintCase(one);
    return found;
  }

  void TakeDiscovery(Discovery found) {
    --executing_;
    compared_.notices.merge(found.compared.notices);
    compared_.accepted.merge(found.compared.accepted);
    if (!found.inconclusive.empty()) steps_to_repeat_ = SIZE_MAX;
    std::shared_ptr<const std::string> round;
    if (!found.round.empty()) round = std::make_shared<const std::string>(std::move(found.round));
    Enqueue(std::exchange(found.suspects, {}), round);
    if (!best_ || found.compared.compared > best_->compared.compared) best_ = std::move(found);
  }

  void Enqueue(std::vector<Suspect> suspects, const std::shared_ptr<const std::string>& round) {
    const auto is_harm = [](const Suspect& it) { return it.gravity >= Gravity::kHarm; };
    for (Suspect& suspect : suspects) {
      const auto lesser = std::ranges::find_if_not(waiting_, is_harm, &Waiting::suspect);
      const auto place = is_harm(suspect) ? lesser : waiting_.end();
      waiting_.insert(place, {std::move(suspect), round});
    }
  }

  void Count() {
    campaign::Compared& all = compared_;
    if (!best_) return void(++all.unfinished);
    all.Add(best_->compared);
    ++all.performed;
    if (case_.histories > 0) return;
    ++all.cases;
    if (has_failed_) return;
    if (!best_->inconclusive.empty()) {
      all.inconclusive = "seed " + std::to_string(case_.seed) + ": " + best_->inconclusive;
      return;
    }
    ++all.equal;
    all.idle = best_->idle;
    if (all.idle.empty()) ++all.stored;
  }

  const PairCase& case_;
  const Bench& bench_;
  Lessons& lessons_;
  size_t wanted_;  // Executions.
  size_t begun_ = 0;
  size_t executing_ = 0;
  std::optional<Discovery> best_;
  size_t steps_to_repeat_ = 0;      // Of the round. A repetition of them may show more.
  size_t steps_ = SIZE_MAX;         // Those of the current repetition.
  std::set<std::string> left_out_;  // Histories that have brought a server down.
  std::set<std::string> steady_;    // The causes of the differences that are no chance.
  std::set<Mark> unsteady_;
  std::list<Waiting> waiting_;  // Harm comes first.
  bool is_asking_for_blocks_ = false;
  bool has_failed_ = false;
  campaign::Compared compared_;
};

}  // namespace

Result<campaign::Compared> Perform(const PairCase& one, const Bench& bench, Lessons& lessons) {
  return Performance(one, bench, lessons).Run();
}

}  // namespace atrest::compare
