#include "harness/conformance/tasks/compare/comparison.h"

#include <algorithm>
#include <list>
#include <map>
#include <memory>
#include <optional>
#include <utility>

#include "harness/base/text.h"
#include "harness/conformance/cases/rounds/arguments.h"
#include "harness/conformance/cases/rounds/round.h"
#include "harness/conformance/decide/policy/decision.h"
#include "harness/conformance/tasks/compare/blame.h"
#include "harness/conformance/tasks/compare/findings.h"
#include "harness/conformance/tasks/fuzz/campaign_jobs.h"
#include "harness/drivers/process/interruption.h"
#include "harness/drivers/process/jobs.h"
#include "harness/scenario/needs.h"
#include "harness/scenario/verdict/own_users.h"
#include "reference/base/assign.h"
#include "reference/env/posix_env.h"

namespace atrest::compare {
namespace {

using policy::Gravity;
using verdict::Rule;

// However short the time is, the first round may go on for so much longer.
constexpr int64_t kFirstRoundOvertimeMs = 20'000;
constexpr size_t kRepeatsOfRoundMax = 2;
constexpr size_t kWaitingMax = 200;  // With more suspects, no further case is begun.
constexpr size_t kFailuresMax = 8;   // With so many, only harm is still examined.

// What one execution of a case or a round has shown.
struct Discovery {
  uint64_t steps = 0;
  uint64_t compared = 0;
  uint64_t unreached = 0;
  uint64_t histories = 0;
  std::string inconclusive;
  std::string idle;
  std::set<std::string> notices;
  std::set<std::string> accepted;
  std::vector<std::string> trace;
  std::vector<Divergence> suspects;
  std::string round;  // As PrintCase writes it, if it has several histories and a suspect.
};
NLOHMANN_DEFINE_TYPE_NON_INTRUSIVE(Discovery, steps, compared, unreached, histories, inconclusive,
                                   idle, notices, accepted, trace, suspects, round)

// A case or a round, with its executions and their suspects.
struct Origin {
  uint64_t seed = 0;
  uint64_t histories = 0;  // 0 for an ordinary case.
  size_t wanted = 1;       // Executions.
  size_t begun = 0;
  size_t busy = 0;  // Executions and suspects.
  std::optional<Discovery> best = {};
  bool has_failed = false;
  size_t steps_to_repeat = 0;           // Of the round. A repetition of them may show more.
  size_t steps = SIZE_MAX;              // Those of the current repetition.
  std::set<std::string> left_out = {};  // Histories that have brought a server down.
  std::set<std::string> settled = {};   // The keys of its steady differences.
  std::set<std::pair<size_t, std::string>> unsteady = {};  // Steps, with their left answers.
};

struct Waiting {
  Origin* origin;
  Divergence suspect;
  Examination::Round round;
  std::optional<Examination> examination = {};
};

class Comparer {
 public:
  Comparer(const Plan& plan, const Events& events, const Case* saved)
      : plan_(plan), events_(events), saved_(saved), pair_(plan.pair) {
    pair_.left.options.directory = pair_.right.options.directory = "";
  }

  Result<Comparison> Run() {
    ATREST_TRY(Prepare());
    const int64_t end_ms = plan_.time_ms > 0 ? plan_.time_ms + campaign::kOvertimeMs : 0;
    ATREST_TRY(DoTasks([this] { return NextTask(); }, end_ms,
                       [this] { Tell(performed_, cases_ + rounds_, /*is_shrinking=*/false); }));
    ConcludeUnexamined();
    ATREST_TRY(failure_);
    if (plan_.shrink_runs > 0 && saved_ == nullptr) {
      const int64_t began_ms = NowMs();
      findings_.BeginShrinking(plan_.shrink_ms, kinship_);
      ATREST_TRY(DoTasks([this] { return findings_.NextShrinkingTask(); },
                         plan_.shrink_ms > 0 ? began_ms + plan_.shrink_ms : 0,
                         [this] { Tell(findings_.shrunk(), findings_.to_shrink(), true); }));
      all_.shrink_ms = NowMs() - began_ms;
    }
    ATREST_ASSIGN(all_.divergences, findings_.Conclude());
    return std::move(all_);
  }

