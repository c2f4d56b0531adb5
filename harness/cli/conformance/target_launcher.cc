#include "harness/cli/conformance/target_launcher.h"

#include <string_view>
#include <utility>

#include "harness/cli/command.h"
#include "harness/conformance/execute/targets/registry.h"
#include "harness/conformance/report/reproduction/failure_folder.h"
#include "harness/drivers/server/fill_in.h"
#include "harness/drivers/server/target_security.h"

namespace atrest::cli {

std::shared_ptr<const reproduction::Launcher> LauncherFor(const TargetArguments& target,
                                                          const std::string& root) {
  constexpr std::string_view kAdapterPrefix = "stdio:";
  auto launcher = std::make_shared<reproduction::Launcher>();
  if (target.name.starts_with(kAdapterPrefix))
    launcher->adapter = target.name.substr(kAdapterPrefix.size());
  driver::DriverOptions options;
  options.targets = root + "/harness/targets";
  options.executables = OwnDirectory();
  options.server = target.server;
  options.hooks = target.hooks;
  auto program = driver::ProgramOf(target.name, options, target.login);
  if (!program.ok()) return launcher;
  launcher->secrets = static_cast<const Redactor&>(driver::SecurityOf(program.value()).secrets);
  if (!target.store.empty() || !program.value().hooks.start.empty()) return launcher;
  driver::TargetFile& file = launcher->program.emplace(std::move(program).value());
  file.control.clear();  // A script runs in real time.
  if (target.fault.empty()) return launcher;
  const auto fault = driver::FillIn(file.fault, {{"fault", target.fault}, {"fault_trace", ""}});
  file.arguments.insert(file.arguments.end(), fault.begin(), fault.end());
  return launcher;
}

}  // namespace atrest::cli
