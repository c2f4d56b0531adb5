#include "harness/conformance/cases/suite/fact_pattern.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <string>

namespace atrest::suite {
namespace {

using testing::HasSubstr;
using verdict::Effect;
using verdict::Finding;
using Reach = FactPattern::Reach;

Finding Loss() {
  return {.requirement = "J-kept", .impacts = {{Effect::kMessagesLost, "ORDERS", "", {1, 2}}}};
}

Finding Refusal() {
  return {.symptom = "must start", .evidence = "file \"a\" # 7 is bad", .trigger = "second start"};
}

bool Matches(const std::string& text, const Finding& finding,
             const FactPattern::Latitude& latitude = {}) {
  return FactPattern::Parse(text).value().Matches(finding, latitude);
}

TEST(FactPattern, WhatIsPrintedForAFindingMatchesIt) {
  EXPECT_EQ(FactPattern::Of(Loss(), Reach::kThisHarm).Print(),
            "J-kept messages_lost stream=ORDERS messages=2");
  EXPECT_EQ(FactPattern::Of(Refusal(), Reach::kThisHarm).Print(),
            R"(- must_start trigger="second start" evidence="file \"*\" # * is bad")");
  for (const Finding& finding : {Loss(), Refusal()}) {
    for (const Reach reach : {Reach::kThisHarm, Reach::kAnyStreamAndExtent})
      EXPECT_TRUE(Matches(FactPattern::Of(finding, reach).Print(), finding));
  }
}

TEST(FactPattern, NoGreaterOrOtherHarmMatches) {
  EXPECT_TRUE(Matches("J-kept Messages_Lost Stream=JOBS,ORD* messages=3", Loss()));
  for (const char* text :
       {"J-kept messages_lost messages=1", "J-kept messages_lost stream=JOBS",
        "J-kept messages_back", "J-upgrade messages_lost", "J-kept messages_lost consumer=billing",
        "J-kept messages_lost trigger=on", "J-kept messages_lost file=*.blk",
        "J-kept messages_lost beyond=js-1", "J-kept messages_lost model=kill"})
    EXPECT_FALSE(Matches(text, Loss())) << text;
  EXPECT_FALSE(Matches("- must_start evidence=*full*", Refusal()));
  EXPECT_FALSE(Matches("- not_refused", Refusal()));
}

TEST(FactPattern, EveryEffectMustBeNamedUnlessASignatureBoundsIt) {
  Finding finding = Loss();
  finding.impacts.push_back({Effect::kMessagesAltered, "ORDERS", "", {3}});
  EXPECT_FALSE(Matches("J-kept messages_lost", finding));
  EXPECT_TRUE(Matches("J-kept messages_lost,messages_altered", finding));
  EXPECT_TRUE(Matches("J-kept messages_lost", finding, {.any_further_effect = true}));
}

TEST(FactPattern, EachEffectHasItsOwnBoundAndThePlaceholderNeedsNoStream) {
  Finding finding = Loss();
  finding.impacts.push_back({Effect::kMessagesUndelivered, "ORDERS", "", {3, 4, 5}});
  finding.impacts.emplace_back();
  const std::string text = FactPattern::Of(finding, Reach::kThisHarm).Print();
  EXPECT_EQ(text, "J-kept messages_lost,messages_undelivered,other stream=ORDERS messages=2,3,0");
  EXPECT_TRUE(Matches(text, finding));
  finding.impacts.front().sequences.push_back(3);
  EXPECT_FALSE(Matches(text, finding));
}

TEST(FactPattern, HarmBeyondADefectMustBeNamedAsSuch) {
  Finding finding = Loss();
  finding.beyond_defect = "js-4";
  EXPECT_FALSE(Matches("* *", finding));
  EXPECT_TRUE(Matches("J-kept messages_lost beyond=js-4", finding));
}

TEST(FactPattern, AMistakeIsNamed) {
  const auto error = [](const char* text) { return FactPattern::Parse(text).status().message(); };
  EXPECT_THAT(error("J-kept stream=A"), HasSubstr("an effect must come before"));
  EXPECT_THAT(error("J-kept messages_lost steam=A"), HasSubstr("no fact \"steam\""));
  EXPECT_THAT(error("J-kept messages_lost stream="), HasSubstr("has no value"));
  EXPECT_THAT(error("J-kept messages_lost evidence=\"a b"), HasSubstr("open quote"));
  EXPECT_THAT(error("J-kept messages_lost messages=2x"), HasSubstr("must be a number"));
  EXPECT_THAT(error("J-kept messages_lost stream=A stream=B"), HasSubstr("twice"));
}

}  // namespace
}  // namespace atrest::suite
