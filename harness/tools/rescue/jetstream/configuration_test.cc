// Configurations that real servers stored, and that users give for lost ones.
#include "harness/tools/rescue/jetstream/configuration.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <string>

namespace atrest::rescue {
namespace {

using testing::HasSubstr;

constexpr int64_t kFirstNs = 1'797'640'732'764'129'312;

TEST(Configuration, IsTakenFromWhatTheClientPrinted) {
  const std::string info =
      "\xEF\xBB\xBF"
      R"({"config": {"name": "ORDERS", "subjects": ["orders.>"],
      "metadata": {"_nats.ver": "2.12.0", "_nats.level": "1", "mine": "x"}},
      "created": "2026-12-19T00:38:52.764129312Z", "state": {"messages": 10}})"
      "\r\n";
  const auto given = ReadConfiguration("info.json", info, 15);
  ASSERT_TRUE(given.ok()) << given.status().message();
  const auto made = RestoreConfiguration(given.value(), 0, kFirstNs);
  EXPECT_FALSE(made.is_guess);
  EXPECT_EQ(made.json, R"({"Created":"2026-12-19T00:38:52.764129312Z","name":"ORDERS",)"
                       R"("subjects":["orders.\u003e"],"metadata":{"mine":"x"}})");
  EXPECT_TRUE(RestoreConfiguration(given.value(), 461, kFirstNs).is_guess);
}

// PowerShell saves so what a program prints.
TEST(Configuration, IsReadFromUtf16) {
  std::string wide = "\xFF\xFE";
  for (const char c : std::string(R"({"config": {"name": "ORDERS"}})")) wide += {c, '\0'};
  const auto given = ReadConfiguration("info.json", wide, 15);
  ASSERT_TRUE(given.ok()) << given.status().message();
  EXPECT_EQ(given.value().stream, "ORDERS");
}

TEST(Configuration, IsRefusedUnlessAServerWouldServeTheStream) {
  for (const char* const text :
       {"", "[]", "{}", R"({"config": 7})", "{\"name\": 3}", "{",
        R"({"name": "S", "retention": "Limits"})", R"({"name": "S", "storage": "memory"})",
        R"({"config": {"name": "S"}, "created": "2026-01-31 12:00:00"})"}) {
    const auto given = ReadConfiguration("mine.json", text, 15);
    ASSERT_FALSE(given.ok()) << text;
    EXPECT_THAT(given.status().message(), HasSubstr("mine.json"));
  }
}

TEST(Configuration, ForASingleServerHasOneReplica) {
  const std::string replicated = R"({"name":"A","num_replicas":3,"placement":{"tags":["x"]}})";
  const nlohmann::json single = nlohmann::json::parse(ForSingleServer(replicated));
  EXPECT_EQ(single.at("num_replicas"), 1);
  EXPECT_FALSE(single.contains("placement"));
  EXPECT_EQ(ForCluster(ForSingleServer(replicated)), replicated);
  const std::string annotated = R"({"num_replicas":5,"metadata":{"owner":"shop"}})";
  EXPECT_EQ(ForCluster(ForSingleServer(annotated)), annotated);
  EXPECT_EQ(ForCluster(annotated), annotated);
  EXPECT_EQ(ForSingleServer(R"({"num_replicas": 1})"), R"({"num_replicas": 1})");
}

}  // namespace
}  // namespace atrest::rescue
