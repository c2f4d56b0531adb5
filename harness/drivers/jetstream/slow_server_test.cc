// A server that does not answer in time has timed out, with the limit that was asked for.
#include <gtest/gtest.h>

#include <csignal>
#include <memory>
#include <string>
#include <variant>

#include "harness/conformance/targets/registry.h"
#include "harness/drivers/server/slow_answer.h"

namespace atrest::driver {
namespace {

TEST(SlowServerTest, AMissingAnswerIsATimeout) {
  DriverOptions options;
  options.answer_ms = 100;
  options.patience = 2;
  const auto driver = MakeDriver("jetstream", options).value();
  ASSERT_TRUE(driver->Start({}, {}).ok());
  const int process = driver->process().value_or(0);
  ASSERT_GT(process, 0);
  ASSERT_EQ(::kill(process, SIGSTOP), 0);
  const verdict::Outcome outcome = driver->ActOnStream(scenario::MakeStream{"s"}).value().outcome;
  ASSERT_TRUE(std::holds_alternative<verdict::TimedOut>(outcome));
  EXPECT_EQ(std::get<verdict::TimedOut>(outcome).why, "the server did not answer within 200 ms");
}

TEST(SlowServerTest, OtherTroublesAreNoTimeouts) {
  for (const char* slow : {"Timeout", "publish ack timeout", "the server does not deliver in time"})
    EXPECT_TRUE(IsSlowAnswer(Status(Code::kIo, slow))) << slow;
  EXPECT_FALSE(IsSlowAnswer(Status(Code::kIo, "Connection Closed")));
  EXPECT_FALSE(IsSlowAnswer(Status()));
}

}  // namespace
}  // namespace atrest::driver
