#include "harness/stores/jetstream/config_check.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <string>
#include <utility>
#include <vector>

#include "harness/nats/subjects.h"

namespace atrest::stores::jetstream {
namespace {

using testing::HasSubstr;

std::string StreamWith(const std::string& members) { return R"({"name": "S", )" + members + "}"; }

TEST(ConfigCheck, NamesTheSettingThatEveryServerRefuses) {
  const std::vector<std::pair<std::string, std::string>> cases = {
      {R"("retention": "Limits")", "`retention`"},
      {R"("Retention": 0)", "`retention`"},
      {R"("max_age": "24h")", "nanoseconds"},
      {R"("max_msgs": "5")", "`max_msgs`"},
      {R"("max_msgs": 5.0)", "`max_msgs`"},
      {R"("max_msg_size": 4294967296)", "`max_msg_size`"},
      {R"("subjects": "a")", "array of strings"},
      {R"("Created": "2026-01-31 12:00:00Z")", "`created`"},
      {R"("sources": [{"name": "A", "opt_start_seq": -1}])", "in `sources`, `opt_start_seq`"},
      {R"("max_age": 1000000000, "duplicate_window": 120000000000)", "must not exceed"},
      {R"("mirror": {"name": "A"}, "subjects": ["a"])", "a mirror cannot"},
      {R"("subjects": ["a", "a"])", "twice"},
      {R"("subjects": ["a.*"], "republish": {"dest": "a.b"})", "`republish`"},
  };
  for (const auto& [members, reason] : cases)
    EXPECT_THAT(WhyServerRefuses(StreamWith(members)), HasSubstr(reason)) << members;
}

TEST(ConfigCheck, AcceptsWhatServersAccept) {
  for (const char* const members :
       {R"("discard": "New")", R"("subjects": null, "unknown": [1])", R"("persist_mode": "")",
        R"("Created": "2026-01-31T12:00:00.5+01:00")", R"("subjects": ["$JS.EVENT.ADVISORY.>"])"})
    EXPECT_EQ(WhyServerRefuses(StreamWith(members), 15), "") << members;
}

TEST(ConfigCheck, AppliesARuleFromTheReleaseThatHasIt) {
  for (const char* const members : {R"("compression": "gzip")", R"("subjects": ["a.>", "a.b"])"}) {
    EXPECT_EQ(WhyServerRefuses(StreamWith(members), 9), "");
    EXPECT_NE(WhyServerRefuses(StreamWith(members), 11), "");
  }
}

TEST(SubjectClaims, FindsARivalExactlyWhereTwoSubjectsOverlap) {
  const std::vector<std::string> subjects = {"a",   "b",   "*",     ">",     "a.b",   "a.*",
                                             "a.>", "*.b", "a.b.c", "a.*.c", "*.*.>", "b.>"};
  for (const std::string& claimed : subjects) {
    SubjectClaims claims;
    claims.Claim(claimed, "A");
    for (const std::string& asked : subjects) {
      EXPECT_EQ(claims.Rival(asked, "B").has_value(), nats::SubjectsOverlap(claimed, asked))
          << claimed << " " << asked;
      EXPECT_FALSE(claims.Rival(asked, "A"));
    }
  }
}

TEST(ConfigCheck, ASealedStreamWithSchedulesIsRefused) {
  const std::string sealed = R"("allow_msg_schedules":true,"sealed":true,"discard":"new")";
  EXPECT_THAT(WhyServerRefuses(StreamWith(sealed), 14), HasSubstr("schedules require"));
  EXPECT_EQ(WhyServerRefuses(StreamWith(R"("allow_msg_schedules":true)"), 14), "");
}

}  // namespace
}  // namespace atrest::stores::jetstream