 private:
  Status Prepare() {
    ATREST_ASSIGN(options_, CommonOptions(pair_.left, pair_.right, plan_.steps));
    if (!options_.capabilities.contains(scenario::kNeedsJetstream)) return {};
    kinship_.has_baseline = plan_.has_baseline;
    // A dense case was saved for its difference, which counts between any two releases.
    if (saved_ != nullptr && saved_->is_dense) return {};
    ATREST_ASSIGN(const auto left, pair_.left.make(pair_.left.options));
    ATREST_ASSIGN(const auto right, pair_.right.make(pair_.right.options));
    kinship_.is_same_release =
        generate::ReleaseIn(left->Info().version) == generate::ReleaseIn(right->Info().version);
    blocks_ = Blocks::kUnknown;
    return {};
  }

  int64_t NowMs() { return (clock_.NowNs() - began_ns_) / 1'000'000; }
  bool IsLate(int64_t overtime_ms = 0) {
    return plan_.time_ms > 0 && NowMs() >= plan_.time_ms + overtime_ms;
  }
  void Tell(size_t done, size_t all, bool is_shrinking) const {
    if (events_.progress) events_.progress(done, all, is_shrinking);
  }

  // Tasks that are still under way at `end_ms` are given up.
  Status DoTasks(const std::function<std::optional<Task>()>& next, int64_t end_ms,
                 const std::function<void()>& waiting) {
    std::map<size_t, Task> begun;
    size_t count = 0;
    runner::Jobs jobs;
    jobs.jobs = plan_.jobs;
    jobs.has_next = [&] {
      std::optional<Task> task = next();
      if (task) begun.emplace(count++, *task);
      return task.has_value();
    };
    jobs.work = [&](size_t piece) { return begun.at(piece).work(); };
    jobs.done = [&](size_t piece, const std::optional<std::string>& answer,
                    const std::string& how) {
      if (answer) begun.at(piece).take(*answer);
      if (!answer && all_.error.empty()) all_.error = "a job of the comparison failed: " + how;
      begun.erase(piece);
      ConcludeExamined();
    };
    jobs.is_stopped = [&] {
      return runner::Interruption::Signal() != 0 || !all_.error.empty() || !failure_.ok() ||
             (end_ms > 0 && NowMs() >= end_ms);
    };
    jobs.is_urgent = [] { return true; };
    jobs.waiting = waiting;
    return runner::DoInJobs(jobs);
  }

  // Examinations mostly wait, so some jobs are kept for the rounds, which use the processors.
  std::optional<Task> NextTask() {
    ConcludeExamined();
    std::optional<Task> task;
    if (discovering_ < plan_.jobs / 4) task = NextDiscovery();
    if (!task) task = NextOfExaminations();
    return task ? task : NextDiscovery();
  }

  std::optional<Task> NextOfExaminations() {
    if (waiting_.empty() || blocks_ == Blocks::kAsked) return std::nullopt;
    if (blocks_ == Blocks::kUnknown) {
      blocks_ = Blocks::kAsked;
      return TaskOf([this] { return HaveSameBlocks(pair_); },
                    [this](bool are_same) {
                      kinship_.has_same_blocks = are_same;
                      blocks_ = Blocks::kKnown;
                    });
    }
    // One example of a key often settles the others, so they wait for it.
    std::map<std::string, size_t> examples;
    for (Waiting& it : waiting_) {
      const size_t most = GravityOf(it.suspect, plan_.has_baseline) == Gravity::kHarm ? 1 : 2;
      if (++examples[KeyOf(it.suspect)] > most && !it.examination) continue;
      if (findings_.FailureLike(it.suspect) != nullptr) continue;
      if (!it.examination && IsNeedless(it)) continue;
      if (!it.examination) {
        const bool needs_others = it.origin->unsteady.contains(MarkOf(it.suspect));
        it.examination.emplace(it.suspect, it.round, needs_others, pair_, kinship_);
      }
      if (auto task = it.examination->Next()) return task;
    }
    // An examination may be over before its first task.
    return ConcludeExamined() ? NextOfExaminations() : std::nullopt;
  }

