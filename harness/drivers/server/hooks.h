// Runs hooks, the user's shell commands that start, stop, kill and reload a server
// (docs/reference/targets.md).
// Errors: kIo if a hook cannot be started or does not end in time.
// Threads: any.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "harness/drivers/process/child_process.h"
#include "harness/drivers/server/secrets.h"
#include "harness/drivers/server/server_process.h"

namespace atrest::driver {

// Returns a name that no other running server of atrest has, and that suits a container or a unit.
std::string InstanceNameOf(const Place& place, const std::string& port);

// Returns the variables that tell every hook which server it is for, as "NAME=value".
std::vector<std::string> HookVariablesOf(const Place& place, const std::string& host,
                                         uint16_t port);

// The hook finds `arguments` in "$@". `environment` is complete.
ChildProcess::Command HookCommand(const std::string& hook, std::vector<std::string> environment,
                                  const std::vector<std::string>& arguments = {});

struct HookEnd {
  ProcessEnd end;
  std::string errors;
};

// Waits for the hook, and then kills what it has left in its process group.
Result<HookEnd> RunHook(const std::string& hook, const std::vector<std::string>& environment,
                        const Secrets& secrets = {});

// The exit code with which `docker run`, `podman run` and `timeout` report their own failure.
inline constexpr int kEngineFailed = 125;

// Whether the exit code is that one, or one with which a shell says that it cannot run a command.
bool CouldNotRun(const ProcessEnd& end);

// `subject` is the hook or program that has ended, and `errors` is what it has said.
std::string DescribeFailure(const std::string& subject, const ProcessEnd& end,
                            const std::string& errors);

struct HookFailure {
  std::string why;
  // Otherwise it may have failed only because the server had already ended.
  bool could_not_run = false;
};

// Runs the hook that is called `name`, such as "stop". The result is empty if it succeeds.
std::optional<HookFailure> TryHook(const std::string& name, const std::string& hook,
                                   const std::vector<std::string>& environment,
                                   const Secrets& secrets);

}  // namespace atrest::driver
