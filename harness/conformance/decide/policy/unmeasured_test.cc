// What the supplied register and lists accept on a build that has no list of its own.
#include <gtest/gtest.h>

#include <algorithm>
#include <set>
#include <string>

#include "harness/conformance/decide/policy/decision.h"
#include "harness/conformance/decide/policy/list_choice.h"
#include "reference/env/posix_env.h"

namespace atrest::policy {
namespace {

class UnmeasuredTest : public testing::Test {
 protected:
  static ListRequest RequestFor(const std::string& version, const std::string& file = "") {
    driver::TargetInfo info;
    info.version = "nats-server: v" + version;
    info.capabilities = {"jetstream"};
    const auto is_file = [](const std::string& /*target*/) { return false; };
    return {"jetstream", [info] { return info; }, is_file, file};
  }
  Lists Chosen(const ListRequest& request) {
    return ChooseLists(request, rules_, suite_, files_).value();
  }
  Lists ListsOfBuild(const std::string& version, const std::string& file = "") {
    return Chosen(RequestFor(version, file));
  }
  static bool MayHave(const Lists& lists, const std::string& id) {
    return std::ranges::contains(lists.record.Present(), id, &suite::Defect::id);
  }
  // Only the lists of 2.9 and 2.10 have this failure, which is js-20.
  static bool AcceptsLossInCluster(const Lists& lists) {
    verdict::Verdict verdict;
    verdict.scenario = "jetstream/cluster/wrong_key";
    verdict.kind = verdict::Kind::kFail;
    verdict.primary = {.requirement = "J-wrong-key",
                       .impacts = {{verdict::Effect::kMessagesLost, "ORDERS", "", {1, 2, 3}}}};
    return !Decide(verdict, lists).primary.known.empty();
  }

  env::PosixFileSystem files_;
  const suite::Suite suite_ = suite::Suite::Open(files_, ".").value();
  suite::ScorecardRules rules_ = suite::ScorecardRules::Load(files_, ".").value();
};

TEST_F(UnmeasuredTest, ABuildInheritsWhatARangeCanInclude) {
  const Lists lists = ListsOfBuild("2.12.3");
  EXPECT_TRUE(MayHave(lists, "js-54") && lists.record.IsInherited("js-54"));
  EXPECT_TRUE(MayHave(lists, "js-22") && !lists.record.IsInherited("js-22"));
  EXPECT_FALSE(MayHave(lists, "js-20"));  // It ended with 2.10.
  EXPECT_FALSE(MayHave(lists, "js-21"));  // It began with 2.14.
  EXPECT_FALSE(MayHave(lists, "stan-1"));
  EXPECT_FALSE(MayHave(ListsOfBuild("2.12.4"), "js-22"));
  EXPECT_FALSE(MayHave(ListsOfBuild("2.12.16"), "js-54"));
}

TEST_F(UnmeasuredTest, ANeighboursEntryNeedsTheRangeOfItsDefect) {
  // The list of 2.10.29 has both defects, of which 2.11.12 has fixed the first.
  const Lists fixed = ListsOfBuild("2.11.12");
  ASSERT_TRUE(fixed.unmeasured);
  std::set<std::string> cited;
  for (const KnownFailures& list : fixed.unmeasured->lists) cited.merge(list.CitedDefects());
  EXPECT_FALSE(cited.contains("js-22"));
  EXPECT_TRUE(cited.contains("js-20"));
}

TEST_F(UnmeasuredTest, ADefectThatNoNeighbourHasComesFromAnotherList) {
  const Lists lists = ListsOfBuild("2.12.3");
  ASSERT_TRUE(lists.unmeasured);
  std::set<std::string> cited;
  for (const KnownFailures& list : lists.unmeasured->lists) cited.merge(list.CitedDefects());
  EXPECT_TRUE(cited.contains("js-22"));
  EXPECT_FALSE(cited.contains("js-23") || cited.contains("js-21"));
}

TEST_F(UnmeasuredTest, TheNearestListsLoseWhatIsOutOfRange) {
  ListRequest request = RequestFor("2.12.10");
  EXPECT_FALSE(Chosen(request).known.value().CitedDefects().contains("js-163"));
  EXPECT_TRUE(ListsOfBuild("2.12.11").known.value().CitedDefects().contains("js-163"));
  // Crash workloads have lists of their own.
  const auto js_8 = std::ranges::find(rules_.defects, "js-8", &suite::Defect::id);
  js_8->releases = {suite::ReleaseRange::Parse("2.12.11..").value()};
  request.of = ListsOf::kBoth;
  EXPECT_FALSE(Chosen(request).of_workloads.value().CitedDefects().contains("js-8"));
  request.of = ListsOf::kCrashes;
  const std::set<std::string> cited = Chosen(request).known.value().CitedDefects();
  EXPECT_TRUE(cited.contains("js-2") && !cited.contains("js-8"));
}

TEST_F(UnmeasuredTest, GeneratedCasesFollowTheSameRanges) {
  const auto has = [&](const std::string& version, const std::string& older, const char* id) {
    DefectRecord record = policy::RecordOf(RequestFor(version), rules_, suite_, files_).value();
    if (!older.empty()) record.AddRelease(older);
    return std::ranges::contains(record.Present(), id, &suite::Defect::id);
  };
  EXPECT_TRUE(has("2.11.11", "", "js-22"));
  EXPECT_FALSE(has("2.11.18", "", "js-22"));
  EXPECT_TRUE(has("2.12.15", "2.11.8", "js-20"));
  EXPECT_FALSE(has("2.12.15", "2.11.17", "js-20"));
}

TEST_F(UnmeasuredTest, TheListsOfItsNeighboursAcceptAndNoOthers) {
  EXPECT_TRUE(AcceptsLossInCluster(ListsOfBuild("2.11.6")));
  EXPECT_FALSE(AcceptsLossInCluster(ListsOfBuild("2.11.18")));
  EXPECT_FALSE(AcceptsLossInCluster(ListsOfBuild("2.12.3")));
}

TEST_F(UnmeasuredTest, ATiedDefectIsKnownFromTheListOfAnyRelease) {
  verdict::Verdict verdict;
  verdict.scenario = "jetstream/consumers/literal_beside_wildcard";
  verdict.kind = verdict::Kind::kFail;
  verdict.primary = {.requirement = "J-kept",
                     .impacts = {{verdict::Effect::kMessagesUndelivered, "ORDERS", "", {21}}}};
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
