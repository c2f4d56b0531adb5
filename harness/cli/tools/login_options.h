// The options that name a JetStream server and the login to it: --to, --context, --creds, --domain
// and those of TLS.
// harness/drivers/client/server_choice.h has the order of the settings. In addition:
//  - Two URLs have the same server if their ports agree and their hosts share an address. They may
//    have it if a name cannot be resolved, both are addresses of this machine, one is the host's
//    WebSocket URL, or two lists overlap in part. If that leaves open whether a named context or
//    the settings in a URL apply, the command exits with 64 before it connects.
//  - Unless a variable may name the server of --to, the selected context is used only if the server
//    refuses the connection without it. A refused login is an error even with no_auth_user.
//  - A context may have an inbox_prefix, a bearer JWT without a seed, or an intermediate CA without
//    its root. As in Go, a certificate's common name never counts, and a wildcard stands only for
//    the whole first label.
// Errors: CommandError, which never holds a secret. Threads: one.
#pragma once

#include <string>

#include "harness/base/options/verb.h"
#include "harness/drivers/client/login_settings.h"

namespace atrest::cli {

// The paragraph of a command's help on the environment and on contexts.
inline constexpr char kLoginHelp[] =
    "The server and the login are found as by the `nats` command. Options come first,\n"
    "then NATS_URL, NATS_USER, NATS_PASSWORD, NATS_TOKEN, NATS_CREDS, NATS_NKEY,\n"
    "NATS_JWT, NATS_SEED, NATS_CA, NATS_CERT and NATS_KEY, and then the context.\n"
    "There is no default server."
    "\n";

struct LoginArguments {
  client::LoginSettings settings = {};
  std::string context = {};
};

// ARGUMENTS must live until VERB is parsed.
void AddLoginOptions(options::Verb verb, LoginArguments& arguments);
// Completes ARGUMENTS from the environment and the context, and names the server on stderr.
client::ServerAddress AddressFrom(const LoginArguments& arguments);

}  // namespace atrest::cli
