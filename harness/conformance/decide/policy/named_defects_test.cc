// What a list accepts by the id of a defect, and how such entries are read and written.
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <set>
#include <string>

#include "harness/conformance/decide/policy/decision.h"
#include "harness/conformance/decide/policy/testing/departures.h"

namespace atrest::policy {
namespace {

using testing::HasSubstr;
using Ids = std::set<std::string>;

class NamedDefectsTest : public testing::Test {
 protected:
  KnownFailures Parsed(const std::string& text) const {
    KnownFailures list = KnownFailures::Parse("list", text).value();
    list.ResolveDefects(rules_);
    return list;
  }

  const suite::ScorecardRules rules_{
      .defects = {{.id = "js-9", .summary = "Nine."}, {.id = "js-21", .summary = "Twenty-one."}}};
};

TEST_F(NamedDefectsTest, AnIdNeedsNeitherAReasonNorAComment) {
  const KnownFailures list = Parsed("\xEF\xBB\xBFJS-21\r\njs-9\t# Ours.\r\njs-9\r\n");
  EXPECT_EQ(list.NamedDefects(), (Ids{"js-21", "js-9"}));
  EXPECT_FALSE(list.has_older_format());
  EXPECT_EQ(list.Print(), "js-9 # Ours.\njs-21\n");
  EXPECT_THAT(KnownFailures::Parse("list", "js-21 a/b\n").status().message(),
              HasSubstr("list:1: only a comment may follow"));
}

TEST_F(NamedDefectsTest, AnOlderListKeepsItsOwnReasonsAndWhatLiesBeyondADefect) {
  KnownFailures list = Parsed(
      "# Suite version: 0.10\n\n"
      "# Nine: docs/server-defects.md#js-9\na/nine # lost\n"
      "a/nine J-kept # beyond the known defect js-9: *\n\n"
      "# We have no empty streams: docs/server-defects.md#js-21\na/race may-pass # *\n\n"
      "# https://example.org/12\na/own # refused\n");
  ASSERT_TRUE(list.has_older_format());
  list.NameDefects(list.CitedDefects(), rules_);
  const std::string text =
      "js-9 # Nine.\n\n"
      "# We have no empty streams: docs/server-defects.md#js-21\njs-21 # Twenty-one.\n\n"
      "# Nine: docs/server-defects.md#js-9\na/nine J-kept # beyond the known defect js-9: *\n\n"
      "# https://example.org/12\na/own # refused\n";
  EXPECT_EQ(list.Print(), text);
  EXPECT_EQ(Parsed(text).Print(), text);
  EXPECT_FALSE(Parsed(text).has_older_format());
}

TEST_F(NamedDefectsTest, AnIdAcceptsItsDefectAndNothingBeyondIt) {
  const auto is_accepted = [&](const std::string& defect, const std::string& beyond) {
    verdict::Verdict verdict;
    verdict.scenario = "a/later";
    verdict.kind = verdict::Kind::kFail;
    verdict.primary.defect = defect;
    verdict.primary.beyond_defect = beyond;
    const Lists lists{.record = {rules_, {}}, .known = Parsed("js-21\n"), .named = {"js-21"}};
    return !Decide(verdict, lists).primary.known.empty();
  };
  EXPECT_TRUE(is_accepted("js-21", ""));
  EXPECT_FALSE(is_accepted("js-9", ""));
  EXPECT_FALSE(is_accepted("js-21", "js-21"));
}

TEST(CitedDefectTest, OnlyADefectThatBoundsItsHarmLetsAnEntryOmitAnEffect) {
  const auto accepts_further_loss = [](suite::DefectCost cost) {
    suite::ScorecardRules rules{.defects = {{.id = "js-9", .cost = cost, .summary = "Nine."}}};
    rules.defects.front().signature.emplace_back();
    KnownFailures list =
        KnownFailures::Parse("list", "# docs/server-defects.md#js-9\na/b - messages_back\n")
            .value();
    list.ResolveDefects(rules);
    verdict::Verdict verdict;
    verdict.scenario = "a/b";
    verdict.kind = verdict::Kind::kFail;
    verdict.primary.impacts = {{.effect = verdict::Effect::kMessagesBack},
                               {.effect = verdict::Effect::kStreamLost}};
    Mark(list, verdict);
    return !verdict.primary.known.empty();
  };
  EXPECT_TRUE(accepts_further_loss(suite::DefectCost::kDataLost));
  EXPECT_FALSE(accepts_further_loss(suite::DefectCost::kExposed));
}

}  // namespace
}  // namespace atrest::policy
