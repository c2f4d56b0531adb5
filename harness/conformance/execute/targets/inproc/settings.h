// What a scenario's settings mean to the reference's store, by the real server's rules
// (specification, standalone.md 3.6).
// Threads: pure functions.
#pragma once

#include <map>
#include <string>

#include "harness/scenario/scenario.h"
#include "reference/base/logger.h"
#include "reference/options/options.h"

namespace atrest::driver {

// Reads the whole start as the reference server would, with its arguments and its configuration
// file. It fails if these cannot be parsed.
Result<server::Options> ServerOptionsOf(const scenario::Settings& settings,
                                        const std::map<std::string, std::string>& keys,
                                        const std::string& directory);
// Whether the answers to clients depend on more of a server than its store.
bool NeedsWholeServer(const server::Options& options);
// "ERR" and so on, as verdict::LogLine has it.
std::string LevelTag(LogLevel level);

}  // namespace atrest::driver
