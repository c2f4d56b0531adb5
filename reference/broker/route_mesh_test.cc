// What a server says by a route, and what is made of it.
#include "reference/broker/route_mesh.h"

#include <gtest/gtest.h>

#include <algorithm>
#include <memory>
#include <set>
#include <string>
#include <vector>

namespace atrest::broker {
namespace {

constexpr int64_t kSecondNs = 1'000'000'000;
constexpr ConnectionId kRoute = 7;

struct Heard : RouteUser {
  void OnRouted(const wire::NatsMessageView& message, const std::vector<std::string>&) override {
    subjects.emplace_back(message.subject);
  }
  std::vector<std::string> subjects;
};

class RouteMeshTest : public testing::Test {
 protected:
  void Start(const std::string& user) {
    RouteOptions options;
    options.name = "rc";
    options.user = user;
    options.password = user.empty() ? "" : "right";
    mesh_ = std::make_unique<RouteMesh>(options, RouteServer{"SELF", "self", "", 0, 1 << 20},
                                        heard_, log_, 1);
    mesh_->Start(now_, "127.0.0.1", 61001);
    mesh_->Accepted(now_, kRoute);
    (void)mesh_->TakeOutput(kRoute);
  }
  // What the server answers.
  std::string Say(const std::string& text) {
    mesh_->Received(now_, kRoute, AsBytes(text));
    const Bytes output = mesh_->TakeOutput(kRoute);
    return std::string(AsText(output));
  }
  static std::string Connect(const std::string& password) {
    return "CONNECT {\"user\":\"u\",\"pass\":\"" + password + "\",\"cluster\":\"rc\"}\r\n";
  }
  // The other server tells of one on PORT.
  static std::string Hearsay(const std::string& id, int port, bool needs_login = false) {
    const std::string login = needs_login ? "\"auth_required\":true," : "";
    return "INFO {" + login + "\"server_id\":\"" + id +
           "\",\"ip\":\"nats-route://127.0.0.1:" + std::to_string(port) +
           "/\",\"cluster\":\"rc\"}\r\n";
  }
  // The ports that are dialed while nobody is there.
  std::vector<int> Dials() {
    std::vector<int> ports;
    for (int second = 0; second < 10; ++second) {
      while (const auto url = mesh_->TakeDial()) {
        ports.push_back(url->port);
        mesh_->DialFailed(now_);
      }
      now_ += 2 * kSecondNs;
      mesh_->Tick(now_);
    }
    return ports;
  }

