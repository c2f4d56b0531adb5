#include "harness/conformance/tasks/run/kept_run.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "harness/conformance/tasks/run/verdict_json.h"
#include "harness/conformance/tasks/run/older_run.h"
#include "harness/conformance/tasks/run/run.h"
#include "harness/conformance/execute/targets/registry.h"
#include "reference/env/mem_file_system.h"
#include "reference/env/posix_env.h"

namespace atrest::runner {
namespace {

constexpr char kDirectory[] = "/kept-run";

// Keeps the execution of scenarios on a target in memory.
class KeptRunTest : public testing::Test {
 protected:
  void Keep(const scenario::Scenario& scenario, const std::string& target) {
    const auto driver = driver::MakeDriver(target, {}).value();
    KeepObserver keeper(kept_, kDirectory + ("/" + scenario.id));
    ExecuteOptions options;
    options.observer = &keeper;
    auto verdict = ExecuteWith(scenario, *driver, suite_, files_, options).verdict;
    const Status ended = keeper.End(suite_.TextOf(scenario.id).value(), verdict);
    EXPECT_TRUE(ended.ok()) << ended.message();
  }
  scenario::Scenario Named(const std::string& id) { return suite_.Load({id}).value().front(); }
  void Replace(const std::string& path, const std::string& text) {
    ASSERT_TRUE(env::WriteWhole(kept_, kDirectory + ("/" + path), AsBytes(text)).ok());
  }

  env::PosixFileSystem files_;
  const Suite suite_ = Suite::Open(files_, ".").value();
  env::MemFileSystem kept_;
};

TEST_F(KeptRunTest, ADirectoryWithOtherThingsIsRefused) {
  EXPECT_TRUE(MayKeepIn(kept_, "/none").ok());
  ASSERT_TRUE(kept_.MakeDirectories(kDirectory).ok());
  EXPECT_TRUE(MayKeepIn(kept_, kDirectory).ok());
  Replace("notes.txt", "mine");
  EXPECT_EQ(MayKeepIn(kept_, kDirectory).message(),
            "/kept-run: is not empty, and holds no kept run (no run.json)");
  ASSERT_TRUE(WriteHead(kept_, kDirectory, {"inproc", "", 1, {}}).ok());
  EXPECT_TRUE(MayKeepIn(kept_, kDirectory).ok());
}

TEST_F(KeptRunTest, OnlyWhatAStepChangedIsKept) {
  Keep(Named("crypto/round_trip/aes_restart"), "inproc");
  const std::string folder = std::string(kDirectory) + "/crypto/round_trip/aes_restart/files/";
  EXPECT_TRUE(kept_.Exists(folder + "0/server.dat"));
  EXPECT_FALSE(kept_.Exists(folder + "1/server.dat"));
}

TEST_F(KeptRunTest, AnOlderRunHasItsRecordedVerdictsIfItIsWhole) {
  const std::string id = "crypto/round_trip/aes_restart";
  Keep(Named(id), "canary:plain");
  nlohmann::json head = ToJson(KeptHead{"canary:plain", "", 1, {}});
  const auto error = [&] { return ReadOlderRun(kept_, kDirectory).status().message(); };
  Replace("run.json", head.dump());
  EXPECT_EQ(error(), "/kept-run: has no results.json, so its run has not ended");
  head["scenarios"] = {id};
  Replace("run.json", head.dump());
  const RunResults results = ReadOlderRun(kept_, kDirectory).value();
  ASSERT_EQ(results.summary.verdicts.size(), 1U);
  EXPECT_EQ(results.summary.verdicts.front().kind, verdict::Kind::kFail);
  Replace(id + "/kept.json", "{");
  EXPECT_EQ(error(), "/kept-run/" + id + "/kept.json: is not JSON");
  Replace(id + "/kept.json", "{}");
  EXPECT_THAT(error(), testing::HasSubstr("not a verdict"));
  head["scenarios"] = {"crypto/none"};
  Replace("run.json", head.dump());
  EXPECT_THAT(error(), testing::StartsWith("the kept run is not whole: open"));
}

TEST_F(KeptRunTest, AHeadComesBack) {
  const KeptHead head{
      "inproc", "/bin/x", 7, {"inproc", "0.25.6", {"file"}, true, {{"kill", "why"}}}};
  ASSERT_TRUE(WriteHead(kept_, kDirectory, head).ok());
  const KeptHead read = ReadHead(kept_, kDirectory).value();
  EXPECT_EQ(read.target, head.target);
  EXPECT_EQ(read.server, head.server);
  EXPECT_EQ(read.seed, head.seed);
  EXPECT_EQ(read.info.capabilities, head.info.capabilities);
  EXPECT_TRUE(read.info.is_reference);
  EXPECT_EQ(read.info.lacks, head.info.lacks);
  EXPECT_FALSE(ReadHead(kept_, "/none").ok());
}

TEST(KeptVerdictTest, AFailureThatAnEarlierReplayDidNotAskAboutIsNew) {
  verdict::Verdict verdict;
  verdict.kind = verdict::Kind::kFail;
  verdict.primary.known = "The scenario does not ask about H-key-on-disk";
  nlohmann::json saved = ToJson(verdict);
  ASSERT_EQ(saved.at("accepted_by"), "listed");
  saved["accepted_by"] = "not-asked";
  const auto read = VerdictFrom(saved);
  ASSERT_TRUE(read.ok()) << read.status().message();
  EXPECT_EQ(read.value().primary.known, "");
}

}  // namespace
}  // namespace atrest::runner
