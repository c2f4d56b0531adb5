// What to do next about a NATS Streaming file store: which key to look for, how a server would go
// on (remedies.h), or how to get the messages without one.
// Threads: pure functions.
#pragma once

#include <string>

#include "harness/tools/analysis/stan/diagnosis.h"

namespace atrest::diagnosis {

analysis::NextStep NextStepFor(const Diagnosis& diagnosis);

// The remedy that a server alone offers, if it loses messages and is therefore not the next step.
std::string LesserRemedyText(const Diagnosis& diagnosis);

}  // namespace atrest::diagnosis
