// properties_test.py runs these tests, and examines how those of the suite Failing fail.
#include <atrest/properties.h>

namespace atrest::properties {
namespace {

const Key kSecret = {"Zq81 never print this key"};
const Payloads kOrders = {"the first order 7Hq", "the second order 2Lm", "the third order 9Xz"};

Scenario WithOrders(int nodes = 1) {
  return Scenario::OnCluster(nodes).Start({.key = kSecret}).Publish(kOrders);
}

std::string NamesOf(const Scenario& scenario) {
  std::ostringstream names;
  for (const Step& step : scenario.steps()) names << step << ",";
  return names.str();
}

Scenario Encrypted() { return Scenario().Start({.key = Key{"Zq81 never print this key"}}); }

TEST(Library, EachStepHasItsAnswerAndAllBytesSurvive) {
  std::string bytes;
  for (int byte = 0; byte < 256; ++byte) bytes += static_cast<char>(byte);
  const Payloads payloads = {bytes, std::string("a\0b", 3), "\"caf\xc3\xa9\""};
  Scenario scenario = Encrypted().Publish(payloads).Publish({"elsewhere"}, "other");
  const Result result = RunScenario(scenario.Read().Read("other"));
  ASSERT_TRUE(result.passed()) << result.reason;
  ASSERT_EQ(result.answers.size(), 5U);
  for (const Answer& answer : result.answers) EXPECT_EQ(answer.error, "");
  EXPECT_EQ(result.answers[3].delivered, payloads);
  EXPECT_EQ(result.reads, (std::vector{scenario.published(), scenario.published("other")}));
}

TEST(Sequences, AnyOrderOfStepsIsValid) {
  const std::vector kinds = {Step::kStart, Step::kPublish, Step::kRead, Step::kStop, Step::kKill};
  Scenario scenario = Scenario().Kill().Publish({}).Read();
  for (const Step::Kind first : kinds) {
    for (const Step::Kind second : kinds) {
      for (const Step::Kind kind : {first, second}) {
        if (kind == Step::kPublish) scenario.Publish({"an order"});
        if (kind != Step::kPublish) scenario.Then({Step{kind}});
      }
    }
  }
  const Result result = RunScenario(scenario.Read(), {.name = "inproc"});
  EXPECT_TRUE(result.passed()) << result.reason;
}

RC_GTEST_PROP(Failing, OwnAssertion, ()) {
  const Payloads payloads = *rc::gen::shrink(rc::gen::just(Payloads{"a", "b", "c", "d"}),
                                             &rc::shrink::removeChunks<Payloads>);
  // Smaller cases that are undecided must not replace the failure.
  const Target target = {.name = payloads.empty() ? "./missing" : "inproc"};
  const auto has_few = [](const Result& result) { RC_ASSERT(result.reads.back().size() < 2U); };
  Check(Encrypted().Publish(payloads).Read(), has_few, target);
}

RC_GTEST_PROP(Failing, TimeLimit, ()) {
  AnyCipher();  // The first question to the target has the default limit.
  Check(Encrypted().Publish(*SomePayloads()), {}, {.time_limit = std::chrono::seconds(2)});
}

// With this timeout, only the library can end a run whose adapter hangs.
RC_GTEST_PROP(Failing, Publish, ()) {
  Check(Encrypted().Publish({"a confidential order, 8Hq2"}), {},
        {.options = {"--answer-ms", "600000"}});
}

TEST(Steps, ConsumersHaveTheirOwnPositions) {
  Scenario scenario = WithOrders().Consume(2).Consume(1, "audit").Kill().Consume().Consume();
  const Result result = RunScenario(scenario);
  ASSERT_TRUE(result.passed()) << result.reason;
  EXPECT_EQ(result.answers[2].delivered, (Payloads{kOrders[0], kOrders[1]}));
  EXPECT_EQ(result.consumed(), kOrders);
  EXPECT_EQ(result.consumed("audit"), Payloads{kOrders[0]});
  for (const Answer& answer : result.answers) EXPECT_EQ(answer.error, "");
}

TEST(Steps, JsonTakesKeysBytesAndExpectations) {
  const std::string bytes = "order \xff\xfe of any bytes";
  Scenario scenario =
      WithOrders().Do({{"publish", {{"channel", kChannel}, {"payloads", {bytes}}}}});
  scenario.Do({{"inspect", {{"keys", {kSecret}}}}}).Stop();
  const auto with_last = [&](const std::string& payload) {
    const nlohmann::json expected = {{"receives", nlohmann::json::array({{4, payload}})}};
    return Scenario(scenario).Do(R"({"read": {"channel": "orders", "from": 4}})", expected);
  };
  const Result result = RunScenario(with_last(bytes));
  ASSERT_TRUE(result.passed()) << result.reason;
  EXPECT_EQ(result.answers.back().delivered, Payloads{bytes});
  EXPECT_EQ(RunScenario(with_last("another order")).verdict, Verdict::kFailed);
  const Result misspelt = RunScenario(scenario.Do(R"({"wiat": {"ms": 1}})"));
  EXPECT_EQ(misspelt.verdict, Verdict::kUndecided);
  EXPECT_NE(misspelt.reason.find("wiat"), std::string::npos) << misspelt.reason;
}

TEST(Steps, DamageChangesOneByteOfTheChosenFiles) {
  const Result result = RunScenario(WithOrders().Tamper({}).Read());
  ASSERT_TRUE(result.passed()) << result.reason;
  EXPECT_LT(result.reads.back().size(), kOrders.size());
  EXPECT_FALSE(result.files().empty());
  EXPECT_EQ(RunScenario(WithOrders().Tamper({.file = "no such file"})).verdict,
            Verdict::kUndecided);
}

TEST(Steps, EachStopHasItsFiles) {
  const Result result = RunScenario(WithOrders().Kill().Publish({"a later order 4Rt"}).Stop());
  ASSERT_TRUE(result.passed()) << result.reason;
  EXPECT_NE(result.files_after_stop(0), result.files_after_stop(1));
  EXPECT_EQ(result.files_after_stop(1), result.files());
  EXPECT_THROW(result.files_after_stop(2), std::out_of_range);
}

TEST(Sparse, TheFilesOfAStopHaveTheirZeros) {
  const Result result = RunScenario(WithOrders().Stop());
  ASSERT_TRUE(result.passed()) << result.reason;
  EXPECT_GT(result.files().at("log").size(), 1U << 20);
  EXPECT_TRUE(result.files_after_stop(0) == result.files());
}

RC_GTEST_PROP(Failing, WithoutNodes, ()) { Check(WithOrders(3).Read()); }

RC_GTEST_PROP(Lacking, AStepOfJetstream, ()) {
  Check(WithOrders().Do(R"({"make_stream": {"stream": "other"}})"));
}

RC_GTEST_PROP(Lacking, AnOptionOfNatsStreaming, ()) {
  Check(Scenario().Do({{"start", {{"encrypt", true}, {"key", kSecret}}}}), {},
        {.experiments = false});
}

TEST(Sequences, ClientsGetAMajorityOfNodes) {
  Scenario scenario = WithOrders(3).Stop("a").Kill("a").Read().Kill("b").Read();
  EXPECT_EQ(NamesOf(scenario), "start,publish,stop a,read,kill b,start a,start b,read,");
  EXPECT_EQ(NamesOf(WithOrders(3).Tamper({}, "c").Elect("c").Stop().Read()),
            "start,publish,stop c,tamper c,start c,elect c,stop,start,read,");
  EXPECT_THROW(scenario.Stop("d"), std::invalid_argument);
}

TEST(Sequences, OnlyTheRotationHasThePreviousKey) {
  const Scenario scenario = WithOrders().Rotate({"the next key"}).Stop().Read();
  ASSERT_EQ(NamesOf(scenario), "start,publish,stop,start,stop,start,read,");
  EXPECT_EQ(scenario.steps()[3].settings, (Settings{Key{"the next key"}, "", kSecret}));
  EXPECT_EQ(scenario.steps()[5].settings, Settings{Key{"the next key"}});
}

TEST(Sequences, ATargetsTextIsOneHarmlessLine) {
  EXPECT_EQ(internal::Printable(" ::a\x1b\n##[b] \xc2\x9b\xe2\x80\xae caf\xc3\xa9 \x9b"),
            " \\x3a:a\\x1b\\x0a\\x23#[b] \\xc2\\x9b\\xe2\\x80\\xae caf\xc3\xa9 \xef\xbf\xbd");
}

RC_GTEST_PROP(Nodes, SingleNodesMayStopAndLead, ()) {
  Scenario scenario = WithOrders(3);
  const std::vector kinds = {Step::kPublish, Step::kConsume, Step::kStop, Step::kKill,
                             Step::kElect};
  scenario.Then(*rc::gen::resize(100, SomeSteps(kinds, 3))).Read();
  const auto has_all = [&](const Result& one) {
    RC_ASSERT(one.reads.back() == scenario.published());
  };
  Check(scenario, has_all, {.experiments = false});
}

RC_GTEST_PROP(Nodes, ADamagedNodeAltersNothing, ()) {
  Check(WithOrders(3).Tamper(*AnyDamage(), *AnyNode()).Read().Stop().Read(), {},
        {.experiments = false});
}

void ReadsNothing(const Result& result) { RC_ASSERT(result.reads.back().empty()); }
Scenario WithWrongKey() { return WithOrders().Start({.key = Key{"quite another key"}}).Read(); }

RC_GTEST_PROP(WrongKey, ReadsNothing, ()) {
  Check(WithWrongKey(), ReadsNothing, {.experiments = false});
}

RC_GTEST_PROP(WrongKey, ALastReadNeedsAnAssertion, ()) {
  const Scenario scenario = WithWrongKey().Do(R"({"wait": {"ms": 1}})");
  const Result unjudged = RunScenario(scenario);
  RC_ASSERT(unjudged.verdict == Verdict::kUndecided);
  RC_ASSERT(unjudged.reason.find("an assertion") != std::string::npos);
  Check(scenario, ReadsNothing, {.experiments = false});
}

RC_GTEST_PROP(WrongKey, AJsonStartNeedsAnAssertion, ()) {
  const Scenario scenario =
      WithOrders().Do({{"start", {{"key_option", Key{"quite another key"}}}}}).Read();
  RC_ASSERT(RunScenario(scenario).reason.find("an assertion") != std::string::npos);
  Check(scenario, ReadsNothing, {.experiments = false});
}

RC_GTEST_PROP(Failing, RotationAfterALeak, ()) {
  Check(WithOrders().Rotate(Key{"quite another key"}), {}, {.experiments = false});
}

RC_GTEST_PROP(Failing, WrongKeyReads, ()) {
  Check(WithWrongKey(), [](const Result& result) { RC_ASSERT(result.reads.back() == kOrders); });
}

RC_GTEST_PROP(Failing, QuotedAnswer, ()) {
  Check(WithOrders().Start({.key = Key{"quite another key"}}),
        [](const Result& result) { RC_FAIL("\n" + result.answers.back().error); });
}

}  // namespace
}  // namespace atrest::properties
