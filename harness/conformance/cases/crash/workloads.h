// The workloads of crash tests. A workload is a scenario whose expectations are ignored. If one of
// its steps has the label kCrashFrom, the steps before that one only prepare the store.
// Errors: those of the loader and of the file system.
// Threads: pure functions.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "harness/conformance/cases/suite/suite.h"
#include "harness/drivers/server/driver.h"
#include "harness/scenario/scenario.h"
#include "reference/base/status.h"
#include "reference/env/env.h"

namespace atrest::crash {

inline constexpr char kCrashFrom[] = "crash-from";

// The workloads in harness/workloads, for all kinds of server. Their ids begin with "crash/". Each
// one for JetStream also comes with `sync_interval: always`, under the id ID/always.
Result<std::vector<scenario::Scenario>> ShippedWorkloads(const suite::Suite& suite,
                                                         env::FileSystem& files);

// A random history that TARGET can perform. Its id is crash/generated/SEED.
scenario::Scenario GeneratedWorkload(uint64_t seed, const driver::TargetInfo& target);

// WORKLOAD as it is recorded: with a step for each acknowledgement, with a stop at the end, and
// without expectations, inspections and interrupts. It cites a requirement of crash tests.
scenario::Scenario Prepared(scenario::Scenario workload);

// The same steps without encryption. There is no result if WORKLOAD never encrypts.
std::optional<scenario::Scenario> Unencrypted(scenario::Scenario workload);

// The names of the keys that a server with SETTINGS has, the current one last.
std::vector<std::string> KeyNamesOf(const scenario::Settings& settings);

}  // namespace atrest::crash
