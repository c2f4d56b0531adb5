#include "harness/conformance/fuzz/compare/pair_run.h"

#include <algorithm>
#include <map>
#include <utility>

#include "harness/conformance/fuzz/compare/allowed_differences.h"
#include "harness/conformance/fuzz/compare/settling.h"
#include "harness/conformance/fuzz/compare/side.h"
#include "harness/conformance/fuzz/compare/state_facts.h"
#include "harness/conformance/judge/publish_tally.h"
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

class PairRun {
 public:
  PairRun(const Case& one, Side left, Side right)
      : case_(one),
        polynomials_(PolynomialsOf(one.scenario)),
        left_(std::move(left)),
        right_(std::move(right)),
        waits_together_(left_.LivesInRealTime() && right_.LivesInRealTime()),
        compares_records_(left_.HasKnownRecords() && right_.HasKnownRecords()) {
    if (compares_records_) return;
    if (left_.HasOwnFormat() || right_.HasOwnFormat()) allowed_.emplace(one.scenario);
    left_.KeepToResults();
    right_.KeepToResults();
  }

  PairOutcome Run() {
    for (size_t i = 0; i < case_.scenario.steps.size() && !HasEnded(); ++i) {
      const Status performed = Perform(i);
      if (!performed.ok()) outcome_.inconclusive = performed.message();
    }
    const bool has_messages = std::ranges::any_of(case_.scenario.steps, [](const Step& step) {
      return scenario::Is<scenario::Publish>(step.action);
    });
    if (has_messages && !publishes_.has_stored()) outcome_.idle = publishes_.WhyNothingWasTested();
    return std::move(outcome_);
  }

 private:
  bool HasEnded() const {
    return outcome_.difference || !outcome_.inconclusive.empty() || !outcome_.cut_short.empty();
  }

  Status Perform(size_t index) {
    const Step& step = case_.scenario.steps[index];
    const bool needs_running =
        scenario::KindOf(step.action).server == scenario::StepKind::Server::kRunning;
    if (needs_running && !is_running_) return Status();  // behind a refused start
    if (case_.exchanges.contains(index)) {
      ATREST_TRY(Side::ExchangeStores(left_, right_));
      outcome_.trace.push_back(std::to_string(index) + ". the stores are exchanged");
    }
    ATREST_TRY(Do(index, step));
    for (const scenario::Action& between : settling_.Take(step)) {
      if (!HasEnded() && is_running_) ATREST_TRY(Do(index, {"", between}));
    }
    const bool is_idle = std::holds_alternative<scenario::Wait>(step.action);
    return is_running_ || is_idle || HasEnded() ? Status() : CompareDisks(index);
  }

  Status Do(size_t index, const Step& step) {
    if (allowed_ && allowed_->NamesUnportableChannel(step.action)) return Status();
    if (allowed_ && scenario::Is<scenario::Start>(step.action) && step.node.empty())
      return StartWithOwnFormat(index, step);
    Note(step.action);
    ATREST_ASSIGN(auto left, left_.Perform(step));
    ATREST_ASSIGN(auto right, right_.Perform(ForTheOther(step)));
    if (compares_records_ && is_subscribed_ && HasStarted(left) && HasStarted(right))
      ATREST_TRY(Settle(left, right));
    Defer(step.action, left.front().log, right.front().log);
    Compare(index, step, left, right);
    Follow(step, left.front());
    return Status();
  }

