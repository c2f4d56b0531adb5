// How a NATS Streaming server is planned to be started: its options and configuration file, and
// what of them a rehearsal gives to a server that nobody reaches and that reaches nobody: all that
// decides what becomes of the store.
// Errors: kInvalid for what cannot be rehearsed, with the reason.
// Threads: values and pure functions.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "harness/tools/common/dry_run/server_limits.h"
#include "harness/tools/rehearse/login.h"
#include "reference/base/status.h"
#include "reference/options/nats_config.h"

namespace atrest::rehearse {

struct StanConfig {
  std::vector<std::string> arguments;  // of each start
  server::ConfigMap members;           // of the section "streaming"
  std::string cluster_id;
  std::optional<std::string> key;  // with which it encrypts, wherever that comes from
  std::vector<std::string> left_out;
  bool is_clustered = false;  // by an option or by the configuration file
  // These are empty if the plan does not state them. The rehearsal replaces all three.
  std::string directory;
  std::string store_type;
  std::string nats_url;
  // Of the NATS server that carries the messages.
  int64_t max_payload = 1 << 20;
  int64_t max_pending = 64 << 20;
  // The planned channel limits. Empty if they are invalid, in which case no server starts.
  forecast::LimitsByChannel limits = {};

  // The configuration file of a server that admits only LOGIN, and has these streaming SETTINGS.
  std::string Text(const Login& login, const server::ConfigMap& settings) const;
  // The same without what it says of encryption.
  StanConfig WithoutEncryption() const;
  // Without limits of messages, bytes and age.
  StanConfig WithoutLimits() const;
};

inline constexpr char kStanKeyVariable[] = "NATS_STREAMING_ENCRYPTION_KEY";

// ARGUMENTS: as in a unit file, without the program. Files and environment are this process's.
Result<StanConfig> ReadStanConfig(const std::vector<std::string>& arguments);

}  // namespace atrest::rehearse
