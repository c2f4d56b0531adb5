#include "harness/conformance/bench/load/jetstream/client.h"

#include <gtest/gtest.h>

namespace atrest::load {
namespace {

TEST(JetstreamLoadClient, ReadsBothFormsOfTheAckSubject) {
  const auto first = DeliveryOf("$JS.ACK.ORDERS.reader.1.42.7.1700000000000000000.0");
  ASSERT_TRUE(first);
  EXPECT_EQ(first->sequence, 42U);
  EXPECT_FALSE(first->redelivered);
  const auto again = DeliveryOf("$JS.ACK._.hash.ORDERS.reader.2.43.9.1700000000000000000.0.token");
  ASSERT_TRUE(again);
  EXPECT_EQ(again->sequence, 43U);
  EXPECT_TRUE(again->redelivered);
}

TEST(JetstreamLoadClient, RejectsOtherReplySubjects) {
  for (const char* subject : {"", "_INBOX.a.b.c.1.2.3.4.5", "$JS.ACK.ORDERS.reader.1.42",
                              "$JS.ACK.ORDERS.reader.1.4x.7.1.0", "$JS.ACK......."}) {
    EXPECT_FALSE(DeliveryOf(subject)) << subject;
  }
}

TEST(JetstreamLoadClient, FindsTheErrorInAnAnswer) {
  EXPECT_EQ(ErrorIn(R"({"stream":"ORDERS", "seq":1})"), "");
  EXPECT_EQ(ErrorIn(R"({"error":{"code":503,"description":"no room"},"seq":0})"), "no room");
  EXPECT_EQ(ErrorIn(R"({"error":{"code":503}})"), R"({"error":{"code":503}})");
  EXPECT_EQ(ErrorIn("+OK"), "the answer is not JSON");
}

}  // namespace
}  // namespace atrest::load
