// ./ci/demo first builds a small atrest that can only run scenarios against JetStream, so that it
// has a verdict long before the rest is compiled. This file takes the place of the other commands,
// the crash workloads and the targets that contain the reference. The program is never installed.
#include "harness/cli/command.h"
#include "harness/cli/conformance/run_workloads.h"
#include "harness/conformance/targets/inproc/targets.h"

namespace atrest::driver {

// Every run names this target as its reference, but no JetStream scenario starts it.
std::vector<TargetRow> InprocTargets() { return {{"inproc", "not part of this program"}}; }

std::optional<Result<std::unique_ptr<Driver>>> MakeInprocTarget(const std::string& target,
                                                                const DriverOptions& /*options*/) {
  if (target != "inproc") return std::nullopt;
  return Status(Code::kUnsupported, "this needs the reference; use build/release/bin/atrest");
}

}  // namespace atrest::driver

namespace atrest::cli {
namespace {

[[noreturn]] void RefuseWorkloads() {
  throw CommandError{verdict::ExitCode::kUsage,
                     "--ci needs the crash workloads; use build/release/bin/atrest"};
}

}  // namespace

std::span<const Command> Commands() {
  static constexpr Command kRun[] = {{"run", AddRunCommand}};
  return kRun;
}

int WithMetricsFile(int argc, char** argv, int (*run)(int argc, char** argv)) {
  return run(argc, argv);
}

std::vector<std::string> WorkloadIds(const suite::Suite& /*suite*/, env::FileSystem& /*files*/) {
  RefuseWorkloads();
}

std::vector<scenario::Scenario> AddWorkloads(const TargetArguments& /*target*/,
                                             const std::vector<std::string>& /*patterns*/,
                                             const suite::Suite& /*suite*/,
                                             env::FileSystem& /*files*/,
                                             runner::RunOptions& /*options*/) {
  RefuseWorkloads();
}

}  // namespace atrest::cli
