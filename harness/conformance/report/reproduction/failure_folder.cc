#include "harness/conformance/report/reproduction/failure_folder.h"

#include "harness/conformance/report/reproduction/client_commands.h"
#include "harness/conformance/report/reproduction/report_page.h"
#include "harness/conformance/report/reproduction/script.h"
#include "harness/conformance/report/reproduction/server_commands.h"
#include "harness/scenario/kinds.h"
#include "reference/base/assign.h"

namespace atrest::reproduction {
namespace {

constexpr char kReplayingScript[] = R"sh(#!/usr/bin/env bash
# Runs the test of REPORT.md again on the given server, and seeks only the regression.
# Exit codes: 1 if the server has it, 0 if it does not, and 2 if that is unknown.
"${ATREST:-atrest}" replay "$(dirname -- "$0")" --server "${1:-}"
case $? in 0) exit 0 ;; 1) exit 1 ;; *) exit 2 ;; esac
)sh";

}  // namespace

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

Status MarkAsRegression(const Launcher& launcher, bool has_right_script, env::FileSystem& files,
                        const std::string& folder) {
  constexpr uint64_t kReportBytesMax = uint64_t{64} << 20;
  const std::string report = folder + "/" + kReportFile;
  const std::string script = folder + "/" + kScriptFile;
  ATREST_ASSIGN(const Bytes page, env::ReadWhole(files, report, kReportBytesMax));
  if (!has_right_script && files.Exists(script))
    ATREST_TRY(files.Rename(script, folder + "/" + kStepsFile));
  if (!has_right_script && launcher.program)
    ATREST_TRY(env::WriteWhole(files, script, AsBytes(kReplayingScript)));
  return env::WriteWhole(
      files, report,
      AsBytes(PageOfRegression(std::string(AsText(page)), launcher, has_right_script)));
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
