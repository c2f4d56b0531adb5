#include "harness/conformance/cases/exhaustive/store_plan.h"

#include <algorithm>
#include <functional>
#include <iterator>
#include <memory>
#include <utility>

#include "harness/conformance/cases/rounds/round.h"

namespace atrest::enumeration {
namespace {

// A server writes the state of its consumers, and removes what they have acknowledged, in the
// background. A consumer also hears of a new message only after its publisher does.
constexpr int64_t kBeforeKillMs = 300;
constexpr int64_t kBackgroundMs = 50;
// nats-server delays the write of a consumer's state by up to 100 ms. Some releases write it in
// place (js-10), and do not wait for that write at a stop.
constexpr int64_t kConsumerWriteMs = 350;
constexpr uint64_t kLowerLimit = 2;
constexpr size_t kLastPhase = 2;
// The step `compact` writes megabytes and removes them again. Such steps follow each other in
// groups, so that the disk need not hold all of them at once.
constexpr size_t kBulkyStepBytes = size_t{1} << 20;
constexpr size_t kBulkyStepsAtOnce = 2;

bool IsBulky(const HistoryScript::Actions& actions) {
  size_t bytes = 0;
  for (const scenario::Action& action : actions) {
    if (const auto* publish = std::get_if<scenario::Publish>(&action)) {
      for (const std::string& payload : publish->payloads) bytes += payload.size();
    }
  }
  return bytes >= kBulkyStepBytes;
}

scenario::Settings WithEncryption(scenario::Settings limits, const scenario::Settings& encryption) {
  limits.encrypt = encryption.encrypt;
  limits.cipher = encryption.cipher;
  limits.key_variable = encryption.key_variable;
  limits.key_option = encryption.key_option;
  limits.previous_key = encryption.previous_key;
  return limits;
}

std::vector<Restart> RestartsOf(const ShortHistory& history, const Vocabulary& words) {
  std::vector<Restart> restarts;
  for (const size_t step : history.steps) {
    if (words.steps[step].restart != Restart::kNone) restarts.push_back(words.steps[step].restart);
  }
  return restarts;
}

// A history with fewer restarts than its store begins in a later run of the server.
class StoreWriter {
 public:
  StoreWriter(std::span<const ShortHistory> histories, const Vocabulary& words,
              const scenario::Settings& encryption)
      : words_(words), encryption_(encryption), limits_(words.kinds[histories[0].kind].settings) {
    for (const ShortHistory& history : histories) {
      std::vector<Restart> restarts = RestartsOf(history, words);
      members_.push_back({history, words.script_of(history, words), restarts.size()});
      if (restarts.size() > restarts_.size()) restarts_ = std::move(restarts);
    }
  }

  StorePlan Write(bool ends_with_kill) {
    StorePlan plan;
    MarkPayloads(kBeforeChange);
    for (size_t run = 0; run <= restarts_.size(); ++run) {
      restarts_left_ = restarts_.size() - run;
      out_.Add(scenario::Start{WithEncryption(limits_, encryption_)});
      const bool kills = restarts_left_ == 0 && ends_with_kill;
      const bool has_lapse = WriteRun(kills);
      out_.Add(scenario::Wait{kills ? kBeforeKillMs : kBackgroundMs});
      AddGauges();
      kills ? out_.Add(scenario::Kill{}) : out_.Add(scenario::Stop{});
      if (has_lapse) out_.Add(scenario::Wait{kLapseMs});
      if (restarts_left_ > 0) ChangeLimits(restarts_[run]);
    }
    plan.histories = std::exchange(out_, {});
    plan.visits.limits = limits_;
    MarkPayloads(kAfterChange);
    plan.visits.mistaken = WriteMistakenVisit();
    for (phase_ = 1; phase_ <= kLastPhase; ++phase_) plan.visits.steps.push_back(WriteVisit());
    if (std::ranges::any_of(members_, [&](const Member& it) { return TakesPart(it); }))
      plan.visits.steps.push_back(WriteVisit());
    return plan;
  }

