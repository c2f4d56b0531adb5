#include "harness/conformance/fuzz/compare/comparison.h"

#include <algorithm>
#include <iterator>
#include <map>
#include <nlohmann/json.hpp>
#include <optional>
#include <utility>

#include "harness/base/packed_json.h"
#include "harness/conformance/fuzz/campaign/reduce_failure.h"
#include "harness/conformance/fuzz/compare/dense/arguments.h"
#include "harness/conformance/fuzz/compare/dense/round.h"
#include "harness/conformance/fuzz/compare/isolation.h"
#include "harness/drivers/process/interruption.h"
#include "harness/drivers/process/jobs.h"
#include "harness/scenario/needs.h"
#include "reference/base/assign.h"
#include "reference/env/posix_env.h"

namespace atrest::compare {

NLOHMANN_DEFINE_TYPE_NON_INTRUSIVE(Mismatch, field, left, right)
NLOHMANN_DEFINE_TYPE_NON_INTRUSIVE(Difference, step, mismatch, kind)
NLOHMANN_DEFINE_TYPE_NON_INTRUSIVE(Blame, finding, defects, is_on_record, has_new_panic, is_decided)
NLOHMANN_DEFINE_TYPE_NON_INTRUSIVE(Divergence, case_text, steps, seed, is_dense, difference, blames,
                                   weight, is_steady, stage)
NLOHMANN_DEFINE_TYPE_NON_INTRUSIVE(Comparison, cases, idle, histories, whole_rounds, steps,
                                   compared, unsteady, doubt, notices, trace, divergences, error)

namespace {

using CaseKind = CaseReport::Kind;
using Stage = Divergence::Stage;

void AddPart(const Comparison& part, Comparison& whole) {
  for (size_t i = 0; i < part.cases.size(); ++i) whole.cases[i] += part.cases[i];
  for (const auto count : {&Comparison::idle, &Comparison::histories, &Comparison::whole_rounds,
                           &Comparison::steps, &Comparison::compared, &Comparison::unsteady})
    whole.*count += part.*count;
  if (whole.doubt.empty() || part.CasesThatAre(CaseKind::kInconclusive) > 0)
    whole.doubt = part.doubt;
  if (whole.error.empty()) whole.error = part.error;
  whole.notices.insert(part.notices.begin(), part.notices.end());
  whole.trace.insert(whole.trace.end(), part.trace.begin(), part.trace.end());
  whole.divergences.insert(whole.divergences.end(), part.divergences.begin(),
                           part.divergences.end());
}

// Keeps so many of the shortest examples of each kind and weight. Those that count come first.
void KeepOfEach(size_t count, std::vector<Divergence>& all) {
  std::ranges::stable_sort(all, {}, [](const Divergence& it) {
    return std::tuple(it.weight, !it.is_steady, it.steps.size());
  });
  std::map<std::pair<Weight, std::string>, size_t> seen;
  std::erase_if(all, [&](const auto& it) {
    return ++seen[{it.weight, it.difference.kind}] > count;
  });
}

std::vector<Divergence> TakeAt(Stage stage, Comparison& comparison) {
  const auto is_at_stage = [&](const Divergence& it) { return it.stage == stage; };
  std::vector<Divergence> taken;
  std::ranges::copy_if(comparison.divergences, std::back_inserter(taken), is_at_stage);
  std::erase_if(comparison.divergences, is_at_stage);
  return taken;
}

bool HasSteadyLike(const Divergence& one, const Comparison& comparison) {
  return std::ranges::any_of(comparison.divergences, [&](const Divergence& it) {
    return it.is_steady && it.weight == one.weight && it.difference.kind == one.difference.kind;
  });
}

bool IsCutOff(const Comparison& comparison) {
  return runner::Interruption::Signal() != 0 || !comparison.error.empty();
}

class Comparer {
 public:
  explicit Comparer(const Plan& plan) : plan_(plan), pair_(plan.pair) {
    pair_.left.options.directory = pair_.right.options.directory = "";
  }

  Status Prepare() {
    ATREST_ASSIGN(options_, CommonOptions(pair_.left, pair_.right, plan_.steps));
    if (!options_.capabilities.contains(scenario::kNeedsJetstream)) return {};
    ATREST_ASSIGN(const auto left, pair_.left.make(pair_.left.options));
    ATREST_ASSIGN(const auto right, pair_.right.make(pair_.right.options));
    kinship_ = {plan_.has_baseline, generate::ReleaseIn(left->Info().version) ==
                                        generate::ReleaseIn(right->Info().version)};
    return {};
  }

