#include "harness/drivers/client/server_url.h"

#include <gtest/gtest.h>

namespace atrest::client {
namespace {

// Returns "ENDPOINT USER PASSWORD" for each URL, with "-" for a missing password.
std::vector<std::string> PartsOfUrls(const std::string& urls) {
  std::vector<std::string> parts;
  for (const ServerUrl& url : ParseServerUrls(urls))
    parts.push_back(url.endpoint + " " + url.user + " " + url.password.value_or("-"));
  return parts;
}

TEST(ServerUrlTest, LoginsArePercentDecoded) {
  using Parts = std::vector<std::string>;
  EXPECT_EQ(PartsOfUrls("nats://a%3Ab:p%40ss%2f1@h:1"), Parts{"h:1 a:b p@ss/1"});
  EXPECT_EQ(PartsOfUrls("nats://u:p@ss/100%@h/"), Parts{"h u p@ss/100%"});
  EXPECT_EQ(PartsOfUrls("tok%2Cen@h"), Parts{"h tok,en -"});
}

TEST(ServerUrlTest, ACommaSplitsTheListUnlessItIsInAPassword) {
  using Parts = std::vector<std::string>;
  EXPECT_EQ(PartsOfUrls("a:1, b:2,"), (Parts{"a:1  -", "b:2  -"}));
  EXPECT_EQ(PartsOfUrls("nats://a:1, nats://u:p@b"), (Parts{"a:1  -", "b u p"}));
  EXPECT_EQ(PartsOfUrls("a:1,u:p@b"), (Parts{"a:1  -", "b u p"}));
  EXPECT_EQ(PartsOfUrls("a,token@b"), (Parts{"a  -", "b token -"}));
  EXPECT_EQ(PartsOfUrls("nats://u:x,y@a,nats://u:1,2@b"), (Parts{"a u x,y", "b u 1,2"}));
}

TEST(ServerUrlTest, DecodingCanBeUndone) {
  ServerUrl url = ParseServerUrls("nats://u:50%25@h").at(0);
  EXPECT_EQ(url.password, "50%");
  EXPECT_TRUE(url.UndoDecoding());
  EXPECT_EQ(url.password, "50%25");
  EXPECT_FALSE(ParseServerUrls("nats://u:p@h").at(0).UndoDecoding());
}

TEST(ServerUrlTest, HostAndPort) {
  const std::vector<ServerUrl> urls = ParseServerUrls("TLS://[::1]:5,[::1],name");
  ASSERT_EQ(urls.size(), 3U);
  EXPECT_EQ(urls[0].scheme + urls[0].host() + " " + urls[0].port(), "tls://::1 5");
  EXPECT_EQ(urls[1].host() + " " + urls[1].port(), "::1 4222");
  EXPECT_EQ(urls[2].host() + " " + urls[2].port(), "name 4222");
}

}  // namespace
}  // namespace atrest::client
