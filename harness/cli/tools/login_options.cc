#include "harness/cli/tools/login_options.h"

#include <utility>

#include "harness/base/input_file.h"
#include "harness/cli/command.h"

namespace atrest::cli {
namespace {

using verdict::ExitCode;

client::Credentials ReadCredentials(const std::string& file) {
  constexpr uint64_t kFileBytesMax = uint64_t{1} << 20;
  if (file.empty()) return {};
  const auto text = input::ReadFile(file, kFileBytesMax);
  if (!text.ok()) throw CommandError{ExitCode::kUsage, text.status().message()};
  auto credentials = client::ParseCredentials(AsText(text.value()));
  if (credentials.ok()) return std::move(credentials).value();
  throw CommandError{ExitCode::kUsage, file + ": " + credentials.status().message()};
}

}  // namespace

void AddLoginOptions(options::Verb verb, LoginArguments& arguments) {
  client::ServerAddress& server = arguments.server;
  verb.Take("--to", server.url,
            "URL of the JetStream server: nats://HOST:PORT, nats://USER:PASSWORD@HOST:PORT or "
            "tls://HOST:PORT. The password may be percent-encoded")
      .Required();
  verb.Take("--creds,--nkey", arguments.credentials_file,
            "Credentials file, or file with an NKey seed, for the JetStream server");
  verb.Take("--domain", server.domain, "JetStream domain, if JetStream is behind a leaf node");
  verb.Take("--tls-ca", server.trusted, "File with the CA certificates to trust");
  verb.Take("--tls-cert", server.certificate, "File with the client certificate");
  verb.Take("--tls-key", server.private_key, "File with the private key of the client certificate");
  verb.Flag("--tls-first", server.is_tls_first,
            "Begin with the TLS handshake. Without this option, a server that has handshake_first "
            "set is detected after a short delay");
}

client::ServerAddress AddressFrom(const LoginArguments& arguments) {
  client::ServerAddress server = arguments.server;
  server.credentials = ReadCredentials(arguments.credentials_file);
  return server;
}

}  // namespace atrest::cli
