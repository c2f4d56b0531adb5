// The targets by name: one row each in registry.cc or inproc/targets.cc.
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
#include <string_view>
#include <vector>

#include "harness/drivers/client/login_settings.h"
#include "harness/drivers/server/driver.h"
#include "harness/drivers/server/target_file.h"

namespace atrest::driver {

inline constexpr std::string_view kAttachPrefix = "attach:";

struct TargetRow {
  const char* name;
  const char* what;
};
std::vector<TargetRow> Targets();

// Whether TARGET is the path of a target file: with a '/', or ending in .json.
bool IsTargetFile(const std::string& target);

// Returns TARGET without the user, password or token that it has if it is a URL.
std::string WithoutUrlLogin(const std::string& target);

enum class FirstStart { kRequired, kLeftToCaller };

// Whether MakeDriver would know the target and find its program. kNotFound if
// there is no such target, kInvalid for a malformed target file, kIo if its program cannot be run.
// A secured target is started to try its login. So is a JetStream server, unless it is a plain
// nats-server or FIRST_START says otherwise. LOGIN comes from the command line.
Status CheckTarget(const std::string& target, const DriverOptions& options,
                   const client::LoginSettings& login = {},
                   FirstStart first_start = FirstStart::kRequired);

// How the server program of TARGET is started. kInvalid for a target that has none.
Result<TargetFile> ProgramOf(const std::string& target, const DriverOptions& options,
                             const client::LoginSettings& login = {});

// Whether TARGET names no target, but a program that can be run: by its path, or in PATH.
bool IsProgram(const std::string& target, const DriverOptions& options);

// Whether `options.server` is a NATS Streaming server without the options of the target
// "reference". Both print the same version.
bool IsOtherThanReference(const DriverOptions& options);

// Asks the program `options.server` what it is, and returns the name of the supplied target for it.
// The error is kInvalid if it cannot be run, and kUnsupported if it does not say what it is.
Result<std::string> TargetOfProgram(const DriverOptions& options);

// Whether TARGET runs inside atrest, where it is deterministic.
bool IsInProcess(const std::string& target);

// How many scenarios TARGET is given at a time where nobody says it.
uint64_t DefaultJobs(const std::string& target);

// A fresh target with an empty store. TARGET is a name of Targets(), or the path of a target file.
// kNotFound if there is no such target.
Result<std::unique_ptr<Driver>> MakeDriver(const std::string& target, const DriverOptions& options,
                                           const client::LoginSettings& login = {});

}  // namespace atrest::driver
