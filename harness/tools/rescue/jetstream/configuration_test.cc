// Configurations that real servers stored, lost and made again from what the messages tell.
#include "harness/tools/rescue/jetstream/configuration.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <nlohmann/json.hpp>

namespace atrest::rescue {
namespace {

using nlohmann::json;
using testing::ElementsAre;
using testing::HasSubstr;

constexpr int64_t kFirstNs = 1'797'640'732'764'129'312;

// The lengths are those of fixtures/jetstream/2.10.27/killed-early-aes.
KnownOfStream Orders() {
  return {"ORDERS", {"orders.eu.paid", "orders.new"}, 5, kFirstNs, 461, {}};
}

TEST(Configuration, IsGuessedAndHeldAgainstTheLengthOfTheLostOne) {
  const auto guess = MakeConfiguration(Orders(), std::nullopt);
  EXPECT_EQ(guess.json.size(), 461);
  EXPECT_TRUE(guess.is_guess);
  EXPECT_THAT(guess.subjects, ElementsAre("orders.>"));
  EXPECT_THAT(guess.remark, HasSubstr("Its length matches that of the lost file"));
  EXPECT_EQ(json::parse(guess.json).at("retention"), "limits");
}

TEST(Configuration, SaysWhichRetentionWouldFit) {
  const auto guess = MakeConfiguration({"WORK", {"work.q"}, 3, kFirstNs, 455, {}}, std::nullopt);
  EXPECT_EQ(json::parse(guess.json).at("retention"), "limits");
  EXPECT_THAT(guess.remark,
              HasSubstr("would match that of the lost file with `retention: workqueue`"));
}

TEST(Configuration, OfABucketKeepsWhatItHas) {
  const auto guess =
      MakeConfiguration({"KV_settings", {"$KV.settings.a"}, 3, kFirstNs, 469, {}}, std::nullopt);
  const json config = json::parse(guess.json);
  EXPECT_EQ(config.at("subjects"), json::array({"$KV.settings.>"}));
  EXPECT_EQ(config.at("max_msgs_per_subject"), 3);
  EXPECT_EQ(guess.json.size(), 469);
}

TEST(Configuration, TakesNoSubjectOfAnotherStream) {
  KnownOfStream known = Orders();
  known.taken = {"orders.us.*"};
  EXPECT_THAT(MakeConfiguration(known, std::nullopt).subjects,
              ElementsAre("orders.eu.paid", "orders.new"));
  known.taken = {"orders.*"};
  EXPECT_THAT(MakeConfiguration(known, std::nullopt).subjects, ElementsAre("orders.eu.paid"));
}

TEST(Configuration, IsTakenFromWhatTheClientPrinted) {
  const std::string info =
      "\xEF\xBB\xBF"
      R"({"config": {"name": "ORDERS", "subjects": ["orders.>"],
      "metadata": {"_nats.ver": "2.12.0", "_nats.level": "1", "mine": "x"}},
      "created": "2026-12-19T00:38:52.764129312Z", "state": {"messages": 10}})"
      "\r\n";
  const auto given = ReadConfiguration("info.json", info);
  ASSERT_TRUE(given.ok()) << given.status().message();
  KnownOfStream known = Orders();
  known.length = 0;
  const auto made = MakeConfiguration(known, given.value());
  EXPECT_FALSE(made.is_guess);
  EXPECT_EQ(made.json, R"({"Created":"2026-12-19T00:38:52.764129312Z","name":"ORDERS",)"
                       R"("subjects":["orders.\u003e"],"metadata":{"mine":"x"}})");
  known.length = 461;
  EXPECT_TRUE(MakeConfiguration(known, given.value()).is_guess);
}

// PowerShell saves so what a program prints.
TEST(Configuration, IsReadFromUtf16) {
  std::string wide = "\xFF\xFE";
  for (const char c : std::string(R"({"config": {"name": "ORDERS"}})")) wide += {c, '\0'};
  const auto given = ReadConfiguration("info.json", wide);
  ASSERT_TRUE(given.ok()) << given.status().message();
  EXPECT_EQ(given.value().stream, "ORDERS");
}

TEST(Configuration, IsRefusedWhereThereIsNone) {
  for (const char* const text : {"", "[]", "{}", R"({"config": 7})", "{\"name\": 3}", "{"}) {
    const auto given = ReadConfiguration("mine.json", text);
    ASSERT_FALSE(given.ok()) << text;
    EXPECT_THAT(given.status().message(), HasSubstr("mine.json"));
  }
}

TEST(Configuration, ForASingleServerHasOneReplica) {
  EXPECT_EQ(ForSingleServer(R"({"name":"A","num_replicas":3,"sealed":false})"),
            R"({"name":"A","num_replicas":1,"sealed":false})");
  EXPECT_EQ(ForSingleServer(R"({"num_replicas": 1})"), R"({"num_replicas": 1})");
}

}  // namespace
}  // namespace atrest::rescue
