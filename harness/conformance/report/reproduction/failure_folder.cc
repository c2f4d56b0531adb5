#include "harness/conformance/report/reproduction/failure_folder.h"

#include "harness/conformance/report/reproduction/client_commands.h"
#include "harness/conformance/report/reproduction/report_page.h"
#include "harness/conformance/report/reproduction/script.h"
#include "harness/conformance/report/reproduction/server_commands.h"
#include "harness/scenario/kinds.h"

namespace atrest::reproduction {

bool IsScriptable(const scenario::Action& action, const Launcher& launcher) {
  constexpr int64_t kWaitMaxMs = 120'000;
  if (const auto* start = scenario::As<scenario::Start>(action)) return !start->settings.server;
  if (const auto* kill = scenario::As<scenario::Kill>(action)) return !kill->power;
  if (const auto* wait = scenario::As<scenario::Wait>(action)) return wait->ms <= kWaitMaxMs;
  if (scenario::Is<scenario::Stop, scenario::Inspect, scenario::Await, scenario::Elect,
                   scenario::Reload>(action))
    return true;
  FolderFiles unused;
  return !ClientCommands(action, launcher, unused).empty();
}

Status WriteFailure(const Failure& failure, const Launcher& launcher, env::FileSystem& files,
                    const std::string& folder) {
  ATREST_TRY(RemoveFailure(files, folder));
  Script script = ScriptOf(failure, launcher);
  script.files[kReportFile] = ReportPage(failure, launcher, script);
  for (const auto& [name, contents] : script.files) {
    const std::string path = folder + "/" + name;
    ATREST_TRY(files.MakeDirectories(path.substr(0, path.rfind('/'))));
    ATREST_TRY(env::WriteWhole(files, path, AsBytes(contents)));
  }
  return {};
}

bool HasDecidingScript(env::FileSystem& files, const std::string& folder) {
  return files.Exists(folder + "/" + kScriptFile);
}

Status RemoveFailure(env::FileSystem& files, const std::string& folder) {
  for (const char* name : {kReportFile, kScriptFile, kStepsFile, kFunctionsFile, kPayloadFolder})
    ATREST_TRY(files.RemoveAll(folder + "/" + name));
  for (size_t number = 1; files.Exists(folder + "/" + ConfigurationName(number)); ++number)
    ATREST_TRY(files.RemoveAll(folder + "/" + ConfigurationName(number)));
  return {};
}

}  // namespace atrest::reproduction
