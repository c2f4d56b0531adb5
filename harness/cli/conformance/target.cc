#include "harness/cli/conformance/target.h"

#include <string_view>
#include <utility>

#include "harness/cli/command.h"
#include "harness/conformance/execute/targets/registry.h"
#include "harness/conformance/report/reproduction/failure_folder.h"
#include "harness/drivers/server/fill_in.h"
#include "harness/drivers/server/opaque_format.h"
#include "harness/drivers/server/target_security.h"

namespace atrest::cli {
namespace {

reproduction::Launcher LauncherOf(const Target& target) {
  reproduction::Launcher launcher;
  launcher.adapter = target.adapter;
  if (!target.program) return launcher;
  launcher.secrets = static_cast<const Redactor&>(driver::SecurityOf(*target.program).secrets);
  if (!target.store.empty() || !target.program->hooks.start.empty()) return launcher;
  driver::TargetFile& file = launcher.program.emplace(*target.program);
  file.control.clear();  // A script runs in real time.
  if (target.fault.empty()) return launcher;
  const auto fault = driver::FillIn(file.fault, {{"fault", target.fault}, {"fault_trace", ""}});
  file.arguments.insert(file.arguments.end(), fault.begin(), fault.end());
  return launcher;
}

}  // namespace

Target OpenTarget(const TargetArguments& given, const std::string& root, bool must_start) {
  constexpr std::string_view kAdapterPrefix = "stdio:";
  const auto filled = [given, targets = root + "/harness/targets"](driver::DriverOptions made) {
    made.targets = targets;
    made.executables = OwnDirectory();
    made.server = given.server;
    made.store = given.store;
    made.older_server = given.older_server;
    if (!given.fault.empty()) made.fault = given.fault;
    made.answer_ms = given.answer_ms;
    made.platform = given.platform;
    made.may_record = !given.no_recording;
    made.hooks = given.hooks;
    return made;
  };
  const client::LoginSettings login = GivenLoginOf(given);
  RequireTarget(given.name, filled({}), login, must_start);
  Target target{given};
  target.make = driver::WithCipherProbe(
      [filled, login, name = given.name](const driver::DriverOptions& made) {
        return driver::MakeDriver(name, filled(made), login);
      });
  if (auto program = driver::ProgramOf(given.name, filled({}), login); program.ok())
    target.program = std::move(program).value();
  if (given.name.starts_with(kAdapterPrefix))
    target.adapter = given.name.substr(kAdapterPrefix.size());
  target.is_in_process = driver::IsInProcess(given.name);
  target.default_jobs = driver::DefaultJobs(given.name);
  target.launcher = std::make_shared<const reproduction::Launcher>(LauncherOf(target));
  return target;
}

std::vector<Target> OpenTargets(const std::vector<TargetArguments>& given,
                                const std::string& root) {
  std::vector<Target> targets;
  targets.reserve(given.size());
  for (const TargetArguments& one : given) targets.push_back(OpenTarget(one, root));
  return targets;
}

driver::DriverFactory ReferenceFactory(const std::string& root) {
  TargetArguments reference;
  reference.name = "inproc";
  return OpenTarget(reference, root).make;
}

}  // namespace atrest::cli
