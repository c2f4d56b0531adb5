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

// The message of a crash is a pattern for lists, so people get a sentence instead. For any other
// verdict, the result is `message`.
std::string CrashSummaryOr(const verdict::Verdict& verdict, const std::string& message);

}  // namespace atrest::report
