// Finds the mistakes in a configuration file with which nats-server does not start: unknown fields,
// malformed values, and settings that contradict each other. Both nats-server and the server that
// NATS Streaming embeds are judged with it. It does not read files, resolve hosts or bind ports.
// NATS Streaming refuses an unknown field or a setting of 2.10 within a section, and ignores such a
// setting at the top level. A warning, as for `ping_interval: 30`, stops it only if it has -sc
// without -c. A result that depends on the order of reading, as with imports that may form a cycle,
// is unknown.
// Errors: SettingProblems, which name settings, accounts and subjects, but quote no other value.
// Threads: pure functions.
#pragma once

#include <string>
#include <utility>
#include <vector>

#include "harness/tools/analysis/jetstream/config/server_config.h"
#include "reference/options/nats_config.h"

namespace atrest::analysis {

struct SettingProblems {
  std::string refusal;                // The first reason why no release starts.
  std::vector<std::string> unknown;   // The paths of fields that no known release has.
  std::vector<RecentSetting> recent;  // What the older releases refuse.
  std::vector<std::string> warnings;  // The settings about which a server only warns.
  std::vector<std::string> doubts;    // Settings that a server refuses at some starts only.
  // An unset variable hides a value that the rules between settings need.
  bool lacks_value = false;

  void Refuse(std::string why) {
    if (refusal.empty()) refusal = std::move(why);
  }
};

// Checks what a server checks while it reads FILE. If it finds a refusal, it may stop early.
SettingProblems CheckSettings(const server::ConfigValue& file);
// Adds what a server checks when it starts its listeners. CONFIG includes the command line.
void CheckListeners(const server::ConfigValue& file, const ServerConfig& config,
                    SettingProblems& problems);

// The steps of CheckSettings after the form of each value has been checked.
void CheckLogins(const server::ConfigValue& file, SettingProblems& problems);
void CheckAccountSubjects(const server::ConfigValue& file, SettingProblems& problems);

// Whether a `tls` block makes the server ask an OCSP responder about its peers' certificates.
bool ChecksOcspOfPeers(const server::ConfigValue& tls);
// Whether the reference server's reader, which follows nats-server 2.9, accepts a top-level KEY.
bool IsAcceptedByReference(const char* key, server::ConfigMap section);

}  // namespace atrest::analysis
