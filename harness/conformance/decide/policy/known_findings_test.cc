// The entries of a known-failure list that name a finding, and lists of other releases.
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <string>
#include <vector>

#include "harness/conformance/decide/policy/known_failures.h"
#include "harness/conformance/decide/policy/testing/departures.h"

namespace atrest::policy {
namespace {

using testing::ElementsAre;
using testing::HasSubstr;
using testing::IsEmpty;
using verdict::Kind;
using verdict::Verdict;
using Origin = KnownFailures::Origin;

constexpr char kIndex[] = "js/G/streams/A/msgs/index.db";
constexpr char kIndexEntry[] =
    "H-names clear file=*/streams/*/msgs/index.db # js/G/streams/A/msgs/index.db\n";

Result<KnownFailures> Read(const std::string& text) { return KnownFailures::Parse("T.txt", text); }

KnownFailures List(const std::string& text, Origin origin = Origin::kUser) {
  KnownFailures list = Read(text).value();
  list.set_origin(origin);
  return list;
}

std::string Anywhere() { return std::string("# Why: x.md\n* ") + kIndexEntry; }

Verdict Passing(const std::string& id) {
  Verdict verdict;
  verdict.scenario = id;
  verdict.requirements = {"J-kept"};
  return verdict;
}

Verdict Failing(const std::string& id, const std::string& symptom, uint64_t count = 0) {
  Verdict verdict = Passing(id);
  verdict.kind = Kind::kFail;
  verdict.primary = {
      .requirement = "J-kept", .message = symptom, .symptom = symptom, .count = count};
  return verdict;
}

Verdict With(Verdict verdict, const std::string& requirement, const std::string& file) {
  verdict.findings.push_back({.oracle = verdict::Oracle::kDisk,
                              .requirement = requirement,
                              .message = file,
                              .symptom = "clear",
                              .file = file});
  return verdict;
}

std::vector<Verdict> Several(int count, const std::string& requirement, const std::string& text) {
  std::vector<Verdict> verdicts;
  verdicts.reserve(static_cast<size_t>(count));
  for (int i = 0; i < count; ++i)
    verdicts.push_back(With(Passing("s" + std::to_string(i)), requirement, text));
  return verdicts;
}

Verdict Marked(const KnownFailures& list, Verdict verdict) {
  Mark(list, verdict);
  return verdict;
}

TEST(KnownFindingsTest, AnEntryCoversItsDefectInAnyScenarioAndNothingElse) {
  Verdict verdict = With(Passing("a"), "H-names", kIndex);
  verdict = With(verdict, "H-names", "js/G/streams/A/meta.inf");
  verdict = Marked(List(Anywhere()), With(verdict, "H-other", kIndex));
  EXPECT_EQ(verdict.findings[0].known, "Why: x.md");
  EXPECT_EQ(verdict.findings[1].known, "");
  EXPECT_EQ(verdict.findings[2].known, "");
  EXPECT_THAT(Departures(List(Anywhere()), {Passing("a")}, {"a"}), IsEmpty());
}

TEST(KnownFindingsTest, AnEntryForAnyScenarioDoesNotExcuseOneThatCitesTheRequirement) {
  Verdict verdict = Failing("a", "clear");
  verdict.primary.requirement = "H-names";
  verdict.primary.file = kIndex;
  EXPECT_EQ(Marked(List(Anywhere()), verdict).primary.known, "Why: x.md");
  verdict.requirements = {"H-names"};
  EXPECT_EQ(Marked(List(Anywhere()), verdict).primary.known, "");
  EXPECT_EQ(Marked(List(std::string("# Own: x.md\na ") + kIndexEntry), verdict).primary.known,
            "Own: x.md");
}

TEST(KnownFindingsTest, AnEntryCoversNoGreaterFailureInTheVariantsOfItsScenario) {
  const KnownFailures list = List("# Why: x.md\njetstream/a J-kill lost messages=2 must-fail\n");
  for (const char* id : {"jetstream/a+kill", "jetstream/a@TWO+kill", "jetstream/old/a"}) {
    EXPECT_NE(Marked(list, Failing(id, "lost", 2)).primary.known, "") << id;
    EXPECT_EQ(Marked(list, Failing(id, "lost", 3)).primary.known, "") << id;
    EXPECT_FALSE(list.DepartureOf(Passing(id))) << id;
  }
  EXPECT_EQ(Marked(list, Failing("jetstream/a", "lost", 2)).primary.known, "");
}

TEST(KnownFindingsTest, ACertainFailureNeedNotBeThePrimaryOne) {
  const KnownFailures list = List("# Why: x.md\na H-names clear must-fail\n");
  const Verdict verdict = Marked(list, With(Passing("a"), "H-names", kIndex));
  EXPECT_EQ(verdict.findings[0].known, "Why: x.md");
  EXPECT_FALSE(list.DepartureOf(verdict));
  EXPECT_THAT(list.Fixed({verdict}), IsEmpty());
  EXPECT_EQ(list.Fixed({Passing("a")}).size(), 1u);
}

TEST(KnownFindingsTest, UpdateReplacesQuotationsByFactsAndKeepsTheirReasons) {
  const KnownFailures list =
      List("# Why: x.md\na # lost\nb may-pass # go*\n* H-names # */index.db\nd J-kept # rare\n");
  EXPECT_EQ(list.CountUnconverted(), 4u);
  const std::vector<Verdict> run = {Failing("a", "lost", 2), Failing("b", "gone", 2),
                                    With(Passing("c"), "H-names", kIndex), Passing("d")};
  EXPECT_EQ(list.Updated(run).Print(), Anywhere() +
                                           "a J-kept lost messages=2 must-fail # lost\n"
                                           "b J-kept gone may-pass # gone\nd J-kept # rare\n");
}

TEST(KnownFindingsTest, AQuotationStaysUnlessTheRunShowsAllItsFacts) {
  const std::string text = "# Why: x.md\na # lost\nb* J-kept # lost\nc # lost\n";
  Verdict saved = Failing("c", "lost");
  saved.primary.lacks_facts = true;
  const std::vector<Verdict> run = {Failing("a+kill", "lost"), Failing("b1", "lost"), saved};
  EXPECT_EQ(List(text).Updated(run, {}, {}, /*is_whole=*/false).Print(), text);
  EXPECT_EQ(Marked(List("# Why: x.md\nb* # lost\n"), run[1]).primary.known, "");
}

TEST(KnownFindingsTest, AnExactQuotationOfARaceKeepsItsExtent) {
  EXPECT_THAT(List("# Why: x.md\na may-pass # lost\n").Updated({Failing("a", "lost", 2)}).Print(),
              HasSubstr("a J-kept lost messages=2 may-pass"));
}

TEST(KnownFindingsTest, AQuotationCoversOnlyTheSameMessageInTheVariantsOfItsScenario) {
  const KnownFailures list = List("# Why: x.md\njetstream/a # log at 7: 1 lost\nb+kill # lost\n");
  const auto is_accepted = [&](const char* id, const char* message) {
    Verdict verdict = Failing(id, message);
    verdict.primary.offset = 19;
    return !Marked(list, verdict).primary.known.empty();
  };
  for (const char* id : {"jetstream/a+kill", "jetstream/a@TWO+kill", "jetstream/old/a"}) {
    EXPECT_TRUE(is_accepted(id, "log at 7: 1 lost")) << id;
    EXPECT_TRUE(is_accepted(id, "log at 19: 1 lost")) << id;
    EXPECT_FALSE(is_accepted(id, "log at 19: 2 lost")) << id;
    EXPECT_FALSE(list.DepartureOf(Passing(id))) << id;
  }
  EXPECT_FALSE(is_accepted("jetstream/a", "log at 19: 1 lost"));
  EXPECT_TRUE(is_accepted("b@TWO+kill", "lost"));
  EXPECT_FALSE(is_accepted("b@TWO", "lost"));
}

TEST(KnownFindingsTest, AListedFailureDoesNotHideAnotherFinding) {
  Verdict verdict = With(Failing("a", "lost"), "J-encrypted", "plaintext");
  verdict.findings[0].suite = verdict::Suite::kConformance;
  verdict = Marked(List("# Why: x.md\na # lost\n"), verdict);
  EXPECT_EQ(verdict.primary.known, "Why: x.md");
  EXPECT_EQ(verdict.findings[0].known, "");
  EXPECT_TRUE(FailsRun({verdict, verdict.findings[0]}, {}));
}

TEST(KnownFindingsTest, MalformedAndStaleEntriesAreReported) {
  EXPECT_THAT(Read("# x.md\n* H-a clear more # m\n").status().message(),
              HasSubstr("T.txt:2: there is no fact"));
  EXPECT_EQ(Read("# x.md\n* H-a clear # m\n* H-a clear # n\n").status().message(),
            "T.txt:3: * H-a clear is listed twice");
  EXPECT_THAT(Departures(List("# x.md\ngone H-a # m\nb/* H-a # m\n"), {}, {"a"}),
              ElementsAre("gone: listed, but there is no such scenario"));
}

TEST(KnownFindingsTest, UpdateWidensOnlyAWidespreadFinding) {
  EXPECT_EQ(List("").Updated(Several(2, "H-names", kIndex)).Print(),
            std::string("# unreviewed\ns0 ") + kIndexEntry + "s1 " + kIndexEntry);
  EXPECT_EQ(List("").Updated(Several(80, "H-names", kIndex)).Print(),
            std::string("# unreviewed\n* ") + kIndexEntry);
  EXPECT_THAT(List("").Updated(Several(9, "H-secret-in-log", "(output)")).Print(),
              HasSubstr("\ns8 H-secret-in-log clear "));
  EXPECT_THAT(List("").Updated(Several(9, "J-acked-stored", "lost")).Print(),
              HasSubstr("\ns8 J-acked-stored clear "));
}

TEST(KnownFindingsTest, UpdateWidensAWeaknessOfARaftLogAtOnce) {
  std::vector<Verdict> run = Several(1, "H-nonce", "a/_js_/_meta_/msgs/1.blk");
  EXPECT_THAT(List("").Updated(run).Print(),
              HasSubstr("\n* H-nonce clear file=*/_js_/_meta_/msgs/*.blk #"));
}

TEST(KnownFindingsTest, UpdateAdoptsAPatternForAFailureWhoseExtentVaries) {
  const std::string text = "# Why: x.md\na J-kept lost\n";
  EXPECT_EQ(List("").Updated({Failing("a", "lost", 1)}, {List(text)}).Print(), text);
  EXPECT_EQ(List(text).Updated({Failing("a", "lost", 2)}).Print(), text);
}

TEST(KnownFindingsTest, UpdateKeepsAFindingThatDidNotShow) {
  const std::string text = "# The head.\n\n" + Anywhere();
  EXPECT_EQ(List(text).Updated({Passing("a")}).Print(), text);
  EXPECT_EQ(List(text).Unseen({Passing("a")}).size(), 1u);
  EXPECT_EQ(List(text).Updated(Several(1, "H-names", kIndex)).Print(), text);
  EXPECT_THAT(List(text).Unseen(Several(1, "H-names", kIndex)), IsEmpty());
}

TEST(KnownFindingsTest, UpdateTakesReasonsFromTheListsOfOtherReleases) {
  const KnownFailures other = List(
      Anywhere() + "\n# Lost: y.md\na J-kept lost messages=3 must-fail\nb J-kept gone must-fail\n",
      Origin::kOtherRelease);
  const std::vector<Verdict> run = {With(Failing("a", "lost", 4), "H-names", kIndex), Passing("b"),
                                    Failing("c", "gone")};
  EXPECT_EQ(List("").Updated(run, {other}).Print(),
            Anywhere() +
                "\n# Lost: y.md\na J-kept lost messages=4 must-fail # lost\n\n"
                "# unreviewed\nc J-kept gone must-fail # gone\n");
}

TEST(KnownFindingsTest, AListFitsRunsWithAndWithoutAnOlderServer) {
  const std::string text = "# Why: x.md\nup J-kept lost must-fail\n";
  Verdict upgrade = Passing("up");
  upgrade.needs_older_server = true;
  EXPECT_THAT(Departures(List(text, Origin::kShipped), {upgrade}, {"up"}), IsEmpty());
  EXPECT_EQ(Departures(List(text), {upgrade}, {"up"}).size(), 1u);
  upgrade.kind = Kind::kSkipped;
  EXPECT_THAT(Departures(List(text), {upgrade}, {"up"}), IsEmpty());
  EXPECT_EQ(List(text).Updated({upgrade}).Print(), text);
}

TEST(KnownFindingsTest, OnlyNewFailuresDepartFromTheListOfAnotherRelease) {
  const KnownFailures list = List(
      "# Why: x.md\na J-kept lost messages=3 must-fail\n"
      "b J-kept lost must-fail\nc J-kept lost must-fail\n",
      Origin::kOtherRelease);
  Verdict slow = Passing("d");
  slow.kind = Kind::kTimeout;
  EXPECT_THAT(Departures(list,
                         {Marked(list, Failing("a", "lost", 4)), Passing("b"),
                          Marked(list, Failing("c", "in plaintext")), slow},
                         {"a", "b", "c", "d"}),
              ElementsAre("c: fail otherwise than listed: in plaintext"));
}

constexpr char kRaceList[] = "# Why: x.md\na J-kept lost may-pass\n";

TEST(KnownRaceTest, AcceptsAPassAndTheListedFailureOnly) {
  const auto is_known = [](Verdict verdict, Kind kind) {
    verdict.kind = kind;
    Mark(List(kRaceList), verdict);
    EXPECT_EQ(Departures(List(kRaceList), {verdict}, {"a", "b"}).empty(),
              !verdict.primary.known.empty() || !verdict::IsFailure(verdict));
    return !verdict.primary.known.empty();
  };
  EXPECT_TRUE(is_known(Passing("a"), Kind::kPass));
  EXPECT_TRUE(is_known(Failing("a", "lost", 2), Kind::kFail));
  EXPECT_TRUE(is_known(Failing("a", "lost", 2), Kind::kCrashed));
  EXPECT_FALSE(is_known(Failing("a", "other"), Kind::kFail));
  EXPECT_FALSE(is_known(Failing("b", "lost", 2), Kind::kFail));
  EXPECT_FALSE(is_known(Passing("a"), Kind::kSkipped));
  EXPECT_FALSE(is_known(Passing("b"), Kind::kPass));
}

TEST(KnownRaceTest, APassExcusesNoFurtherFinding) {
  Verdict verdict = With(Passing("a"), "J-kept", "lost 2");
  verdict.findings[0].suite = verdict::Suite::kConformance;
  Mark(List(kRaceList), verdict);
  EXPECT_EQ(verdict.findings[0].known, "");
  EXPECT_FALSE(IsIncidental(verdict.findings[0]));
}

TEST(KnownRaceTest, AnUpdateKeepsTheMarkAndTakesItFromARelatedList) {
  const KnownFailures list = List(kRaceList);
  EXPECT_EQ(list.Updated({Passing("a")}).Print(), kRaceList);
  EXPECT_THAT(list.Unseen({Passing("a")}), ElementsAre("a J-kept lost may-pass"));
  EXPECT_EQ(list.Updated({Failing("a", "lost", 2)}).Print(), kRaceList);
  EXPECT_THAT(list.Unseen({Failing("a", "lost", 2)}), IsEmpty());
  EXPECT_EQ(list.Updated({Failing("a", "other")}).Print(),
            std::string(kRaceList) + "\n# unreviewed\na J-kept other may-pass # other\n");
  EXPECT_EQ(List("").Updated({Failing("a", "lost", 2)}, {list}).Print(), kRaceList);
  EXPECT_EQ(List("").Updated({Passing("a")}, {list}).Print(), "");
}

TEST(KnownRaceTest, RefusesAPatternAndAContradiction) {
  EXPECT_THAT(Read("# x.md\na* may-pass # m\n").status().message(), HasSubstr("one scenario"));
  for (const char* text : {"# x.md\na # m\na may-pass # m\n", "# x.md\na may-pass # m\na # m\n"})
    EXPECT_EQ(Read(text).status().message(), "T.txt:3: a is listed both with and without may-pass");
}

}  // namespace
}  // namespace atrest::policy
