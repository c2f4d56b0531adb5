// Makes of a failure that a campaign found one reproduction: the case minimised
// (decide/shrink/reproduce.h) and written as a scenario file with a snapshot of the store before
// the step that fails. It is done in a process of its own, since a target in this process may take
// it along.
// Errors: a Status where nothing could be written; a failure that does not come again is said so.
// Threads: one.
#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "harness/conformance/tasks/fuzz/cases.h"
#include "harness/conformance/report/reproduction/failure_folder.h"
#include "reference/base/status.h"
#include "reference/env/env.h"

namespace atrest::campaign {

// A smaller case of a race is executed so often before it is taken to pass.
inline constexpr size_t kTriesOfRace = 4;

// The name of FAILURE's file: "hardening-H-swap-ideal".
std::string NameOf(const Failure& failure);

// One for each failure, which has its share of the time that is left when it is taken up. Those for
// which none is left have no file.
std::vector<Result<Reduced>> ReduceAll(const std::vector<Failure>& failures,
                                       const CaseSource& cases, const ReduceOptions& options,
                                       env::FileSystem& files, env::Clock& clock);

// The scenario as it is to be saved: it cites what FAILURE broke, in its suite, and is judged for
// that when it is run again.
scenario::Scenario Citing(const Failure& failure, scenario::Scenario scenario,
                          const scenario::Requirements& requirements);

std::vector<std::string> StepLines(const scenario::Scenario& scenario);

}  // namespace atrest::campaign
