#include "harness/tools/rescue/jetstream/configuration_guess.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <nlohmann/json.hpp>
#include <string>
#include <vector>

namespace atrest::rescue {
namespace {

using testing::ElementsAre;
using testing::HasSubstr;

constexpr int64_t kPublishedNs = 1'797'640'732'764'129'312;

// The lengths are those of fixtures/jetstream/2.10.27/killed-early-aes.
KnownOfStream Orders() {
  return {"ORDERS", {"orders.eu.paid", "orders.new"}, 0, kPublishedNs, 461};
}

NewConfiguration GuessBeside(const KnownOfStream& known, const std::string& taken = "other") {
  stores::jetstream::SubjectClaims claims;
  claims.Claim(taken, "OTHER");
  return GuessConfigurations({known}, claims).at(0);
}

TEST(ConfigurationGuess, IsNotCalledRightBecauseItsLengthFits) {
  const auto guess = GuessBeside(Orders());
  EXPECT_EQ(guess.json.size(), 461);
  EXPECT_TRUE(guess.is_guess);
  EXPECT_THAT(SubjectsOf(guess.json), ElementsAre("orders.>"));
  EXPECT_THAT(guess.remark, HasSubstr("limits and other settings may have been different"));
}

TEST(ConfigurationGuess, SuggestsARetentionButDoesNotImposeIt) {
  const auto guess = GuessBeside({"WORK", {"work.q"}, 0, kPublishedNs, 455});
  EXPECT_EQ(nlohmann::json::parse(guess.json).at("retention"), "limits");
  EXPECT_THAT(guess.remark, HasSubstr("would fit `retention: workqueue`"));
}

TEST(ConfigurationGuess, TakesNoSubjectOfAnotherStream) {
  EXPECT_THAT(SubjectsOf(GuessBeside(Orders(), "orders.us.*").json),
              ElementsAre("orders.eu.>", "orders.new"));
  EXPECT_THAT(SubjectsOf(GuessBeside(Orders(), "orders.*").json), ElementsAre("orders.eu.paid"));
}

TEST(ConfigurationGuess, GivesTheSubjectsToTheOriginAndNotToItsMirror) {
  KnownOfStream mirror = Orders();
  mirror.name = "COPY";
  mirror.length = 430;
  const auto guesses = GuessConfigurations({mirror, Orders()}, {});
  EXPECT_THAT(SubjectsOf(guesses[0].json), ElementsAre("_RESCUED.COPY"));
  EXPECT_THAT(guesses[0].remark, HasSubstr("belong to the stream ORDERS"));
  EXPECT_THAT(SubjectsOf(guesses[1].json), ElementsAre("orders.>"));
}

TEST(ConfigurationGuess, LeavesEveryStreamTheSubjectsOfItsMessages) {
  const auto guesses = GuessConfigurations({{"EU", {"orders.eu.paid"}},
                                            {"US", {"orders.us.paid"}},
                                            {"$MQTT_msgs", {"$MQTT.msgs.a"}},
                                            {"$MQTT_sess"},
                                            {"EVENTS", {"$JS.EVENT.ADVISORY.API"}}},
                                           {});
  std::vector<std::string> subjects;
  subjects.reserve(guesses.size());
  for (const NewConfiguration& guess : guesses) subjects.push_back(SubjectsOf(guess.json).at(0));
  EXPECT_THAT(subjects, ElementsAre("orders.eu.>", "orders.us.>", "$MQTT.msgs.>", "$MQTT.sess.>",
                                    "$JS.EVENT.>"));
}

TEST(ConfigurationGuess, KeepsEveryRevisionOfALargeBucket) {
  MessageCensus census("KV_b");
  stores::FoundMessage message;
  for (int i = 0; i < 20'100; ++i) {
    message.subject = "$KV.b." + std::to_string(std::min(i, 20'000));
    census.Add(message);
  }
  EXPECT_THAT(census.Known().subjects, ElementsAre("$KV.b.>"));
  const auto config = nlohmann::json::parse(GuessBeside(census.Known()).json);
  EXPECT_EQ(config.at("subjects"), nlohmann::json::array({"$KV.b.>"}));
  EXPECT_GE(config.at("max_msgs_per_subject"), 100);
}

}  // namespace
}  // namespace atrest::rescue