  // The store with its own format goes first. If it may refuse and does, the other target is not
  // started, and if it lacks a setting, both use their default. The case can then go on.
  Status StartWithOwnFormat(size_t index, Step step) {
    const bool is_left_first = left_.HasOwnFormat();
    Side& first = is_left_first ? left_ : right_;
    Side& second = is_left_first ? right_ : left_;
    scenario::Settings& settings = std::get<scenario::Start>(step.action).settings;
    ATREST_ASSIGN(auto of_first, first.Perform(step));
    for (auto& fallback : FallbacksOf(settings, scenario::IsOfJetstream(case_.scenario))) {
      if (!std::holds_alternative<verdict::Unimplemented>(of_first.front().outcome)) break;
      settings = std::move(fallback);
      ATREST_ASSIGN(of_first, first.Perform(step));
    }
    const bool may_refuse = allowed_->MayRefuse(settings);
    if (may_refuse && HasRefused(of_first)) {
      outcome_.trace.push_back(std::to_string(index) + ". " + scenario::Describe(step.action) +
                               " -> refused, as a store with its own format may");
      return Status();
    }
    ATREST_ASSIGN(const auto of_second, second.Perform(step));
    if (may_refuse && HasStarted(of_first) && HasRefused(of_second) && second.HasOwnFormat()) {
      CutShort(index, "where only one target refuses a wrong or missing key");
      return Status();
    }
    Compare(index, step, is_left_first ? of_first : of_second,
            is_left_first ? of_second : of_first);
    Follow(step, of_first.front());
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
    ATREST_ASSIGN(const auto of_right, right_.Perform(ForTheOther(wait)));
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

  void Compare(size_t index, const Step& step, const Side::Seen& left, const Side::Seen& right) {
    const std::string channel = ChannelOf(step.action);
    const Facts facts = left_.FactsOf(left, channel);
    auto mismatch = FirstMismatch(facts, right_.FactsOf(right, channel));
    if (!mismatch && left.front().state && right.front().state)
      mismatch = StateMismatch(*left.front().state, *right.front().state);
    outcome_.trace.push_back(std::to_string(index) + ". " + scenario::Describe(step.action) +
                             " -> " + Joined(facts));
    const std::string unobserved = WhyUnobserved(left.front().outcome);
    const auto* lacking = std::get_if<verdict::Unimplemented>(&left.front().outcome);
    if (lacking == nullptr) lacking = std::get_if<verdict::Unimplemented>(&right.front().outcome);
    const bool is_kill = scenario::Is<scenario::Kill>(step.action);
    const auto* undecided = std::get_if<verdict::Undecided>(&left.front().outcome);
    if (undecided == nullptr) undecided = std::get_if<verdict::Undecided>(&right.front().outcome);
    const bool have_read = std::holds_alternative<verdict::Read>(left.front().outcome) &&
                           std::holds_alternative<verdict::Read>(right.front().outcome);
    if (undecided != nullptr) {
      outcome_.inconclusive = undecided->why;
    } else if (!unobserved.empty() &&
               left.front().outcome.index() == right.front().outcome.index()) {
      outcome_.inconclusive = unobserved;
    } else if (mismatch && lacking != nullptr && (!compares_records_ || is_kill)) {
      CutShort(index, "which one target cannot perform: " + lacking->why);
    } else if (mismatch && have_read && allowed_ && allowed_->DependsOnConversion(channel)) {
      // Unlike a subscription, a read leaves nothing behind that could differ later.
      if (!scenario::Is<scenario::Read>(step.action))
        CutShort(index, "where the deliveries depend on whether plaintext was converted");
    } else if (mismatch) {
      outcome_.difference = {index, *mismatch};
    }
  }

  // Both targets did the same, or the case has ended.
  void Follow(const Step& step, const Observation& seen) {
    publishes_.Add(seen.outcome);
    if (allowed_) NoteAccepted(step.action, seen.outcome);
    if (const auto* started = std::get_if<verdict::Started>(&seen.outcome))
      is_running_ = started->ok;
    if (std::holds_alternative<scenario::Start>(step.action)) acks_by_itself_ = false;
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
    ATREST_ASSIGN(const auto right, right_.FactsOnDisk(polynomials_));
    const auto mismatch = FirstMismatch(left, right);
    if (mismatch) outcome_.difference = {index, *mismatch};
    return Status();
  }

  const Case& case_;
  const std::vector<uint32_t> polynomials_;
  Side left_;
  Side right_;
  const bool waits_together_;
  const bool compares_records_;
  std::optional<AllowedDifferences> allowed_;  // Set if a target has its own format.
  Settling settling_;
  judge::PublishTally publishes_;
  bool is_running_ = false;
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
  driver->WatchState();
  return Side(one.scenario, std::move(driver), pair.suite, pair.fixtures);
}

}  // namespace

PairOutcome RunPair(const Case& one, const Pair& pair) {
  auto left = Make(one, pair, pair.left);
  auto right = left.ok() ? Make(one, pair, pair.right) : left.status();
  if (!right.ok()) return {{}, right.status().message(), {}};
  return PairRun(one, std::move(left).value(), std::move(right).value()).Run();
}

}  // namespace atrest::compare