  static std::pair<size_t, std::string> MarkOf(const Divergence& suspect) {
    return {suspect.step_in_round, suspect.difference.mismatch.left};
  }

  bool IsNeedless(const Waiting& it) {
    if (GravityOf(it.suspect, plan_.has_baseline) >= Gravity::kHarm) return false;
    const size_t failures = findings_.CountFailures();
    return it.origin->settled.contains(KeyOf(it.suspect)) || failures >= kFailuresMax ||
           (failures > 0 && IsLate());
  }

  // Returns whether any suspect has been concluded.
  bool ConcludeExamined() {
    for (Waiting& it : waiting_) {
      if (it.examination) Enqueue(it.examination->TakeFurther(), nullptr, *it.origin);
    }
    const auto is_concluded = [&](Waiting& it) {
      if (it.examination && it.examination->is_busy()) return false;
      if (Divergence* failure = findings_.FailureLike(it.suspect)) {
        ++failure->count;
        it.origin->has_failed = true;
      } else if (it.examination && it.examination->IsOver()) {
        Take(it.examination->Outcome(), it);
      } else if (it.examination || !IsNeedless(it)) {
        return false;
      } else if (!it.origin->settled.contains(KeyOf(it.suspect))) {
        ++unexamined_;
      }
      --it.origin->busy;
      return true;
    };
    const bool has_any = waiting_.remove_if(is_concluded) > 0;
    origins_.remove_if([&](Origin& origin) { return ConcludeOrigin(origin); });
    return has_any;
  }

  void Take(Divergence divergence, const Waiting& of) {
    Origin& origin = *of.origin;
    origin.has_failed = origin.has_failed || divergence.counts();
    if (divergence.rule == Rule::kFlaky || divergence.rule == Rule::kBaseline) {
      ++all_.unsteady;
      origin.unsteady.insert(MarkOf(of.suspect));
      if (findings_.CountFailures() == 0 && origin.begun == 1)
        origin.steps_to_repeat = std::max(origin.steps_to_repeat, of.suspect.step_in_round + 1);
      if (findings_.CountFailures() == 0 && IsIncomplete(origin)) origin.steps_to_repeat = SIZE_MAX;
    } else if (divergence.rule != Rule::kUnanswered) {
      // The next fault of this kind may be one that no known defect explains.
      if (divergence.gravity == Gravity::kAnswer) origin.settled.insert(KeyOf(divergence));
      if (divergence.is_end &&
          origin.left_out.size() + divergence.histories.size() < origin.histories) {
        origin.left_out.insert(divergence.histories.begin(), divergence.histories.end());
        origin.steps_to_repeat = SIZE_MAX;
      }
    }
    const auto added = findings_.Add(std::move(divergence));
    if (!added.ok()) {
      failure_ = added.status();
    } else if (const Divergence* it = added.value(); it != nullptr && it->counts()) {
      const Difference& seen = it->difference;
      if (events_.found && told_.emplace(seen.kind, seen.fault.kind).second) events_.found(*it);
    }
  }

  static bool IsIncomplete(const Origin& origin) {
    constexpr uint64_t kPercentMin = 90;
    return origin.best && 100 * origin.best->compared < kPercentMin * origin.best->steps;
  }

  bool WantsExecution(const Origin& origin) {
    return origin.begun < origin.wanted && !IsLate() &&
           (!origin.has_failed || origin.begun >= attempts_);
  }

  // A difference that has not recurred alone may need the other streams. Besides, a history ends
  // where the servers diverge, and a round where one of them ends.
  bool ConcludeOrigin(Origin& origin) {
    if (origin.busy > 0 || WantsExecution(origin)) return false;
    if (origin.steps_to_repeat > 0 && origin.histories > 0 &&
        origin.begun < attempts_ + kRepeatsOfRoundMax) {
      origin.steps = std::exchange(origin.steps_to_repeat, 0);
      origin.wanted = origin.begun + 1;
      if (WantsExecution(origin)) return false;
    }
    Count(origin);
    return true;
  }