 private:
  using Actions = HistoryScript::Actions;
  struct Member {
    const ShortHistory& history;
    std::unique_ptr<HistoryScript> script;
    size_t restarts;
    size_t next = 0;  // Of its steps.
    bool is_gauged = false;
  };

  static bool HasStepsIn(const Member& member, size_t phase) {
    return phase == 0 ? !member.history.steps.empty()
                      : member.history.EndOfPhase(phase - 1) < member.history.EndOfPhase(phase);
  }

  bool TakesPart(const Member& member) const {
    if (phase_ > kLastPhase) return HasStepsIn(member, kLastPhase);
    return member.restarts >= restarts_left_ &&
           (phase_ != 1 || !words_.kinds[member.history.kind].is_unread);
  }

  void MarkPayloads(char phase) {
    for (Member& member : members_)
      member.script->BeginPayloadsWith(compare::kSecretText + (phase + member.history.name));
  }

  // The histories take turns, so that their waits overlap. Returns whether any did something.
  bool AddEach(const std::function<Actions(Member&, StepOwner&)>& actions_of) {
    struct Part {
      Actions actions;
      StepOwner owner;
      size_t first_turn;
    };
    std::vector<Part> all;
    size_t turns = 0;
    size_t bulky = 0;
    for (size_t index = 0; index < members_.size(); ++index) {
      Member& member = members_[index];
      if (!TakesPart(member)) continue;
      StepOwner owner{index};
      Actions actions = actions_of(member, owner);
      owner.taken = member.next;
      if (!actions.empty() && !owner.is_mistaken) member.is_gauged = owner.is_gauge;
      const size_t first_turn = IsBulky(actions) ? bulky++ / kBulkyStepsAtOnce * actions.size() : 0;
      turns = std::max(turns, first_turn + actions.size());
      all.push_back({std::move(actions), owner, first_turn});
    }
    for (size_t turn = 0; turn < turns; ++turn) {
      for (auto& [actions, owner, first_turn] : all) {
        if (turn >= first_turn && turn - first_turn < actions.size())
          out_.Add(std::move(actions[turn - first_turn]), owner);
      }
    }
    return turns > 0;
  }

  bool AddEach(Actions (HistoryScript::*part)()) {
    return AddEach([&](Member& member, StepOwner&) { return (*member.script.*part)(); });
  }

  void AddGauges() {
    AddEach([&](Member& member, StepOwner& owner) {
      owner.is_gauge = true;
      return member.is_gauged || !HasStepsIn(member, phase_) ? Actions() : member.script->Gauge();
    });
  }

  bool AddNextSteps(bool ends_run) {
    AddGauges();
    bool has_taken = false;
    AddEach([&](Member& member, StepOwner& owner) {
      if (member.next >= member.history.EndOfPhase(phase_)) return Actions();
      owner.step = member.history.steps[member.next];
      const ShortStep& step = words_.steps[owner.step];
      if (step.restart != Restart::kNone || (step.role == StepRole::kEndsRun) != ends_run)
        return Actions();
      ++member.next;
      has_taken = true;
      return member.script->Take(owner.step);
    });
    return has_taken;
  }

  // Returns whether messages are to expire before the next start.
  bool WriteRun(bool ends_with_kill) {
    for (const scenario::Action& action : words_.after_start) out_.Add(action);
    AddEach([&](Member& member, StepOwner&) {
      if (member.restarts == restarts_left_) return member.script->Begin();
      ++member.next;  // That step was the restart.
      member.is_gauged = false;
      return member.script->AfterStart();
    });
    while (AddNextSteps(/*ends_run=*/false)) out_.Add(scenario::Wait{kBackgroundMs});
    // The pauses after the last step and before the stop count too.
    if (words_.settling_ms > 0 && !ends_with_kill)
      out_.Add(scenario::Wait{words_.settling_ms - 2 * kBackgroundMs});
    const bool has_lapse = AddNextSteps(/*ends_run=*/true);
    AddEach(&HistoryScript::BeforeEnd);
    for (const scenario::Action& action : words_.before_end) out_.Add(action);
    return has_lapse;
  }

