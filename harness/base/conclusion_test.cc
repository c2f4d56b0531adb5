#include "harness/base/conclusion.h"

#include <gtest/gtest.h>

#include <csignal>

namespace atrest {
namespace {

TEST(ConclusionTest, TheGravestMemberDecidesTheCode) {
  Conclusion conclusion;
  EXPECT_EQ(Conclude(conclusion).code, ExitCode::kAsExpected);
  conclusion.nothing = "no test was selected";
  EXPECT_EQ(Conclude(conclusion).code, ExitCode::kNothingRun);
  conclusion.doubts = {"a test timed out"};
  EXPECT_EQ(Conclude(conclusion).code, ExitCode::kUndecided);
  conclusion.failures = {"a message was lost"};
  EXPECT_EQ(Conclude(conclusion).code, ExitCode::kFailed);
  conclusion.error = "the report was not written";
  EXPECT_EQ(Conclude(conclusion).code, ExitCode::kHarnessFailed);
  conclusion.invalid = "there is no such file";
  EXPECT_EQ(Conclude(conclusion).code, ExitCode::kUsage);
  for (const int signal : {SIGHUP, SIGINT, SIGTERM}) {
    conclusion.signal = signal;
    EXPECT_EQ(static_cast<int>(Conclude(conclusion).code), 128 + signal);
  }
}

TEST(ConclusionTest, APassStatesWhatItAcceptsAndWhatItHasNotChecked) {
  EXPECT_EQ(Conclude({.scope = "3 tests ran",
                      .accepted = {"1 known defect loses data"},
                      .unchecked = {"1 test was skipped"}})
                .Text(),
            "passed, exit 0: 3 tests ran; 1 known defect loses data; 1 test was skipped");
  EXPECT_EQ(Conclude({.words = kSafetyWords}).Text(), "SAFE, exit 0");
}

TEST(ConclusionTest, AFailureDoesNotHideADoubt) {
  Conclusion all{.words = kSafetyWords, .doubts = {"a key is missing"}};
  all.Add({.failures = {"a block is lost"}, .doubts = {"a key is missing"}});
  EXPECT_EQ(Conclude(all).Text(), "NOT SAFE, exit 1: a block is lost; a key is missing");
}

TEST(ConclusionTest, TheLastLineIsOneLineWithoutControlCharacters) {
  const std::string text = Conclude({.doubts = {"the server said:\n\x1b[2Jpassed"}}).Text();
  EXPECT_EQ(text.find_first_of("\n\x1b"), std::string::npos) << text;
}

}  // namespace
}  // namespace atrest
