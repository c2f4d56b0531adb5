#include "harness/scenario/scenario.h"

namespace atrest::scenario {

Action::Action() = default;
Action::Action(const Action& other) = default;
Action::Action(Action&& other) noexcept = default;
Action& Action::operator=(const Action& other) = default;
Action& Action::operator=(Action&& other) noexcept = default;
Action::~Action() = default;

Scenario::Scenario() = default;
Scenario::Scenario(const Scenario& other) = default;
Scenario::Scenario(Scenario&& other) noexcept = default;
Scenario& Scenario::operator=(const Scenario& other) = default;
Scenario& Scenario::operator=(Scenario&& other) noexcept = default;
Scenario::~Scenario() = default;

void ForgetEffects(Scenario& scenario) {
  for (Step& step : scenario.steps) step.reaches.reset();
}

const char* NameOf(From from) {
  switch (from) {
    case From::kNew:
      return "new";
    case From::kLast:
      return "last";
    case From::kTimeDelta:
      return "ago";
    case From::kSequence:
      return "sequence";
    case From::kFirst:
      return "first";
  }
  return "";
}

}  // namespace atrest::scenario