  void Count(const Origin& origin) {
    if (!origin.best) return;
    const Discovery& best = *origin.best;
    all_.steps += best.steps;
    all_.compared += best.compared;
    all_.unreached += best.unreached;
    all_.histories += best.histories;
    const std::string seed = "seed " + std::to_string(origin.seed) + ": ";
    for (const std::string& line : best.trace) traces_[origin.seed].push_back(seed + line);
    if (origin.histories > 0) return;
    ++all_.cases;
    if (origin.has_failed) return;
    if (!best.inconclusive.empty()) {
      if (all_.inconclusive++ == 0) all_.doubt = seed + best.inconclusive;
      return;
    }
    ++all_.equal;
    if (!best.idle.empty() && all_.idle++ == 0 && all_.inconclusive == 0) all_.doubt = best.idle;
  }

  // Once the outcome is certain, only harm is still worth a line.
  void ConcludeUnexamined() {
    for (Waiting& it : waiting_) {
      const Gravity gravity = GravityOf(it.suspect, plan_.has_baseline);
      if (findings_.FailureLike(it.suspect) != nullptr) continue;
      if (findings_.CountFailures() > 0 && gravity < Gravity::kHarm) {
        ++unexamined_;
        continue;
      }
      if (!it.examination) it.examination.emplace(it.suspect, nullptr, false, pair_, kinship_);
      Take(it.examination->Outcome(), it);
    }
    waiting_.clear();
    if (unexamined_ > 0) {
      all_.notices.insert("The outcome was then certain, so atrest did not examine " +
                          Counted(unexamined_, "other difference") + ".");
    }
    for (const Origin& origin : origins_) Count(origin);
    origins_.clear();
    all_.unfinished = discovering_;
    for (const auto& [seed, lines] : traces_)
      all_.trace.insert(all_.trace.end(), lines.begin(), lines.end());
  }

  // What shows in a short case shows in most histories, and would take long to trace there.
  bool BeginOrigin() {
    if (IsLate() || waiting_.size() > kWaitingMax) return false;
    const auto seed_of = [&](uint64_t number) { return plan_.seed + number * plan_.seed_step; };
    if (cases_begun_ < cases_) {
      origins_.push_back({saved_ != nullptr ? saved_->seed : seed_of(cases_begun_), 0, attempts_});
      ++cases_begun_;
      return true;
    }
    if (rounds_begun_ == rounds_ || (rounds_begun_ == 0 && !origins_.empty())) return false;
    if (rounds_begun_ == 0 && findings_.CountFailures() > 0) {
      all_.notices.insert(
          "Differential testing was left out, because the cases have failed already.");
      return false;
    }
    const uint64_t left = plan_.histories - rounds_begun_ * kHistoriesPerRound;
    origins_.push_back({seed_of(rounds_begun_++), std::min(kHistoriesPerRound, left), attempts_});
    return true;
  }

  std::optional<Task> NextDiscovery() {
    if (discovering_ >= plan_.case_jobs) return std::nullopt;
    auto origin =
        std::ranges::find_if(origins_, [&](const auto& it) { return WantsExecution(it); });
    if (origin == origins_.end() && !BeginOrigin()) return std::nullopt;
    if (origin == origins_.end()) --origin;
    const bool is_first = origin->begun++ == 0;
    ++origin->busy;
    ++discovering_;
    return TaskOf([this, origin, is_first] { return Discover(*origin, is_first); },
                  [this, origin](Discovery found) { TakeDiscovery(std::move(found), *origin); });
  }

