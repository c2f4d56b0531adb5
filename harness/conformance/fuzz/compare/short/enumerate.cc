#include "harness/conformance/fuzz/compare/short/enumerate.h"

#include <algorithm>
#include <deque>
#include <map>
#include <set>
#include <utility>

#include "harness/conformance/fuzz/compare/result_facts.h"
#include "harness/conformance/fuzz/compare/short/store_runs.h"
#include "harness/conformance/fuzz/compare/short/tally.h"
#include "harness/conformance/policy/attempts.h"
#include "harness/conformance/runner/scenario_attempts.h"
#include "harness/scenario/kinds.h"
#include "harness/scenario/needs.h"
#include "harness/scenario/verdict/skip_reasons.h"
#include "reference/base/assign.h"

namespace atrest::compare {
namespace {

using Histories = std::vector<ShortHistory>;

// In one trial, so many further stores may search for the histories that bring a server down.
constexpr size_t kSearchingStoresMax = 40;
constexpr size_t kConfirmedKindsMax = 8;

std::string TextOfEnd(const RecordedStep& last) {
  const Facts facts = ResultFacts(/*is_jetstream=*/false).Of(last.seen.front());
  return std::string(scenario::KindOf(last.step->action).name) + ": " + facts.front().Shown();
}

template <typename Outcome>
const Outcome* EndOf(const CourseRecord& record) {
  return record.is_broken ? std::get_if<Outcome>(&record.steps.back()->seen.front().outcome)
                          : nullptr;
}

// Without a step, the only messages are those that the first visit has published.
bool HasReadBack(const CourseRecord& record, size_t depth) {
  const std::string mark = std::string(kSecretText) + (depth == 0 ? kAfterChange : kBeforeChange);
  return std::ranges::any_of(record.steps, [&](const RecordedStep* it) {
    if (it->is_of_history || it->seen.empty() || !scenario::Is<scenario::Read>(it->step->action))
      return false;
    const auto* const read = std::get_if<verdict::Read>(&it->seen.front().outcome);
    return read != nullptr && std::ranges::any_of(read->deliveries, [&](const auto& delivery) {
             return delivery.payload.starts_with(mark);
           });
  });
}

// Takes the stores of one trial, one after another.
class TrialRun {
 public:
  TrialRun(const Trial& trial, const shrink::Bench& bench, env::Clock& clock,
           const Vocabulary& words, const EnumerationOptions& options)
      : trial_(trial), bench_(bench), clock_(clock), words_(words), options_(options) {}

  // The caller charges the work of `runs`, which other trials may share.
  void Take(const Histories& histories, StoreRuns& runs) {
    tally_.histories += histories.size();
    if (tally_.ending) return;
    Status status = Try(histories, runs);
    while (status.ok() && !waiting_.empty() && !tally_.ending) {
      const Histories next = std::move(waiting_.back());
      waiting_.pop_back();
      StoreRuns own = OwnStore(next);
      if (!next.empty()) status = Try(next, own);
      Charge(own);
    }
    if (!status.ok()) tally_.End(verdict::Kind::kHarnessError, status.message());
  }

  void Charge(const StoreRuns& runs) { runs.Charge(trial_, time_); }
  const runner::Profile& time() const { return time_; }

  // Chance can make a correct server differ, so new harm is tried again with its history alone.
  const TrialTally& Confirmed() {
    size_t confirmations = 0;
    for (DeviationGroup& group : tally_.groups) {
      if (!group.is_new_harm() || ++confirmations > kConfirmedKindsMax || RecursAlone(group))
        continue;
      const verdict::Finding& harm = *group.deviation.harm;
      const bool is_certain = verdict::HarmOf(harm) == verdict::Harm::kExposure ||
                              verdict::IsPanic(harm) ||
                              (policy::CountsOnce(harm) && group.is_undisturbed);
      if (is_certain) continue;
      std::erase_if(tally_.all_harm, [&](const verdict::Finding& other) {
        return other.symptom == harm.symptom && other.requirement == harm.requirement;
      });
      group.deviation.summary += " (it did not recur)";
      group.deviation.harm.reset();
    }
    return tally_;
  }

 private:
  // It takes one step at a time, so that a crash shows which history has caused it.
  StoreRuns OwnStore(const Histories& histories) const {
    return StoreRuns({bench_, clock_, words_, histories, patience_});
  }

