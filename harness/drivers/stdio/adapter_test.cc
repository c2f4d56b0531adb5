// What becomes of an adapter's command line. What adapters do wrong:
// harness/conformance/tasks/run's misbehaving ones.
#include "harness/drivers/stdio/adapter.h"

#include <gtest/gtest.h>
#include <unistd.h>

#include <string>

namespace atrest::driver {
namespace {

// Answers once, with $A and the process that started it.
constexpr char kTeller[] =
    "sh -c 'read hello; printf \"{\\\"id\\\":1,\\\"a\\\":\\\"%s\\\",\\\"parent\\\":%s}\\n\" \"$A\" "
    "$PPID; read more'";

TEST(StdioAdapterTest, ACommandMayBeginWithVariables) {
  const struct {
    const char* variables;
    const char* a;
  } cases[] = {
      {"A=one ", "one"},
      {" B=two A='with blanks' ", "with blanks"},
      {"A=\"a quote's\" B= ", "a quote's"},
      {"A=with\\ one\t", "with one"},
      {"B=right A=\" and $(echo 'not left')\" ", " and not left"},
      {"A=$(echo a command) ", "a command"},
      {"A=`echo another one` ", "another one"},
  };
  for (const auto& each : cases) {
    const auto adapter =
        StdioAdapter::Launch(each.variables + std::string(kTeller), StdioAdapter::Duration(30'000));
    ASSERT_TRUE(adapter.ok()) << adapter.status().message();
    const auto answer = adapter.value()->Ask({{"do", "hello"}});
    const auto* const json = std::get_if<StdioAdapter::Json>(&answer);
    ASSERT_NE(json, nullptr) << each.variables;
    EXPECT_EQ(json->at("a"), each.a);
    // No shell stays in between.
    EXPECT_EQ(json->at("parent"), ::getpid()) << each.variables;
  }
}

}  // namespace
}  // namespace atrest::driver
