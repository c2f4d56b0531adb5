// The whole configuration of a planned server, in the form that the reference can judge, and the
// steps of CheckStanAccess. The reference has no accounts, operators or further listeners, so these
// are taken out of the file and are checked here.
// Errors: AccessPlan::findings. Threads: one.
#pragma once

#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "harness/tools/analysis/stan/access/access.h"
#include "reference/options/options.h"
#include "reference/wire/permissions.h"

namespace atrest::analysis {

struct AccessPlan {
  server::Options options;
  server::ConfigSource outside;  // Its `file` is the configuration of the embedded NATS server.
  bool is_operator_mode = false;
  Findings findings;

  bool is_external() const { return !options.nats_url.empty(); }
  // WHY and WHAT are clauses, and ADVICE is a sentence.
  void Refuse(const char* id, const std::string& why, const std::string& advice);
  void RefuseConfiguration(const std::string& why);
  void Doubt(const std::string& what);
  // Reports a certificate, key, seed or credentials file that could not be read.
  void LacksFile(const Status& why);
};

// NAMES are the spellings of one setting, separated by spaces. Returns null if none is there.
const server::ConfigMember* SettingIn(const server::ConfigValue& section, std::string_view names);
// These return an empty value if the setting is missing or has another type.
std::string TextSettingIn(const server::ConfigValue& section, std::string_view names);
server::ConfigArray ListSettingIn(const server::ConfigValue& section, std::string_view names);
// Whether SECTION is a map with no settings other than NAMES and variables.
bool HasOnlySettings(const server::ConfigValue& section, std::string_view names);

// Returns nothing if the server does not get as far as reading its configuration.
std::optional<AccessPlan> ReadAccessPlan(const forecast::Settings& settings);
// Moves the users of all accounts into the section `authorization` of FILE.
void FlattenAccounts(server::ConfigValue& file, AccessPlan& plan);
// Checks the sections for WebSocket, leaf nodes, gateways and MQTT.
void CheckOtherListeners(const server::ConfigValue& file, AccessPlan& plan);

// These two return the permissions of the streaming part, if it logs in and they are known.
std::optional<wire::Permissions> CheckLogin(AccessPlan& plan);
std::optional<wire::Permissions> CheckOperatorLogin(AccessPlan& plan);
// Checks the credentials file for an external server. Returns false after adding a finding.
bool CheckExternalCredentials(AccessPlan& plan);

void CheckPartition(const std::vector<StreamOutcome>& channels, AccessPlan& plan);
void CheckPermissions(const wire::Permissions& permissions,
                      const std::optional<stores::ServerInfo>& stored,
                      const std::vector<StreamOutcome>& channels, AccessPlan& plan);

}  // namespace atrest::analysis
