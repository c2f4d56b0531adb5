// When a refusal or a crash is the bug of a scenario, and when the scenario gives no answer.
#include "harness/conformance/tasks/replay/controls.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <utility>

#include "harness/scenario/kinds.h"

namespace atrest::answer {
namespace {

using testing::HasSubstr;

class ControlsTest : public testing::Test {
 protected:
  using Outcome = LoggedStep::Outcome;

  ControlsTest() {
    scenario_.needs = {"jetstream", "file"};
    scenario_.requirements = {"J-kept"};
    verdict_.kind = verdict::Kind::kFail;
  }

  void Add(scenario::Action action, Outcome outcome, const std::string& label = "") {
    scenario_.steps.push_back({label, std::move(action)});
    log_.push_back({scenario_.steps.back(), outcome, outcome == Outcome::kAccepted ? "" : "no"});
  }
  void AddStart(Outcome outcome, const std::string& cipher, const std::string& label = "") {
    scenario::Start start;
    start.settings.key_option = "K";
    start.settings.cipher = cipher;
    Add(start, outcome, label);
  }
  void AddStream(Outcome outcome, scenario::ServerOptions options, const std::string& label = "") {
    scenario::MakeStream stream;
    stream.stream = "ORDERS";
    stream.options = std::move(options);
    Add(scenario::JetstreamStep(stream), outcome, label);
  }
  scenario::Expectation& Expect(const std::string& label) {
    scenario_.expectations.emplace_back().step = label;
    return scenario_.expectations.back();
  }

  // On an empty store, this server refuses the cipher "odd" and all options of a stream.
  LoggedStep Try(const scenario::Scenario& control) {
    ++trials_;
    const auto& settings = std::get<scenario::Start>(control.steps.front().action).settings;
    const auto* stream = scenario::As<scenario::MakeStream>(control.steps.back().action);
    const bool is_refused = is_broken_ || (fails_with_key_ && settings.key_option) ||
                            settings.cipher == "odd" ||
                            (stream != nullptr && !stream->options.empty());
    return is_refused ? LoggedStep{{}, Outcome::kRefused, "no"} : LoggedStep();
  }
  std::string Why() {
    return WhyQuestionWasNotReached(scenario_, verdict_, log_,
                                    [this](const auto& control) { return Try(control); });
  }

  scenario::Scenario scenario_;
  verdict::Verdict verdict_;
  StepLog log_;
  bool is_broken_ = false;
  bool fails_with_key_ = false;
  int trials_ = 0;
};

TEST_F(ControlsTest, NothingIsTriedIfEveryStepWasAccepted) {
  AddStart(Outcome::kAccepted, "AES");
  EXPECT_EQ(Why(), "");
  EXPECT_EQ(trials_, 0);
}

TEST_F(ControlsTest, AnExpectedRefusalSaysNothingOfAServerThatNeverStarts) {
  AddStart(Outcome::kRefused, "odd", "on");
  Expect("on").started = false;
  verdict_.kind = verdict::Kind::kRejectedAsExpected;
  EXPECT_EQ(Why(), "");
  is_broken_ = true;
  EXPECT_THAT(Why(), HasSubstr("even with plain settings"));
}

TEST_F(ControlsTest, AStartThatFailsOnlyAfterTheHistoryIsTheBug) {
  AddStart(Outcome::kAccepted, "AES");
  AddStart(Outcome::kRefused, "CHACHA");
  EXPECT_EQ(Why(), "");
}

TEST_F(ControlsTest, RefusedSettingsGiveNoAnswerUnlessTheirStartIsTheLastExpectation) {
  AddStart(Outcome::kAccepted, "AES");
  AddStart(Outcome::kRefused, "odd", "on");
  EXPECT_THAT(Why(), HasSubstr("the scenario's settings"));
  Expect("on").started = true;
  EXPECT_EQ(Why(), "");
  scenario_.steps.push_back({"all", scenario::Read{}});
  Expect("all").receives.emplace();
  EXPECT_THAT(Why(), HasSubstr("the scenario's settings"));
}

TEST_F(ControlsTest, ACrashAtTheFirstStartGivesNoAnswer) {
  AddStart(Outcome::kCrashed, "odd");
  EXPECT_THAT(Why(), HasSubstr("the scenario's settings"));
}

TEST_F(ControlsTest, ACrashAtALaterStartIsTheBugUnlessNoKeyWorks) {
  Add(scenario::Start{}, Outcome::kAccepted);
  AddStart(Outcome::kCrashed, "odd");
  EXPECT_EQ(Why(), "");
  fails_with_key_ = true;
  EXPECT_THAT(Why(), HasSubstr("even with plain settings"));
}

TEST_F(ControlsTest, AHardeningScenarioPassesByARefusalOnlyIfItAsksForOne) {
  scenario_.suite = verdict::Suite::kHardening;
  scenario_.requirements = {"H-secret-in-log"};
  verdict_.kind = verdict::Kind::kRejectedAsExpected;
  AddStart(Outcome::kRefused, "odd");
  EXPECT_THAT(Why(), HasSubstr("the scenario's settings"));
  scenario_.requirements = {"H-cipher-refused"};
  EXPECT_EQ(Why(), "");
}

TEST_F(ControlsTest, AnExposedSecretCountsDespiteARefusal) {
  AddStart(Outcome::kRefused, "odd");
  verdict_.primary.harm = verdict::Harm::kExposure;
  EXPECT_EQ(Why(), "");
}

TEST_F(ControlsTest, RefusedOptionsOfAStreamGiveNoAnswerUnlessThatIsExpected) {
  AddStart(Outcome::kAccepted, "AES");
  AddStream(Outcome::kRefused, {{"colour", "1"}}, "made");
  Add(scenario::Read{}, Outcome::kAccepted);
  EXPECT_THAT(Why(), HasSubstr("refuses the step"));
  Expect("made").answer = "no";
  EXPECT_EQ(Why(), "");
}

TEST_F(ControlsTest, AStreamThatIsRefusedOnlyAfterTheHistoryIsTheBug) {
  AddStart(Outcome::kAccepted, "AES");
  AddStream(Outcome::kRefused, {});
  EXPECT_EQ(Why(), "");
  EXPECT_EQ(trials_, 1);
}

TEST_F(ControlsTest, ARefusalThatTheModelHasAllowedIsPartOfTheHistory) {
  AddStart(Outcome::kRefused, "odd");
  AddStart(Outcome::kAccepted, "AES");
  Add(scenario::Read{}, Outcome::kAccepted);
  EXPECT_EQ(Why(), "");
}

}  // namespace
}  // namespace atrest::answer
