#include "harness/conformance/oracles/peer/whole_answers.h"

#include <gtest/gtest.h>

#include <string>

namespace atrest::compare {
namespace {

class WholeAnswersTest : public testing::Test {
 protected:
  // The fields that differ. Those that only one server knows are in brackets.
  std::string Differing(const scenario::Action& action, const char* left, const char* right) {
    const WholeAnswers::Mismatches all = answers_.Compare(action, left, right);
    std::string text;
    for (const Mismatch& value : all.values) text += value.field;
    for (const Mismatch& member : all.members) text += "[" + member.field + "]";
    return text;
  }

  WholeAnswers answers_;
  const scenario::Action make_ = scenario::MakeStream{"S"};
  const scenario::Action list_ = scenario::ListStream{"S"};
};

TEST_F(WholeAnswersTest, EverythingButTimesIsCompared) {
  EXPECT_EQ(Differing(list_, R"({"ts": 1, "state": {"first_ts": 1, "unheard_of": 1}})",
                      R"({"ts": 2, "state": {"first_ts": 2, "unheard_of": 2}})"),
            "state.unheard_of");
}

TEST_F(WholeAnswersTest, ANewMemberIsToldFromAValueThatWasLeftOut) {
  EXPECT_EQ(Differing(list_, "{}", R"({"state": {"blocks": 1}})"), "[state.blocks]");
  EXPECT_EQ(Differing(list_, "{}", R"({"state": {"deleted": [2]}})"), "state.deleted");
  EXPECT_EQ(Differing(list_, R"({"total": 1})", R"({"total": 1})"), "");
  EXPECT_EQ(Differing(list_, R"({"total": 1})", "{}"), "total");
}

TEST_F(WholeAnswersTest, ASettingThatAppearsLaterIsAChange) {
  EXPECT_EQ(Differing(make_, "{}", R"({"config": {"tier": 1}})"), "[config.tier]");
  EXPECT_EQ(Differing(list_, "{}", R"({"config": {"tier": 1, "first_seq": 9}})"),
            "config.first_seq[config.tier]");
}

}  // namespace
}  // namespace atrest::compare
