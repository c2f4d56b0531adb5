// Translates the steps of clients into calls of the functions in shell/.
// Threads: pure functions.
#pragma once

#include <nlohmann/json_fwd.hpp>
#include <string>

#include "harness/conformance/execute/shell_text.h"
#include "harness/conformance/report/reproduction/failure_folder.h"

namespace atrest::reproduction {

inline constexpr char kPayloadFolder[] = "payloads";

// Returns "" if no function performs the step. Long and binary payloads are added to `files`.
std::string ClientCommands(const scenario::Action& action, const Launcher& launcher,
                           FolderFiles& files);

// The command that sends `request` to an adapter.
std::string AdapterCommand(const nlohmann::json& request);

}  // namespace atrest::reproduction
