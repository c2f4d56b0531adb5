// A server that does not answer in time has timed out, with the limit that was asked for.
#include <gtest/gtest.h>

#include <chrono>
#include <memory>
#include <string>
#include <variant>

#include "harness/conformance/targets/registry.h"
#include "harness/drivers/process/suspension.h"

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
  ASSERT_TRUE(SuspendGroup(process, std::chrono::seconds(30)).ok());
  const verdict::Outcome outcome = driver->ActOnStream(scenario::MakeStream{"s"}).value().outcome;
  ASSERT_TRUE(std::holds_alternative<verdict::TimedOut>(outcome));
  EXPECT_EQ(std::get<verdict::TimedOut>(outcome).why, "the server did not answer within 200 ms");
}

}  // namespace
}  // namespace atrest::driver
