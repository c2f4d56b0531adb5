// The options that name a JetStream server and the login to it: --to, --creds, --domain and those
// of TLS.
// Errors: CommandError, which never holds a secret. Threads: one.
#pragma once

#include <string>

#include "harness/base/options/verb.h"
#include "harness/drivers/client/connection.h"

namespace atrest::cli {

struct LoginArguments {
  client::ServerAddress server = {};
  std::string credentials_file = {};
};

// ARGUMENTS must live until VERB is parsed.
void AddLoginOptions(options::Verb verb, LoginArguments& arguments);
// Reads the file with the credentials.
client::ServerAddress AddressFrom(const LoginArguments& arguments);

}  // namespace atrest::cli