  void ChangeLimits(Restart restart) {
    if (restart == Restart::kWithLimit) limits_.max_messages = kLowerLimit;
    if (restart != Restart::kWithExpiry) return;
    scenario::Settings expiring = WithEncryption(limits_, encryption_);
    expiring.max_age_ms = kLapseMs;
    out_.Add(scenario::Wait{kLapseMs + kBackgroundMs});
    out_.Add(scenario::Start{std::move(expiring)});
    out_.Add(scenario::Wait{kBackgroundMs});
    out_.Add(scenario::Stop{});
  }

  OwnedSteps WriteMistakenVisit() {
    AddEach([&](Member& member, StepOwner& owner) {
      owner.is_mistaken = true;
      const FactorValue* const during = words_.ValueIn(member.history, Factor::kDuring);
      if (during == nullptr || (during->uses & kLeavesStateUnderKey) != 0) return Actions();
      return member.script->Clone()->Take(during->index);
    });
    return std::exchange(out_, {});
  }

  // The steps of a history come before any read, so that they meet blocks that are not loaded.
  OwnedSteps WriteVisit() {
    for (const scenario::Action& action : words_.after_start) out_.Add(action);
    AddEach(&HistoryScript::AfterStart);
    while (AddNextSteps(/*ends_run=*/false)) out_.Add(scenario::Wait{kBackgroundMs});
    AddEach(&HistoryScript::Read);
    AddEach(&HistoryScript::Write);
    out_.Add(scenario::Wait{kBackgroundMs});
    const bool has_late_write =
        (phase_ == 1 || members_.front().history.is_paired()) && words_.settling_ms > 0;
    if (AddEach(&HistoryScript::Consume))
      out_.Add(scenario::Wait{has_late_write ? kConsumerWriteMs : kBackgroundMs});
    AddEach(&HistoryScript::BeforeEnd);
    for (const scenario::Action& action : words_.before_end) out_.Add(action);
    return std::exchange(out_, {});
  }

  const Vocabulary& words_;
  const scenario::Settings& encryption_;
  scenario::Settings limits_;
  std::vector<Member> members_;
  std::vector<Restart> restarts_;
  size_t restarts_left_ = 0;
  size_t phase_ = 0;  // See ShortHistory::EndOfPhase.
  OwnedSteps out_;
};

}  // namespace

void OwnedSteps::Add(scenario::Action action, StepOwner owner) {
  steps.push_back({"", std::move(action)});
  owners.push_back(owner);
}

void OwnedSteps::Append(OwnedSteps more) {
  std::ranges::move(more.steps, std::back_inserter(steps));
  std::ranges::copy(more.owners, std::back_inserter(owners));
}

OwnedSteps Visits::Through(const Course& course) const {
  OwnedSteps all;
  for (const scenario::Settings& encryption : course.unread) {
    all.Add(scenario::Start{WithEncryption(limits, encryption)});
    all.Append(mistaken);
    all.Add(scenario::Stop{});
  }
  for (size_t visit = 0; visit < steps.size(); ++visit) {
    all.Add(scenario::Start{
        WithEncryption(limits, course.read[std::min(visit, course.read.size() - 1)])});
    all.Append(steps[visit]);
    all.Add(scenario::Stop{});
  }
  return all;
}

std::string StoreKeyOf(const ShortHistory& history, const Vocabulary& words) {
  const ShortKind& kind = words.kinds[history.kind];
  std::string key = kind.settings == scenario::Settings() ? "" : kind.name;
  if (history.is_paired()) key = history.MeetsOnlyChange() ? "values" : "pairs";
  if (const FactorValue* way = words.ValueIn(history, Factor::kWay)) key += ' ' + way->name;
  // Plain restarts that come first do nothing to a history that begins after them.
  bool is_leading = true;
  for (const Restart restart : RestartsOf(history, words)) {
    is_leading = is_leading && restart == Restart::kPlain;
    if (!is_leading) key += ' ' + std::to_string(static_cast<int>(restart));
  }
  return key;
}

StorePlan PlanStore(std::span<const ShortHistory> histories, const Vocabulary& words,
                    const scenario::Settings& encryption, bool ends_with_kill) {
  return StoreWriter(histories, words, encryption).Write(ends_with_kill);
}

}  // namespace atrest::enumeration
