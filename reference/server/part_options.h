// The options of a server as its parts have them: the embedded NATS server, the connection to
// another one, the streaming server.
// Threads: pure functions.
#pragma once

#include "reference/broker/broker.h"
#include "reference/broker/external_nats.h"
#include "reference/broker/password.h"
#include "reference/options/options.h"
#include "reference/stan/streaming_options.h"

namespace atrest::server {

broker::BrokerOptions BrokerOptionsOf(const Options& options, broker::Secrets* secrets = nullptr);
// With what the streaming part comes to its NATS server, the embedded one or another: the flags and
// the embedded server's part of the file win.
broker::Credentials LoginOf(const Options& options);
broker::ExternalOptions ExternalOptionsOf(const Options& options, broker::Secrets* secrets);
stan::StreamingOptions StreamingOptionsOf(const Options& options);

// Returns whether the options alone make the streaming part use TLS.
bool ClientUsesTls(const Options& options);
// Fails if the real server cannot create its embedded server.
Status CheckEmbeddedServer(const Options& options);
// Loads the streaming part's keys and, without -ns, logs it in to the embedded server. SECRETS is
// used only if the options call for TLS or keys.
Result<wire::User> LogInStreaming(const Options& options, broker::Secrets* secrets);

}  // namespace atrest::server