  Discovery Discover(const Origin& origin, bool is_first) {
    Pair pair = is_first && saved_ != nullptr ? plan_.pair : pair_;
    const int64_t overtime_ms = origin.seed == plan_.seed ? kFirstRoundOvertimeMs : 0;
    pair.is_over = [&] { return IsLate(overtime_ms); };
    if (saved_ != nullptr) return Described(*saved_, RunPair(*saved_, pair), "case");
    if (origin.histories == 0) {
      const auto* property = plan_.properties[origin.seed % plan_.properties.size()];
      const Case one = MakeCase(origin.seed, options_, property);
      return Described(one, RunPair(one, pair), "case");
    }
    // A target may lack a setting of the round's starts, and then stores nothing.
    Discovery found = DiscoverInRound(origin, pair, /*is_plain=*/false);
    if (found.idle.empty() || !found.suspects.empty()) return found;
    return DiscoverInRound(origin, pair, /*is_plain=*/true);
  }

  Discovery DiscoverInRound(const Origin& origin, const Pair& pair, bool is_plain) {
    Case round = MakeRound(origin.seed, origin.histories, options_, is_plain);
    const size_t steps = round.scenario.steps.size();
    std::set<std::string> histories = HistoriesOf(round);
    std::erase_if(histories, [&](const std::string& it) { return origin.left_out.contains(it); });
    round = PartOfRound(round, histories, origin.steps - 1);
    Arguments arguments(round.scenario);
    const PairOutcome outcome = RunPair(round, pair, {.arguments = &arguments});
    Discovery found = Described(round, outcome, "round");
    found.steps += steps - round.scenario.steps.size();
    found.histories = (origin.histories * found.steps + steps - 1) / steps;
    found.unreached = outcome.unreached;
    if (!outcome.idle.empty()) found.compared = 0;
    found.trace.clear();
    return found;
  }

  Discovery Described(const Case& one, const PairOutcome& outcome, const std::string& name) const {
    Discovery found{.steps = outcome.planned,
                    .compared = outcome.compared,
                    .inconclusive = outcome.inconclusive,
                    .idle = outcome.idle,
                    .notices = outcome.notices,
                    .accepted = outcome.accepted,
                    .trace = plan_.is_verbose ? outcome.trace : std::vector<std::string>(),
                    .suspects = SuspectsOf(one, outcome),
                    .round = ""};
    const std::string why =
        (one.is_dense ? outcome.inconclusive + outcome.idle : "") + outcome.cut_short;
    if (!why.empty()) {
      found.notices.insert("The " + name + " of seed " + std::to_string(one.seed) +
                           " is incomplete: " + why + ".");
    }
    if (one.is_dense && !found.suspects.empty() && HistoriesOf(one).size() > 1)
      found.round = PrintCase(one);
    return found;
  }

  void TakeDiscovery(Discovery found, Origin& origin) {
    --discovering_;
    --origin.busy;
    if (!origin.best) ++performed_;
    all_.notices.merge(found.notices);
    all_.accepted.merge(found.accepted);
    if (!found.inconclusive.empty()) origin.steps_to_repeat = SIZE_MAX;
    Examination::Round round;
    if (!found.round.empty()) round = std::make_shared<const std::string>(std::move(found.round));
    Enqueue(std::exchange(found.suspects, {}), round, origin);
    if (!origin.best || found.compared > origin.best->compared) origin.best = std::move(found);
  }

  void Enqueue(std::vector<Divergence> suspects, const Examination::Round& round, Origin& origin) {
    const auto is_harm = [&](const Divergence& it) {
      return GravityOf(it, plan_.has_baseline) >= Gravity::kHarm;
    };
    for (Divergence& suspect : suspects) {
      const auto lesser = std::ranges::find_if_not(waiting_, is_harm, &Waiting::suspect);
      const auto place = is_harm(suspect) ? lesser : waiting_.end();
      waiting_.insert(place, {&origin, std::move(suspect), round});
      ++origin.busy;
    }
  }

