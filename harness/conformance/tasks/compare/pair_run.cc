#include "harness/conformance/tasks/compare/pair_run.h"

#include <algorithm>
#include <map>
#include <utility>

#include "harness/conformance/oracles/peer/allowed_differences.h"
#include "harness/conformance/cases/rounds/arguments.h"
#include "harness/conformance/cases/rounds/round.h"
#include "harness/conformance/tasks/compare/evidence.h"
#include "harness/conformance/cases/rounds/settling.h"
#include "harness/conformance/oracles/peer/side.h"
#include "harness/conformance/oracles/peer/state_facts.h"
#include "harness/conformance/oracles/peer/whole_answers.h"
#include "harness/conformance/oracles/publish_tally.h"
#include "harness/conformance/report/console_text.h"
#include "harness/conformance/oracles/run/execute.h"
#include "harness/conformance/cases/suite/glob.h"
#include "harness/scenario/kinds.h"
#include "harness/scenario/needs.h"
#include "reference/base/assign.h"

namespace atrest::compare {
namespace {

using scenario::Step;
using verdict::Observation;

// How long a server may take, once it is ready, for what it does about recovered subscriptions: on
// a thread of its own, ordered behind nothing that a client could ask for.
constexpr int64_t kStartSettlesMs = 300;

bool MayDeliver(const scenario::Action& action) {
  return scenario::Is<scenario::Publish, scenario::Subscribe, scenario::Receive>(action);
}

bool HasStarted(const Side::Seen& seen) {
  const auto* started = std::get_if<verdict::Started>(&seen.front().outcome);
  return started != nullptr && started->ok;
}

bool HasRefused(const Side::Seen& seen) {
  return std::holds_alternative<verdict::Started>(seen.front().outcome) && !HasStarted(seen);
}

// Why OUTCOME shows nothing of the target's behaviour, or "".
std::string WhyUnobserved(const verdict::Outcome& outcome) {
  if (const auto* undecided = std::get_if<verdict::Undecided>(&outcome)) return undecided->why;
  if (const auto* late = std::get_if<verdict::TimedOut>(&outcome)) return late->why;
  const auto* violated = std::get_if<verdict::Violated>(&outcome);
  return violated == nullptr ? "" : violated->why;
}

std::string Joined(const Facts& facts) {
  std::string text;
  for (const Fact& fact : facts)
    text += (text.empty() ? "" : "; ") + fact.field + ": " + fact.Shown();
  return text;
}

void Append(std::vector<verdict::LogLine>& to, const std::vector<verdict::LogLine>& lines) {
  to.insert(to.end(), lines.begin(), lines.end());
}

// A target that cannot do this may still behave like the other.
bool MayBeLacking(const scenario::Action& action) {
  return scenario::Is<scenario::Kill>(action) ||
         std::ranges::count(scenario::NeedsOf(action), scenario::kNeedsModes) > 0;
}

bool IsWholeRead(const scenario::Action& action) {
  const auto* read = scenario::As<scenario::Read>(action);
  return read != nullptr && read->from == scenario::From::kFirst && read->max == UINT64_MAX;
}

// The executor drives the left side. A server that runs alone is both sides, and so agrees.
class SecondServer : public runner::Peer {
 public:
  SecondServer(const Case& one, const Pair& pair, Side& left, Side& right, Arguments* arguments)
      : case_(one),
        pair_(pair),
        arguments_(arguments),
        polynomials_(PolynomialsOf(one.scenario)),
        left_(left),
        right_(right),
        waits_together_(one.is_dense || (left_.LivesInRealTime() && right_.LivesInRealTime())),
        is_alone_(&left == &right),
        compares_records_(left_.HasKnownRecords() && right_.HasKnownRecords() &&
                          (!is_alone_ || one.shows.has_records)),
        evidence_(one, left, right) {
    outcome_.planned = one.scenario.steps.size();
    if (compares_records_) return;
    if (!left_.KnowsKeyRules() && !one.is_dense) allowed_.emplace(one.scenario);
    left_.KeepToResults(one.is_dense);
    right_.KeepToResults(one.is_dense);
  }

