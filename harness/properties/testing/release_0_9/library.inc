// properties_test.py runs these tests, and examines how those of the suite Failing fail.
#include <atrest/properties.h>

namespace atrest::properties {
namespace {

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
      for (const Step::Kind kind : {first, second})
        kind == Step::kPublish ? scenario.Publish({"an order"}) : scenario.Then({Step{kind}});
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

}  // namespace
}  // namespace atrest::properties