  int64_t now_ = kSecondNs;
  Heard heard_;
  LogBuffer log_;
  std::unique_ptr<RouteMesh> mesh_;
};

constexpr char kOther[] = "INFO {\"server_id\":\"OTHER\",\"cluster\":\"rc\"}\r\n";
constexpr char kMessage[] = "RMSG $G foo 2\r\nhi\r\n";

TEST_F(RouteMeshTest, WhoDoesNotPresentThePasswordIsNotHeard) {
  for (const std::string& first : {std::string(kOther), std::string(kMessage),
                                   std::string("RS+ $G >\r\n"), Connect("wrong")}) {
    Start("u");
    EXPECT_EQ(Say(first + kMessage), "-ERR 'Authorization Violation'\r\n") << first;
    EXPECT_TRUE(mesh_->closing(kRoute)) << first;
    EXPECT_TRUE(heard_.subjects.empty()) << first;
  }
  Start("u");
  EXPECT_EQ(Say(Connect("right") + kOther + kMessage), "");
  EXPECT_EQ(heard_.subjects, std::vector<std::string>{"foo"});
}

// Each server says whether it wants a password, and who is told of it presents its own: that of the
// cluster.
TEST_F(RouteMeshTest, WhoIsToldOfAServerWithAPasswordPresentsIt) {
  Start("u");
  Say(Connect("right") + kOther);
  mesh_->Accepted(now_, kRoute + 1);
  EXPECT_NE(AsText(mesh_->TakeOutput(kRoute + 1)).find("\"auth_required\":true"),
            std::string::npos);
  mesh_->Received(now_, kRoute + 1,
                  AsBytes(Connect("right") + "INFO {\"server_id\":\"THIRD\",\"auth_required\":true,"
                                             "\"host\":\"127.0.0.1\",\"port\":61003}\r\n"));
  const std::string told(AsText(mesh_->TakeOutput(kRoute)));
  EXPECT_NE(told.find("\"auth_required\":true,\"ip\":\"nats-route://127.0.0.1:61003/\""),
            std::string::npos)
      << told;
  for (const bool needs_login : {false, true}) {
    Say(Hearsay(needs_login ? "A" : "B", needs_login ? 61004 : 61005, needs_login));
    const auto url = mesh_->TakeDial();
    ASSERT_TRUE(url);
    EXPECT_EQ(url->has_credentials, needs_login);
    EXPECT_EQ(url->user, needs_login ? "u" : "");
    EXPECT_EQ(url->password, needs_login ? "right" : "");
    mesh_->Dialed(now_, kRoute + 2);
    const std::string said(AsText(mesh_->TakeOutput(kRoute + 2)));
    EXPECT_EQ(said.find("\"user\":\"u\",\"pass\":\"right\"") != std::string::npos, needs_login);
    mesh_->Closed(now_, kRoute + 2);
  }
}

TEST_F(RouteMeshTest, AServerThatAdvertisesAUrlIsRegistered) {
  Start("");
  Say(Hearsay("OTHER", 61007) + "RS+ $G foo\r\n");
  wire::NatsMessageView message;
  message.subject = "foo";
  EXPECT_TRUE(mesh_->Forward(message, {}));
  EXPECT_EQ(Dials(), std::vector<int>());
}

TEST_F(RouteMeshTest, OthersLearnTheAdvertisedUrlOrElseTheAddressOfTheConnection) {
  Start("");
  Say(kOther);
  const auto told = [&](ConnectionId id, const std::string& info) {
    mesh_->Accepted(now_, id, "10.0.0.9");
    mesh_->Received(now_, id, AsBytes(info));
    return std::string(AsText(mesh_->TakeOutput(kRoute)));
  };
  EXPECT_NE(told(kRoute + 1, "INFO {\"server_id\":\"A\",\"host\":\"0.0.0.0\",\"port\":61003}\r\n")
                .find("\"ip\":\"nats-route://10.0.0.9:61003/\""),
            std::string::npos);
  EXPECT_NE(told(kRoute + 2, Hearsay("B", 61004)).find("\"ip\":\"nats-route://127.0.0.1:61004/\""),
            std::string::npos);
}

TEST_F(RouteMeshTest, AServerThatEndsEachRouteIsDialedLessAndLess) {
  RouteOptions options;
  options.urls = ParseNatsUrls("nats://127.0.0.1:61002").value();
  mesh_ = std::make_unique<RouteMesh>(options, RouteServer{"SELF", "self", "", 0, 1 << 20}, heard_,
                                      log_, 1);
  mesh_->Start(now_, "127.0.0.1", 61001);
  int dials = 0;
  const int64_t end = now_ + 3600 * kSecondNs;
  while (now_ < end) {
    mesh_->Tick(now_);
    if (mesh_->TakeDial()) {
      ++dials;
      mesh_->Dialed(now_, kRoute);
      Say("INFO {\"server_id\":\"OTHER\"}\r\n-ERR 'Authorization Violation'\r\n");
      mesh_->Closed(now_, kRoute);
    }
    now_ = std::max(now_, mesh_->deadline_ns());
  }
  EXPECT_GT(dials, 30);
  EXPECT_LT(dials, 100);
}

TEST_F(RouteMeshTest, AServerThatOthersTellOfAgainAndAgainIsOneToDial) {
  Start("");
  Say(kOther);
  for (int i = 0; i < 50; ++i) Say(Hearsay("RESTARTED" + std::to_string(i), 61002));
  EXPECT_EQ(Dials(), (std::vector<int>{61002, 61002, 61002}));
}

TEST_F(RouteMeshTest, ServersThatOthersTellOfAreBounded) {
  Start("");
  Say(kOther);
  for (int i = 0; i < 2000; ++i) Say(Hearsay("ID" + std::to_string(i), 61002 + i));
  const std::vector<int> ports = Dials();
  const size_t dialed = std::set<int>(ports.begin(), ports.end()).size();
  EXPECT_GT(dialed, 100u);
  EXPECT_LT(dialed, 1000u);
}

}  // namespace
}  // namespace atrest::broker
