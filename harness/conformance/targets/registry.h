// The targets by name: one row each in registry.cc.
//   inproc           the reference's store in this process
//   sim              a cluster of the reference's nodes in this process
//   canary:nothing   acknowledges and keeps nothing; must fail, or the harness sees nothing
//   canary:plain     never encrypts; must fail likewise
//   canary:...       one defect each, which takes several steps to show (inproc_canary.h)
//   stdio:COMMAND    an adapter program (docs/adapters.md)
//   attach:HOST:PORT a server that hooks start and stop (attach_server.h)
//   reference, nats-streaming-server, or the path of a target file: a server program
// Threads: pure functions.
#pragma once

#include <memory>
#include <string>
#include <vector>

#include "harness/drivers/server/driver.h"
#include "harness/drivers/server/target_file.h"

namespace atrest::driver {

struct TargetRow {
  const char* name;
  const char* what;
};
std::vector<TargetRow> Targets();

// Whether TARGET is the path of a target file: with a '/', or ending in .json.
bool IsTargetFile(const std::string& target);

// Whether MakeDriver would know the target and find its program; nothing is started. kNotFound if
// there is no such target, kInvalid for a malformed target file, kIo if its program cannot be run.
Status CheckTarget(const std::string& target, const DriverOptions& options);

// How the server program of TARGET is started. kInvalid for a target that has none.
Result<TargetFile> ProgramOf(const std::string& target, const DriverOptions& options);

// How many scenarios TARGET is given at a time where nobody says it.
uint64_t DefaultJobs(const std::string& target);

// A fresh target with an empty store. TARGET is a name of Targets(), or the path of a target file.
// kNotFound if there is no such target.
Result<std::unique_ptr<Driver>> MakeDriver(const std::string& target, const DriverOptions& options);

}  // namespace atrest::driver
