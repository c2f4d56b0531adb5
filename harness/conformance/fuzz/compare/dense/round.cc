#include "harness/conformance/fuzz/compare/dense/round.h"

#include <algorithm>
#include <functional>
#include <utility>
#include <vector>

#include "harness/conformance/fuzz/compare/dense/stream_script.h"
#include "harness/scenario/history_facts.h"
#include "harness/scenario/kinds.h"

namespace atrest::compare {
namespace {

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
  RoundWriter(uint64_t seed, size_t histories, const generate::GenerateOptions& options)
      : random_(seed), options_(options) {
    for (size_t i = 1; i <= histories; ++i)
      scripts_.emplace_back("S" + std::to_string(i), random_.Next(), options.history.server.minor);
    round_.title = "Two servers give the same answers";
    round_.requirements = {"J-kept"};
    round_.needs = {"file", "jetstream"};
    for (const char* need : {"kill", "interrupt"}) {
      if (Can(need)) round_.needs.emplace_back(need);
    }
  }

  scenario::Scenario Write() {
    const uint64_t with_timers = random_.Below(kRestartsOfRound - 1);
    const uint64_t with_downtime = random_.Below(2 * kRestartsOfRound);
    Start(/*is_first=*/true);
    for (uint64_t run = 0; run <= kRestartsOfRound; ++run) {
      AddEach([&](StreamScript& script) { return script.Work(settings_.key_option.has_value()); });
      if (run == with_timers) LetTimersRunOut();
      if (run == kRestartsOfRound) break;
      AddEach(&StreamScript::BeforeEnd);
      if (run == with_downtime) AddEach(&StreamScript::SetTimers);
      // After a fault, less can be told apart from chance, so faults come last.
      const bool has_faults = run + 2 >= kRestartsOfRound;
      End(has_faults && run != with_downtime);
      if (has_faults && Can("format:jetstream")) AddEach(&StreamScript::Damage);
      if (run == with_downtime) Add(scenario::Wait{kTicks * kTickMs});
      Start(/*is_first=*/false);
      if (run != with_downtime) continue;
      Add(scenario::Wait{kTicks * kTickMs});
      AddEach(&StreamScript::AfterTimers);
    }
    AddEach(&StreamScript::ReadAll);
    Add(scenario::Stop{});
    return std::move(round_);
  }

 private:
  bool Can(const char* capability) const { return options_.capabilities.contains(capability); }
  bool OneIn(uint64_t count) { return random_.Below(count) == 0; }
  void Add(scenario::Action action) { round_.steps.push_back({"", std::move(action)}); }

  // The streams take turns, so that the background work of one step is over before the next.
  void AddEach(const std::function<StreamScript::Actions(StreamScript&)>& steps_of) {
    std::vector<StreamScript::Actions> all;
    size_t turns = 0;
    for (StreamScript& script : scripts_)
      turns = std::max(turns, all.emplace_back(steps_of(script)).size());
    for (size_t turn = 0; turn < turns; ++turn) {
      for (StreamScript::Actions& actions : all) {
        if (turn < actions.size()) Add(std::move(actions[turn]));
      }
    }
  }

  void Start(bool is_first) {
    settings_.previous_key.reset();
    if (is_first && OneIn(6)) return Add(scenario::Start{settings_});
    if (!settings_.key_option || (options_.history.server.minor >= 10 && OneIn(8))) {
      const std::string name = "K" + std::to_string(round_.keys.size() + 1);
      round_.keys[name] = "key" + std::to_string(random_.Next()) + "of" + name;
      settings_.previous_key = std::exchange(settings_.key_option, name);
      if (!settings_.cipher) settings_.cipher = OneIn(2) ? "AES" : "CHACHA";
    } else if (OneIn(4)) {
      settings_.cipher = settings_.cipher == "AES" ? "CHACHA" : "AES";
    }
    Add(scenario::Start{settings_});
  }

  void LetTimersRunOut() {
    AddEach(&StreamScript::SetTimers);
    if (options_.history.server.minor <= 10) {
      Add(scenario::Wait{kLateExpiryMs});  // The traffic needs the message TTLs of 2.11.
    } else {
      for (int64_t tick = 0; tick < kTicks; ++tick) {
        Add(scenario::Wait{kTickMs});
        AddEach(&StreamScript::Traffic);
      }
    }
    AddEach(&StreamScript::AfterTimers);
  }

  // A failing write turns JetStream off, so only one stream can meet it.
  void End(bool may_fail) {
    using Interrupt = scenario::Interrupt;
    Add(scenario::Wait{kBackgroundWritesMs});
    if (!Can("kill") || OneIn(may_fail ? 3 : 2)) return Add(scenario::Stop{});
    if (may_fail && Can("interrupt")) {
      Add(Interrupt{Interrupt::At::kWrite, 1 + random_.Below(3),
                    OneIn(2) ? Interrupt::How::kFull : Interrupt::How::kKill});
      for (auto& action : scripts_[random_.Below(scripts_.size())].Change()) Add(std::move(action));
    }
    Add(scenario::Kill{});
  }

  Random random_;
  const generate::GenerateOptions& options_;
  std::vector<StreamScript> scripts_;
  scenario::Settings settings_;
  scenario::Scenario round_;
};

}  // namespace

Case MakeRound(uint64_t seed, size_t histories, const generate::GenerateOptions& options) {
  return {RoundWriter(seed, histories, options).Write(), seed, {}, /*is_dense=*/true};
}

std::string HistoryOf(const scenario::Action& action) {
  std::string name;
  const auto note = [&](const auto& step) {
    if constexpr (requires { step.stream; }) name = step.stream;
    if constexpr (requires { step.file; }) name = scenario::OwnerOfFile(step.file).stream;
  };
  if (const auto* step = std::get_if<scenario::JetstreamStep>(&action)) std::visit(note, *step);
  if (const auto* publish = scenario::As<scenario::Publish>(action)) name = publish->channel;
  if (const auto* read = scenario::As<scenario::Read>(action)) name = read->channel;
  const auto* tamper = scenario::As<scenario::Tamper>(action);
  if (tamper != nullptr && !tamper->operations.empty())
    std::visit(note, tamper->operations.front());
  return name.substr(0, name.find_first_of("._"));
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
