#include "harness/conformance/tasks/bench/load/jetstream/client.h"

#include <gtest/gtest.h>

namespace atrest::load {
namespace {

TEST(JetstreamLoadClient, FindsTheErrorInAnAnswer) {
  EXPECT_EQ(ErrorIn(R"({"stream":"ORDERS", "seq":1})"), "");
  EXPECT_EQ(ErrorIn(R"({"error":{"code":503,"description":"no room"},"seq":0})"), "no room");
  EXPECT_EQ(ErrorIn(R"({"error":{"code":503}})"), R"({"error":{"code":503}})");
  EXPECT_EQ(ErrorIn("+OK"), "the answer is not JSON");
}

}  // namespace
}  // namespace atrest::load
