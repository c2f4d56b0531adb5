// The options for a login and for TLS that all commands share: --creds, --nkey and --tls-*.
// Threads: one.
#pragma once

#include "harness/base/options/verb.h"
#include "harness/drivers/client/login_settings.h"

namespace atrest::cli {

// `settings` must live until `verb` is parsed.
inline void AddConnectionOptions(options::Verb verb, client::LoginSettings& settings) {
  verb.Take("--creds,--nkey", settings.credentials,
            "Credentials file, or file with an NKey seed, for the server");
  verb.Take("--tls-ca", settings.trusted, "File with the CA certificates to trust");
  verb.Take("--tls-cert", settings.certificate, "File with the client certificate");
  verb.Take("--tls-key", settings.private_key,
            "File with the private key of the client certificate");
  verb.Flag("--tls-first", settings.is_tls_first,
            "Begin with the TLS handshake, for a server that has handshake_first set");
}

}  // namespace atrest::cli