  Result<bool> Admits(size_t index) override {
    reached_ = index + 1;
    if (pair_.is_over && pair_.is_over()) return LeaveOut();
    if (arguments_ != nullptr) arguments_->Resolve(index, left_.driver());
    const scenario::Action& action = case_.scenario.steps[index].action;
    const bool needs_running =
        scenario::KindOf(action).server == scenario::StepKind::Server::kRunning;
    // This is behind a refused start, or in a round behind a crash.
    if (needs_running && !is_running_) return case_.is_dense ? false : LeaveOut();
    const std::string history = HistoryIn(case_.scenario.steps[index]);
    if (stalled_.contains(history) || diverged_.contains(history)) return false;
    if (case_.exchanges.contains(index) && !is_alone_) {
      evidence_.NoteJointStep();
      ATREST_TRY(Side::ExchangeStores(left_, right_));
      outcome_.trace.push_back(std::to_string(index) + ". the stores are exchanged");
    }
    if (!allowed_ || !allowed_->NamesUnportableChannel(action)) return true;
    evidence_.NoteJointStep();
    return LeaveOut();
  }

  Result<bool> Follow(size_t index, Result<Side::Seen> seen) override {
    const Step& step = case_.scenario.steps[index];
    ++outcome_.compared;
    ATREST_ASSIGN(auto left, left_.Take(step, std::move(seen)));
    if (arguments_ != nullptr) arguments_->Learn(step.action, left.front());
    ATREST_TRY(Match(index, step, std::move(left)));
    if (!case_.is_dense) ATREST_TRY(LetClientsSettle(index, step));
    const bool changes_files = case_.is_dense
                                   ? scenario::Is<scenario::Stop, scenario::Kill>(step.action)
                                   : !is_running_ && !scenario::Is<scenario::Wait>(step.action);
    if (changes_files && !HasEnded()) ATREST_TRY(CompareDisks(index));
    return HasEnded();
  }

  PairOutcome Conclude(bool is_turned) {
    outcome_.unreached = case_.scenario.steps.size() - reached_;
    const bool has_messages = std::ranges::any_of(case_.scenario.steps, [](const Step& step) {
      return scenario::Is<scenario::Publish>(step.action);
    });
    if (has_messages && !publishes_.has_stored()) outcome_.idle = publishes_.WhyNothingWasTested();
    const auto turn = [](Difference& it) {
      std::swap(it.mismatch.left, it.mismatch.right);
      std::swap(it.values[0], it.values[1]);
      std::swap(it.blames[0], it.blames[1]);
      it.fault.side = 1 - it.fault.side;
    };
    if (is_turned && outcome_.difference) turn(*outcome_.difference);
    if (is_turned) std::ranges::for_each(outcome_.others, turn);
    evidence_.Conclude(pair_.records, is_turned, outcome_);
    return std::move(outcome_);
  }

  // Harm stands however the case has ended, but another value may be that of a timeout.
  Shown ConcludeAlone() {
    Shown shown = evidence_.ShownAlone();
    const bool has_fault = !case_.shows.fault.empty();
    std::string why = outcome_.inconclusive;
    if (!stalled_.empty()) why = "the server has not answered a step";
    if (has_fault && reached_ < case_.scenario.steps.size()) why += outcome_.cut_short;
    if (!why.empty() && !(has_fault && shown.size > case_.shows.tolerated)) shown.doubt = why;
    shown.trace = std::move(outcome_.trace);
    return shown;
  }

 private:
  // Where a server was saved for another answer, its crash is one.
  bool IsSoughtEnd(size_t index) const {
    return !case_.shows.field.empty() && case_.shows.step == index;
  }

  bool LeaveOut() {
    --outcome_.planned;
    return false;
  }

  Result<Side::Seen> OnRight(const Step& step, const Side::Seen& left) {
    return is_alone_ ? left : right_.Perform(ForTheOther(step));
  }

  // Those that have been found since `others` had this size.
  std::vector<Difference*> FoundSince(size_t known) {
    std::vector<Difference*> found;
    for (size_t i = known; i < outcome_.others.size(); ++i) found.push_back(&outcome_.others[i]);
    if (outcome_.difference) found.push_back(&*outcome_.difference);
    return found;
  }

