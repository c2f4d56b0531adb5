#include "harness/drivers/stdio/idle.h"

#include <gtest/gtest.h>

#include <chrono>

#include "harness/drivers/process/child_process.h"

namespace atrest::driver {
namespace {

using std::chrono::milliseconds;

// A shell that has done SCRIPT, and then waits for a line of its input.
std::unique_ptr<ChildProcess> Waiting(const std::string& script) {
  ChildProcess::Command command{
      "/bin/sh", {"-c", script + "\necho ready; read line; :"}, EnvironmentWithout({})};
  command.has_input = true;
  auto child = ChildProcess::Start(command).value();
  child->WaitForOutput(milliseconds(60'000));
  return child;
}

// Whether it is seen to wait within some time.
bool IsSeenToWait(ChildProcess& child, int tries) {
  for (int i = 0; i < tries; ++i) {
    if (WaitsForInput(child.pid())) return true;
    (void)child.WaitFor(milliseconds(10));
  }
  return false;
}

TEST(StdioIdleTest, AProcessThatReadsItsInputWaits) {
  const auto child = Waiting(":");
  EXPECT_TRUE(IsSeenToWait(*child, 6'000));
}

TEST(StdioIdleTest, OneWithAChildMayBeAnsweredFor) {
  const auto child = Waiting("sleep 1000 &");
  EXPECT_FALSE(IsSeenToWait(*child, 20));
}

}  // namespace
}  // namespace atrest::driver