  Result<Comparison> Run(const std::function<void(size_t, size_t)>& watch) {
    const uint64_t rounds = (plan_.histories + kHistoriesPerRound - 1) / kHistoriesPerRound;
    const auto perform = [&](auto work, uint64_t before, uint64_t pieces) {
      return InJobs(
          pieces, std::bind_front(work, this), [this] { return IsLate(); },
          [&](size_t done) { watch(before + done, plan_.cases + rounds); });
    };
    ATREST_ASSIGN(Comparison all, perform(&Comparer::OfCase, 0, plan_.cases));
    ATREST_TRY(ShrinkEachKind(all));
    // What shows in a short case shows in most histories, and would take long to trace there.
    if (all.Count(Weight::kCounts) == 0 && all.error.empty()) {
      ATREST_ASSIGN(const Comparison dense, perform(&Comparer::OfRound, plan_.cases, rounds));
      AddPart(dense, all);
    } else if (rounds > 0) {
      all.notices.insert("No dense histories were run, because the cases have failed already.");
    }
    std::vector<Divergence> unexamined = TakeAt(Stage::kUnexamined, all);
    ATREST_TRY(ShrinkEachKind(all));
    if (all.Count(Weight::kCounts) == 0 && !IsCutOff(all)) {
      ATREST_TRY(ExamineEachKind(std::move(unexamined), all));
      ATREST_TRY(ShrinkEachKind(all));
    }
    for (Divergence& divergence : all.divergences) ATREST_TRY(Save(divergence));
    KeepOfEach(1, all.divergences);
    return all;
  }

  Comparison Replay(const Case& one) {
    // It was saved for its difference, which counts between any two releases.
    if (one.is_dense) kinship_.is_same_release = knows_blocks_ = true;
    PairOutcome outcome = RunPair(one, plan_.pair);
    CaseReport report{.shrunk = one,
                      .difference = {},
                      .trace = outcome.trace,
                      .why = outcome.cut_short + outcome.inconclusive,
                      .idle = outcome.idle};
    if (!outcome.inconclusive.empty()) report.kind = CaseKind::kInconclusive;
    if (outcome.difference) report.kind = CaseKind::kDifferent;
    report.difference = outcome.difference.value_or(Difference());
    report.first = std::move(outcome);
    Comparison all = OfReport(one, report);
    for (const Divergence& seen : TakeAt(Stage::kUnexamined, all)) {
      if (all.Count(Weight::kCounts) == 0) AddPart(ExamineAlone(seen), all);
    }
    return all;
  }

 private:
  bool IsLate() {
    return plan_.time_ms > 0 && clock_.NowNs() - began_ns_ >= plan_.time_ms * 1'000'000;
  }

  // The parts are added in the order of their pieces, so the jobs do not change the result.
  Result<Comparison> InJobs(size_t pieces, const std::function<Comparison(size_t)>& work,
                            const std::function<bool()>& is_over,
                            const std::function<void(size_t)>& watch) const {
    std::map<size_t, Comparison> parts;
    Comparison all;
    runner::Jobs jobs;
    jobs.jobs = plan_.jobs;
    jobs.pieces = pieces;
    jobs.work = [&](size_t piece) { return PackedJson(work(piece)); };
    jobs.done = [&](size_t piece, const std::optional<std::string>& answer,
                    const std::string& how) {
      if (answer) parts[piece] = UnpackedJson(*answer).get<Comparison>();
      if (!answer && all.error.empty()) all.error = "a job of the comparison failed: " + how;
    };
    jobs.is_stopped = [&] { return runner::Interruption::Signal() != 0 || !all.error.empty(); };
    jobs.is_urgent = [] { return true; };
    jobs.is_over = is_over;
    if (watch) jobs.waiting = [&] { watch(parts.size()); };
    ATREST_TRY(runner::DoInJobs(jobs));
    for (const auto& [piece, part] : parts) AddPart(part, all);
    return all;
  }

  // If the shortest example of a kind proves to be a race, another one takes its place.
  Status ShrinkEachKind(Comparison& all) {
    constexpr int kExamplesMax = 3;
    std::vector<Divergence> waiting = TakeAt(Stage::kUnshrunk, all);
    for (int i = 0; i < kExamplesMax && !waiting.empty() && (i == 0 || !IsCutOff(all)); ++i) {
      std::vector<Divergence> chosen = waiting;
      KeepOfEach(1, chosen);
      const auto turns = static_cast<int64_t>((chosen.size() + plan_.jobs - 1) / plan_.jobs);
      const auto shrink = [&](size_t at) { return Shrink(chosen[at], plan_.shrink_ms / turns); };
      ATREST_ASSIGN(Comparison shrunk, InJobs(chosen.size(), shrink, [] { return false; }, {}));
      if (IsCutOff(shrunk)) AddPart({.divergences = chosen}, shrunk);
      for (Divergence& divergence : shrunk.divergences) divergence.stage = Stage::kFinal;
      std::erase_if(waiting, [&](const Divergence& it) {
        return HasSteadyLike(it, shrunk) ||
               std::ranges::count(chosen, it.case_text, &Divergence::case_text) > 0;
      });
      AddPart(shrunk, all);
    }
    return {};
  }

