// What a tool that reads messages takes from a server's configuration file, which may be one of
// nats-server or of NATS Streaming.
// Errors: a Status, which never contains a key. Threads: none may change the environment meanwhile.
#pragma once

#include <optional>
#include <string>

#include "harness/tools/analysis/jetstream/config/server_config.h"
#include "harness/tools/source/request.h"

namespace atrest::source {

struct Configured {
  bool is_jetstream = false;
  bool is_operator_mode = false;
};

// Appends the keys of FILE to those of REQUEST, with the current key last, and sets the CRC
// polynomial or the cipher. A key that is not available here is an error only if REQUEST has no key
// of its own.
Result<Configured> ApplyConfiguration(const std::string& file, Request& request);

// Returns "A or B" if a key is missing because one of these variables is not set, and otherwise "".
std::string UnsetKeyVariables(const analysis::ServerConfig& config);
// Returns the key that NATS Streaming would use in this environment, or "".
std::string StanKeyOf(const forecast::Choice& server);
// Returns that key for the server of REQUEST, if it has one and was described with --config.
std::optional<keys::GivenKey> ConfiguredStanKey(const Request& request);

}  // namespace atrest::source
