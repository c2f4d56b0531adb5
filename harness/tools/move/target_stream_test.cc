#include "harness/tools/move/target_stream.h"

#include <gtest/gtest.h>

#include "harness/base/parse_json.h"

namespace atrest::moving {
namespace {

Result<StreamRules> RulesWith(const std::string& members) {
  const std::string info = R"({"state":{"bytes":30},"config":{"name":"S",)" + members + "}}";
  return RulesOf(ParseJsonMessage(info).value(), "c");
}

Origin OriginAtSeven(const std::string& headers) {
  return OriginOf({true, 7, "c", "NATS/1.0\r\n" + headers + "\r\n\r\n", ""}, "c");
}

TEST(TargetStreamTest, OnlyAStreamThatDiscardsNewMessagesCanBeFull) {
  const std::string limited = R"("subjects":["c"],"retention":"limits","max_bytes":100,)";
  EXPECT_EQ(RulesWith(limited + R"("discard":"new")").value().free_bytes, 70U);
  EXPECT_EQ(RulesWith(limited + R"("discard":"old")").value().free_bytes, UINT64_MAX);
}

TEST(TargetStreamTest, AStreamThatWouldLoseOrMixMessagesIsRefused) {
  for (const char* members : {R"("subjects":["c"],"retention":"interest")",
                              R"("subjects":["c","d"],"retention":"limits")",
                              R"("subjects":["c"],"retention":"limits","no_ack":true)"})
    EXPECT_EQ(RulesWith(members).status().code(), Code::kInvalid) << members;
}

TEST(TargetStreamTest, TheHeadersTellWhereAMessageCameFrom) {
  const std::string channel = "Nats-Streaming-Channel: c\r\n";
  const std::string gap = channel + "Nats-Streaming-Missing: 5";
  EXPECT_EQ(OriginAtSeven(channel + "Nats-Streaming-Sequence: 7"), Origin::kMoved);
  EXPECT_EQ(OriginAtSeven(channel + "Nats-Streaming-Sequence: 8"), Origin::kMisplaced);
  EXPECT_EQ(OriginAtSeven(gap), Origin::kMoved);
  EXPECT_EQ(OriginAtSeven(gap + "\r\nNats-Streaming-Placeholder: 7"), Origin::kMoved);
  EXPECT_EQ(OriginAtSeven(gap + "\r\nNats-Streaming-Placeholder: 6"), Origin::kMisplaced);
  EXPECT_EQ(OriginAtSeven("Nats-Streaming-Channel: d\r\nNats-Streaming-Sequence: 7"),
            Origin::kForeign);
}

}  // namespace
}  // namespace atrest::moving
