// The configuration that a nats-server is planned to have, and what of it a rehearsal starts a
// server with: all that decides what becomes of a store, and nothing by which the server could be
// reached from outside or reach anybody. Who may log in is replaced, so that clients of ours can
// read every account.
// Errors: kInvalid with the parser's text, which names file and line.
// Threads: values and pure functions.
#pragma once

#include <map>
#include <optional>
#include <string>
#include <vector>

#include "harness/drivers/client/connection.h"
#include "reference/base/status.h"
#include "reference/options/nats_config.h"

namespace atrest::rehearse {

// How it encrypts. nullopt: the configuration does not say.
struct Sealing {
  std::optional<std::string> key;
  std::optional<std::string> previous_key;
  std::optional<std::string> cipher;
  bool operator==(const Sealing&) const = default;
};

struct JetstreamConfig {
  Sealing sealing;
  server::ConfigMap jetstream;                        // the other members of that section
  std::map<std::string, server::ConfigMap> accounts;  // what each says of its JetStream
  std::string system_account;
  std::string server_name;
  std::string cluster_name = "rehearsal";
  bool has_accounts = false;          // else there is the one that servers have by themselves
  bool has_operator = false;          // which says elsewhere what accounts there are
  bool is_on = false;                 // it has a section "jetstream"
  std::vector<std::string> left_out;  // by their names
  bool has_cluster_port = false;
  bool has_gateway_port = false;
  bool extends_domain = false;             // it has `extension_hint: will_extend`
  std::vector<std::string> leaf_accounts;  // the local accounts of its leaf node remotes

  // The setting that puts JetStream into clustered mode, such as "the gateway"; "" if none does.
  std::string ClusteredBy() const;
};

inline constexpr char kOnlyAccount[] = "$G";

Result<JetstreamConfig> ReadJetstreamConfig(const std::string& file);

// A server creates the directory of its account resolver even if it only checks its configuration.
// Returns a file for that check: FILE itself, or a new one in SCRATCH that includes FILE and moves
// the directory into SCRATCH.
Result<std::string> FileToCheck(const std::string& file, const std::string& scratch);

// Applies the command-line OPTIONS of a nats-server, which override its configuration file.
void ApplyOptions(const std::vector<std::string>& options, JetstreamConfig& config);

// The logins that Text writes, by account. PASSWORD: of all of them.
using Logins = std::map<std::string, client::Login>;
// STORED: the accounts that the store has.
Logins LoginsOf(const JetstreamConfig& config, const std::vector<std::string>& stored,
                const std::string& password);

// Of a server with the store in DIRECTORY.
std::string TextOf(const JetstreamConfig& config, const Sealing& sealing,
                   const std::string& directory, const Logins& logins);

}  // namespace atrest::rehearse
