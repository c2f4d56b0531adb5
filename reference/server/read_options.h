// Reads a server's options from its arguments, the configuration files on disk and the environment.
// Errors: as in reference/options/options.h. Threads: any.
#pragma once

#include <optional>
#include <span>
#include <string>

#include "reference/base/status.h"
#include "reference/options/options.h"

namespace atrest::server {

inline constexpr char kKeyVariable[] = "NATS_STREAMING_ENCRYPTION_KEY";

// Returns the value of an environment variable.
std::optional<std::string> GetVariable(const std::string& name);

// Without READ_ENVIRONMENT, configuration files see an empty environment.
ConfigSource ProcessConfigSource(bool read_environment);
CommandLine ReadOptions(std::span<const std::string> arguments, bool read_environment,
                        Options& options);

// Refuses unsupported options and invalid routes.
Status CheckRunnable(const Options& options);

// Refuses a cluster node that is partitioned or has a memory store. The real server reports this on
// standard output.
Status CheckClusterMode(const Options& options);

}  // namespace atrest::server
