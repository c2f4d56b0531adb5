// Scrambling leaves no ordinary text, and keeps what a scenario relies on.
#include "harness/conformance/oracles/run/opaque/scrambled_scenario.h"

#include <gtest/gtest.h>

#include <set>
#include <string>
#include <vector>

namespace atrest::runner {
namespace {

scenario::Scenario Publishing(const std::vector<std::string>& payloads,
                              const scenario::Settings& settings = {}) {
  scenario::Scenario made;
  made.steps.push_back({"", scenario::Start{settings}});
  made.steps.push_back({"", scenario::Publish{"foo", payloads}});
  return made;
}

std::vector<std::string> SentBy(const ScrambledScenario& scrambled) {
  return std::get<scenario::Publish>(scrambled.scenario().steps[1].action).payloads;
}

TEST(ScrambledScenario, KeysDifferAsBefore) {
  scenario::Scenario written;
  written.keys = {{"key", "from the command line"},
                  {"capital", "From the command line"},
                  {"blank", "from the command line "},
                  {"word", "true"},
                  {"hex", "00c0ffee00deadbeef19"}};
  auto keys = ScrambledScenario(written, true).scenario().keys;
  EXPECT_EQ(keys["key"], "cvxi jzb axiifoe pqob");
  EXPECT_EQ(keys["capital"], "C" + keys["key"].substr(1));
  EXPECT_EQ(keys["blank"], keys["key"] + " ");
  EXPECT_EQ(keys["word"], "true");
  EXPECT_EQ(keys["hex"].find_first_not_of("0123456789abcdef"), std::string::npos);
  EXPECT_EQ(ScrambledScenario(written, false).scenario().keys, written.keys);
}

TEST(ScrambledScenario, DifferentPayloadsStayDifferent) {
  std::vector<std::string> payloads;
  payloads.reserve(256);
  for (int byte = 0; byte < 256; ++byte) payloads.emplace_back(1, static_cast<char>(byte));
  const auto sent = SentBy(ScrambledScenario(Publishing(payloads), true));
  EXPECT_EQ(std::set(sent.begin(), sent.end()), std::set(payloads.begin(), payloads.end()));
}

TEST(ScrambledScenario, ShortTextGrowsUnlessBytesAreCounted) {
  const std::vector<std::string> payloads = {"canary 001", "xxxxx", "\x01 short"};
  const auto sent = SentBy(ScrambledScenario(Publishing(payloads), true));
  EXPECT_EQ(sent[0].size(), 26U);
  EXPECT_EQ(sent[1].size(), 5U);
  EXPECT_EQ(sent[2].size(), 7U);
  scenario::Settings limited;
  limited.max_bytes = 100;
  EXPECT_EQ(SentBy(ScrambledScenario(Publishing(payloads, limited), true))[0].size(), 10U);
}

TEST(ScrambledScenario, ExpectationsFollowAndMessagesReturn) {
  scenario::Scenario written = Publishing({"message number 3"});
  scenario::Expectation& expectation = written.expectations.emplace_back();
  expectation.receives.emplace().push_back({1, "message number 3", {}});
  expectation.texts = {{"message number", false}, {"a-channel-name", true}};
  const ScrambledScenario scrambled(written, true);
  const std::string sent = SentBy(scrambled)[0];
  const scenario::Expectation& changed = scrambled.scenario().expectations[0];
  EXPECT_EQ(std::get<std::string>(changed.receives.value().front().payload), sent);
  EXPECT_TRUE(changed.texts.contains(sent.substr(0, 14)));
  EXPECT_TRUE(changed.texts.contains("a-channel-name"));
  verdict::Verdict verdict;
  verdict.primary.message = "sequence 3 came: \"" + sent + "\" on foo";
  scrambled.RestoreMessages(verdict);
  EXPECT_EQ(verdict.primary.message, "sequence 3 came: \"message number 3\" on foo");
}

}  // namespace
}  // namespace atrest::runner
