// The head of a run's summary, the same whatever is run.
// Threads: pure functions.
#pragma once

#include <cstdint>
#include <string>

#include "harness/conformance/tasks/run/run.h"
#include "harness/conformance/cases/suite/suite.h"
#include "harness/drivers/server/driver.h"
#include "harness/scenario/scenario.h"
#include "harness/scenario/verdict/verdict.h"

namespace atrest::runner {

using suite::Suite;

// Of a run with OPTIONS against a target that says INFO of itself.
verdict::RunSummary BeginSummary(const RunOptions& options, const driver::TargetInfo& info,
                                 env::Clock& clock);

// Adds what the requirements of SCENARIO say.
void AddClaims(const scenario::Scenario& scenario, const Suite& suite,
               verdict::RunSummary& summary);

// Adds what the requirements say that the verdicts of SUMMARY found broken.
void AddBrokenClaims(const Suite& suite, verdict::RunSummary& summary);

// What reports call TARGET, which says INFO of itself: the name that a target file gives it, else
// as it was asked for.
std::string ShownTarget(const std::string& target, const driver::TargetInfo& info);

// Stamps how long it took; BEGAN: what CLOCK said before.
void EndSummary(verdict::RunSummary& summary, int64_t began, env::Clock& clock);

// Nanoseconds as seconds.
double SecondsOf(int64_t ns);

// TEXT as a shell takes it for one word.
std::string Quoted(const std::string& text);

// The options that make atrest do the same again, from " --target" on.
std::string TargetArguments(const RunOptions& options);
// The option for so many attempts; empty for one.
std::string AttemptsArgument(size_t attempts);

}  // namespace atrest::runner
