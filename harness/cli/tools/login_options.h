// The options that name a JetStream server and the login to it: --to, --context, --creds, --domain
// and those of TLS.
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
    "There is no default server.\n"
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
