// The targets that run inside this process: the reference's store, the simulated cluster and the
// canaries.
// Threads: pure functions.
#pragma once

#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "harness/conformance/execute/targets/registry.h"

namespace atrest::driver {

std::vector<TargetRow> InprocTargets();

// Returns nothing if no such target has this name, or if it cannot take the fault of `options`.
std::optional<Result<std::unique_ptr<Driver>>> MakeInprocTarget(const std::string& target,
                                                                const DriverOptions& options);

}  // namespace atrest::driver
