// The client library against servers that answer late, wrongly or not at all.
#include "harness/drivers/client/stan/client.h"

#include <gtest/gtest.h>

#include <atomic>
#include <chrono>
#include <string>

#include "harness/drivers/client/testing/fake_nats.h"
#include "harness/drivers/process/jobs.h"
#include "reference/wire/stan_messages.pb.h"

namespace atrest::driver {
namespace {

using Client = FakeNats::Client;
using Message = FakeNats::Message;
using std::chrono::milliseconds;
constexpr milliseconds kLong(30'000);

std::string Delivery(uint64_t sequence, const std::string& payload) {
  // Fields 1 and 4: store_records.proto, whose message has the library's name as well.
  return std::string("\x08") + static_cast<char>(sequence) + "\x22" +
         static_cast<char>(payload.size()) + payload;
}

// A streaming server that takes everybody and stores nothing.
class Streaming {
 public:
  explicit Streaming(FakeNats::Handler otherwise = {})
      : otherwise_(std::move(otherwise)),
        nats_([this](Client& client, const Message& message) { return Answer(client, message); }) {}

  std::unique_ptr<StanClient> Connect(milliseconds answer_max = kLong) const {
    StanClient::Address address{"test-cluster", {nats_.port()}};
    address.answer_max = answer_max;
    auto client = StanClient::Connect(address, "me");
    EXPECT_TRUE(client.ok()) << client.status().message();
    return std::move(client).value();
  }

 private:
  bool Answer(Client& client, const Message& message) const {
    if (otherwise_ && otherwise_(client, message)) return true;
    std::string answer;
    if (message.subject == "_STAN.discover.test-cluster") {
      test::ConnectResponse response;
      response.set_pubprefix("pub");
      response.set_subrequests("sub");
      response.set_unsubrequests("unsub");
      response.set_closerequests("close");
      response.set_subcloserequests("subclose");
      answer = response.SerializeAsString();
    } else if (message.subject == "sub") {
      test::SubscriptionResponse response;
      response.set_ackinbox("acks");
      answer = response.SerializeAsString();
    } else if (message.subject.starts_with("pub.")) {
      test::PubMsg publish;
      publish.ParseFromString(message.payload);
      test::PubAck response;
      response.set_guid(publish.guid());
      answer = response.SerializeAsString();
    } else if (!message.subject.ends_with("close") && message.subject != "unsub") {
      return false;
    }
    client.Deliver(message.reply, answer);
    return true;
  }

  const FakeNats::Handler otherwise_;
  FakeNats nats_;
};

std::string InboxIn(const Message& message) {
  test::SubscriptionRequest request;
  request.ParseFromString(message.payload);
  return request.inbox();
}

scenario::Subscribe To(const std::string& channel, bool manual_acks = false) {
  scenario::Subscribe subscribe;
  subscribe.name = "s";
  subscribe.channel = channel;
  subscribe.manual_acks = manual_acks;
  return subscribe;
}

// A thread that all connections share delivers the echo. The client vanishes with work in flight.
std::string EchoAndVanish() {
  const Streaming server([](Client&, const Message& it) { return it.subject == "pub.silent"; });
  const auto client = server.Connect();
  EXPECT_TRUE(client->Subscribe(To("foo")).ok());
  const Status echoed = client->Echo();
  EXPECT_TRUE(client->BeginPublish("silent", "payload").ok());
  return echoed.ok() ? "echoed" : echoed.message();
}

TEST(StanClientTest, AWorkerAndItsParentCanUseTheLibraryInTurn) {
  ASSERT_EQ(EchoAndVanish(), "echoed");
  const auto apart = runner::DoApart(4 * kLong.count(), EchoAndVanish);
  EXPECT_EQ(apart.ok() ? apart.value() : apart.status().message(), "echoed");
  EXPECT_EQ(EchoAndVanish(), "echoed");
}

TEST(StanClientTest, AnOpenConnectionSurvivesTheForkOfAWorker) {
  const Streaming server;
  const auto client = server.Connect();
  EXPECT_TRUE(runner::DoApart(kLong.count(), [] { return std::string(); }).ok());
  EXPECT_TRUE(client->Publish("foo", "payload").ok());
}

TEST(StanClientTest, ARefusedSubscriptionMayStillGetMessages) {
  std::atomic<bool> refuses = true;
  const Streaming server([&](Client& client, const Message& message) {
    if (message.subject != "sub") return false;
    client.Deliver(InboxIn(message), Delivery(1, "early"));
    if (!refuses) return false;
    test::SubscriptionResponse response;
    response.set_error("too many");
    client.Deliver(message.reply, response.SerializeAsString());
    client.Deliver(InboxIn(message), Delivery(2, "late"));
    return true;
  });
  const auto client = server.Connect();
  for (int i = 0; i < 20; ++i) {
    const Status refused = client->Subscribe(To("foo"));
    EXPECT_EQ(refused.code(), Code::kInvalid);
    EXPECT_EQ(refused.message(), "too many");
  }
  refuses = false;
  ASSERT_TRUE(client->Subscribe(To("foo")).ok());
  ASSERT_TRUE(client->Echo().ok());
  const auto came = client->Take("s");
  ASSERT_EQ(came.size(), 1U);
  EXPECT_EQ(came[0].payload, "early");
}

TEST(StanClientTest, SilenceIsNoRefusal) {
  const Streaming server([&](Client& client, const Message& message) {
    if (message.subject != "pub.refused") return message.subject == "pub.silent";
    test::PubMsg publish;
    publish.ParseFromString(message.payload);
    test::PubAck response;
    response.set_guid(publish.guid());
    response.set_error("no room");
    return client.Deliver(message.reply, response.SerializeAsString());
  });
  const Status silent = server.Connect(milliseconds(200))->Publish("silent", "x");
  EXPECT_EQ(silent.code(), Code::kTimeout);
  EXPECT_EQ(silent.message(), "publish ack timeout");
  const auto client = server.Connect();
  EXPECT_TRUE(client->Publish("foo", "x").ok());
  const Status refused = client->Publish("refused", "x");
  EXPECT_EQ(refused.code(), Code::kInvalid);
  EXPECT_EQ(refused.message(), "no room");
}

TEST(StanClientTest, AnEndOfTheConnectionIsNoRefusal) {
  const Streaming server([&](Client& client, const Message& message) {
    if (message.subject == "pub.foo") client.End();
    return message.subject == "pub.foo";
  });
  const auto client = server.Connect();
  EXPECT_EQ(client->Publish("foo", "x").code(), Code::kIo);
  EXPECT_EQ(client->Publish("foo", "x").code(), Code::kIo);
}

TEST(StanClientTest, AServerThatFreezesAfterItsGreetingCausesATimeout) {
  FakeNats server;
  server.IgnorePings();
  const auto client =
      StanClient::Connect({"test-cluster", {server.port()}, milliseconds(200)}, "me");
  EXPECT_EQ(client.status().code(), Code::kTimeout);
}

TEST(StanClientTest, AServerThatDoesNotReadIsWaitedForNoLongerThanForAnAnswer) {
  std::atomic<bool> is_over = false;
  const Streaming server([&](Client&, const Message& message) {
    while (message.subject == "pub.stuck" && !is_over) ::usleep(1000);
    return message.subject == "pub.stuck";
  });
  const std::string much(32U << 20, 'x');  // more than the system keeps for a reader
  const auto client = server.Connect(milliseconds(300));
  EXPECT_EQ(client->Publish("stuck", "x").code(), Code::kTimeout);
  EXPECT_TRUE(client->Publish("stuck", much).is_io_error());
  is_over = true;
}

class LongNameTest : public testing::Test {
 protected:
  // Receives message 1 of CHANNEL, and acknowledges it by hand or lets the library do it.
  Status Acknowledge(const std::string& channel, bool by_hand) {
    const Streaming server([&](Client& client, const Message& message) {
      if (message.subject == "sub") client.Deliver(InboxIn(message), Delivery(1, "x"));
      if (message.subject != "acks") return false;
      test::Ack ack;
      EXPECT_TRUE(ack.ParseFromString(message.payload));
      EXPECT_EQ(ack.subject(), channel);
      ++acks_;
      return true;
    });
    const auto client = server.Connect();
    EXPECT_TRUE(client->Subscribe(To(channel, by_hand)).ok());
    EXPECT_TRUE(client->Echo().ok());
    EXPECT_EQ(client->Take("s").size(), 1U);
    const Status acked = by_hand ? client->Ack("s", 1) : Status();
    EXPECT_TRUE(client->Echo().ok());
    return acked;
  }

  std::atomic<int> acks_ = 0;
};

TEST_F(LongNameTest, IsAcknowledgedWhereTheLibraryCan) {
  EXPECT_TRUE(Acknowledge(std::string(1008, 'n'), true).ok());
  EXPECT_TRUE(Acknowledge(std::string(3000, 'n'), false).ok());
  EXPECT_EQ(acks_, 2);
}

TEST_F(LongNameTest, IsToldWhereItCannot) {
  const Status told = Acknowledge(std::string(1200, 'n'), true);
  EXPECT_EQ(told.code(), Code::kIo);
  EXPECT_EQ(told.message(),
            "the client library cannot acknowledge in a channel whose name has more than 1008 "
            "bytes");
  EXPECT_EQ(acks_, 0);
}

TEST(StanClientTest, NamesThatTheLibraryWouldCutAreErrors) {
  const Streaming server;
  const auto client = server.Connect();
  const std::string cut("foo\0bar", 7);
  EXPECT_EQ(client->Publish(cut, "x").code(), Code::kIo);
  EXPECT_EQ(client->Subscribe(To(cut)).code(), Code::kIo);
  EXPECT_EQ(StanClient::Connect({std::string(300, 'c'), {1}}, "me").status().message(),
            "the client library takes no cluster id of more than 240 bytes");
}

}  // namespace
}  // namespace atrest::driver
