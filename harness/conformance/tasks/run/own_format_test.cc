// Stores whose format nobody here knows: what a target was given to seal is found in its files all
// the same, and one that seals is blamed for nothing.
#include <gtest/gtest.h>

#include "harness/conformance/oracles/run/execute.h"
#include "harness/conformance/execute/targets/registry.h"
#include "reference/env/posix_env.h"

namespace atrest::runner {
namespace {

class OwnFormatTest : public testing::Test {
 protected:
  // The verdict's name, and the requirement if there is one.
  std::string On(const std::string& how, const std::string& id) {
    const auto suite = Suite::Open(files_, ".").value();
    auto driver =
        driver::MakeDriver("stdio:python3 fixtures/adapters/own_format.py " + how, {}).value();
    const auto scenarios = suite.Load({id}).value();
    EXPECT_EQ(scenarios.size(), 1U);
    const auto verdict = Execute(scenarios.front(), *driver, suite, files_);
    return verdict::NameOf(verdict.kind) +
           (verdict.primary.requirement.empty() ? "" : " " + verdict.primary.requirement);
  }

  env::PosixFileSystem files_;
};

TEST_F(OwnFormatTest, PayloadsInClear) {
  for (const char* id :
       {"crypto/any_format/payloads_are_sealed", "crypto/round_trip/cached_and_stored"}) {
    EXPECT_EQ(On("sealed", id), "pass") << id;
    EXPECT_EQ(On("clear", id), "fail D-01") << id;
    EXPECT_EQ(On("base64", id), "fail D-01") << id;
  }
}

TEST_F(OwnFormatTest, AKeyInClear) {
  constexpr char kId[] = "crypto/any_format/keys_are_nowhere";
  EXPECT_EQ(On("sealed", kId), "pass");
  EXPECT_EQ(On("with-key", kId), "fail H-key-on-disk");
}

}  // namespace
}  // namespace atrest::runner
