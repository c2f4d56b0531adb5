#include "harness/conformance/tasks/exhaustive/enumerate.h"

#include <algorithm>
#include <atomic>
#include <deque>
#include <future>
#include <map>
#include <optional>
#include <set>
#include <span>
#include <utility>

#include "harness/base/machine.h"
#include "harness/conformance/cases/exhaustive/server_ways.h"
#include "harness/conformance/cases/rounds/round.h"
#include "harness/conformance/oracles/exhaustive/effects.h"
#include "harness/conformance/oracles/exhaustive/store_runs.h"
#include "harness/conformance/tasks/exhaustive/tally.h"
#include "harness/conformance/tasks/run/scenario_attempts.h"
#include "harness/drivers/process/admission.h"
#include "harness/drivers/process/interruption.h"
#include "harness/scenario/kinds.h"
#include "harness/scenario/needs.h"
#include "harness/scenario/verdict/skip_reasons.h"
#include "reference/base/assign.h"

namespace atrest::enumeration {
namespace {

using Histories = std::vector<ShortHistory>;

// In one test, so many further stores may search for the histories that bring a server down.
constexpr size_t kSearchingStoresMax = 40;
// Each step without an answer costs another store, so a test divides no store after so many.
constexpr size_t kUnansweredMax = 6;
// From this depth on, a frail release gets all pairs too.
constexpr size_t kDepthOfFrailPairs = 3;

// Each keeps all its answers and files in memory until it has been judged.
size_t StoresAtOnce() { return 2 + 2 * Processors(); }

template <typename Outcome>
const Outcome* EndOf(const CourseRecord& record) {
  return record.is_broken ? std::get_if<Outcome>(&record.steps.back()->seen.front().outcome)
                          : nullptr;
}

// The server has crashed, or has refused a start or a request of all histories.
bool HasFailed(const CourseRecord& record) {
  return EndOf<verdict::Crashed>(record) != nullptr || EndOf<verdict::Started>(record) != nullptr ||
         EndOf<verdict::Answered>(record) != nullptr;
}

// It belongs to no history, and so a target that lacks it lacks the whole test.
bool IsOfChange(const RecordedStep& step) {
  return !step.is_of_history && step.owner.step == StepOwner::kAll && !step.owner.is_mistaken;
}

// The starts since the histories have ended.
std::vector<const RecordedStep*> LaterStartsIn(const CourseRecord& record) {
  std::vector<const RecordedStep*> starts = record.steps;
  std::erase_if(starts, [](const RecordedStep* it) {
    return it->is_of_history || !scenario::Is<scenario::Start>(it->step->action);
  });
  return starts;
}

bool HasMadeChange(const CourseRecord& record) {
  const std::vector<const RecordedStep*> starts = LaterStartsIn(record);
  if (starts.empty()) return false;
  const auto* const started = std::get_if<verdict::Started>(&starts.front()->seen.front().outcome);
  return started != nullptr && started->ok && !started->refused_switch;
}

// Without a step, the only messages are those that the first visit has published.
bool HasReadBack(const CourseRecord& record, size_t depth) {
  const std::string mark =
      std::string(compare::kSecretText) + (depth == 0 ? kAfterChange : kBeforeChange);
  return std::ranges::any_of(record.steps, [&](const RecordedStep* it) {
    if (it->is_of_history || it->seen.empty() || !scenario::Is<scenario::Read>(it->step->action))
      return false;
    const auto* const read = std::get_if<verdict::Read>(&it->seen.front().outcome);
    return read != nullptr && std::ranges::any_of(read->deliveries, [&](const auto& delivery) {
             return delivery.payload.starts_with(mark);
           });
  });
}

bool HasPairs(const EnumerationOptions& options) {
  return !options.is_quick && options.depth >= (options.is_gate ? 1 : kDefaultDepth);
}

Breadth BreadthOf(const ExhaustiveTest& test, const EnumerationOptions& options) {
  if (!HasPairs(options)) return Breadth::kNone;
  // A baseline must be able to try whatever the target has failed.
  const bool is_frail = test.is_frail && !options.is_baseline;
  if (!options.is_gate && (!is_frail || options.depth >= kDepthOfFrailPairs))
    return Breadth::kEachPair;
  const bool has_none = test.is_after_kill || (is_frail && test.head.cluster);
  return has_none ? Breadth::kNone : Breadth::kEachValue;
}

// A narrow plan names all that the widest has beyond it.
PairPlan PlanOf(const Vocabulary& words, const ExhaustiveTest& test,
                const EnumerationOptions& options) {
  const Breadth breadth = BreadthOf(test, options);
  PairPlan plan = PlanPairs(words, test, breadth);
  if (breadth == Breadth::kEachPair || !HasPairs(options) || !options.only.empty()) return plan;
  const char* const why =
      options.is_gate ? "the gate leaves it out"
                      : "this series has defects that are not on record, so it needs --depth 3";
  PairPlan widest = PlanPairs(words, test, Breadth::kEachPair);
  plan.omitted = std::move(widest.omitted);
  for (const ShortHistory& history : widest.histories) {
    if (std::ranges::contains(plan.histories, history.name, &ShortHistory::name)) continue;
    for (const ValuePair& pair : history.owed) plan.omitted.push_back({NameOf(pair, words), why});
  }
  return plan;
}

// A cluster takes at most one step. If it has pairs, they take that step, except on a baseline.
size_t DepthOf(const ExhaustiveTest& test, const EnumerationOptions& options) {
  if (!test.head.cluster) return options.depth;
  const bool is_enumerated = options.is_baseline || BreadthOf(test, options) == Breadth::kNone;
  return is_enumerated ? std::min<size_t>(options.depth, 1) : 0;
}

// Takes the stores of one test, one after another.
class ExhaustiveTestRun {
 public:
  ExhaustiveTestRun(const ExhaustiveTest& test, const shrink::Bench& bench, env::Clock& clock,
                    const Vocabulary& words, const EnumerationOptions& options)
      : test_(test), bench_(bench), clock_(clock), words_(words), options_(options) {}