  const Plan& plan_;
  const Events& events_;
  const Case* const saved_;
  Pair pair_;  // It keeps no stores.
  generate::GenerateOptions options_;
  env::SystemClock clock_;
  const int64_t began_ns_ = clock_.NowNs();
  const size_t attempts_ = std::max(plan_.attempts, saved_ ? saved_->scenario.attempts : 1);
  const uint64_t cases_ = saved_ != nullptr ? 1 : plan_.cases;
  const uint64_t rounds_ = (plan_.histories + kHistoriesPerRound - 1) / kHistoriesPerRound;
  uint64_t cases_begun_ = 0;
  uint64_t rounds_begun_ = 0;
  size_t performed_ = 0;
  size_t discovering_ = 0;
  size_t unexamined_ = 0;
  policy::Kinship kinship_;
  enum class Blocks { kUnknown, kAsked, kKnown } blocks_ = Blocks::kKnown;
  std::list<Origin> origins_;
  std::list<Waiting> waiting_;  // Harm comes first.
  Findings findings_{plan_, pair_};
  std::set<std::pair<std::string, std::string>> told_;
  std::map<uint64_t, std::vector<std::string>> traces_;  // By seed.
  Status failure_;
  Comparison all_;
};

}  // namespace

size_t Comparison::CountFailures() const {
  return static_cast<size_t>(std::ranges::count_if(divergences, &Divergence::counts));
}

std::vector<std::string> Comparison::AcceptedHarm() const {
  std::map<std::string, uint64_t> by_kind;
  for (const Divergence& it : divergences) {
    if (it.difference.fault.is_harm && !policy::FailsRun(it.rule))
      by_kind[it.difference.fault.kind] += it.count;
  }
  std::vector<std::string> counts;
  counts.reserve(by_kind.size());
  for (const auto& [kind, count] : by_kind)
    counts.push_back(
        Counted(count, kind, kind + (kind.ends_with('s') || kind.ends_with('h') ? "es" : "s")));
  std::vector<std::string> clauses;
  if (!counts.empty()) clauses.push_back("accepted, but only on one server: " + Join(counts));
  if (!accepted.empty()) {
    clauses.push_back("accepted on request, although data may be lost: " +
                      Join(std::vector(accepted.begin(), accepted.end())));
  }
  return clauses;
}

// An early end leaves out the same steps of every round: the damage, the faults and the last reads.
std::string Comparison::WhyUndecided() const {
  if (inconclusive > 0 || (equal > 0 && idle == equal)) return doubt;
  if (steps == 0 && unfinished > 0) return "no round had ended when the time was over";
  if (2 * compared < steps) return "less than half of the answers were compared";
  return 4 * unreached > steps ? "the rounds have ended before more than a quarter of their steps"
                               : "";
}

Result<Comparison> RunComparison(const Plan& plan, const Events& events) {
  return Comparer(plan, events, nullptr).Run();
}

Result<Comparison> ReplayCase(const Plan& plan, const Case& one) {
  Plan replay = plan;
  replay.histories = 0;
  replay.keep.clear();
  if (one.is_dense) replay.case_jobs = plan.jobs;
  return Comparer(replay, {}, &one).Run();
}

Result<generate::GenerateOptions> CommonOptions(const Target& left, const Target& right,
                                                size_t steps) {
  ATREST_ASSIGN(const auto of_left, left.make(left.options));
  ATREST_ASSIGN(const auto of_right, right.make(right.options));
  const driver::TargetInfo one = of_left->Info();
  const driver::TargetInfo other = of_right->Info();
  const auto has = [](const driver::TargetInfo& info, const std::string& capability) {
    return std::ranges::contains(info.capabilities, capability);
  };
  if (has(one, scenario::kNeedsJetstream) != has(other, scenario::kNeedsJetstream))
    return Status(Code::kInvalid, "a JetStream server can be compared only with another one");
  generate::GenerateOptions options{steps, {}};
  for (const std::string& name : one.capabilities) {
    if (has(other, name)) options.capabilities.insert(name);
  }
  options.history.server =
      std::min(generate::ReleaseIn(one.version), generate::ReleaseIn(other.version));
  for (const driver::TargetInfo* info : {&one, &other}) {
    if (info->lacks.contains(verdict::kOwnAccounts))
      options.history.features.erase(generate::Feature::kAccounts);
    if (info->lacks.contains(verdict::kMqttLogin))
      options.history.features.erase(generate::Feature::kMqtt);
  }
  return options;
}

}  // namespace atrest::compare
