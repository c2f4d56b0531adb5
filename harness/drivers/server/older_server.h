// Lets the starts of a scenario choose between a target's program and an older release of it
// (--older-server), so that upgrades and downgrades can be tested.
// Errors: a start that asks for an older server is kUnsupported if there is none.
// Threads: pure functions.
#pragma once

#include <string>

#include "harness/drivers/server/driver.h"
#include "harness/drivers/server/server_process.h"
#include "harness/drivers/server/target_file.h"

namespace atrest::driver {

// Gives `info` the capability "older_server", or the reason for its lack if `program` is "".
void NoteOlderServer(const std::string& program, TargetInfo& info);

TargetFile WithProgram(TargetFile target, const std::string& program);

// Returns a starter that gives `start` the target `older` if the settings ask for it. The program
// of `older` is "" if there is none. The starter must outlive the servers that it starts.
ServerStarter WithOlderServer(TargetFile older, ServerStarter start);

}  // namespace atrest::driver