  void Expect(const PairPlan& plan) { tally_.pairs.Expect(plan); }

  // The caller charges the work of `runs`, which other tests may share.
  void Take(const Histories& histories, StoreRuns& runs, JudgedControls& judged) {
    tally_.histories += histories.size();
    if (tally_.ending) return;
    Status status = Try(histories, runs, judged);
    while (status.ok() && !waiting_.empty() && !tally_.ending) {
      const auto [next, patience, is_side_by_side] = std::move(waiting_.back());
      waiting_.pop_back();
      if (next.empty()) continue;
      StoreRuns own({bench_, clock_, words_, next, patience, is_side_by_side, RecordsWrites(next)});
      JudgedControls own_controls;
      status = Try(next, own, own_controls);
      Charge(own);
    }
    if (!status.ok()) tally_.End(verdict::Kind::kHarnessError, status.message());
    wants_courses_ = !tally_.ending && !tally_.unmade_change;
  }

  // Whether the next store is likely to need the control and the change. Any thread may ask.
  bool wants_courses() const { return wants_courses_; }
  const ExhaustiveTest& test() const { return test_; }

  // A recording nearly doubles the cost of a store. Beyond depth 0, the stores in which the
  // values meet the change on one server stand for the others.
  bool RecordsWrites(const Histories& histories) const {
    const ShortHistory& first = histories.front();
    const FactorValue* const way = words_.ValueIn(first, Factor::kWay);
    const bool stands_for_others = !test_.head.cluster && first.MeetsOnlyChange() &&
                                   (way == nullptr || way->name == kOtherCipher);
    return options_.records_writes && (stands_for_others || options_.depth == 0);
  }

  void Charge(const StoreRuns& runs) {
    runs.Charge(test_, time_);
    runs.Charge(withdrawn_, time_);
  }
  const runner::Profile& time() const { return time_; }
  const ExhaustiveTestTally& tally() const { return tally_; }

 private:
  // One step at a time shows which history has caused a crash.
  struct WaitingStore {
    Histories histories;
    int patience = 1;
    bool is_side_by_side = false;
  };

  Status Try(const Histories& histories, StoreRuns& runs, JudgedControls& judged) {
    ATREST_ASSIGN(const CourseRecord* const control, runs.Control(test_));
    if (LacksWay(histories, *control)) return {};
    if (lacks_change_) return TakeLeaksOfControl(*control, runs.store());
    if (control->is_broken)
      return Judge(test_, histories, *control, *control, runs.store(), judged);
    ATREST_ASSIGN(const CourseRecord* const changed, runs.Changed(test_));
    if (LacksWay(histories, *changed)) return {};
    if (IsRefused(*changed))
      return TryAfterRefusal(histories, *EndOf<verdict::Started>(*changed), runs, judged);
    const auto* const lacking = EndOf<verdict::Unimplemented>(*changed);
    if (lacking == nullptr || !IsOfChange(*changed->steps.back()))
      return Judge(test_, histories, *control, *changed, runs.store(), judged);
    NoteLackOfChange(lacking->why);
    return TakeLeaksOfControl(*control, runs.store());
  }

