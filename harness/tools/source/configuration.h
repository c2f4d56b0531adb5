// What a tool that reads messages takes from a server's configuration file, which may be one of
// nats-server or of NATS Streaming.
// Errors: a Status, which never contains a key. Threads: none may change the environment meanwhile.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "harness/tools/analysis/jetstream/analyze.h"
#include "harness/tools/source/source.h"

namespace atrest::source {

struct Configured {
  bool is_jetstream = false;
  bool is_operator_mode = false;
};

// Appends the keys of FILE to those of REQUEST, with the current key last, and sets the CRC
// polynomial or the cipher. A key that is not available here is an error only if REQUEST has no key
// of its own.
Result<Configured> ApplyConfiguration(const std::string& file, Request& request);

// Returns a clause if one of FILES exceeds a limit of atrest. A server may well accept that file.
std::optional<std::string> ExceededLimitIn(const std::vector<std::string>& files);

// Whether WORD is an option with which either server is given a configuration file.
bool NamesConfigFile(const std::string& word);
// Returns the files of --config, and those that the server's options name.
std::vector<std::string> ConfigFilesOf(const Request& request);
// Returns the error for a server that refuses the FILES of its configuration with this REFUSAL. If
// it cannot parse a key from a variable, the error says how to quote that key instead.
Status RefusedConfiguration(const std::vector<std::string>& files, const std::string& refusal);

// Returns the names (NodeNameOf) of the nodes in a JetStream STORE.
std::vector<std::string> JetStreamNodesIn(const stores::StoreToRead& store);
// Reads the configurations of REQUEST into ASKED, for the nodes in the STORE of SOURCE.
Status ConfigureJetStream(const Source& source, const stores::StoreToRead& store,
                          const Request& request, analysis::jetstream::Request& asked);

// Returns "A or B" if a key is missing because one of these variables is not set, and otherwise "".
std::string UnsetKeyVariables(const analysis::ServerConfig& config);
// Returns the key that NATS Streaming would use in this environment, or "".
std::string StanKeyOf(const forecast::Choice& server);
// Returns that key for the server of REQUEST, if it has one and was described with --config.
std::optional<keys::GivenKey> ConfiguredStanKey(const Request& request);

}  // namespace atrest::source