  bool RecursAlone(DeviationGroup& group) {
    constexpr int kAttempts = 2;
    const Histories alone = {group.shortest};
    for (int attempt = 0; attempt < kAttempts; ++attempt) {
      TrialRun again(trial_, bench_, clock_, words_, options_);
      StoreRuns runs = OwnStore(alone);
      again.Take(alone, runs);
      Charge(runs);
      time_.Add(again.time_);
      for (DeviationGroup& other : again.tally_.groups) {
        if (other.deviation.kind != group.deviation.kind) continue;
        group.deviation = std::move(other.deviation);
        group.example = std::move(other.example);
        return true;
      }
    }
    return false;
  }

  Status Try(const Histories& histories, StoreRuns& runs) {
    ATREST_ASSIGN(const CourseRecord* const twin, runs.Twin(trial_));
    if (twin->is_broken) {
      if (!DealsWithEnd(histories, *twin, runs) && tally_.why_untried.empty()) {
        tally_.why_untried = "\"" + Describe(histories.front(), words_) +
                             "\" fails without the change too, at " +
                             TextOfEnd(*twin->steps.back());
      }
      return {};
    }
    ATREST_ASSIGN(const CourseRecord* const changed, runs.Changed(trial_));
    if (changed->is_broken && (IsRefused(*changed) || DealsWithEnd(histories, *changed, runs)))
      return {};
    runner::Stopwatch stopwatch(time_, clock_);
    tally_.has_read_back = tally_.has_read_back || HasReadBack(*twin, options_.depth) ||
                           HasReadBack(*changed, options_.depth);
    ATREST_ASSIGN(const auto server, bench_.make_driver({}));
    const TwinComparison comparison(trial_, histories, *twin, *changed, *server);
    for (size_t index = 0; index < histories.size(); ++index) {
      if (const auto assessment = comparison.Assess(index, options_.settle))
        tally_.Add(histories[index], *assessment, twin->is_disturbed || changed->is_disturbed);
      ++tally_.tried;
    }
    stopwatch.Book(runner::Profile::kJudging);
    return {};
  }

  // An own format may refuse the change altogether. The scenarios check that this destroys nothing.
  bool IsRefused(const CourseRecord& changed) {
    const auto* const started = EndOf<verdict::Started>(changed);
    const auto is_later_start = [](const RecordedStep* it) {
      return !it->is_of_history && scenario::Is<scenario::Start>(it->step->action);
    };
    if (started == nullptr || !trial_.may_be_refused || tally_.tried > 0 ||
        std::ranges::count_if(changed.steps, is_later_start) != 1)
      return false;
    tally_.End(verdict::Kind::kSkipped, "the store refuses the change: " +
                                            started->refused_switch.value_or(started->refusal));
    tally_.ending->obstacle = verdict::Obstacle::kMissingFeature;
    tally_.ending->has_refused_conversion = !HasKey(trial_.changed.before);
    if (HasKey(trial_.changed.before)) tally_.ending->feature = scenario::kNeedsCipherSwitch;
    return true;
  }

  // Returns false if it is a single history that has crashed the server or made it refuse.
  bool DealsWithEnd(const Histories& histories, const CourseRecord& record, const StoreRuns& runs) {
    const RecordedStep& last = *record.steps.back();
    if (const auto* const lacking = EndOf<verdict::Unimplemented>(record)) {
      LeaveOut(histories, last, lacking->why);
    } else if (EndOf<verdict::TimedOut>(record) != nullptr && runs.store().patience == 1) {
      patience_ = runner::kConfirmingPatience;
      waiting_.push_back(histories);
    } else if (EndOf<verdict::Crashed>(record) == nullptr &&
               EndOf<verdict::Started>(record) == nullptr &&
               EndOf<verdict::Answered>(record) == nullptr) {
      const size_t owner = last.owner.history;
      const bool is_late = EndOf<verdict::TimedOut>(record) != nullptr;
      tally_.End(
          is_late ? verdict::Kind::kTimeout : verdict::Kind::kUndecided,
          (owner == StepOwner::kAll ? ""
                                    : "after \"" + Describe(histories[owner], words_) + "\", ") +
              TextOfEnd(last));
    } else if (histories.size() == 1) {
      return false;
    } else if (!runs.store().is_side_by_side && (searching_stores_ += 2) > kSearchingStoresMax) {
      if (tally_.why_untried.empty())
        tally_.why_untried = "their store fails at " + TextOfEnd(last);
    } else {
      Split(histories, record.suspect);
    }
    return true;
  }