  // No comparison may pass with a kind of difference that it has not examined, however late it is.
  Status ExamineEachKind(std::vector<Divergence> seen, Comparison& all) {
    constexpr size_t kExamplesMax = 2;
    KeepOfEach(kExamplesMax, seen);
    const auto examine = [&](size_t at) { return ExamineAlone(seen[at]); };
    ATREST_ASSIGN(const Comparison part, InJobs(seen.size(), examine, [] { return false; }, {}));
    AddPart(part, all);
    return {};
  }

  Divergence Described(const Case& one, const Difference& difference) const {
    return {PrintCase(one), campaign::StepLines(one.scenario),
            one.seed,       one.is_dense,
            difference,     BlamesFor(one, difference, pair_, plan_.records)};
  }

  Divergence Weighed(const Isolated& found) {
    if (!std::exchange(knows_blocks_, true)) kinship_.has_same_blocks = HaveSameBlocks(pair_);
    Divergence divergence = Described(found.one, found.difference);
    divergence.weight = WeightOf(divergence.blames, kinship_);
    if (divergence.weight != Weight::kNotice) divergence.stage = Stage::kUnshrunk;
    return divergence;
  }

  static Divergence Unconfirmed(const Case& one, Difference seen, Stage stage) {
    seen.step = std::min(seen.step, one.scenario.steps.size() - 1);
    return {.case_text = PrintCase(one),
            .steps = campaign::StepLines(one.scenario),
            .seed = one.seed,
            .is_dense = one.is_dense,
            .difference = std::move(seen),
            .weight = Weight::kNotice,
            .is_steady = false,
            .stage = stage};
  }

  // Either server may have a race, so this does not count. It is named and saved all the same.
  static Comparison Dismissed(const Case& one, const Difference& seen) {
    return {.unsteady = 1, .divergences = {Unconfirmed(one, seen, Stage::kFinal)}};
  }

  Isolation Examine(const Case& one, const PairOutcome& outcome, Comparison& part) {
    Isolation isolation = Isolate(one, outcome, pair_, [this] { return IsLate(); });
    const auto alone = [&](const Difference& it) {
      return PartOfRound(one, {it.history}, it.step);
    };
    for (const Difference& seen : isolation.unsteady) AddPart(Dismissed(alone(seen), seen), part);
    for (const Difference& seen : isolation.unexamined)
      part.divergences.push_back(Unconfirmed(alone(seen), seen, Stage::kUnexamined));
    for (const Isolated& found : isolation.steady) part.divergences.push_back(Weighed(found));
    return isolation;
  }

  Comparison ExamineAlone(const Divergence& seen) {
    const auto one = LoadCase("a difference", seen.case_text, pair_.suite.requirements());
    if (!one.ok()) return {.error = one.status().message()};
    const auto steady = SteadyDifference(one.value(), pair_, seen.difference.kind);
    if (!steady) return Dismissed(one.value(), seen.difference);
    return {.divergences = {Weighed({one.value(), *steady})}};
  }

  Comparison OfCase(uint64_t number) {
    const uint64_t seed = plan_.seed + number * plan_.seed_step;
    const Case one = MakeCase(seed, options_, plan_.properties[seed % plan_.properties.size()]);
    return OfReport(one, CompareCase(one, pair_, plan_.shrink_runs));
  }

  Comparison OfReport(const Case& one, const CaseReport& report) {
    Comparison part{.steps = one.scenario.steps.size(),
                    .compared = report.first.compared,
                    .notices = report.first.notices};
    CaseKind kind = report.kind;
    const std::string seed = "seed " + std::to_string(one.seed) + ": ";
    if (plan_.is_verbose) {
      for (const std::string& line : report.trace) part.trace.push_back(seed + line);
    }
    if (kind == CaseKind::kInconclusive) {
      part.doubt = seed + report.why;
    } else if (kind == CaseKind::kEqual) {
      if (!report.why.empty()) part.notices.insert("The case of " + seed + report.why + ".");
      Examine(one, report.first, part);
      if (part.Count(Weight::kCounts) > 0) kind = CaseKind::kDifferent;
      part.doubt = report.idle;
      part.idle = report.idle.empty() ? 0 : 1;
    } else {
      part.divergences.push_back(Described(report.shrunk, report.difference));
      part.divergences.back().is_steady = kind == CaseKind::kDifferent;
    }
    ++part.cases.at(static_cast<size_t>(kind));
    return part;
  }

