// How a nats-server with JetStream is started: the configuration file that a scenario's settings
// come to, and the program that they ask for, older or not. Keys stand in that file alone, with
// every byte that they have; it lies in the scratch folder, which only its owner can read.
// Errors: as server_process.h.
// Threads: one.
#pragma once

#include <functional>
#include <map>
#include <string>
#include <string_view>

#include "harness/drivers/server/server_process.h"
#include "harness/drivers/server/target_file.h"
#include "harness/scenario/scenario.h"

namespace atrest::driver {

// BYTES as a string of the configuration language, whatever they are.
std::string QuotedForNats(std::string_view bytes);

// The section "jetstream" of SETTINGS, with the store in STORE and a key of the environment in
// VARIABLE, and what they have as a configuration of their own. That may have the section itself;
// {store} stands for the store.
Result<std::string> JetstreamConfig(const scenario::Settings& settings, const std::string& store,
                                    const std::string& variable,
                                    const std::map<std::string, std::string>& keys);

// Starts servers with what MORE adds to the configuration, asked for each attempt: ports in it may
// be taken by others in between. OLDER is run where the settings ask for it; both live longer than
// the servers.
ServerStarter JetstreamStarter(const TargetFile& older, std::function<std::string()> more);

}  // namespace atrest::driver