  // The shorter histories are tried first.
  void Split(const Histories& histories, size_t suspect) {
    Histories first;
    Histories rest;
    for (size_t index = 0; index < histories.size(); ++index) {
      const bool is_first =
          suspect == StepOwner::kAll ? index < histories.size() / 2 : index == suspect;
      (is_first ? first : rest).push_back(histories[index]);
    }
    waiting_.push_back(std::move(rest));
    waiting_.push_back(std::move(first));
  }

  // The target lacks the change, the settings of this store, or one of the steps.
  void LeaveOut(Histories histories, const RecordedStep& last, const std::string& why) {
    if (!last.is_of_history) {
      tally_.End(verdict::Kind::kSkipped, verdict::kUnimplemented + why);
      const bool lacks_rotation = why.ends_with(verdict::kWhyNoPreviousKey);
      tally_.ending->obstacle =
          lacks_rotation ? verdict::Obstacle::kMissingFeature : verdict::Obstacle::kUnimplemented;
      if (lacks_rotation) tally_.ending->feature = scenario::kNeedsKeyRotation;
      return;
    }
    if (tally_.why_unsupported.empty()) tally_.why_unsupported = why;
    tally_.histories -= std::erase_if(histories, [&](const ShortHistory& history) {
      return last.owner.step == StepOwner::kAll ||
             std::ranges::count(history.steps, last.owner.step) > 0;
    });
    waiting_.push_back(std::move(histories));
  }

  const Trial& trial_;
  const shrink::Bench& bench_;
  env::Clock& clock_;
  const Vocabulary& words_;
  const EnumerationOptions& options_;
  TrialTally tally_;
  runner::Profile time_;
  std::vector<Histories> waiting_;  // The last is next.
  size_t searching_stores_ = 0;
  int patience_ = 1;
};

void TryAllStores(const Vocabulary& words, size_t depth, const shrink::Bench& bench,
                  env::Clock& clock, std::deque<TrialRun>& trials) {
  const auto try_store = [&](const Histories& histories) {
    StoreRuns runs({bench, clock, words, histories, /*patience=*/1, /*is_side_by_side=*/true});
    for (TrialRun& trial : trials) trial.Take(histories, runs);
    for (TrialRun& trial : trials) trial.Charge(runs);
  };
  std::map<std::string, Histories> stores;
  ForEachHistory(words, depth, [&](ShortHistory history) {
    Histories& store = stores[StoreKeyOf(history, words)];
    store.push_back(std::move(history));
    if (store.size() == words.histories_per_store) try_store(std::exchange(store, {}));
    return true;
  });
  for (const auto& [key, store] : stores) {
    if (!store.empty()) try_store(store);
  }
}

}  // namespace

std::vector<verdict::Verdict> Enumerate(const std::vector<Trial>& trials,
                                        const shrink::Bench& bench, env::Clock& clock,
                                        const EnumerationOptions& options) {
  const std::optional<scenario::Cluster>& cluster = trials.front().head.cluster;
  const size_t depth = cluster ? std::min<size_t>(options.depth, 1) : options.depth;
  auto probe = bench.make_driver({});
  const driver::TargetInfo target = probe.ok() ? probe.value()->Info() : driver::TargetInfo();
  if (probe.ok()) probe.value().reset();
  const Vocabulary words = scenario::IsOfJetstream(trials.front().head)
                               ? StreamVocabulary(target, cluster ? cluster->nodes : 1)
                               : ChannelVocabulary(target, cluster.has_value());
  std::deque<TrialRun> runs;
  for (const Trial& trial : trials) runs.emplace_back(trial, bench, clock, words, options);
  TryAllStores(words, depth, bench, clock, runs);
  std::vector<verdict::Verdict> verdicts;
  for (size_t i = 0; i < trials.size(); ++i) {
    std::string command = "atrest run " + trials[i].head.id;
    if (options.depth != kDefaultDepth) command += " --depth " + std::to_string(options.depth);
    const TrialTally& tally = runs[i].Confirmed();
    verdicts.push_back(VerdictOfTally(
        trials[i], tally, words,
        {depth, options.keep, command, options.target_arguments, runs[i].time().Seconds()},
        bench.fixtures));
    if (options.profile != nullptr) options.profile->Add(runs[i].time());
    verdicts.back().self = target.is_reference;
  }
  return verdicts;
}

}  // namespace atrest::compare
