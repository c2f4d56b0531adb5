#include "harness/cli/tools/login_options.h"

#include <cstdio>

#include "harness/base/printable.h"
#include "harness/cli/command.h"
#include "harness/cli/connection_options.h"
#include "harness/drivers/client/server_choice.h"

namespace atrest::cli {
namespace {

// A script whose variable is unset must not write to the server of the selected context instead.
Result<std::string> NotEmpty(const std::string& value) {
  if (value.empty()) return Status(Code::kInvalid, "the value is empty");
  return value;
}

}  // namespace

void AddLoginOptions(options::Verb verb, LoginArguments& arguments) {
  client::LoginSettings& settings = arguments.settings;
  verb.Take(
          "--to", settings.url,
          "URL of the JetStream server: nats://HOST:PORT or tls://HOST:PORT. By default, NATS_URL "
          "or the URL of the context. It may contain USER:PASSWORD@, which other local users "
          "can see; NATS_USER and NATS_PASSWORD avoid that")
      .Converted(NotEmpty);
  verb.Take("--context", arguments.context,
            "Context of the `nats` command, by its name or as a .json file. By default, "
            "NATS_CONTEXT or the selected context, unless --to names another server")
      .Converted(NotEmpty);
  verb.Take("--domain", settings.domain, "JetStream domain, if JetStream is behind a leaf node");
  AddConnectionOptions(verb, settings);
}

client::ServerAddress AddressFrom(const LoginArguments& arguments) {
  const client::ChosenServer server =
      ValueOr(client::ChooseServer(arguments.settings, arguments.context));
  std::fprintf(stderr, "The target is %s.\n", report::Printable(server.description).c_str());
  return server.address;
}

}  // namespace atrest::cli