  bool HasEnded() const {
    return outcome_.difference || !outcome_.inconclusive.empty() || !outcome_.cut_short.empty();
  }

  std::string HistoryIn(const Step& step) const {
    return case_.is_dense ? HistoryOf(step.action) : "";
  }

  Status LetClientsSettle(size_t index, const Step& step) {
    for (const scenario::Action& between : settling_.Take(step)) {
      if (HasEnded() || !is_running_) break;
      ATREST_ASSIGN(auto left, left_.Perform({"", between}));
      ATREST_TRY(Match(index, {"", between}, std::move(left)));
    }
    return Status();
  }

  Status Match(size_t index, const Step& step, Side::Seen left) {
    if (allowed_ && scenario::Is<scenario::Start>(step.action) && step.node.empty())
      return StartWithOwnFormat(index, step, std::move(left));
    if (!case_.is_dense) Note(step.action);
    ATREST_ASSIGN(auto right, OnRight(step, left));
    if (compares_records_ && is_subscribed_ && HasStarted(left) && HasStarted(right))
      ATREST_TRY(Settle(left, right));
    Defer(step.action, left.front().log, right.front().log);
    const size_t known = outcome_.others.size();
    const bool has_other_result = Compare(index, step, left, right);
    const auto* crashed = std::get_if<verdict::Crashed>(&left.front().outcome);
    if (is_alone_ && crashed != nullptr && !IsSoughtEnd(index))
      outcome_.inconclusive = "the server has crashed: " + crashed->how;
    if (case_.is_dense && !HasEnded()) NoteCommonEnd(index, step, left);
    NoteOutcome(step, left.front());
    if (outcome_.difference) evidence_.AskModel(SIZE_MAX);
    // What a failing write has done shows only after the next start.
    if (outcome_.others.size() == known || HasEnded() || is_interrupted_) return Status();
    if (case_.is_dense && is_running_ && !IsWholeRead(step.action))
      ATREST_TRY(ReadStreamOf(outcome_.others[known]));
    if (has_other_result || outcome_.others[known].needs_read) evidence_.AskModel(known);
    return Status();
  }

  // The history may end before its next read, which alone can show that messages are lost.
  Status ReadStreamOf(Difference& difference) {
    if (difference.history.empty()) return Status();
    const Step read{"", scenario::Read{difference.history}};
    ATREST_ASSIGN(const auto left, left_.Perform(read));
    ATREST_ASSIGN(const auto right, right_.Perform(read));
    const auto mismatch = FirstMismatch(left_.FactsOf(left, ""), right_.FactsOf(right, ""));
    evidence_.NoteStep(difference.history, read, left, right);
    difference.needs_read = mismatch.has_value();
    if (mismatch && left.front().outcome.index() != right.front().outcome.index()) {
      EndAt({.step = difference.step,
             .mismatch = *mismatch,
             .kind = "no_answer",
             .history = difference.history,
             .needs_read = true});
      evidence_.AskModel(SIZE_MAX);
    } else if (!std::holds_alternative<verdict::Read>(left.front().outcome)) {
      stalled_.insert(difference.history);
      NoteOutcome(read, left.front());
    }
    return Status();
  }

  // The store with its own format goes first. If it may refuse and does, the other target is not
  // started, and if it lacks a setting, both use their default. The case can then go on.
  Status StartWithOwnFormat(size_t index, Step step, Side::Seen of_first) {
    scenario::Settings& settings = std::get<scenario::Start>(step.action).settings;
    for (auto& fallback : FallbacksOf(settings, scenario::IsOfJetstream(case_.scenario))) {
      if (!std::holds_alternative<verdict::Unimplemented>(of_first.front().outcome)) break;
      settings = std::move(fallback);
      evidence_.NoteJointStep();
      ATREST_ASSIGN(of_first, left_.Perform(step));
    }
    const bool may_refuse = allowed_->MayRefuse(settings);
    if (may_refuse && HasRefused(of_first)) {
      evidence_.NoteJointStep();
      outcome_.trace.push_back(std::to_string(index) + ". " + scenario::Describe(step.action) +
                               " -> refused, as a store with its own format may");
      return Status();
    }
    ATREST_ASSIGN(const auto of_second, OnRight(step, of_first));
    if (may_refuse && HasStarted(of_first) && HasRefused(of_second) && !right_.KnowsKeyRules()) {
      CutShort(index, "where only one target refuses a wrong or missing key");
      return Status();
    }
    Compare(index, step, of_first, of_second);
    if (outcome_.difference) evidence_.AskModel(SIZE_MAX);
    NoteOutcome(step, of_first.front());
    return Status();
  }

