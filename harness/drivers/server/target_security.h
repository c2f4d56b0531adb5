// The members `login` and `security` of a target file: how clients get in, and what is added to the
// configuration of every server so that it demands this (docs/reference/targets.md).
// Errors: kInvalid, with a message that never contains a secret.
// Threads: one, because the environment is read.
#pragma once

#include <memory>
#include <optional>
#include <string>

#include "harness/drivers/client/access.h"
#include "harness/drivers/server/secrets.h"
#include "harness/drivers/server/target_file.h"
#include "harness/scenario/start_settings.h"

namespace atrest::driver {

struct TargetSecurity {
  client::LoginSettings login = {};
  std::string config = {};                    // For the NATS server.
  std::optional<std::string> streaming = {};  // For the section "streaming".

  // ResolveSecurity sets the rest.
  std::shared_ptr<const client::Access> access = {};
  Secrets secrets = {};
  bool is_secured = false;  // Whether the file shows any sign of a login or TLS.
  bool has_users = false;

  bool AdmitsMqtt() const {
    return !has_users || !access->user.user.empty() || !access->token.empty();
  }
};

// Returns empty settings if the target has none.
const TargetSecurity& SecurityOf(const TargetFile& target);

// Reads the secrets and certificates of the target file at `path`, and fills in its placeholders.
// `given` comes from the command line, and takes precedence.
Status ResolveSecurity(const std::string& path, const client::LoginSettings& given,
                       TargetFile& target);

// How clients reach a server with these settings. The result is null if a scenario secures a plain
// target, because a refusal is then an observation. It is kUnsupported if the two conflict.
Result<std::shared_ptr<const client::Access>> AccessFor(const TargetFile& target,
                                                        const scenario::Settings& settings);

// Adds the target's settings to a scenario's configuration, whose meaning stays the same.
std::string SecuredConfig(const TargetFile& target, const std::string& config);

// Returns the target without its login, TLS and secrets, for a script that others will run.
TargetFile WithoutSecurity(TargetFile target);

}  // namespace atrest::driver
