// One line on what a step brought, for the trace of a verdict.
#pragma once

#include <string>

#include "harness/scenario/verdict/observation.h"

namespace atrest::judge {

std::string Summarise(const verdict::Observation& seen);

// The same in the words that the messages in lists of known defects have.
std::string SummariseForLists(const verdict::Observation& seen);

}  // namespace atrest::judge