  Status Judge(const ExhaustiveTest& test, const Histories& histories, const CourseRecord& control,
               const CourseRecord& changed, const StoreBench& bench, JudgedControls& judged) {
    if (const auto* const lacking = EndOf<verdict::Unimplemented>(changed)) {
      LeaveOut(histories, *changed.steps.back(), lacking->why);
      return {};
    }
    runner::Stopwatch stopwatch(time_, clock_);
    ATREST_ASSIGN(const auto server, bench_.make_driver({}));
    const Assessor assessor(test, bench, control, changed, options_.rules, *server);
    StorePrinter printer(test, bench);
    const ExhaustiveTestTally::Store store{bench, control, changed, printer};
    if (changed.is_broken && !HasFailed(changed)) {
      TakeLackOfAnswer(store, assessor, judged);
    } else if (changed.is_broken && histories.size() > 1) {
      const std::string defect = TakeFailedStore(store, assessor, judged);
      const bool is_fate_of_all =
          !defect.empty() && test.head.cluster && EndOf<verdict::Started>(changed) != nullptr;
      is_fate_of_all ? TakeClusterThatIsLost(store, defect) : Divide(histories, changed, bench);
    } else {
      TakeHistories(store, assessor, judged);
    }
    stopwatch.Book(runner::Profile::kJudging);
    return {};
  }

  // A server need not accept every store, so a control that is only refused blames nobody.
  static bool IsFinding(const ExhaustiveTestTally::Store& store, const Deviation& deviation) {
    return !store.control.is_broken || EndOf<verdict::Crashed>(store.control) != nullptr ||
           deviation.step != store.control.steps.back();
  }

  void TakeHistories(const ExhaustiveTestTally::Store& store, const Assessor& assessor,
                     JudgedControls& judged) {
    for (size_t index = 0; index < store.bench.histories.size(); ++index) {
      for (const Deviation& deviation : assessor.Assess(index, judged)) {
        if (IsFinding(store, deviation)) tally_.Add(store, index, deviation);
      }
    }
    if (store.control.is_broken) {
      NoteUntried("\"" + Describe(store.bench.histories.front(), words_) +
                  "\" fails without the change too, at " + TextOfEnd(store.control));
      return;
    }
    tally_.tried += store.bench.histories.size();
    CountEffects(store.bench, store.changed, tally_.effects, tally_.pairs);
    tally_.unrecorded.insert_range(store.changed.unrecorded);
    tally_.has_control = tally_.has_control || store.control.shows_payloads;
    tally_.has_read_back = tally_.has_read_back ||
                           HasReadBack(store.control, DepthOf(test_, options_)) ||
                           HasReadBack(store.changed, DepthOf(test_, options_));
  }

  // Its parts may not fail, so all the harm that the store has shown is recorded first. Returns
  // the known defect that has ended it, if there is one.
  std::string TakeFailedStore(const ExhaustiveTestTally::Store& store, const Assessor& assessor,
                              JudgedControls& judged) {
    std::string defect;
    const RecordedStep* const last = store.changed.steps.back();
    const size_t owner = last->owner.history == StepOwner::kAll ? 0 : last->owner.history;
    for (size_t index = 0; index < store.bench.histories.size(); ++index) {
      for (const Deviation& deviation : assessor.Assess(index, judged)) {
        if (!deviation.harm || !IsFinding(store, deviation)) continue;
        if (deviation.step != last) {
          tally_.Add(store, index, deviation);
        } else if (index == owner) {
          tally_.Add(store, StepOwner::kAll, deviation);
          if (!deviation.harm->known.empty()) defect = deviation.harm->defect;
        }
      }
    }
    return defect;
  }

  // A defect of the Raft logs ends each part of the store too, so dividing it would show nothing.
  void TakeClusterThatIsLost(const ExhaustiveTestTally::Store& store, const std::string& defect) {
    const std::string why = verdict::KeepsClusterFromStarting(defect);
    for (const ShortHistory& history : store.bench.histories) tally_.pairs.LeaveOut(history, why);
    tally_.tried += store.bench.histories.size();
    tally_.unrecorded.insert(why + ", so later steps were not checked.");
    tally_.has_read_back =
        tally_.has_read_back || HasReadBack(store.control, DepthOf(test_, options_));
  }

