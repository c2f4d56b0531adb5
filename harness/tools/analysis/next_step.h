// Chooses the one step with which a report ends: the simplest that works.
// Threads: pure functions.
#pragma once

#include <optional>
#include <string>

#include "harness/tools/analysis/analysis.h"

namespace atrest::analysis {

inline constexpr char kNothingToDo[] = "Nothing has to be done.";

// A finding that asks for missing input comes first, because that input may change all the others.
// Otherwise the worst finding decides. Returns nothing if no finding has advice or a command.
std::optional<NextStep> NextStepOf(const Findings& findings);
// Analysis::next, or else the step of its findings. There is always one.
NextStep NextStepOf(const Analysis& analysis);

// The step for a safe store whose server is only assumed to have the key that is called KEY.
NextStep ConfirmKey(const std::string& key, const Commands& commands);

}  // namespace atrest::analysis
