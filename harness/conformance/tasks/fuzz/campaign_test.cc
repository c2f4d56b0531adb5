#include <gtest/gtest.h>
#include <unistd.h>

#include <cstdlib>
#include <map>
#include <nlohmann/json.hpp>
#include <sstream>
#include <stdexcept>

#include "harness/conformance/tasks/fuzz/campaign_report.h"
#include "harness/conformance/tasks/fuzz/testing/campaign_fixture.h"
#include "harness/conformance/execute/targets/inproc/nothing_driver.h"
#include "harness/scenario/loader.h"
#include "harness/scenario/print.h"
#include "reference/env/mem_file_system.h"
#include "reference/env/temporary_directory.h"

namespace atrest::campaign {
namespace {

using shrink::Fingerprint;
using verdict::Rule;
using verdict::Suite;

TEST(TallyTest, FailuresAreCountedByFingerprint) {
  Tally tally;
  const Fingerprint swap{Suite::kHardening, "fail", verdict::Oracle::kIdeal, "H-swap", ""};
  tally.Note(Failure::Of(swap, Rule::kNew, "first", 7));
  tally.Note(Failure::Of(swap, Rule::kNew, "second", 8));
  tally.Note(Failure::Of({Suite::kHardening, "fail", verdict::Oracle::kIdeal, "H-forge", ""},
                         Rule::kNew, "third", 9));
  ASSERT_EQ(tally.failure_count(), 2u);
  EXPECT_EQ(tally.failure(0).count, 2u);
  EXPECT_EQ(tally.failure(0).seed, 7u);
  EXPECT_EQ(tally.failure(0).message, "first");
  EXPECT_EQ(tally.failure(0).fingerprint(), swap);
}

TEST(TallyTest, TwoAddUpToTheLowestSeed) {
  const Fingerprint swap{Suite::kHardening, "fail", verdict::Oracle::kIdeal, "H-swap", ""};
  Tally one;
  one.Note(Failure::Of(swap, Rule::kNew, "late", 9));
  one.cases = 4;
  Tally two;
  two.Note(Failure::Of(swap, Rule::kNew, "early", 2));
  two.Note(Failure::Of(swap, Rule::kDisputed, "disputed", 3));
  two.cases = 3;
  one.Add(two);
  ASSERT_EQ(one.failure_count(), 2u);
  EXPECT_EQ(one.failure(0).count, 2u);
  EXPECT_EQ(one.failure(0).message, "early");
  EXPECT_TRUE(one.failure(1).disputed());
  EXPECT_EQ(one.cases, 7u);
}

TEST(TallyTest, WhatThereIsNoRoomForIsCounted) {
  Tally tally;
  for (size_t i = 0; i < Tally::kFailuresMax + 5; ++i) {
    tally.Note(Failure::Of(
        {Suite::kHardening, "fail", verdict::Oracle::kIdeal, "H-" + std::to_string(i), ""},
        Rule::kNew, "", i));
  }
  EXPECT_EQ(tally.failure_count(), Tally::kFailuresMax);
  EXPECT_EQ(tally.dropped, 5u);
}

TEST(TallyTest, AKindThatIsTooLongForItsRoomIsStillOneKind) {
  Tally tally;
  const Fingerprint wordy{Suite::kHardening, std::string(500, 'k'), verdict::Oracle::kNone, "",
                          std::string(500, 'a')};
  tally.Note(Failure::Of(wordy, Rule::kNew, "first", 7));
  tally.Note(Failure::Of(wordy, Rule::kNew, "second", 8));
  ASSERT_EQ(tally.failure_count(), 1u);
  EXPECT_EQ(tally.failure(0).count, 2u);
}

TEST(SeedsTest, ShardsTakeEveryCaseOnce) {
  std::map<uint64_t, int> taken;
  for (uint64_t shard = 0; shard < 3; ++shard) {
    const JobOptions options{.seed = 10, .cases = 20, .shard = shard, .shards = 3};
    for (uint64_t i = 0; i < CasesOfShard(options); ++i) ++taken[SeedOf(options, i)];
  }
  EXPECT_EQ(taken.size(), 20u);
  EXPECT_EQ(taken.begin()->first, 10u);
  EXPECT_EQ(taken.rbegin()->first, 29u);
  EXPECT_EQ(CasesOfShard({.cases = 2, .shard = 2, .shards = 3}), 0u);
}

class CampaignTest : public testing::Test, protected CampaignFixture {
 protected:
  JobsOutcome Jobs(const CaseOptions& options, const JobOptions& jobs) {
    const Cases cases(suite_, files_, options);
    return *RunJobs(cases, jobs, clock_);
  }
  static JobOptions Of(uint64_t cases, uint64_t jobs = 1) { return {.cases = cases, .jobs = jobs}; }
};

TEST_F(CampaignTest, PropertiesAreChosenByPatternAndCapabilities) {
  EXPECT_EQ(PropertiesFor({"property/tamper/swap"}, {"file", "format:stan-file-1"}).size(), 1u);
  EXPECT_TRUE(PropertiesFor({"property/tamper/*"}, {"file"}).empty());
  EXPECT_TRUE(PropertiesFor({"property/none"}, {"file"}).empty());
  EXPECT_GE(PropertiesFor({}, {"file"}).size(), 20u);
}

TEST_F(CampaignTest, ACaseIsRepeatedByItsPropertyAndSeed) {
  const Cases all(suite_, files_, On("inproc"));
  for (uint64_t seed = 1; seed < 30; ++seed) {
    const scenario::Scenario one = all.ScenarioOf(seed);
    CaseOptions alone = options_;
    alone.properties = PropertiesFor({one.id}, alone.generate.capabilities);
    EXPECT_EQ(scenario::PrintScenario(Cases(suite_, files_, alone).ScenarioOf(seed)),
              scenario::PrintScenario(one));
  }
}

TEST_F(CampaignTest, ManyJobsFindWhatOneFinds) {
  const CaseOptions& options = On("inproc", {"property/tamper/*"});
  const JobsOutcome one = Jobs(options, Of(60));
  const JobsOutcome three = Jobs(options, Of(60, 3));
  EXPECT_EQ(one.tally.cases, 60u);
  EXPECT_EQ(three.tally.cases, 60u);
  EXPECT_EQ(one.tally.steps, three.tally.steps);
  ASSERT_EQ(one.tally.failure_count(), three.tally.failure_count());
  const auto first = InOrder(one.tally);
  const auto second = InOrder(three.tally);
  for (size_t i = 0; i < first.size(); ++i) {
    EXPECT_EQ(one.tally.failure(first[i]).fingerprint(),
              three.tally.failure(second[i]).fingerprint());
    EXPECT_EQ(one.tally.failure(first[i]).count, three.tally.failure(second[i]).count);
    EXPECT_EQ(one.tally.failure(first[i]).seed, three.tally.failure(second[i]).seed);
  }
}

// Also where the oracle counts a requirement of one suite in another.
TEST_F(CampaignTest, WhateverSuiteAFailureIsOfItsScenarioCanBeLoaded) {
  const CaseOptions& options = On("inproc", {"property/store/full_disk"});
  const JobsOutcome found = Jobs(options, Of(40));
  const Cases cases(suite_, files_, options);
  const env::TemporaryDirectory directory;
  for (size_t i = 0; i < found.tally.failure_count(); ++i) {
    const Failure& failure = found.tally.failure(i);
    const auto reduced =
        ReduceAll({failure}, cases, {directory.path(), 60'000, 60}, files_, clock_).front();
    ASSERT_TRUE(reduced.ok()) << reduced.status().message();
    EXPECT_TRUE(reduced.value().reproduced) << shrink::Show(failure.fingerprint());
    const auto json = env::ReadWhole(files_, reduced.value().file, 1u << 20);
    ASSERT_TRUE(json.ok());
    const auto loaded =
        scenario::LoadScenario("reduced", "reduced", AsText(json.value()), suite_.requirements());
    EXPECT_TRUE(loaded.ok()) << loaded.status().message();
  }
  EXPECT_GT(found.tally.failure_count(), 0u);
}

// A target whose publish does not come back as it should.
class BadDriver : public driver::NothingDriver {
 public:
  explicit BadDriver(void (*publish)())
      : NothingDriver(std::make_unique<env::MemFileSystem>(), "/store"), publish_(publish) {}
  Result<verdict::Observation> Publish(const scenario::Publish& publish) override {
    publish_();
    return NothingDriver::Publish(publish);
  }

 private:
  void (*publish_)();
};

TEST_F(CampaignTest, AJobThatDiesTakesOneCaseWithIt) {
  const auto make = [](const driver::DriverOptions&) -> Result<std::unique_ptr<driver::Driver>> {
    return std::unique_ptr<driver::Driver>(new BadDriver([] { std::_Exit(1); }));
  };
  const auto make_abort =
      [](const driver::DriverOptions&) -> Result<std::unique_ptr<driver::Driver>> {
    return std::unique_ptr<driver::Driver>(new BadDriver([] { kill(getpid(), SIGKILL); }));
  };
  const JobsOutcome outcome = Jobs(On(make_abort, {"property/crypto/round_trip"}), Of(5, 2));
  EXPECT_EQ(outcome.tally.cases, 5u);
  ASSERT_EQ(outcome.tally.failure_count(), 1u);
  EXPECT_EQ(outcome.tally.failure(0).count, 5u);
  EXPECT_EQ(outcome.tally.failure(0).kind, "the process of a job ended by itself: signal 9");
  // A job that ends with a code and no word is the harness's own failure.
  On(make, {"property/crypto/round_trip"});
  EXPECT_FALSE(Jobs(options_, Of(5)).failed.ok());
}

class UndecidedDriver : public driver::NothingDriver {
 public:
  UndecidedDriver() : NothingDriver(std::make_unique<env::MemFileSystem>(), "/store") {}
  Result<verdict::Observation> Publish(const scenario::Publish& /*publish*/) override {
    return verdict::Observation{verdict::Undecided{"no node comes to lead"}, {}};
  }
};

TEST_F(CampaignTest, AnUndecidedCaseLetsNoCampaignPass) {
  const auto make = [](const driver::DriverOptions&) -> Result<std::unique_ptr<driver::Driver>> {
    return std::unique_ptr<driver::Driver>(std::make_unique<UndecidedDriver>());
  };
  const JobsOutcome outcome = Jobs(On(make, {"property/crypto/round_trip"}), Of(1));
  EXPECT_EQ(outcome.tally.undecided, 1U);
  ASSERT_EQ(outcome.tally.failure_count(), 1U);
  EXPECT_EQ(outcome.tally.failure(0).rule, Rule::kUnanswered);
  EXPECT_TRUE(outcome.tally.failure(0).fails_run());
}

TEST_F(CampaignTest, AnExceptionTakesOneCaseWithIt) {
  const auto make = [](const driver::DriverOptions&) -> Result<std::unique_ptr<driver::Driver>> {
    return std::unique_ptr<driver::Driver>(
        new BadDriver([] { throw std::runtime_error("not caught"); }));
  };
  const JobsOutcome outcome = Jobs(On(make, {"property/crypto/round_trip"}), Of(5, 2));
  EXPECT_TRUE(outcome.failed.ok());
  EXPECT_EQ(outcome.tally.cases, 5u);
  ASSERT_EQ(outcome.tally.failure_count(), 1u);
  EXPECT_EQ(outcome.tally.failure(0).message, "not caught");
  EXPECT_EQ(outcome.tally.failure(0).count, 5u);
}

TEST_F(CampaignTest, WhatWasFoundBeforeNoTargetCouldBeMadeIsKept) {
  On("inproc", {"property/tamper/swap"});
  const auto make = options_.make_driver;
  options_.make_driver =
      [make, made = std::make_shared<int>()](const driver::DriverOptions& how) mutable {
        return ++*made > 3 ? Status(Code::kIo, "no more targets") : make(how);
      };
  const JobsOutcome outcome = Jobs(options_, Of(10));
  EXPECT_EQ(outcome.failed.message(), "no more targets");
  EXPECT_EQ(outcome.tally.cases, 2u) << "one target has confirmed a failure";
  EXPECT_GT(outcome.tally.failure_count(), 0u);
}

TEST_F(CampaignTest, ASignalThatEndsTheReductionIsTold) {
  const auto make = [](const driver::DriverOptions&) -> Result<std::unique_ptr<driver::Driver>> {
    return std::unique_ptr<driver::Driver>(new BadDriver([] { kill(getpid(), SIGKILL); }));
  };
  const JobsOutcome found = Jobs(On(make, {"property/crypto/round_trip"}), Of(1));
  ASSERT_EQ(found.tally.failure_count(), 1u);
  const env::TemporaryDirectory directory;
  const auto reduced = ReduceAll({found.tally.failure(0)}, Cases(suite_, files_, options_),
                                 {directory.path(), 60'000, 60}, files_, clock_)
                           .front();
  EXPECT_EQ(reduced.value().trouble, "the process that reduced ended by signal 9");
}

TEST_F(CampaignTest, ACaseThatHangsIsEnded) {
  const auto make = [](const driver::DriverOptions&) -> Result<std::unique_ptr<driver::Driver>> {
    return std::unique_ptr<driver::Driver>(new BadDriver([] {
      while (true) pause();
    }));
  };
  options_.case_ms = 30;
  const JobsOutcome outcome = Jobs(On(make, {"property/crypto/round_trip"}), Of(2));
  ASSERT_EQ(outcome.tally.failure_count(), 1u);
  EXPECT_EQ(outcome.tally.failure(0).kind, "timeout");
  EXPECT_EQ(outcome.tally.failure(0).count, 2u);
}

TEST_F(CampaignTest, AFailureBecomesOneSmallScenario) {
  const CaseOptions& options = On("inproc", {"property/tamper/swap"});
  const JobsOutcome found = Jobs(options, Of(3));
  const Cases cases(suite_, files_, options);
  const env::TemporaryDirectory directory;
  size_t swaps = 0;
  for (size_t i = 0; i < found.tally.failure_count(); ++i) {
    const Failure& failure = found.tally.failure(i);
    if (failure.requirement != "H-swap") continue;
    ++swaps;
    const auto reduced =
        ReduceAll({failure}, cases, {directory.path(), 60'000, 150}, files_, clock_).front();
    ASSERT_TRUE(reduced.ok()) << reduced.status().message();
    EXPECT_TRUE(reduced.value().reproduced);
    // Start, publish, stop, tamper, start, read.
    EXPECT_EQ(reduced.value().steps, 6u);
    EXPECT_EQ(reduced.value().file, directory.path() + "/hardening-H-swap-ideal.json");
    const auto json = env::ReadWhole(files_, reduced.value().file, 1u << 20);
    ASSERT_TRUE(json.ok());
    const auto loaded =
        scenario::LoadScenario("reduced", "reduced", AsText(json.value()), suite_.requirements());
    ASSERT_TRUE(loaded.ok()) << loaded.status().message();
    EXPECT_EQ(loaded.value().requirements, std::vector<std::string>{"H-swap"});
    EXPECT_TRUE(files_.Exists(shrink::StoreBeforeOf(reduced.value().file)));
  }
  EXPECT_EQ(swaps, 1u);
}

class CampaignReportTest : public testing::Test {
 protected:
  CampaignReportTest() {
    report_.target = "inproc";
    report_.outcome = &outcome_;
    report_.capabilities = {"file"};
    outcome_.tally.cases = 10;
  }
  void Fail(Suite suite, const std::string& requirement, Rule rule = Rule::kNew,
            const std::string& kind = "fail") {
    outcome_.tally.Note(Failure::Of({suite, kind, verdict::Oracle::kIdeal, requirement, ""}, rule,
                                    "what was seen", 4));
  }
  ExitCode Exit() const { return Conclude(ConclusionOf(report_)).code; }

  JobsOutcome outcome_;
  Report report_;
};

TEST_F(CampaignReportTest, AFailureOfAnySuiteCounts) {
  Fail(Suite::kCompatibility, "K-overhead", Rule::kHarmless);
  Fail(Suite::kConformance, "D-14", Rule::kDisputed);
  EXPECT_EQ(Exit(), ExitCode::kAsExpected);
  Fail(Suite::kConformance, "", Rule::kUnanswered, "harness-error");
  EXPECT_EQ(Exit(), ExitCode::kUndecided);
  Fail(Suite::kHardening, "H-swap");
  EXPECT_EQ(Exit(), ExitCode::kFailed);
}

TEST_F(CampaignReportTest, ACaseWithoutAnAnswerDoesNotHideARegression) {
  Fail(Suite::kConformance, "", Rule::kUnanswered, "timeout");
  EXPECT_EQ(Exit(), ExitCode::kUndecided);
  Fail(Suite::kCompatibility, "K-overhead", Rule::kRegression);
  EXPECT_EQ(Exit(), ExitCode::kFailed);
}

TEST_F(CampaignReportTest, FailuresWithoutRoomFailToo) {
  outcome_.tally.dropped = 1;
  EXPECT_EQ(Exit(), ExitCode::kFailed);
}

TEST_F(CampaignReportTest, WhatEndedEarlyIsTheHarnessesFailureAndIsReported) {
  Fail(Suite::kConformance, "D-14");
  outcome_.failed = Status(Code::kIo, "no more targets");
  std::ostringstream text;
  PrintReport(report_, text);
  EXPECT_NE(text.str().find("what was seen"), std::string::npos) << text.str();
  EXPECT_NE(text.str().find("\nended early: no more targets\n"), std::string::npos) << text.str();
  EXPECT_EQ(Exit(), ExitCode::kHarnessFailed);
}

TEST_F(CampaignReportTest, NothingRunAndNothingDecidedAreSaid) {
  outcome_.tally.undecided = 10;
  EXPECT_EQ(Exit(), ExitCode::kUndecided);
  outcome_.tally.cases = outcome_.tally.undecided = 0;
  EXPECT_EQ(Exit(), ExitCode::kNothingRun);
}

TEST_F(CampaignReportTest, MostlyUndecidedCasesAreTooLittleEvidence) {
  outcome_.tally.undecided = 5;
  EXPECT_EQ(Exit(), ExitCode::kAsExpected);
  outcome_.tally.skipped = 1;
  EXPECT_EQ(Exit(), ExitCode::kUndecided);
  EXPECT_EQ(nlohmann::json::parse(JsonOf(report_))["failures"][0]["rule"], "unanswered");
}

TEST_F(CampaignReportTest, PassedCasesDoNotHideWhatTheComparisonHasLeftOpen) {
  outcome_.tally.compared = {.steps = 100, .compared = 49};
  EXPECT_EQ(Exit(), ExitCode::kUndecided);
  const auto json = nlohmann::json::parse(JsonOf(report_));
  EXPECT_EQ(json["exit"], 2);
  EXPECT_EQ(json["failures"][0]["fails_run"], true);
}

TEST_F(CampaignReportTest, AFailureIsShownWithItsCommands) {
  Fail(Suite::kHardening, "H-swap");
  report_.reduced[0] = {true, "DIR/one.json", 6, 40, true, "", "", {"start", "stop"}, "one", "two"};
  std::ostringstream text;
  PrintReport(report_, text);
  EXPECT_NE(text.str().find("  step 1    start\n"
                            "  step 2    stop\n"
                            "  expected  one\n"
                            "  seen      two\n"
                            "  repeat    atrest replay DIR/one.json --target inproc\n"),
            std::string::npos)
      << text.str();
  const auto json = nlohmann::json::parse(JsonOf(report_));
  EXPECT_EQ(json["failures"][0]["requirement"], "H-swap");
  EXPECT_EQ(json["failures"][0]["replay"], "atrest replay DIR/one.json --target inproc");
  EXPECT_EQ(json["coverage"]["seen"], 0);
  EXPECT_GT(json["coverage"]["unseen"].size(), 100u);
}

TEST_F(CampaignReportTest, TheGravestComesFirst) {
  Fail(Suite::kHardening, "H-swap");
  Fail(Suite::kConformance, "D-14", Rule::kDisputed);
  Fail(Suite::kConformance, "D-01");
  const auto order = InOrder(outcome_.tally);
  EXPECT_EQ(order, (std::vector<size_t>{2, 0, 1}));
}

}  // namespace
}  // namespace atrest::campaign
