// Configurations of NATS servers, read as a server reads them, and written again.
// Errors: kInvalid with the parser's text, which names file and line; kUnsupported for a
// configuration beyond one of atrest's own limits.
// Threads: none may change the environment meanwhile.
#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "harness/tools/analysis/jetstream/config/server_config.h"
#include "reference/base/status.h"
#include "reference/options/nats_config.h"

namespace atrest::analysis {

inline constexpr uint64_t kConfigFileMax = 16u << 20;
// The placeholder of an unset variable begins with this.
inline constexpr char kUnsetPrefix[] = "atrest-unset-";

// kOldest is that of NATS Streaming and of most releases of nats-server.
enum class ConfigSyntax { kLenient, kOldest, kNewest };

// Of FILE, with what it includes and the variables that it names, as NATS Streaming reads it.
Result<server::ConfigMap> ReadConfigFile(const std::string& file);
// The same, but an environment variable that is not set is added to UNSET and is no error. Its
// placeholder takes the place of its value.
Result<server::ConfigMap> ReadConfigFile(const std::string& file, std::vector<UnsetVariable>& unset,
                                         ConfigSyntax syntax = ConfigSyntax::kNewest);

// Of the system, as a server that is started here sees them.
server::ConfigSource OutsideOf(const std::string& file);

std::string MembersText(const server::ConfigMap& members);

}  // namespace atrest::analysis
