#include "harness/drivers/client/jetstream/api.h"

#include <gtest/gtest.h>

#include <map>

#include "harness/drivers/client/testing/fake_nats.h"

namespace atrest::client {
namespace {

using driver::FakeNats;

// A server that looks up its answers by the subject and payload of each request.
class CannedServer {
 public:
  explicit CannedServer(const std::map<std::string, std::string>& answers)
      : server_([answers](FakeNats::Client& client, const FakeNats::Message& request) {
          const auto answer = answers.find(request.subject + " " + request.payload);
          return answer != answers.end() && client.Deliver(request.reply, answer->second);
        }),
        connection_(Connection::OpenLocal({server_.port()}, Duration(30'000)).value()) {}

  Connection& connection() const { return *connection_; }

 private:
  const FakeNats server_;
  const std::unique_ptr<Connection> connection_;
};

TEST(JetstreamApiTest, AnErrorHasTheMostSpecificCode) {
  EXPECT_TRUE(ReadAnswer(R"({"seq":1})").ok());
  EXPECT_EQ(
      ReadAnswer(R"({"error":{"code":404,"err_code":10059,"description":"gone"}})").error_text(),
      "gone (10059)");
  EXPECT_EQ(ReadAnswer(R"({"error":{"code":503,"description":"busy"}})").error_text(),
            "busy (503)");
  EXPECT_EQ(ReadAnswer(R"({"error":{"code":"x","description":7}})").error_text(), " (-1)");
}

TEST(JetstreamApiTest, AStatusCarriesTheCodeApartFromTheText) {
  const Answered gone = ReadAnswer(R"({"error":{"err_code":10059,"description":"a (10037) b"}})");
  EXPECT_EQ(gone.status().message(), "a (10037) b (10059)");
  EXPECT_EQ(gone.status().WithPrefix("stream: ").peer_code(), kStreamNotFound);
  EXPECT_EQ(gone.refusal("stream").peer_code(), kStreamNotFound);
  EXPECT_TRUE(ReadAnswer("{}").status().ok());
}

TEST(JetstreamApiTest, AnAnswerThatIsNoObjectIsMalformed) {
  for (const char* payload : {"", "+OK", "[]", "null"}) {
    EXPECT_FALSE(ReadAnswer(payload).ok()) << payload;
    EXPECT_TRUE(ReadAnswer(payload).is_malformed()) << payload;
  }
  EXPECT_TRUE(ReadAnswer("+OK").body.is_discarded());
  EXPECT_FALSE(ReadAnswer("[]").body.is_discarded());
}

TEST(JetstreamApiTest, AListingJoinsItsPagesUnlessOneIsAnError) {
  const CannedServer server({
      {R"($JS.API.FULL {"offset":0})", R"({"total":3,"names":["a","b"]})"},
      {R"($JS.API.FULL {"offset":2})", R"({"total":3,"names":["c"]})"},
      {R"($JS.API.EMPTY {"offset":0})", R"({"total":5,"names":null})"},
      {R"($JS.API.BROKEN {"offset":0})", R"({"total":2,"names":["a"]})"},
      {R"($JS.API.BROKEN {"offset":1})", R"({"error":{"err_code":10008}})"},
  });
  const auto list = [&](const char* name) { return ListAll(server.connection(), name, "names"); };
  EXPECT_EQ(list("FULL").value().body.at("names").dump(), R"(["a","b","c"])");
  EXPECT_EQ(list("EMPTY").value().body.at("names").dump(), "[]");
  EXPECT_EQ(list("BROKEN").value().error, 10008);
  EXPECT_EQ(list("UNKNOWN").status().code(), Code::kNotFound);
}

TEST(JetstreamApiTest, AListingContinuesAfterAFullPageWhateverItsTotal) {
  const CannedServer server({
      {R"($JS.API.L {"offset":0})", R"({"total":2,"limit":2,"names":["a","b"]})"},
      {R"($JS.API.L {"offset":2})", R"({"total":1,"limit":2,"names":["c"],"missing":["m"]})"},
      {R"($JS.API.L {"offset":4})", R"({"limit":2,"missing":["n","o"],"offline":{"o":"why"}})"},
      {R"($JS.API.L {"offset":6})", R"({"total":1,"limit":2,"names":["p"]})"},
  });
  const nlohmann::json listed = ListAll(server.connection(), "L", "names").value().body;
  EXPECT_EQ(listed.at("names").dump(), R"(["a","b","c","p"])");
  EXPECT_EQ(listed.value("missing", nlohmann::json()).dump(), R"(["m","n","o"])");
  EXPECT_EQ(listed.value("offline", nlohmann::json()).dump(), R"({"o":"why"})");
}

TEST(JetstreamApiTest, AMessageIsDecodedOrMissingOrAnError) {
  const CannedServer server({
      {R"($JS.API.STREAM.MSG.GET.s {"seq":1})",
       R"({"message":{"seq":1,"subject":"a","hdrs":"TkFUUy8xLjANCk46IDcNCg0K","data":"aGk="}})"},
      {R"($JS.API.STREAM.MSG.GET.s {"seq":2})", R"({"error":{"err_code":10037}})"},
      {R"($JS.API.STREAM.MSG.GET.s {"seq":3})", R"({"message":{"seq":3,"data":"?"}})"},
      {R"($JS.API.STREAM.MSG.GET.s {"seq":4})", R"({"error":{"code":500,"description":"bad"}})"},
  });
  const auto get = [&](int seq) { return MessageOf(server.connection(), "s", {{"seq", seq}}); };
  const StreamMessage message = get(1).value();
  EXPECT_EQ(message.sequence, 1U);
  EXPECT_EQ(message.subject, "a");
  EXPECT_EQ(message.NumberIn("N"), 7U);
  EXPECT_EQ(message.payload, "hi");
  EXPECT_FALSE(get(2).value().is_there);
  EXPECT_EQ(get(3).status().code(), Code::kInvalid);
  EXPECT_EQ(get(4).status().message(), "stream s: bad");
}

}  // namespace
}  // namespace atrest::client
