// Names the requirement that a store with an opaque format breaks by losing, altering or refusing
// messages. The scenario's own requirement may be about something else, such as secrets in the log.
// Threads: pure functions.
#pragma once

#include <string>
#include <vector>

#include "harness/scenario/history_facts.h"
#include "harness/scenario/scenario.h"

namespace atrest::judge {

// `results` are those of the steps up to the one that has failed. The result is empty if the
// scenario's own requirement is the broken one.
std::string RequirementOfLoss(const scenario::Scenario& scenario,
                              const std::vector<scenario::StepResult>& results);

}  // namespace atrest::judge
