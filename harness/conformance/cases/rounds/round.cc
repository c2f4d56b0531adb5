#include "harness/conformance/cases/rounds/round.h"

#include <algorithm>
#include <cctype>
#include <functional>
#include <ranges>
#include <utility>
#include <vector>

#include "harness/conformance/cases/random/jetstream/shared_history.h"
#include "harness/conformance/cases/rounds/damage.h"
#include "harness/conformance/cases/rounds/starts.h"
#include "harness/scenario/history_facts.h"
#include "harness/scenario/kinds.h"

namespace atrest::compare {
namespace {

using generate::SharedHistory;

constexpr uint64_t kRestartsOfRound = 5;
// A timer of one second fires up to a quarter of a second late. The traffic must be denser.
constexpr int64_t kTickMs = 130;
constexpr int64_t kTicks = 14;
// Up to 2.10.27, a message that is nearly due when the timer fires waits for another second.
constexpr int64_t kLateExpiryMs = kTicks * kTickMs + 1'000;
// A server writes the state of its consumers in the background.
constexpr int64_t kBackgroundWritesMs = 300;

class RoundWriter {
 public:
  RoundWriter(uint64_t seed, size_t histories, const generate::GenerateOptions& options,
              bool is_plain)
      : random_(seed),
        options_(options),
        round_(StartsOfRound(random_.Next(), kRestartsOfRound + 1, options, is_plain)),
        starts_(std::exchange(round_.steps, {})),
        settings_(std::get<scenario::Start>(starts_.front().action).settings),
        damage_(random_.Next(), settings_, options.history.server) {
    const SharedHistory::Server server{options.history.server, settings_.mqtt.value_or(false),
                                       Can("overlap")};
    for (size_t i = 1; i <= histories; ++i)
      histories_.emplace_back("S" + std::to_string(i), random_.Next(), server);
    round_.title = "Two servers give the same answers";
    round_.requirements = {"J-kept"};
    for (const char* need : {"kill", "interrupt", "overlap"}) {
      if (Can(need)) round_.needs.emplace_back(need);
    }
  }

  scenario::Scenario Write() {
    const uint64_t with_timers = random_.Below(kRestartsOfRound - 1);
    const uint64_t with_downtime = random_.Below(2 * kRestartsOfRound);
    Start();
    for (uint64_t run = 0; run <= kRestartsOfRound; ++run) {
      const bool is_encrypted = settings_.key_option || settings_.key_variable;
      AddEach([&](SharedHistory& it) { return it.Work(is_encrypted ? kSecretText : "no key "); });
      if (run == with_timers) LetTimersRunOut();
      if (run == kRestartsOfRound) break;
      AddEach(&SharedHistory::BeforeEnd);
      if (run == with_downtime) AddEach(&SharedHistory::SetTimers);
      // After a fault, less can be told apart from chance, so faults come last.
      const bool has_faults = run + 2 >= kRestartsOfRound;
      End(has_faults && run != with_downtime);
      if (has_faults && Can("format:jetstream"))
        AddEach([&](SharedHistory& it) { return damage_.Inflict(it, LaterStartConverts()); });
      if (run == with_downtime) Add(scenario::Wait{kTicks * kTickMs});
      Start();
      if (run != with_downtime) continue;
      Add(scenario::Wait{kTicks * kTickMs});
      AddEach(&SharedHistory::AfterTimers);
    }
    AddEach(&SharedHistory::ReadAll);
    if (settings_.monitoring.value_or(false)) Add(scenario::Monitor{});
    Add(scenario::Stop{});
    for (SharedHistory& history : histories_) history.NoteEnd(/*is_killed=*/false);
    if (Can("format:jetstream")) Rebuild();
    return std::move(round_);
  }

 private:
  bool Can(const char* capability) const { return options_.capabilities.contains(capability); }
  bool OneIn(uint64_t count) { return random_.Below(count) == 0; }
  void Add(scenario::Action action) { round_.steps.push_back({"", std::move(action)}); }

  // The streams take turns, so that the background work of one step is over before the next.
  void AddEach(const std::function<SharedHistory::Actions(SharedHistory&)>& steps_of) {
    std::vector<SharedHistory::Actions> all;
    size_t turns = 0;
    for (SharedHistory& history : histories_)
      turns = std::max(turns, all.emplace_back(steps_of(history)).size());
    for (size_t turn = 0; turn < turns; ++turn) {
      for (SharedHistory::Actions& actions : all) {
        if (turn < actions.size()) Add(std::move(actions[turn]));
      }
    }
  }

  // An index hides much of what is wrong with the blocks, until a server has to do without it.
  void Rebuild() {
    AddEach([&](const SharedHistory& it) { return damage_.RemoveIndexes(it); });
    next_start_ = last_start_;
    Start();
    AddEach(&SharedHistory::ReadAll);
    Add(scenario::Stop{});
  }

  void Start() {
    last_start_ = next_start_;
    settings_ = std::get<scenario::Start>(starts_[next_start_].action).settings;
    do {
      Add(starts_[next_start_++].action);
    } while (next_start_ < starts_.size() &&
             !scenario::Is<scenario::Start>(starts_[next_start_].action));
  }

  bool LaterStartConverts() const {
    return std::ranges::any_of(starts_ | std::views::drop(next_start_), [&](const auto& step) {
      const auto* start = scenario::As<scenario::Start>(step.action);
      return start != nullptr &&
             (start->settings.previous_key || start->settings.cipher != settings_.cipher);
    });
  }

