#include "harness/conformance/tasks/replay/controls.h"

#include <algorithm>
#include <string_view>
#include <utility>

#include "harness/conformance/decide/policy/failure.h"
#include "harness/conformance/execute/transcript.h"
#include "harness/conformance/oracles/model/expectation.h"
#include "harness/conformance/oracles/model/jetstream/rules.h"
#include "harness/scenario/kinds.h"
#include "harness/scenario/needs.h"

namespace atrest::answer {
namespace {

using scenario::Scenario;
using StepOutcome = LoggedStep::Outcome;

// A server meets these requirements by refusing the settings of a start.
constexpr std::string_view kMetByRefusal[] = {"H-cipher-refused", "H-empty-key", "H-js-bad-config",
                                              "H-key-unused"};

// Steps that give settings to a running server.
bool IsDefinition(const scenario::Action& action) {
  return scenario::Is<scenario::MakeStream, scenario::UpdateStream, scenario::MakeConsumer>(action);
}

Scenario ControlOf(Scenario scenario, const scenario::Settings& settings) {
  scenario.suite = verdict::Suite::kConformance;
  scenario.expectations.clear();
  std::erase(scenario.needs, scenario::kNeedsStanFiles);  // A control does not look at the files.
  scenario.steps = {{"", scenario::Start{settings}}};
  return scenario;
}

// `like` supplies only the kind of store, and the way in which a key is passed.
std::string WhyPlainStartFails(const Scenario& scenario, const scenario::Settings& like,
                               bool needs_key, const Trial& trial) {
  constexpr int64_t kSurvivalMs = 300;
  constexpr char kKeyName[] = "control";
  const bool is_jetstream = scenario::IsOfJetstream(scenario);
  scenario::Settings plain;
  plain.store = like.store;
  scenario::Settings keyed = plain;
  const bool is_option = like.key_option || (is_jetstream && !like.key_variable);
  (is_option ? keyed.key_option : keyed.key_variable) = kKeyName;
  if (!is_jetstream) keyed.encrypt = true;
  const auto attempt = [&](const scenario::Settings& settings) {
    Scenario control = ControlOf(scenario, settings);
    control.keys = {{kKeyName, "the key of a control run"}};
    control.steps.push_back({"", scenario::Wait{kSurvivalMs}});
    if (is_jetstream) control.cluster.reset();
    return trial(control);
  };
  LoggedStep last = attempt(keyed);
  if (last.outcome != StepOutcome::kAccepted && !needs_key) last = attempt(plain);
  if (last.outcome == StepOutcome::kAccepted) return "";
  return "the server does not start even with plain settings and an empty store: " + last.why;
}

bool HasExposure(const verdict::Verdict& verdict) {
  return std::ranges::any_of(policy::NewFailuresOf(verdict), [](const policy::Failure& failure) {
    return verdict::HarmOf(failure.finding()) == verdict::Harm::kExposure;
  });
}

class ControlRuns {
 public:
  ControlRuns(const Scenario& scenario, const verdict::Verdict& verdict, const StepLog& log,
              const Trial& trial)
      : scenario_(scenario), verdict_(verdict), log_(log), trial_(trial) {}

  std::string WhyNotReached() const {
    std::string why = WhyServerIsBroken();
    // A secret that was seen is a bug, whatever the server has refused.
    if (HasExposure(verdict_)) return why;
    for (size_t i = 0; i < log_.size() && why.empty(); ++i) {
      const LoggedStep& one = log_[i];
      if (one.outcome == StepOutcome::kAccepted || one.outcome == StepOutcome::kUnanswered)
        continue;
      if (const auto* start = scenario::As<scenario::Start>(one.step.action)) {
        if (!IsIntended(i) && !IsStartTheQuestion(i))
          why = WhySettingsAreRefused(scenario_, start->settings, trial_);
      } else if (IsDefinition(one.step.action) && one.outcome == StepOutcome::kRefused &&
                 !IsIntended(i)) {
        why = WhyDefinitionIsRefused(i);
      }
    }
    return why;
  }

