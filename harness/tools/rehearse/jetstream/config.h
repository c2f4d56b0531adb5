// The configuration with which a rehearsal starts a nats-server. It has all planned settings that
// decide what becomes of a store, and none by which the server could be reached from outside, reach
// anybody, or write outside the copy. The logins are replaced, so that every account can be read.
// Errors: kInvalid with the parser's text, which names file and line.
// Threads: values and pure functions.
#pragma once

#include <cstdint>
#include <map>
#include <set>
#include <string>
#include <vector>

#include "harness/tools/analysis/jetstream/config/server_config.h"
#include "harness/tools/rehearse/login.h"
#include "reference/base/status.h"
#include "reference/options/nats_config.h"

namespace atrest::rehearse {

using analysis::EncryptionConfig;

struct JetstreamConfig {
  analysis::ServerConfig planned;
  // The members of the file that are passed on as they are.
  server::ConfigMap top_level;
  server::ConfigMap jetstream;
  std::map<std::string, server::ConfigMap> accounts;
  std::vector<std::string> left_out;  // By their names.
  // These of left_out, or of the section "jetstream", are not known to be without effect.
  std::vector<std::string> untested;
  // The settings of a SubstituteOperator. If there are none, the accounts get users with passwords.
  std::string substitute_operator;
};

// Reads FILE, or the one that the server's command-line OPTIONS name. Without either, JetStream is
// taken to be enabled.
Result<JetstreamConfig> ReadJetstreamConfig(const std::string& file,
                                            const std::vector<std::string>& options);

// A server creates the directory of its account resolver even if it only checks its configuration.
// Returns a file for that check: FILE itself, or a new one in SCRATCH that includes FILE and moves
// the directory into SCRATCH. The check needs a value for each unset environment variable.
Result<std::string> FileToCheck(const std::string& file, const std::string& scratch);

// By account.
using Logins = std::map<std::string, Login>;
// Returns a login for each account that can have streams. STORED names the accounts in the store.
Logins LoginsOf(const JetstreamConfig& config, const std::set<std::string>& stored,
                const std::string& password);

// Where and how one server of a rehearsal runs.
struct NodeSetup {
  EncryptionConfig encryption;
  std::string directory;
  // Replaces the default of max_file_store, which would depend on the disk that holds the copy.
  int64_t default_max_file_store = 0;
};
std::string TextOf(const JetstreamConfig& config, const NodeSetup& setup, const Logins& logins);

}  // namespace atrest::rehearse
