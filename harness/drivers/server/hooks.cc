#include "harness/drivers/server/hooks.h"

#include <utility>

#include "reference/base/assign.h"

namespace atrest::driver {
namespace {

constexpr int kCommandNotExecutable = 126;
constexpr int kCommandNotFound = 127;

std::string MeaningOf(const ProcessEnd& end) {
  if (end.code == kEngineFailed) return ", which means that a container engine has failed";
  if (end.code == kCommandNotExecutable) return ", which means that a command cannot be executed";
  return end.code == kCommandNotFound ? ", which means that a command was not found" : "";
}

}  // namespace

std::string InstanceNameOf(const Place& place, const std::string& port) {
  return "atrest-" + port + (place.node.empty() ? "" : "-" + place.node);
}

std::vector<std::string> HookVariablesOf(const Place& place, const std::string& host,
                                         uint16_t port) {
  return {"ATREST_HOST=" + host,
          "ATREST_PORT=" + std::to_string(port),
          "ATREST_NAME=" + InstanceNameOf(place, std::to_string(port)),
          "ATREST_NODE=" + place.node,
          "ATREST_DIRECTORY=" + place.store,
          "ATREST_SCRATCH=" + place.scratch,
          "ATREST_LOG=" + place.scratch + "/" + kLogFile};
}

ChildProcess::Command HookCommand(const std::string& hook, std::vector<std::string> environment,
                                  const std::vector<std::string>& arguments) {
  ChildProcess::Command shell{"/bin/sh", {"-c", hook, "/bin/sh"}, std::move(environment)};
  shell.arguments.insert(shell.arguments.end(), arguments.begin(), arguments.end());
  return shell;
}

Result<HookEnd> RunHook(const std::string& hook, const std::vector<std::string>& environment,
                        const Secrets& secrets) {
  constexpr ChildProcess::Duration kHookMax(60'000);
  ATREST_ASSIGN(const auto child, ChildProcess::Start(HookCommand(hook, environment)));
  const auto end = child->WaitFor(kHookMax);
  if (!end) return Status(Code::kIo, "the hook does not end: " + secrets.Hidden(hook));
  return HookEnd{*end, secrets.Hidden(child->TakeOutput().err)};
}

bool CouldNotRun(const ProcessEnd& end) { return !MeaningOf(end).empty(); }

std::string DescribeFailure(const std::string& subject, const ProcessEnd& end,
                            const std::string& errors) {
  const std::string line = errors.substr(0, errors.find('\n'));
  return subject + " ended with " + Describe(end) + MeaningOf(end) +
         (line.empty() ? "" : ": " + line);
}

std::optional<HookFailure> TryHook(const std::string& name, const std::string& hook,
                                   const std::vector<std::string>& environment,
                                   const Secrets& secrets) {
  const std::string subject = "the " + name + " hook";
  const auto ran = RunHook(hook, environment, secrets);
  if (!ran.ok()) return HookFailure{subject + " failed: " + ran.status().message()};
  const auto& [end, errors] = ran.value();
  if (end.code == 0) return std::nullopt;
  return HookFailure{DescribeFailure(subject, end, errors), CouldNotRun(end)};
}

}  // namespace atrest::driver