 private:
  std::string WhyServerIsBroken() const {
    scenario::Settings settings;
    for (const LoggedStep& one : log_) {
      const auto* start = scenario::As<scenario::Start>(one.step.action);
      if (start != nullptr) settings = start->settings;
      const bool is_refused = start != nullptr && one.outcome == StepOutcome::kRefused;
      if (is_refused || one.outcome == StepOutcome::kCrashed) {
        const bool has_key = settings.key_option || settings.key_variable;
        return WhyPlainStartFails(scenario_, settings, has_key, trial_);
      }
    }
    return "";
  }

  // Returns null if no start before this step was accepted.
  const scenario::Settings* SettingsBefore(size_t index) const {
    for (size_t i = index; i-- > 0;) {
      const auto* start = scenario::As<scenario::Start>(log_[i].step.action);
      if (start != nullptr && log_[i].outcome == StepOutcome::kAccepted) return &start->settings;
    }
    return nullptr;
  }

  // A crash is no way to refuse settings, so it counts once the scenario is under way.
  bool IsStartTheQuestion(size_t index) const {
    return reproduction::IsStartInQuestion(scenario_, log_[index].step.label) ||
           (log_[index].outcome == StepOutcome::kCrashed && SettingsBefore(index) != nullptr);
  }

  // Whether the scenario provokes the refusal on purpose.
  bool IsIntended(size_t index) const {
    const scenario::Step& step = log_[index].step;
    if (log_[index].outcome != StepOutcome::kRefused) return false;
    const auto allows_refusal = [&](const scenario::Expectation& wanted) {
      return wanted.step == step.label && (oracle::ListsRefusal(wanted) || wanted.may_refuse);
    };
    if (std::ranges::any_of(scenario_.expectations, allows_refusal)) return true;
    if (scenario_.suite == verdict::Suite::kHardening) {
      return scenario::Is<scenario::Start>(step.action) &&
             std::ranges::find_first_of(scenario_.requirements, kMetByRefusal) !=
                 scenario_.requirements.end();
    }
    // The model and the reference end a scenario at the first refusal that they do not agree with.
    const bool has_ended_scenario = index + 1 == log_.size() &&
                                    verdict_.kind == verdict::Kind::kFail &&
                                    verdict_.primary.oracle != verdict::Oracle::kDisk;
    return scenario_.expectations.empty() && !oracle::HasUnknownOptions(step.action) &&
           !has_ended_scenario;
  }

  // The control has the same streams and consumers, but no message, restart or fault.
  std::string WhyDefinitionIsRefused(size_t index) const {
    const scenario::Settings* const settings = SettingsBefore(index);
    if (settings == nullptr) return "";
    Scenario control = ControlOf(scenario_, *settings);
    for (size_t i = 0; i <= index; ++i) {
      const scenario::Action& action = log_[i].step.action;
      if (IsDefinition(action) ||
          scenario::Is<scenario::UseAccount, scenario::RemoveStream, scenario::RemoveConsumer>(
              action))
        control.steps.push_back({"", action});
    }
    const LoggedStep last = trial_(control);
    const bool is_same = last.outcome == StepOutcome::kRefused && last.why == log_[index].why;
    if (!is_same && last.outcome != StepOutcome::kUnanswered) return "";
    return "the server refuses the step \"" + scenario::Describe(log_[index].step.action) +
           "\" even on an empty store: " + last.why;
  }

  const Scenario& scenario_;
  const verdict::Verdict& verdict_;
  const StepLog& log_;
  const Trial& trial_;
};

}  // namespace

std::string WhyServerCannotStart(const Scenario& scenario, const Trial& trial) {
  for (const scenario::Step& step : scenario.steps) {
    if (const auto* start = scenario::As<scenario::Start>(step.action))
      return WhyPlainStartFails(scenario, start->settings, /*needs_key=*/false, trial);
  }
  return "";
}

std::string WhySettingsAreRefused(const Scenario& scenario, const scenario::Settings& settings,
                                  const Trial& trial) {
  const LoggedStep last = trial(ControlOf(scenario, settings));
  if (last.outcome == StepOutcome::kAccepted) return "";
  return "the server does not start with the scenario's settings even on an empty store: " +
         last.why;
}

std::string WhyQuestionWasNotReached(const Scenario& scenario, const verdict::Verdict& verdict,
                                     const StepLog& log, const Trial& trial) {
  return ControlRuns(scenario, verdict, log, trial).WhyNotReached();
}

}  // namespace atrest::answer