  void CutShort(size_t index, const std::string& why) {
    outcome_.cut_short = "compared only up to step " + std::to_string(index) + ", " + why;
  }

  // A wait that has passed for both when it has for one.
  Step ForTheOther(const Step& step) const {
    const bool has_passed = waits_together_ && std::holds_alternative<scenario::Wait>(step.action);
    return has_passed ? Step{"", scenario::Wait{0}} : step;
  }

  // Adds to a start what is logged shortly after it.
  Status Settle(Side::Seen& left, Side::Seen& right) {
    const Step wait{"", scenario::Wait{kStartSettlesMs}};
    ATREST_ASSIGN(const auto of_left, left_.Perform(wait));
    ATREST_ASSIGN(const auto of_right, OnRight(wait, of_left));
    Append(left.front().log, of_left.front().log);
    Append(right.front().log, of_right.front().log);
    return Status();
  }

  // A subscription that acks by itself goes on and on: what the server logs about it belongs to its
  // opening, to a publish or to a later receive, as it happens. So it is compared with the next
  // step of another kind.
  void Defer(const scenario::Action& action, std::vector<verdict::LogLine>& left,
             std::vector<verdict::LogLine>& right) {
    Append(deferred_left_, std::exchange(left, {}));
    Append(deferred_right_, std::exchange(right, {}));
    if (acks_by_itself_ && MayDeliver(action)) return;
    left.swap(deferred_left_);
    right.swap(deferred_right_);
  }

  // What later steps need to know of ACTION.
  void Note(const scenario::Action& action) {
    if (const auto* publish = std::get_if<scenario::Publish>(&action)) {
      for (const std::string& payload : publish->payloads) {
        left_.Know(payload);
        right_.Know(payload);
      }
    }
    // A kill leaves the subscription of a read behind.
    is_subscribed_ = is_subscribed_ || std::holds_alternative<scenario::Kill>(action);
    const auto* subscribe = scenario::As<scenario::Subscribe>(action);
    if (subscribe == nullptr) return;
    channels_[subscribe->name] = subscribe->channel;
    is_subscribed_ = true;
    acks_by_itself_ = acks_by_itself_ || !subscribe->manual_acks;
  }

  std::string ChannelOf(const scenario::Action& action) {
    if (const auto* read = std::get_if<scenario::Read>(&action)) return read->channel;
    const auto* receive = scenario::As<scenario::Receive>(action);
    return receive == nullptr ? "" : channels_[receive->subscription];
  }

  // Returns whether the results differ, and not only the details of the answers.
  bool Compare(size_t index, const Step& step, const Side::Seen& left, const Side::Seen& right) {
    const std::string channel = ChannelOf(step.action);
    Facts facts = left_.FactsOf(left, channel);
    Facts others = is_alone_ ? facts : right_.FactsOf(right, channel);
    const size_t known = outcome_.others.size();
    NoteDifferences(index, step, left, right, facts, others);
    const bool differ = facts != others;
    evidence_.NoteStep(HistoryIn(step), step, left, right);
    evidence_.NoteComparison(index, {std::move(facts), std::move(others)},
                             {&left.front(), &right.front()}, FoundSince(known));
    return differ;
  }