  void NoteUntried(const std::string& why) {
    if (tally_.why_untried.empty()) tally_.why_untried = why;
  }

  // An opaque format may refuse the change altogether, but not after it has made it in another
  // store.
  bool IsRefused(const CourseRecord& changed) const {
    return test_.may_be_refused && (tally_.tried == 0 || tally_.unmade_change) &&
           EndOf<verdict::Started>(changed) != nullptr && LaterStartsIn(changed).size() == 1;
  }

  // The refusal is repeated, and then the store must have all that it had.
  Status TryAfterRefusal(const Histories& histories, const verdict::Started& refusal,
                         StoreRuns& runs, JudgedControls& judged) {
    verdict::Verdict& skipped = SkipChange(
        "the store refuses the change: " + refusal.refused_switch.value_or(refusal.refusal),
        verdict::Obstacle::kMissingFeature);
    skipped.has_refused_conversion = !HasKey(test_.changed.before);
    if (HasKey(test_.changed.before)) skipped.feature = scenario::kNeedsCipherSwitch;
    ATREST_ASSIGN(const CourseRecord* const control, runs.Control(withdrawn_));
    ATREST_ASSIGN(const CourseRecord* const changed, control->is_broken
                                                         ? Result<const CourseRecord*>(control)
                                                         : runs.Changed(withdrawn_));
    if (control->is_broken || !HasMadeChange(*changed))
      return Judge(withdrawn_, histories, *control, *changed, runs.store(), judged);
    // It need not open with the old settings any more.
    NoteUntried("the store refuses the change only sometimes");
    return {};
  }

  verdict::Verdict& SkipChange(const std::string& why, verdict::Obstacle obstacle) {
    verdict::Verdict& skipped = tally_.unmade_change.emplace();
    skipped.kind = verdict::Kind::kSkipped;
    skipped.obstacle = obstacle;
    skipped.primary.message = why;
    return skipped;
  }

  void NoteLackOfChange(const std::string& why) {
    lacks_change_ = true;
    const bool lacks_rotation = why.ends_with(verdict::kWhyNoPreviousKey);
    verdict::Verdict& skipped = SkipChange(
        verdict::kUnimplemented + why,
        lacks_rotation ? verdict::Obstacle::kMissingFeature : verdict::Obstacle::kUnimplemented);
    if (lacks_rotation) skipped.feature = scenario::kNeedsKeyRotation;
  }

  // No other test may use the cipher of this control.
  Status TakeLeaksOfControl(const CourseRecord& control, const StoreBench& bench) {
    ATREST_ASSIGN(const auto server, bench_.make_driver({}));
    const Assessor assessor(test_, bench, control, control, options_.rules, *server);
    StorePrinter printer(test_, bench);
    for (size_t index = 0; index < bench.histories.size(); ++index) {
      for (const Deviation& leak : assessor.LeaksOfControl(index))
        tally_.Add({bench, control, control, printer}, index, leak);
    }
    tally_.tried += bench.histories.size();
    return {};
  }

  void TakeLackOfAnswer(const ExhaustiveTestTally::Store& store, const Assessor& assessor,
                        JudgedControls& judged) {
    const bool has_hung = EndOf<verdict::TimedOut>(store.changed) != nullptr;
    const bool is_undecided =
        EndOf<verdict::Undecided>(store.changed) != nullptr && runner::Interruption::Signal() == 0;
    if ((has_hung || is_undecided) && TryAgain(store, assessor, judged)) return;
    if (has_hung) return TakeHang(store, assessor, judged);
    tally_.End(verdict::Kind::kUndecided, TextOfEnd(store.changed, store.bench.histories, words_));
  }

  // The history that has got no answer is tried alone and with more patience, and the others
  // without it. Returns false if that has been done already.
  bool TryAgain(const ExhaustiveTestTally::Store& store, const Assessor& assessor,
                JudgedControls& judged) {
    Histories histories(store.bench.histories.begin(), store.bench.histories.end());
    const size_t owner = store.changed.steps.back()->owner.history;
    if (owner != StepOwner::kAll && histories.size() > 1 && ++unanswered_ <= kUnansweredMax) {
      Histories alone = {histories[owner]};
      histories.erase(histories.begin() + static_cast<ptrdiff_t>(owner));
      waiting_.push_back({std::move(histories), 1, /*is_side_by_side=*/true});
      waiting_.push_back({std::move(alone), tally_.has_hung ? 1 : runner::kConfirmingPatience});
    } else if (store.bench.patience == 1 && !tally_.has_hung) {
      waiting_.push_back({std::move(histories), runner::kConfirmingPatience});
    } else {
      return false;
    }
    // Rare harm need not show again.
    for (size_t index = 0; index < store.bench.histories.size(); ++index) {
      for (const Deviation& deviation : assessor.Assess(index, judged)) {
        const bool is_new = deviation.harm && deviation.harm->known.empty();
        if (is_new && deviation.step != store.changed.steps.back())
          tally_.Add(store, index, deviation);
      }
    }
    return true;
  }

