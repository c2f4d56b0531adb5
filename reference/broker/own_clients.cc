#include "reference/broker/own_clients.h"

#include <algorithm>

#include "reference/base/go_quote.h"
#include "reference/wire/json_text.h"
#include "reference/wire/nats_writer.h"

namespace atrest::broker {
namespace {

constexpr const char* kConnections[] = {"send", "general", "acks", "hb"};
// Answers to requests, and the seven subjects of the streaming server.
constexpr int64_t kGeneralSubscriptions = 8;

Status Refused(const std::string& text) { return Status(Code::kInvalid, text); }

// What a NATS client sends behind "CONNECT ".
std::string Introduction(const std::string& cluster_id, const OwnLogin& own,
                         const char* connection) {
  const Credentials& login = own.credentials;
  const auto text = [](const char* name, const std::string& value) {
    return value.empty() ? "" : "\"" + std::string(name) + "\":" + wire::JsonString(value) + ",";
  };
  return "{\"verbose\":false,\"pedantic\":false," + own.key_proof + text("user", login.user) +
         text("pass", login.password) + text("auth_token", login.token) +
         "\"tls_required\":false," + text("name", "_NSS-" + cluster_id + "-" + connection) +
         R"("lang":"go","version":"1.31.0","protocol":1,"echo":true,"headers":true,)"
         R"("no_responders":true})";
}

}  // namespace

bool FitsSubscriptions(const BrokerOptions& server, int64_t count) {
  const int64_t max = server.max_subscriptions;
  return max == 0 || max == -1 || count < max;
}

bool FitsSubjectTokens(const BrokerOptions& server, std::string_view subject) {
  return server.max_subject_tokens <= 0 ||
         std::ranges::count(subject, '.') < server.max_subject_tokens;
}

std::string TooManyTokens(std::string_view subject) {
  return "Permissions Violation for Subscription to " + GoQuote(subject) + ", too many tokens";
}

Result<wire::User> AdmitOwnClients(const BrokerOptions& server, const std::string& cluster_id,
                                   const OwnLogin& login) {
  ConnectOptions connect;
  ATREST_TRY(MergeConnect(Introduction(cluster_id, login, kConnections[0]), connect));
  const auto user = Authenticate(server, login.evidence, connect);
  int64_t connections = 0;
  for (const char* connection : kConnections) {
    if (server.write_deadline_ns < 0) return Refused("EOF");
    if (server.max_connections > 0 && connections >= server.max_connections) {
      return Refused(std::string("nats: ") + wire::kMaximumConnectionsExceeded);
    }
    ++connections;
    if (server.ping_interval_ns < 0) return Refused("nats: expected 'PONG', got 'PING'");
    if (Introduction(cluster_id, login, connection).size() > server.max_control_line_bytes) {
      return Refused(std::string("nats: ") + wire::kMaximumControlLineExceeded);
    }
    if (RequiresLogin(server) && server.auth_timeout_ns < 0) {
      return Refused(std::string("nats: ") + wire::kAuthenticationTimeout);
    }
    if (!user) {
      return Refused(std::string("nats: ") + wire::kAuthorizationViolation);
    }
  }
  if (!FitsSubscriptions(server, kGeneralSubscriptions - 1)) {
    return Refused("could not flush the subscriptions, nats: connection closed");
  }
  return *user != nullptr ? **user : wire::User();
}

}  // namespace atrest::broker
