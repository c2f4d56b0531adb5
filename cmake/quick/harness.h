// The precompiled header for the conformance harness. It follows base.h. A change to any header
// below recompiles the whole harness, so name only those that nearly all of its groups include.
#pragma once

#include "harness/conformance/cases/suite/scorecard_rules.h"
#include "harness/conformance/cases/suite/suite.h"
#include "harness/conformance/oracles/judge.h"
#include "harness/conformance/oracles/run/execute.h"
#include "harness/drivers/server/driver.h"
#include "harness/drivers/server/target_file.h"
#include "harness/scenario/scenario.h"
#include "harness/scenario/verdict/verdict.h"

namespace atrest::precompiled {

template <typename... T>
void UseVectors(T&... values) {
  (UseVector(values), ...);
}

inline void UseScenarios(scenario::Scenario& scenario, scenario::Step& step, suite::Suite& suite,
                         driver::DriverOptions& options) {
  UseVectors(scenario, step, step.action);
  UseOptional(scenario);
  UseValue(suite);
  UseValue(options);
}

inline void UseObservations(verdict::Observation& observation, verdict::Delivery& delivery,
                            verdict::LogLine& line) {
  UseVectors(observation, delivery, line);
  UseOptional(observation);
}

inline void UseVerdicts(verdict::Verdict& verdict, verdict::Finding& finding,
                        verdict::Impact& impact, verdict::RunSummary& summary) {
  UseVectors(verdict, finding, impact, summary);
  UseOptional(verdict);
}

}  // namespace atrest::precompiled
