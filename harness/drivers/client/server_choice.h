// Chooses the server and the login of a command as `nats` does: the options come first, then the
// environment, then the context. Unlike `nats`, it never assumes a server. A URL among the options
// also keeps the meaning that it has without an environment or a selected context: such a context
// counts only if it is for the same server, and settings that fail are left out if the options
// alone work. Finding that out takes a connection, over which nothing is published.
// Errors: kInvalid, with a message that never contains a secret. Threads: one.
#pragma once

#include <string>

#include "harness/drivers/client/login_settings.h"

namespace atrest::client {

struct ChosenServer {
  ServerAddress address = {};
  std::string description = {};  // The server and where its settings came from, without secrets.
};

// CONTEXT is the value of --context, or empty.
Result<ChosenServer> ChooseServer(const LoginSettings& options, const std::string& context);

}  // namespace atrest::client