  // If a history brings a server down, the round is repeated without it. A history ends where the
  // servers diverge, so the round is also repeated if chance has left much of it uncompared.
  Comparison OfRound(uint64_t number) {
    constexpr int kTriesMax = 3;
    constexpr size_t kPercentMin = 90;
    const uint64_t seed = plan_.seed + number * plan_.seed_step;
    Comparison part{
        .histories = std::min(kHistoriesPerRound, plan_.histories - number * kHistoriesPerRound)};
    const Case whole = MakeRound(seed, part.histories, options_);
    part.steps = whole.scenario.steps.size();
    std::set<std::string> histories = HistoriesOf(whole);
    for (int i = 0; i < kTriesMax && !histories.empty() && (i == 0 || !IsLate()); ++i) {
      Case round = PartOfRound(whole, histories);
      Arguments arguments(round.scenario);
      PairOutcome outcome = RunPair(round, pair_, &arguments);
      part.compared = std::max<uint64_t>(part.compared, outcome.compared);
      part.notices.merge(outcome.notices);
      const std::string why = outcome.inconclusive + outcome.cut_short + outcome.idle;
      if (why.empty() && !outcome.difference) part.whole_rounds = 1;
      if (!why.empty())
        part.notices.insert("The round of seed " + std::to_string(seed) + " is incomplete: " + why +
                            ".");
      const Isolation isolation = Examine(round, outcome, part);
      if (!outcome.difference) {
        const bool is_chance = isolation.steady.empty() && !isolation.unsteady.empty();
        if (is_chance && 100 * outcome.compared < kPercentMin * round.scenario.steps.size())
          continue;
        break;
      }
      const auto culprit = std::ranges::find(isolation.steady, outcome.difference->kind,
                                             [](const Isolated& it) { return it.difference.kind; });
      if (culprit == isolation.steady.end()) {
        NoteUnsteadyEnd(round, *outcome.difference, part);
        continue;
      }
      const std::set<std::string> guilty = HistoriesOf(culprit->one);
      if (std::erase_if(histories, [&](const auto& it) { return guilty.contains(it); }) == 0) break;
    }
    return part;
  }

  static void NoteUnsteadyEnd(const Case& round, const Difference& end, Comparison& part) {
    AddPart(Dismissed(PartOfRound(round, HistoriesOf(round), end.step), end), part);
    part.notices.insert("One server ended the round of seed " + std::to_string(round.seed) +
                        ", but did not do so again: " + end.mismatch.left + " against " +
                        end.mismatch.right + ".");
  }

  Comparison Shrink(const Divergence& found, int64_t limit_ms) {
    const auto one = LoadCase("a difference", found.case_text, pair_.suite.requirements());
    if (!one.ok()) return {.notices = {one.status().message()}, .divergences = {found}};
    const std::optional<Isolated> shrunk =
        Shrunk({one.value(), found.difference}, pair_,
               {plan_.shrink_runs, limit_ms, limit_ms > 0 ? &clock_ : nullptr});
    if (!shrunk) return Dismissed(one.value(), found.difference);
    // The model may know too little about the smaller case to repeat its objection.
    const Divergence smaller = Weighed(*shrunk);
    const bool is_unjudged =
        std::ranges::all_of(smaller.blames, [](const Blame& it) { return it.finding.empty(); });
    return {.divergences = {is_unjudged && smaller.weight == Weight::kNotice ? found : smaller}};
  }

  Status Save(Divergence& divergence) {
    if (plan_.keep.empty()) return {};
    std::string folder = plan_.keep;
    if (divergence.weight != Weight::kCounts) {
      folder += "/accepted";
    } else if (plan_.has_baseline) {
      folder += "/new";
    }
    const std::string stem =
        folder + (divergence.is_dense ? "/round-" : "/seed-") + std::to_string(divergence.seed);
    const int number = ++saved_[stem];
    divergence.file = stem + (number > 1 ? "-" + std::to_string(number) : "") + ".json";
    env::PosixFileSystem files;
    ATREST_TRY(files.MakeDirectories(folder));
    return env::WriteWhole(files, divergence.file, AsBytes(divergence.case_text));
  }

  const Plan& plan_;
  Pair pair_;  // It keeps no stores.
  generate::GenerateOptions options_;
  env::SystemClock clock_;
  const int64_t began_ns_ = clock_.NowNs();
  Kinship kinship_;
  bool knows_blocks_ = false;
  std::map<std::string, int> saved_;
};

}  // namespace

size_t Comparison::Count(Weight weight) const {
  return static_cast<size_t>(std::ranges::count(divergences, weight, &Divergence::weight));
}

Result<Comparison> RunComparison(const Plan& plan,
                                 const std::function<void(size_t, size_t)>& watch) {
  Comparer comparer(plan);
  ATREST_TRY(comparer.Prepare());
  return comparer.Run(watch);
}

Result<Comparison> ReplayCase(const Plan& plan, const Case& one) {
  Comparer comparer(plan);
  ATREST_TRY(comparer.Prepare());
  return comparer.Replay(one);
}

}  // namespace atrest::compare