  // The harm up to the hang still counts.
  void TakeHang(const ExhaustiveTestTally::Store& store, const Assessor& assessor,
                JudgedControls& judged) {
    const std::span<const ShortHistory> histories = store.bench.histories;
    TakeFailedStore(store, assessor, judged);
    const std::string end = TextOfEnd(store.changed, histories, words_);
    tally_.has_hung = true;
    if (options_.has_baseline) {
      tally_.Add(store, histories.size() == 1 ? 0 : StepOwner::kAll,
                 assessor.Hang(store.changed.steps.back()->owner.history));
    }
    if (!options_.has_baseline || histories.size() > 1) return NoteUntried(end);
    ++tally_.tried;
    tally_.unrecorded.insert("No answer came, so later steps were not checked: " + end + ".");
  }

  // A target need not accept every way to run it, unless a written scenario demands that way.
  bool LacksWay(const Histories& histories, const CourseRecord& record) {
    const auto* const lacking = EndOf<verdict::Unimplemented>(record);
    if (lacking == nullptr || record.steps.back()->owner.history != StepOwner::kAll ||
        words_.ValueIn(histories.front(), Factor::kWay) == nullptr)
      return false;
    Drop(histories, lacking->why);
    return true;
  }

  // The histories that do not bring the server down must still be tried, the shorter ones first.
  void Divide(const Histories& histories, const CourseRecord& record, const StoreBench& store) {
    if (!store.is_side_by_side) searching_stores_ += 2;
    if (!options_.only.empty() || searching_stores_ > kSearchingStoresMax)
      return NoteUntried("their store fails at " + TextOfEnd(record));
    const size_t suspect = record.suspect;
    Histories first;
    Histories rest;
    for (size_t index = 0; index < histories.size(); ++index) {
      const bool is_first =
          suspect == StepOwner::kAll ? index < histories.size() / 2 : index == suspect;
      (is_first ? first : rest).push_back(histories[index]);
    }
    waiting_.push_back({std::move(rest), store.patience});
    waiting_.push_back({std::move(first), store.patience});
  }

  // The target lacks the settings of this store, or one of the steps.
  void LeaveOut(const Histories& histories, const RecordedStep& last, const std::string& why) {
    if (IsOfChange(last)) {
      tally_.End(verdict::Kind::kSkipped, verdict::kUnimplemented + why);
      tally_.ending->obstacle = verdict::Obstacle::kUnimplemented;
      return;
    }
    Histories lacking;
    Histories rest;
    for (size_t index = 0; index < histories.size(); ++index) {
      const bool is_of_one = histories[index].is_paired() && last.owner.history != StepOwner::kAll;
      const bool has_it = last.owner.step != StepOwner::kAll
                              ? std::ranges::contains(histories[index].steps, last.owner.step)
                              : !is_of_one || index == last.owner.history;
      (has_it ? lacking : rest).push_back(histories[index]);
    }
    Drop(lacking, why);
    waiting_.push_back({std::move(rest), 1, /*is_side_by_side=*/true});
  }

  void Drop(const Histories& histories, const std::string& why) {
    if (tally_.why_unsupported.empty()) tally_.why_unsupported = why;
    tally_.histories -= histories.size();
    tally_.effects.left_out += histories.size();
    for (const ShortHistory& history : histories) tally_.pairs.LeaveOut(history, why);
  }