  void NoteDifferences(size_t index, const Step& step, const Side::Seen& left,
                       const Side::Seen& right, const Facts& facts, const Facts& others) {
    auto mismatch = FirstMismatch(facts, others);
    if (!mismatch && outcome_.others.empty()) NoteWording(facts, others);
    if (!mismatch && left.front().state && right.front().state) {
      do {
        mismatch = answers_.CompareDefinitions(*left.front().state, *right.front().state);
      } while (mismatch && IsAccepted(KindOf(mismatch->field)) &&
               answers_.LeaveOutSetting(mismatch->field));
      if (!mismatch) mismatch = StateMismatch(*left.front().state, *right.front().state);
    }
    // A listing only restates its answer.
    const bool is_restated = CompareAnswers(index, step, left.front(), right.front()) &&
                             case_.is_dense && scenario::Is<scenario::ListStream>(step.action);
    if (arguments_ == nullptr) {
      outcome_.trace.push_back(std::to_string(index) + ". " + scenario::Describe(step.action) +
                               " -> " + Joined(facts));
    }
    const std::string unobserved = WhyUnobserved(left.front().outcome);
    const auto* lacking = std::get_if<verdict::Unimplemented>(&left.front().outcome);
    if (lacking == nullptr) lacking = std::get_if<verdict::Unimplemented>(&right.front().outcome);
    const auto* undecided = std::get_if<verdict::Undecided>(&left.front().outcome);
    if (undecided == nullptr) undecided = std::get_if<verdict::Undecided>(&right.front().outcome);
    const bool have_read = std::holds_alternative<verdict::Read>(left.front().outcome) &&
                           std::holds_alternative<verdict::Read>(right.front().outcome);
    if (undecided != nullptr) {
      outcome_.inconclusive = undecided->why;
    } else if (!unobserved.empty() &&
               left.front().outcome.index() == right.front().outcome.index()) {
      NoteSilence(step, unobserved);
    } else if (mismatch && lacking != nullptr &&
               (!compares_records_ || MayBeLacking(step.action))) {
      CutShort(index, "which one target cannot perform: " + lacking->why);
    } else if (mismatch && have_read && allowed_ &&
               allowed_->DependsOnConversion(ChannelOf(step.action))) {
      // Unlike a subscription, a read leaves nothing behind that could differ later.
      if (!scenario::Is<scenario::Read>(step.action))
        CutShort(index, "where the deliveries depend on whether plaintext was converted");
    } else if (mismatch && !case_.is_dense) {
      EndAt({index, *mismatch, KindOf(mismatch->field)});
    } else if (mismatch && !is_restated) {
      const bool is_fatal = left.front().outcome.index() != right.front().outcome.index();
      NoteInRound(index, step, *mismatch, is_fatal);
    }
  }

  // A stream that stalls on both servers leaves the others of its round to be compared.
  void NoteSilence(const Step& step, const std::string& why) {
    constexpr size_t kStalledMax = 3;
    if (HistoryIn(step).empty() || stalled_.size() == kStalledMax) outcome_.inconclusive = why;
    if (!HasEnded()) stalled_.insert(HistoryIn(step));
    outcome_.notices.insert("Neither server has answered the step \"" +
                            report::Shortened(scenario::Describe(step.action), 60) + "\".");
  }

  // After a crash in a stream's step, the next start lets the other streams go on.
  void NoteCommonEnd(size_t index, const Step& step, const Side::Seen& seen) {
    const auto* crashed = std::get_if<verdict::Crashed>(&seen.front().outcome);
    if (crashed == nullptr && !HasRefused(seen)) return;
    const std::string how = crashed == nullptr ? "refuse to start" : "crash: " + crashed->how;
    if (HistoryIn(step).empty()) return CutShort(index, "where both servers " + how);
    stalled_.insert(HistoryIn(step));
    outcome_.notices.insert("In " + HistoryIn(step) + " of the round of seed " +
                            std::to_string(case_.seed) + ", both servers " + how + ".");
  }

  bool IsAccepted(const std::string& kind) {
    const bool is_accepted = std::ranges::any_of(
        pair_.accepted, [&](const auto& pattern) { return suite::MatchesGlob(pattern, kind); });
    if (!is_accepted) return false;
    outcome_.notices.insert("The difference " + kind + " is accepted.");
    outcome_.accepted.insert(kind);
    return true;
  }

  void EndAt(Difference difference) {
    if (IsAccepted(difference.kind)) return CutShort(difference.step, "where they may differ");
    outcome_.difference = std::move(difference);
  }

  // Whether the history shows a difference of this kind for the first time.
  bool IsNews(const std::string& history, const std::string& kind) {
    return !diverged_.contains(history) && noted_.emplace(history, kind).second &&
           !IsAccepted(kind);
  }

