// What the supplied register and lists accept on a build that has no list of its own.
#include <gtest/gtest.h>

#include <algorithm>
#include <string>

#include "harness/conformance/policy/decision.h"
#include "harness/conformance/policy/list_choice.h"
#include "reference/env/posix_env.h"

namespace atrest::policy {
namespace {

class UnmeasuredTest : public testing::Test {
 protected:
  Lists ListsOfBuild(const std::string& version, const std::string& file = "") {
    driver::TargetInfo info;
    info.version = "nats-server: v" + version;
    info.capabilities = {"jetstream"};
    const auto is_file = [](const std::string& /*target*/) { return false; };
    return ChooseLists({"jetstream", [info] { return info; }, is_file, file}, rules_, suite_,
                       files_)
        .value();
  }
  static bool MayHave(const Lists& lists, const std::string& id) {
    return std::ranges::count(lists.record.Present(), id, &suite::Defect::id) > 0;
  }
  // Only the lists of 2.9 and 2.10 have this failure, which is js-20.
  static bool AcceptsLossInCluster(const Lists& lists) {
    verdict::Verdict verdict;
    verdict.scenario = "jetstream/cluster/wrong_key";
    verdict.kind = verdict::Kind::kFail;
    verdict.primary.message =
        R"(acked and lost: ORDERS:1, "order number one" on ORDERS, and 2 more)";
    return !Decide(verdict, lists).primary.known.empty();
  }

  env::PosixFileSystem files_;
  const suite::Suite suite_ = suite::Suite::Open(files_, ".").value();
  const suite::ScorecardRules rules_ = suite::ScorecardRules::Load(files_, ".").value();
};

TEST_F(UnmeasuredTest, ABuildInheritsFromItsOwnAndThePrecedingSeries) {
  for (const auto& [version, series] :
       {std::pair("2.12.3", "2.11 or 2.12"), std::pair("2.14.0-dev", "2.12 or 2.14"),
        std::pair("2.15.1-fork", "2.14 or 2.15"), std::pair("2.8.4", "2.9")}) {
    const Lists lists = ListsOfBuild(version);
    EXPECT_EQ(lists.unmeasured ? lists.unmeasured->series : "", series) << version;
  }
  const Lists lists = ListsOfBuild("2.12.3");
  EXPECT_TRUE(MayHave(lists, "js-54") && lists.record.IsInherited("js-54"));
  EXPECT_TRUE(MayHave(lists, "js-22") && !lists.record.IsInherited("js-22"));
  EXPECT_FALSE(MayHave(lists, "js-20"));  // It ended with 2.10.
  EXPECT_FALSE(MayHave(lists, "js-21"));  // It began with 2.14.
  EXPECT_FALSE(MayHave(lists, "stan-1"));
}

TEST_F(UnmeasuredTest, TheListsOfThoseSeriesAcceptAndNoOthers) {
  EXPECT_TRUE(AcceptsLossInCluster(ListsOfBuild("2.11.6")));
  EXPECT_FALSE(AcceptsLossInCluster(ListsOfBuild("2.12.3")));
}

TEST_F(UnmeasuredTest, ATiedDefectIsKnownFromTheListOfAnyRelease) {
  verdict::Verdict verdict;
  verdict.scenario = "jetstream/consumers/literal_beside_wildcard";
  verdict.kind = verdict::Kind::kFail;
  verdict.primary.message =
      R"(skipped by the consumer: ORDERS:21, "paid order#000001" on orders.eu.paid)";
  EXPECT_EQ(AcceptedDefectOf(Decide(verdict, ListsOfBuild("2.12.3")).primary), "js-91");
  for (const char* version : {"2.12.15", "2.15.0-dev"})
    EXPECT_EQ(Decide(verdict, ListsOfBuild(version)).primary.known, "") << version;
}

TEST_F(UnmeasuredTest, AMeasuredReleaseInheritsNothing) {
  const Lists lists = ListsOfBuild("2.11.17");
  EXPECT_FALSE(lists.unmeasured || MayHave(lists, "js-22") || AcceptsLossInCluster(lists));
}

TEST_F(UnmeasuredTest, TheListOfAUserOutranksWhatIsInherited) {
  const Lists lists = ListsOfBuild("2.11.6", "scenarios/known_failures/jetstream-2.11.17.txt");
  EXPECT_FALSE(AcceptsLossInCluster(lists) || MayHave(lists, "js-20"));
  const Lists citing = ListsOfBuild("2.11.6", "scenarios/known_failures/jetstream-2.10.29.txt");
  EXPECT_TRUE(MayHave(citing, "js-20"));
}

}  // namespace
}  // namespace atrest::policy
