// What keeps the real server's own connections out, and what its start then says.
#include "reference/broker/own_clients.h"

#include <gtest/gtest.h>

#include <functional>
#include <vector>

namespace atrest::broker {
namespace {

constexpr char kHash[] = "$2a$04$3fgRgZNJPYm5dsWXCtuLF.2Zw1rPbh6Fd2qyzFm8xRfXs0yXQh1xC";

std::string Outcome(const BrokerOptions& server, const Credentials& login = {}) {
  return AdmitOwnClients(server, "test-cluster", {login}).status().message();
}

TEST(OwnClients, LimitsHoldForThemToo) {
  struct Case {
    std::function<void(BrokerOptions&)> set;
    const char* outcome;
  };
  const char* const connections = "nats: maximum connections exceeded";
  const char* const subscriptions = "could not flush the subscriptions, nats: connection closed";
  const std::vector<Case> cases = {
      {[](BrokerOptions&) {}, ""},
      {[](BrokerOptions& o) { o.max_connections = 3; }, connections},
      {[](BrokerOptions& o) { o.max_connections = 4; }, ""},
      {[](BrokerOptions& o) { o.max_connections = -1; }, ""},
      {[](BrokerOptions& o) { o.max_subscriptions = 7; }, subscriptions},
      {[](BrokerOptions& o) { o.max_subscriptions = 8; }, ""},
      {[](BrokerOptions& o) { o.max_subscriptions = -1; }, ""},
      {[](BrokerOptions& o) { o.max_subscriptions = -2; }, subscriptions},
      {[](BrokerOptions& o) { o.max_control_line_bytes = 10; },
       "nats: maximum control line exceeded"},
      {[](BrokerOptions& o) { o.max_control_line_bytes = 250; }, ""},
      {[](BrokerOptions& o) { o.write_deadline_ns = -1; }, "EOF"},
      {[](BrokerOptions& o) { o.auth_timeout_ns = -1; }, ""},  // nobody is asked
      {[](BrokerOptions& o) { o.ping_interval_ns = -1; }, "nats: expected 'PONG', got 'PING'"},
  };
  for (size_t i = 0; i < cases.size(); ++i) {
    BrokerOptions server;
    cases[i].set(server);
    EXPECT_EQ(Outcome(server), cases[i].outcome) << i;
  }
}

TEST(OwnClients, TheyPresentWhatTheConfigurationHas) {
  constexpr char kViolation[] = "nats: Authorization Violation";
  BrokerOptions server;
  server.user = "u";
  server.password = "w";
  EXPECT_EQ(Outcome(server, {"u", "w", ""}), "");
  EXPECT_EQ(Outcome(server, {"u", "other", ""}), kViolation);
  server.auth_timeout_ns = -1;
  EXPECT_EQ(Outcome(server, {"u", "w", ""}), "nats: Authentication Timeout");
  server.auth_timeout_ns = 1;
  // Of a hash nobody knows the password.
  server.password = kHash;
  EXPECT_EQ(Outcome(server, {"u", kHash, ""}), kViolation);
  server.token = "t";
  EXPECT_EQ(Outcome(server, {"u", kHash, "t"}), "");
}

}  // namespace
}  // namespace atrest::broker