  void NoteInRound(size_t index, const Step& step, const Mismatch& mismatch, bool is_fatal) {
    const std::string history = HistoryIn(step);
    // Two correct servers may have different files, and so get different damage.
    if (scenario::Is<scenario::Tamper>(step.action)) return void(diverged_.insert(history));
    if (is_fatal) return EndAt({index, mismatch, "no_answer", history});
    const Difference difference{index, mismatch, scenario::KindOf(step.action).name, history};
    if (history.empty()) return EndAt(difference);
    if (IsNews(history, difference.kind)) outcome_.others.push_back(difference);
    const bool is_gone = (mismatch.left + mismatch.right).find("(10059)") != std::string::npos;
    if (is_gone ||
        !scenario::Is<scenario::LookUp, scenario::Read, scenario::ListStream>(step.action))
      diverged_.insert(history);
  }

  // Returns whether a value differs. Of those in one answer, the first stands for all.
  bool CompareAnswers(size_t index, const Step& step, const Observation& left,
                      const Observation& right) {
    const auto [values, members] = answers_.Compare(step.action, left.answer, right.answer);
    for (const Mismatch& member : members)
      outcome_.notices.insert("Only one server has the member " + member.field + ".");
    const size_t known = outcome_.others.size();
    for (const Mismatch& value : values) {
      if (IsNews(HistoryIn(step), value.field) && outcome_.others.size() == known)
        outcome_.others.push_back({index, value, value.field, HistoryIn(step)});
    }
    return !values.empty();
  }

  void NoteWording(const Facts& left, const Facts& right) {
    for (size_t i = 0; i < left.size(); ++i) {
      if (left[i].text.starts_with("refused (") && left[i].remark != right[i].remark)
        outcome_.notices.insert("Errors that differ only in their wording were accepted.");
    }
  }

  // Both targets did the same, or the case has ended.
  void NoteOutcome(const Step& step, const Observation& seen) {
    publishes_.Add(seen.outcome);
    if (allowed_) NoteAccepted(step.action, seen.outcome);
    if (const auto* started = std::get_if<verdict::Started>(&seen.outcome))
      is_running_ = started->ok;
    if (std::holds_alternative<scenario::Start>(step.action))
      acks_by_itself_ = is_interrupted_ = false;
    if (scenario::Is<scenario::Interrupt>(step.action)) is_interrupted_ = true;
    // Of a cluster others may go on.
    const bool is_of_all = step.node.empty() || step.node == "all";
    const bool ends = scenario::Is<scenario::Stop, scenario::Kill>(step.action);
    if ((ends && is_of_all) || std::holds_alternative<verdict::Crashed>(seen.outcome))
      is_running_ = false;
  }

  void NoteAccepted(const scenario::Action& action, const verdict::Outcome& outcome) {
    const auto* start = std::get_if<scenario::Start>(&action);
    const auto* started = std::get_if<verdict::Started>(&outcome);
    if (start != nullptr && started != nullptr && started->ok)
      allowed_->NoteStarted(start->settings);
    const auto* publish = std::get_if<scenario::Publish>(&action);
    const auto* published = std::get_if<verdict::Published>(&outcome);
    if (publish == nullptr || published == nullptr) return;
    for (size_t i = 0; i < std::min<size_t>(published->acked, publish->payloads.size()); ++i)
      allowed_->NoteStored(publish->channel, publish->payloads[i]);
  }

  Status CompareDisks(size_t index) {
    ATREST_ASSIGN(const auto left, left_.FactsOnDisk(polynomials_));
    ATREST_ASSIGN(const auto right, is_alone_ ? left : right_.FactsOnDisk(polynomials_));
    const size_t known = outcome_.others.size();
    if (case_.is_dense) {
      NoteExposures(index, left, right, {"", "on disk", "none"});
      NoteExposures(index, right, left, {"", "none", "on disk"});
    } else if (const auto mismatch = FirstMismatch(left, right)) {
      EndAt({index, *mismatch, KindOf(mismatch->field)});
    }
    evidence_.NoteFiles(index, {left, right}, FoundSince(known));
    return Status();
  }