  void LetTimersRunOut() {
    AddEach(&SharedHistory::SetTimers);
    if (options_.history.server.minor <= 10) {
      Add(scenario::Wait{kLateExpiryMs});  // The traffic needs the message TTLs of 2.11.
    } else {
      for (int64_t tick = 0; tick < kTicks; ++tick) {
        Add(scenario::Wait{kTickMs});
        AddEach(&SharedHistory::Traffic);
      }
    }
    AddEach(&SharedHistory::AfterTimers);
  }

  // A failing write turns JetStream off, so only one stream can meet it.
  void End(bool may_fail) {
    using Interrupt = scenario::Interrupt;
    Add(scenario::Wait{kBackgroundWritesMs});
    const bool is_killed = Can("kill") && !OneIn(may_fail ? 3 : 2);
    if (is_killed && may_fail && Can("interrupt") && !histories_.empty()) {
      Interrupt interrupt{Interrupt::At::kWrite, 1 + random_.Below(3)};
      if (OneIn(2)) {
        interrupt.how = Interrupt::How::kFull;
        interrupt.writes = random_.Below(2);
      } else if (OneIn(4)) {
        interrupt.at = Interrupt::At::kSync;
      }
      Add(interrupt);
      for (auto& action : histories_[random_.Below(histories_.size())].Change())
        Add(std::move(action));
    }
    Add(is_killed ? scenario::Action(scenario::Kill{}) : scenario::Stop{});
    for (SharedHistory& history : histories_) history.NoteEnd(is_killed);
  }

  Random random_;
  const generate::GenerateOptions& options_;
  std::vector<SharedHistory> histories_;
  scenario::Scenario round_;
  const std::vector<scenario::Step> starts_;
  size_t next_start_ = 0;
  size_t last_start_ = 0;
  scenario::Settings settings_;  // Of the latest start.
  RoundDamage damage_;
};

}  // namespace

Case MakeRound(uint64_t seed, size_t histories, const generate::GenerateOptions& options,
               bool is_plain) {
  is_plain = is_plain || seed % 2 == 0;
  return {RoundWriter(seed, histories, options, is_plain).Write(), seed, {}, /*is_dense=*/true};
}

std::string StreamOfStep(const scenario::Action& action) {
  std::string name;
  const auto note = [&](const auto& step) {
    if constexpr (requires { step.stream; }) name = step.stream;
    if constexpr (requires { step.session; })
      name = step.session.empty() ? step.filter.substr(0, step.filter.find('/')) : step.session;
    if constexpr (requires { step.topic; }) name = step.topic.substr(0, step.topic.find('/'));
    if constexpr (requires { step.file; }) name = scenario::OwnerOfFile(step.file + "/").stream;
  };
  if (const auto* step = std::get_if<scenario::JetstreamStep>(&action)) std::visit(note, *step);
  if (const auto* publish = scenario::As<scenario::Publish>(action)) name = publish->channel;
  if (const auto* read = scenario::As<scenario::Read>(action)) name = read->channel;
  const auto* overlap = scenario::As<scenario::Overlap>(action);
  if (overlap != nullptr && !overlap->publishers.empty()) name = overlap->publishers[0].channel;
  const auto* tamper = scenario::As<scenario::Tamper>(action);
  if (tamper != nullptr && !tamper->operations.empty())
    std::visit(note, tamper->operations.front());
  if (name.starts_with("$KV.")) name.replace(0, 4, "KV_");
  name = name.substr(0, name.find('.'));
  // The subjects of a history such as S1 are in lower case.
  if (name.size() > 1 && name[0] == 's' && std::isdigit(static_cast<unsigned char>(name[1])) != 0) {
    for (char& letter : name)
      letter = static_cast<char>(std::toupper(static_cast<unsigned char>(letter)));
  }
  return name;
}

std::string HistoryOfStream(std::string stream) {
  stream.erase(0, stream.rfind('/') + 1);
  if (stream.starts_with("KV_") || stream.starts_with("OBJ_"))
    stream.erase(0, stream.find('_') + 1);
  return stream.substr(0, stream.find('_'));
}

std::string HistoryOf(const scenario::Action& action) {
  return HistoryOfStream(StreamOfStep(action));
}

std::set<std::string> HistoriesOf(const Case& round) {
  std::set<std::string> histories;
  for (const scenario::Step& step : round.scenario.steps) histories.insert(HistoryOf(step.action));
  histories.erase("");
  return histories;
}

Case PartOfRound(const Case& round, const std::set<std::string>& histories, size_t last) {
  Case part = round;
  std::vector<scenario::Step>& steps = part.scenario.steps;
  if (last < steps.size()) steps.resize(last + 1);
  std::erase_if(steps, [&](const scenario::Step& step) {
    const std::string history = HistoryOf(step.action);
    return round.is_dense && !history.empty() && !histories.contains(history);
  });
  std::erase_if(part.exchanges, [&](size_t step) { return step > last; });
  return part;
}

bool KeepsWholeWaits(const scenario::Scenario& history) {
  int64_t ticks = 0;
  for (const scenario::Step& step : history.steps) {
    const auto* wait = scenario::As<scenario::Wait>(step.action);
    if (wait == nullptr || wait->ms == kBackgroundWritesMs || wait->ms >= kTicks * kTickMs)
      continue;
    if (wait->ms != kTickMs) return false;
    ++ticks;
  }
  return ticks == 0 || ticks >= kTicks;
}

}  // namespace atrest::compare
