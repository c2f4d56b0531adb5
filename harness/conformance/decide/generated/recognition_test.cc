// A known defect that needs shrinking is confirmed even if it shows only now and then.
#include "harness/conformance/decide/generated/recognition.h"

#include <gtest/gtest.h>

#include <memory>
#include <string>

#include "harness/conformance/cases/suite/scorecard_rules.h"
#include "harness/conformance/tasks/fuzz/testing/campaign_fixture.h"
#include "harness/scenario/loader.h"

namespace atrest::campaign {
namespace {

// Every release brings the first message back (js-16).
constexpr char kEvictedMessageReturns[] = R"({
  "title": "A cipher switch", "requirement": ["J-kept"], "suite": "conformance", "level": "MUST",
  "needs": ["file", "jetstream"], "keys": {"K": "a long and winding key"}, "expect": "model",
  "steps": [
    {"start": {"key_option": "K"}},
    {"make_stream": {"stream": "ORDERS", "max_messages": 1}},
    {"publish": {"channel": "ORDERS", "payloads": ["the first order", "the second order"]}},
    {"update_stream": {"stream": "ORDERS", "max_messages": 2}},
    {"stop": {}},
    {"start": {"key_option": "K", "cipher": "AES"}},
    {"read": {"channel": "ORDERS", "from": "first"}}]})";

class RacyDefectTest : public testing::Test, public CampaignFixture {
 protected:
  // After the first execution, only `recurrences` more get a server on which they can fail.
  void Confirm(int recurrences) {
    int left = 1 + recurrences;
    const auto make = [&](const auto& options) -> Result<std::unique_ptr<driver::Driver>> {
      if (left-- <= 0) return Status(Code::kIo, "the race went the other way");
      return driver::MakeDriver("nats-server", options);
    };
    const shrink::Bench bench{suite_, files_, make, {}};
    const scenario::Scenario story =
        scenario::LoadScenario("", "story", kEvictedMessageReturns, suite_.requirements()).value();
    const auto observed =
        VerdictOfCase(shrink::ExecuteOn(bench, story, /*all_oracles=*/true).value());
    ConfirmByShrinking(bench, story, observed, record_, /*case_ms=*/600'000, question_);
  }

  const policy::DefectRecord record_{
      suite::ScorecardRules::Load(files_, ".").value(), {}, "2.9.10"};
  policy::Question question_;
};

TEST_F(RacyDefectTest, ItStaysOpenUntilItHasRecurredOnce) {
  Confirm(0);
  EXPECT_TRUE(question_.when_shrunk.empty());
  Confirm(1);
  EXPECT_EQ(question_.when_shrunk["js-16"], record_.Find("js-16"));
}

}  // namespace
}  // namespace atrest::campaign