  void NoteExposures(size_t index, const Facts& own, const Facts& other, Mismatch mismatch) {
    for (const Fact& fact : own) {
      const std::string history = HistoryOfStream(fact.field.substr(0, fact.field.rfind('/')));
      mismatch.field = fact.field;
      if (std::ranges::count(other, fact) == 0 && IsNews(history, KindOf(fact.field)))
        outcome_.others.push_back({index, mismatch, KindOf(fact.field), history});
    }
  }

  const Case& case_;
  const Pair& pair_;
  Arguments* const arguments_;
  const std::vector<uint32_t> polynomials_;
  Side& left_;
  Side& right_;
  const bool waits_together_;
  const bool is_alone_;
  const bool compares_records_;
  Evidence evidence_;
  size_t reached_ = 0;  // The steps that the executor has come to.
  std::optional<AllowedDifferences> allowed_;  // Set if a target has its own format.
  WholeAnswers answers_;
  std::set<std::pair<std::string, std::string>> noted_;  // Histories, with kinds of difference.
  std::set<std::string> diverged_;                       // These are no longer performed.
  std::set<std::string> stalled_;                        // Nor are these.
  Settling settling_;
  judge::PublishTally publishes_;
  bool is_running_ = false;
  bool is_interrupted_ = false;  // since the start
  bool is_subscribed_ = false;   // ever
  bool acks_by_itself_ = false;  // some subscription, since the start
  std::vector<verdict::LogLine> deferred_left_;
  std::vector<verdict::LogLine> deferred_right_;
  std::map<std::string, std::string> channels_;  // of subscriptions
  PairOutcome outcome_;
};

Result<Side> Make(const Case& one, const Pair& pair, const Target& target) {
  driver::DriverOptions options = target.options;
  // Who leads a cluster is chance, and with it much of what is seen: it is the same for both.
  if (one.scenario.cluster) options.seed = pair.left.options.seed;
  ATREST_ASSIGN(auto driver, target.make(options));
  if (one.scenario.cluster) ATREST_TRY(driver->MakeNodes(*one.scenario.cluster));
  if (!one.is_dense) driver->WatchState();
  return Side(one.scenario, std::move(driver), pair.suite, pair.fixtures);
}

// Returns why the harness has failed, or "".
std::string Execute(const Case& one, const Pair& pair, Side& first, SecondServer& second) {
  runner::ExecuteOptions options;
  options.oracles = runner::ExecuteOptions::Oracles::kNone;
  options.peer = &second;
  const verdict::Verdict verdict =
      runner::ExecuteWith(one.scenario, first.driver(), pair.suite, pair.fixtures, options).verdict;
  return verdict.kind == verdict::Kind::kHarnessError ? verdict.primary.message : "";
}

}  // namespace

PairOutcome RunPair(const Case& one, const Pair& pair, const HowToRun& how) {
  auto left = Make(one, pair, pair.left);
  auto right = left.ok() ? Make(one, pair, pair.right) : left.status();
  if (!right.ok()) return {{}, right.status().message(), {}};
  const bool is_turned = right.value().KnowsKeyRules() == left.value().KnowsKeyRules()
                             ? how.is_turned
                             : !right.value().KnowsKeyRules();
  Side& first = (is_turned ? right : left).value();
  SecondServer second(one, pair, first, (is_turned ? left : right).value(), how.arguments);
  const std::string error = Execute(one, pair, first, second);
  PairOutcome outcome = second.Conclude(is_turned);
  if (!error.empty()) outcome.inconclusive = error;
  return outcome;
}

Shown RunAlone(const Case& one, const Pair& pair, const Target& target) {
  auto side = Make(one, pair, target);
  if (!side.ok()) return {.doubt = side.status().message()};
  if (one.shows.has_records && !side.value().HasKnownRecords())
    return {.doubt = "the case needs the files of NATS Streaming"};
  SecondServer alone(one, pair, side.value(), side.value(), nullptr);
  const std::string error = Execute(one, pair, side.value(), alone);
  return error.empty() ? alone.ConcludeAlone() : Shown{.doubt = error};
}

}  // namespace atrest::compare
