// A category does not hold while a run has left out a defect that is on record for the build.
#include "harness/conformance/decide/policy/listed_failures.h"

#include <gtest/gtest.h>

#include <memory>
#include <string>

#include "harness/conformance/cases/suite/category_selection.h"
#include "harness/conformance/decide/policy/categories.h"
#include "harness/conformance/decide/policy/list_choice.h"
#include "harness/scenario/verdict/enumeration.h"
#include "reference/env/posix_env.h"

namespace atrest::policy {
namespace {

class ListedFailuresTest : public testing::Test {
 protected:
  ListedFailuresTest() {
    rules_.scenario_rows = suite::CategoriesOfScenarios(suite_, rules_).value();
    run_.evidence = verdict::Evidence::kJetstream;
    Pass("jetstream/keys/no_key");
  }

  void UseListsOf(const std::string& version, const std::string& file = "") {
    driver::TargetInfo info;
    info.version = "nats-server: v" + version;
    info.capabilities = {"jetstream"};
    const auto is_file = [](const std::string& /*target*/) { return false; };
    const ListRequest request{"jetstream", [info] { return info; }, is_file, file};
    CompareWithLists(ChooseLists(request, rules_, suite_, files_).value(), run_);
  }
  verdict::Verdict& Pass(const std::string& id) {
    verdict::Verdict& verdict = run_.verdicts.emplace_back();
    verdict.scenario = id;
    verdict.kind = verdict::Kind::kPass;
    verdict.requirements = {"J-wrong-key"};
    return verdict;
  }
  Category RowCalled(const std::string& id) const {
    return ScoreOf(run_, rules_).rows.at(rules_.RowNamed(id).value());
  }
  bool Holds() const { return RowCalled("wrong-key").result == CategoryResult::kHolds; }

  env::PosixFileSystem files_;
  const suite::Suite suite_ = suite::Suite::Open(files_, ".").value();
  suite::ScorecardRules rules_ = suite::ScorecardRules::Load(files_, ".").value();
  verdict::RunSummary run_;
};

TEST_F(ListedFailuresTest, NoReleaseHoldsWithoutTheScenariosOfItsDefects) {
  ASSERT_TRUE(Holds());
  for (const char* version : {"2.9.10", "2.10.27", "2.10.29", "2.11.17", "2.12.15", "2.14.5",
                              "2.15.1", "2.11.8", "2.16.0-dev"}) {
    for (const char* file : {"", "none"}) {
      UseListsOf(version, file);
      const Category category = RowCalled("wrong-key");
      EXPECT_EQ(category.result, CategoryResult::kPartlyTested) << version;
      EXPECT_NE(category.missing.at(0).find("js-19"), std::string::npos) << version;
    }
  }
}

TEST_F(ListedFailuresTest, AFixedBuildHoldsOnceAllRegularScenariosHavePassed) {
  run_.listed = {{"jetstream/keys/wrong_key_and_stream_made", "", "js-19", true},
                 {"jetstream/keys/no_key_and_stream_made", "", "js-19", true},
                 {"jetstream/keys/no_key_and_stream_made+kill", "", "js-19", true}};
  Pass("jetstream/keys/wrong_key_and_stream_made");
  EXPECT_FALSE(Holds());
  Pass("jetstream/keys/no_key_and_stream_made");
  EXPECT_TRUE(Holds());
}

TEST_F(ListedFailuresTest, ASkippedScenarioDecidesOnlyForAnOpaqueFormat) {
  run_.listed = {{"jetstream/bystanders/wrong_key", "", "", true}};
  Pass("jetstream/bystanders/wrong_key").kind = verdict::Kind::kSkipped;
  EXPECT_FALSE(Holds());
  run_.has_own_format = true;
  EXPECT_TRUE(Holds());
}

TEST_F(ListedFailuresTest, AnExhaustiveTestNeedsItsDepth) {
  run_.listed = {{"short/wrong_key/*", "J-kept", "", false}};
  verdict::Verdict& test = Pass("short/wrong_key/after_stop");
  test.enumeration = std::make_shared<verdict::Enumeration>(verdict::Enumeration{.depth = 1});
  EXPECT_FALSE(Holds());
  test.enumeration = std::make_shared<verdict::Enumeration>(verdict::Enumeration{.depth = 2});
  EXPECT_TRUE(Holds());
}

TEST_F(ListedFailuresTest, AFindingCountsInTheCategoryOfItsRequirement) {
  Pass("jetstream/disk/encrypted").requirements = {"J-encrypted"};
  ASSERT_TRUE(RowCalled("payloads").holds_otherwise);
  run_.listed = WithReproducers({{"*", "H-js-keystream", "js-30", false}}, {}, rules_);
  EXPECT_EQ(RowCalled("payloads").result, CategoryResult::kPartlyTested);
  EXPECT_FALSE(RowCalled("payloads").holds_otherwise);
  EXPECT_TRUE(Holds());
}

}  // namespace
}  // namespace atrest::policy
