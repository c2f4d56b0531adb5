#include "harness/conformance/tasks/run/run_results.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <csignal>
#include <string>
#include <vector>

#include "harness/conformance/decide/policy/exit_code.h"
#include "reference/env/mem_file_system.h"

namespace atrest::runner {
namespace {

using testing::HasSubstr;

// Three shards that have passed, with the pieces a and d, b, and c.
std::vector<RunResults> PassedShards() {
  std::vector<RunResults> shards(3);
  for (uint64_t index = 0; index < shards.size(); ++index) {
    RunResults& shard = shards[index];
    shard.path = "s" + std::to_string(index);
    shard.shard = {index, shards.size()};
    shard.identity = {{"build", "1"}, {"suite", "1"}};
    shard.pieces = {{"a", 0}, {"b", 1}, {"c", 2}, {"d", 0}};
    for (const Piece& piece : shard.pieces) {
      if (piece.shard == index) shard.summary.verdicts.emplace_back().scenario = piece.id;
    }
  }
  return shards;
}

ExitCode JoinedCode(const std::vector<RunResults>& shards) {
  return policy::ExitCodeOf(JoinShards(shards).value().summary);
}

TEST(RunResultsTest, TheJoinHasTheOrderOfTheWholeRun) {
  const std::vector<RunResults> shards = PassedShards();
  const RunResults whole = JoinShards({shards[2], shards[0], shards[1]}).value();
  std::string ids;
  for (const verdict::Verdict& verdict : whole.summary.verdicts) ids += verdict.scenario;
  EXPECT_EQ(ids, "abcd");
  EXPECT_EQ(policy::ExitCodeOf(whole.summary), ExitCode::kAsExpected);
}

TEST(RunResultsTest, WhatIsMissingIsNeverAPass) {
  std::vector<RunResults> shards = PassedShards();
  EXPECT_EQ(JoinedCode({shards[0], shards[2]}), ExitCode::kUndecided);
  shards[0].summary.verdicts.pop_back();
  shards[0].summary.interrupted = SIGTERM;
  EXPECT_EQ(JoinedCode(shards), ExitCode::kUndecided);
  shards[2].summary.verdicts[0].kind = verdict::Kind::kFail;
  EXPECT_EQ(JoinedCode(shards), ExitCode::kFailed);
  shards = PassedShards();
  for (RunResults& shard : shards) shard.shard.count = 4;
  EXPECT_THAT(JoinShards(shards).status().message(), HasSubstr("only 3 of the 4 shards"));
}

TEST(RunResultsTest, ShardsOfAnotherRunAreRefused) {
  const auto error_after = [](const auto& change) {
    std::vector<RunResults> shards = PassedShards();
    change(shards[1]);
    return JoinShards(shards).status().message();
  };
  EXPECT_THAT(error_after([](auto& it) { it.identity["build"] = "2"; }), HasSubstr("the build"));
  EXPECT_THAT(error_after([](auto& it) { it.identity["baseline"] = "1"; }), HasSubstr("baseline"));
  EXPECT_THAT(error_after([](auto& it) { it.head.release = "9.0.0"; }), HasSubstr("of atrest"));
  EXPECT_THAT(error_after([](auto& it) { it.pieces.pop_back(); }), HasSubstr("selection"));
  EXPECT_THAT(error_after([](auto& it) { it.shard.count = 2; }), HasSubstr("number of shards"));
  EXPECT_EQ(error_after([](auto& it) { it.shard.index = 0; }), "s0 and s1 are both shard 0/3");
  EXPECT_THAT(error_after([](auto& it) { it.summary.verdicts[0].scenario = "a"; }),
              HasSubstr("a verdict too many"));
}

TEST(RunResultsTest, AFileKeepsEveryByteOfAMessage) {
  RunResults saved = PassedShards()[1];
  verdict::Finding& finding = saved.summary.verdicts[0].primary;
  finding = {.message = "seen \xff\xfe", .known = "why", .accepted_by = verdict::Rule::kBaseline};
  saved.summary.evidence = verdict::Evidence::kJetstream;
  env::MemFileSystem files;
  const auto read = [&](const std::string& text) {
    EXPECT_TRUE(env::WriteWhole(files, "/results", AsBytes(text)).ok());
    return ReadResults(files, "/results");
  };
  const std::string text = PrintResults(saved);
  const RunResults results = read(text).value();
  EXPECT_EQ(results.summary.verdicts.at(0).primary.message, finding.message);
  EXPECT_EQ(results.summary.verdicts.at(0).primary.accepted_by, finding.accepted_by);
  EXPECT_EQ(PrintResults(results), text);
  for (const std::string& bad : {text.substr(0, text.size() / 2), std::string("[]"), std::string(),
                                 std::string(R"({"format": "atrest-results-1"})")})
    EXPECT_THAT(read(bad).status().message(), testing::StartsWith("/results: "));
}

}  // namespace
}  // namespace atrest::runner
