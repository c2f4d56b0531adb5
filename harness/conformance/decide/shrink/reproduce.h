// From a failure to what one can work with: the smallest scenario that shows it, as a file, and a
// snapshot of the store as it was before the failing step. Both are on disk as soon as there is
// something to write, and are replaced by better ones.
// Threads: one.
#pragma once

#include <cstddef>
#include <cstdint>
#include <functional>
#include <optional>
#include <string>

#include "harness/conformance/decide/shrink/minimise.h"
#include "harness/conformance/oracles/run/execute.h"
#include "harness/conformance/cases/suite/suite.h"
#include "harness/drivers/server/driver.h"
#include "reference/base/status.h"
#include "reference/env/env.h"

namespace atrest::shrink {

using runner::Bench;

// Executes SCENARIO on a fresh target. With ALL_ORACLES every oracle speaks whatever the suite.
Result<runner::Executed> ExecuteOn(const Bench& bench, const scenario::Scenario& scenario,
                                   bool all_oracles, runner::StepObserver* observer = nullptr);

// What SCENARIO fails by; nullopt if it does not, or not by anything one could look for again.
Result<std::optional<Fingerprint>> FailureOf(const Bench& bench,
                                             const scenario::Scenario& scenario);

// A Run for Minimise: where a candidate fails so. It does not ask whether listed expectations stay
// right; tasks/replay/reduction.h does. Once the failure has been reproduced, an execution takes no
// further step after the time of LIMITS, counted from now.
Run RunFor(const Bench& bench, const Fingerprint& failure, const scenario::Scenario& original,
           const Limits& limits = {});

struct Output {
  std::string scenario;      // a file
  std::string store_before;  // a directory; replaced
};

// Minimises SCENARIO, which fails so, into OUTPUT on FILES. Fails where OUTPUT cannot be written.
Result<Minimum> Reproduce(const Bench& bench, const scenario::Scenario& scenario,
                          const Fingerprint& failure, const Limits& limits, env::FileSystem& files,
                          const Output& output);
// The same with another RUN than that of RunFor.
Result<Minimum> Reproduce(const Bench& bench, const scenario::Scenario& scenario,
                          const Fingerprint& failure, const Run& run, const Limits& limits,
                          env::FileSystem& files, const Output& output);

// FILE's snapshot: beside it, under its name with ".store-before" for ".json".
std::string StoreBeforeOf(const std::string& file);

}  // namespace atrest::shrink
