#include "harness/conformance/oracles/crash/state_judge.h"

#include <gtest/gtest.h>
#include <sys/stat.h>

#include <string>
#include <vector>

#include "harness/conformance/cases/crash/requirements.h"
#include "harness/conformance/execute/targets/registry.h"
#include "harness/drivers/process/temporary_folder.h"
#include "reference/env/posix_env.h"

namespace atrest::crash {
namespace {

// Judges a store of the reference that has one message, and that it refuses because of an empty
// file. The tools are a shell script that does ACTION at the end of each command.
std::vector<std::string> ToolFindingsWith(const std::string& action, const std::string& emptied) {
  const driver::TemporaryFolder folder = driver::TemporaryFolder::Make().value();
  const StateJudgeOptions options{
      [](const driver::DriverOptions& made) { return driver::MakeDriver("inproc", made); }, 1,
      folder.path() + "/tools"};
  const std::string script =
      "#!/bin/bash\nwhile read -r -d '' word; do [ -n \"$word\" ] || " + action + "; done\n";
  env::PosixFileSystem files;
  EXPECT_TRUE(env::WriteWhole(files, options.tools, AsBytes(script)).ok());
  ::chmod(options.tools.c_str(), 0700);

  const Owed owed = {
      {"foo",
       {.name = "foo", .messages = {{1, PayloadDigest(kNewPayload)}}, .open_subject = "foo"}}};
  const RecoveryPlan plan{.candidates = owed};
  const auto writer = options.make_driver({}).value();
  EXPECT_TRUE(Recover({}, plan, *writer).ok());
  Image state = ReadImage(writer->files(), writer->directory()).value();
  const scenario::Scenario workload;
  StateJudge judge(options, workload, plan, {});
  const auto control = judge.TryControl(state, owed).value();
  EXPECT_TRUE(control.steady.empty() && control.sporadic.empty() && !control.has_plaintext);
  state.files.at(emptied).clear();
  const StateVerdict judged =
      judge.Judge(state, judge.RecoverPatiently(state), {{owed, true}}, owed).value();
  std::vector<std::string> findings;
  for (const Violation& violation : judged.violations) {
    if (violation.requirement == kToolsCope) findings.push_back(violation.text);
  }
  return findings;
}

TEST(CrashStateTest, ABadStateIsJudgedAtEachMomentAtWhichItCanArise) {
  const StateJudgeOptions options{
      [](const driver::DriverOptions& made) { return driver::MakeDriver("inproc", made); }};
  const auto owing = [](uint64_t count) {
    Moment moment{{{"foo", {.name = "foo", .open_subject = "foo"}}}, true};
    for (uint64_t sequence = 1; sequence <= count; ++sequence)
      moment.owed["foo"].messages.emplace(sequence, PayloadDigest(std::to_string(sequence)));
    return moment;
  };
  const scenario::Scenario workload;
  StateJudge judge(options, workload, {.candidates = owing(2).owed}, {});
  const StateVerdict judged =
      judge.Judge({}, judge.RecoverPatiently({}), {{}, owing(1), owing(2)}, {}).value();
  ASSERT_EQ(judged.violations.size(), 1U);
  EXPECT_EQ(judged.violations[0].moment, 1U);
  EXPECT_EQ(judged.violations[0].impacts.at(0).sequences, (std::vector<uint64_t>{1}));
  ASSERT_EQ(judged.later.size(), 1U);
  EXPECT_EQ(judged.later[0].moment, 2U);
  EXPECT_EQ(judged.later[0].impacts.at(0).sequences, (std::vector<uint64_t>{1, 2}));
}

TEST(CrashToolsTest, ToolsThatSucceedWithoutDoingAnythingAreFound) {
  const std::vector<std::string> findings = ToolFindingsWith("echo 0", "foo/subs.dat");
  ASSERT_EQ(findings.size(), 2u);
  EXPECT_TRUE(findings[0].starts_with(
      "`atrest inspect` passes a state in which the server refuses to start"));
  EXPECT_EQ(findings[1], "`atrest rescue` does not recover all that the files hold (exit code 0)");
}

TEST(CrashToolsTest, WhatTheFilesDoNotHoldNeedNotBeRescued) {
  EXPECT_EQ(ToolFindingsWith("echo 1", "foo/msgs.1.dat"), std::vector<std::string>());
}

TEST(CrashToolsTest, AToolThatDiesIsReportedAndStartedAgain) {
  const std::vector<std::string> expected = {"`atrest inspect` crashes or hangs",
                                             "`atrest rescue` crashes or hangs"};
  EXPECT_EQ(ToolFindingsWith("kill -9 $$", "foo/subs.dat"), expected);
}

}  // namespace
}  // namespace atrest::crash