  const ExhaustiveTest& test_;
  const ExhaustiveTest withdrawn_ = WithChangeWithdrawn(test_);
  const shrink::Bench& bench_;
  env::Clock& clock_;
  const Vocabulary& words_;
  const EnumerationOptions& options_;
  ExhaustiveTestTally tally_{test_, words_, options_.saves};
  runner::Profile time_;
  std::vector<WaitingStore> waiting_;  // The last is next.
  size_t searching_stores_ = 0;
  size_t unanswered_ = 0;
  bool lacks_change_ = false;
  std::atomic<bool> wants_courses_ = true;
};

// The courses of the stores run side by side. The stores are judged one at a time, in their order,
// so the verdicts do not depend on how many run at once.
void TryStores(std::span<const Histories> stores, const StoreBench& bench, bool uses_threads,
               std::deque<ExhaustiveTestRun>& tests) {
  // A promise that an exception destroys releases the next store too.
  std::vector<std::promise<void>> judged(stores.size());
  std::vector<std::future<void>> has_been_judged(stores.size());
  std::ranges::transform(judged, has_been_judged.begin(), &std::promise<void>::get_future);
  runner::DoSideBySide(stores.size(), uses_threads ? StoresAtOnce() : 1, [&](size_t index) {
    std::promise<void> done = std::move(judged[index]);
    StoreBench own = bench;
    own.histories = stores[index];
    own.records_writes = tests.front().RecordsWrites(stores[index]);
    StoreRuns runs(own);
    std::vector<const ExhaustiveTest*> expected;
    for (const ExhaustiveTestRun& test : tests) {
      if (uses_threads && test.wants_courses()) expected.push_back(&test.test());
    }
    runs.Prepare(expected);
    if (index > 0) has_been_judged[index - 1].get();
    JudgedControls controls;
    for (ExhaustiveTestRun& test : tests) test.Take(stores[index], runs, controls);
    for (ExhaustiveTestRun& test : tests) test.Charge(runs);
    done.set_value();
  });
}

void TryAllStores(const EnumerationOptions& options, const StoreBench& bench, bool uses_threads,
                  std::deque<ExhaustiveTestRun>& tests) {
  const Vocabulary& words = bench.words;
  const std::set<std::string>& only = options.only;
  constexpr size_t kPlannedStoresMax = 64;
  std::vector<Histories> planned;
  const auto try_store = [&](Histories histories) {
    planned.push_back(std::move(histories));
    if (planned.size() == kPlannedStoresMax)
      TryStores(std::exchange(planned, {}), bench, uses_threads, tests);
  };
  std::map<std::string, Histories> stores;
  const auto add = [&](ShortHistory history) {
    if (!only.empty() && !only.contains(history.name)) return true;
    Histories& store = stores[StoreKeyOf(history, words)];
    store.push_back(std::move(history));
    if (store.size() == words.histories_per_store) try_store(std::exchange(store, {}));
    return true;
  };
  ForEachHistory(words, DepthOf(tests.front().test(), options), add);
  PairPlan plan = PlanOf(words, tests.front().test(), options);
  for (ExhaustiveTestRun& test : tests) test.Expect(plan);
  for (ShortHistory& history : plan.histories) add(std::move(history));
  for (const auto& [key, store] : stores) {
    if (!store.empty()) try_store(store);
  }
  TryStores(planned, bench, uses_threads, tests);
}

}  // namespace

std::vector<verdict::Verdict> Enumerate(const std::vector<ExhaustiveTest>& tests,
                                        const shrink::Bench& bench, env::Clock& clock,
                                        const EnumerationOptions& options) {
  const std::optional<scenario::Cluster>& cluster = tests.front().head.cluster;
  auto probe = bench.make_driver({});
  const driver::TargetInfo target = probe.ok() ? probe.value()->Info() : driver::TargetInfo();
  if (probe.ok()) probe.value().reset();
  const Vocabulary words = scenario::IsOfJetstream(tests.front().head)
                               ? StreamVocabulary(target, cluster ? cluster->nodes : 1)
                               : ChannelVocabulary(target, cluster.has_value());
  const size_t depth = DepthOf(tests.front(), options);
  std::deque<ExhaustiveTestRun> runs;
  for (const ExhaustiveTest& test : tests) runs.emplace_back(test, bench, clock, words, options);
  // The client libraries of the databases are not prepared for threads.
  const bool uses_threads = options.may_use_threads && runner::PiecesAtOnce() > 1 &&
                            !std::ranges::contains(target.capabilities, "sql");
  TryAllStores(options, {bench, clock, words, {}, /*patience=*/1, /*is_side_by_side=*/true},
               uses_threads, runs);
  std::vector<verdict::Verdict> verdicts;
  for (const ExhaustiveTestRun& run : runs) {
    verdicts.push_back(run.tally().Conclude({.depth = depth, .seconds = run.time().Seconds()},
                                            /*is_whole=*/options.only.empty()));
    verdicts.back().self = target.is_reference;
    if (options.profile != nullptr) options.profile->Add(run.time());
  }
  return verdicts;
}

}  // namespace atrest::enumeration
