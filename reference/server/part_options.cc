#include "reference/server/part_options.h"

#include <algorithm>
#include <string>

#include "reference/base/assign.h"
#include "reference/broker/own_clients.h"
#include "reference/server/route_setup.h"

namespace atrest::server {
namespace {

size_t Size(int64_t value) { return value < 0 ? 0 : static_cast<size_t>(value); }

// The ids before it are taken inside the real server, most by its system account.
uint64_t FirstClientId(const Options& options) {
  if (!options.system_account.empty()) return 3;
  return options.no_system_account ? 1 : 4;
}

bool ClientHasKey(const Options& options) {
  return !options.nkey_seed_file.empty() || !options.credentials_file.empty();
}

}  // namespace

broker::BrokerOptions BrokerOptionsOf(const Options& options, broker::Secrets* secrets) {
  broker::BrokerOptions broker;
  broker.host = options.host.empty() ? "0.0.0.0" : options.host;
  broker.server_name = options.server_name;
  broker.user = options.user;
  broker.password = options.password;
  broker.token = options.token;
  broker.max_control_line_bytes = Size(options.max_control_line_bytes);
  broker.max_payload_bytes = Size(options.max_payload_bytes);
  broker.max_pending_bytes = Size(options.max_pending_bytes);
  broker.max_connections = options.max_connections;
  broker.max_subscriptions = options.max_connection_subscriptions;
  broker.first_client_id = FirstClientId(options);
  broker.max_subject_tokens = options.max_subject_tokens;
  broker.mappings = options.mappings;
  broker.max_pings = options.max_pings;
  broker.ping_interval_ns = options.ping_interval_ns;
  broker.write_deadline_ns = options.write_deadline_ns;
  broker.auth_timeout_ns = options.auth_timeout_ns;
  broker.users = options.users;
  broker.no_auth_user = options.no_auth_user;
  broker.secrets = secrets;
  broker.tls_maps_users = options.tls && options.tls->maps_users;
  if (const auto tls = ServerTlsOf(options)) {
    broker.tls = options.allow_non_tls ? broker::TlsMode::kAvailable : broker::TlsMode::kRequired;
    broker.tls_verify = tls->verify;
    broker.tls_timeout_ns = tls->timeout_ns;
    if (!options.has_auth_timeout) broker.auth_timeout_ns = tls->default_login_timeout_ns();
  }
  broker.debug = options.debug;
  broker.trace = options.trace;
  broker.trace_verbose = options.trace_verbose;
  broker.max_traced_bytes = Size(options.max_traced_bytes);
  if (!options.cluster_url.empty()) broker.routes = RouteOptionsOf(options);
  return broker;
}

broker::Credentials LoginOf(const Options& options) {
  const auto first = [](const std::string& a, const std::string& b) { return a.empty() ? b : a; };
  return {first(options.user, options.nats_user), first(options.password, options.nats_password),
          first(options.token, options.nats_token)};
}

broker::ExternalOptions ExternalOptionsOf(const Options& options, broker::Secrets* secrets) {
  broker::ExternalOptions external;
  external.urls = options.nats_url;
  external.cluster_id = options.cluster_id;
  const broker::Credentials login = LoginOf(options);
  external.user = login.user;
  external.password = login.password;
  external.token = login.token;
  external.key = ClientHasKey(options) ? secrets : nullptr;
  external.requires_tls = ClientUsesTls(options);
  external.debug = options.stan_debug;
  return external;
}

stan::StreamingOptions StreamingOptionsOf(const Options& options) {
  stan::StreamingOptions streaming;
  streaming.cluster_id = options.cluster_id;
  streaming.discover_prefix = options.discover_prefix;
  streaming.heartbeat_interval_ns = options.heartbeat_interval_ns;
  streaming.heartbeat_timeout_ns = options.heartbeat_timeout_ns;
  streaming.heartbeat_fail_count = options.heartbeat_fail_count;
  streaming.replace_durable = options.replace_durable;
  streaming.io_batch_messages = options.io_batch_messages;
  streaming.debug = options.stan_debug;
  streaming.trace = options.stan_trace;
  if (options.partitioning) {
    for (const auto& [pattern, limits] : options.per_channel)
      streaming.partition.push_back(pattern);
  }
  return streaming;
}

bool ClientUsesTls(const Options& options) {
  return options.secure || options.tls_skip_verify ||
         !(options.client_ca + options.client_cert + options.tls_server_name).empty() ||
         (options.nats_url.empty() && !options.allow_non_tls && ServerTlsOf(options));
}

Status CheckEmbeddedServer(const Options& options) {
  // There is one account, that of all clients, which can be the system's as well.
  const std::string& system = options.system_account;
  const std::string& guest = options.no_auth_user;
  if (options.max_payload_bytes > options.max_pending_bytes ||
      options.lame_duck_grace_ns >= options.lame_duck_ns || (!system.empty() && system != "$G") ||
      (!guest.empty() && std::ranges::count(options.users, guest, &wire::User::name) == 0)) {
    return Status(Code::kInvalid, "no NATS Server object returned");
  }
  return Status();
}

Result<wire::User> LogInStreaming(const Options& options, broker::Secrets* secrets) {
  broker::OwnLogin login{LoginOf(options)};
  if (ClientUsesTls(options) || ClientHasKey(options)) {
    ATREST_ASSIGN(login.evidence.certified_user, secrets->PrepareClient());
  }
  if (!options.nats_url.empty()) return wire::User();
  const broker::BrokerOptions server = BrokerOptionsOf(options);
  if (ClientHasKey(options)) {
    if (broker::HasNkeyUsers(server)) login.evidence.nonce = secrets->NewNonce();
    ATREST_ASSIGN(login.key_proof, secrets->ProveKey(login.evidence.nonce));
  }
  return broker::AdmitOwnClients(server, options.cluster_id, login);
}

}  // namespace atrest::server
