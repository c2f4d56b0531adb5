// What the headlines of reports say about the failures and known defects of crash tests.
// Threads: pure functions.
#pragma once

#include <map>
#include <string>

#include "harness/scenario/verdict/crash.h"
#include "harness/scenario/verdict/verdict.h"

namespace atrest::report {

// The simplest example of each known defect, by the reason that its list gives.
std::map<std::string, const verdict::CrashExample*> KnownCrashExamples(
    const verdict::RunSummary& summary);

}  // namespace atrest::report
