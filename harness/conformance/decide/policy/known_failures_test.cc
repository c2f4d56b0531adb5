#include "harness/conformance/decide/policy/known_failures.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "harness/conformance/decide/policy/testing/departures.h"

namespace atrest::policy {
namespace {

using testing::ElementsAre;
using testing::EndsWith;
using testing::IsEmpty;
using testing::StartsWith;
using verdict::Kind;

constexpr char kList[] = R"(# Of the target T.

# It does not check the order: standalone.md 3.7
b/two - lost evidence="sequence 2" must-fail # an earlier wording
a/one - lost evidence="step \"all\": accepted # silently" must-fail
)";

verdict::Verdict Of(const std::string& id, Kind kind, const std::string& evidence = "") {
  verdict::Verdict verdict;
  verdict.scenario = id;
  verdict.kind = kind;
  verdict.primary = {.message = evidence, .symptom = "lost", .evidence = evidence};
  return verdict;
}

KnownFailures Parsed(const std::string& text) {
  const auto known = KnownFailures::Parse("T.txt", text);
  EXPECT_TRUE(known.ok()) << known.status().message();
  return known.value();
}

std::string ErrorOf(const std::string& text) {
  return KnownFailures::Parse("T.txt", text).status().message();
}

// What departs when these are the verdicts of a run, and ALL the scenarios there are.
std::vector<std::string> DeparturesOf(std::vector<verdict::Verdict> verdicts,
                                      const std::set<std::string>& all = {"a/one", "b/two", "c"}) {
  const KnownFailures known = Parsed(kList);
  for (verdict::Verdict& verdict : verdicts) Mark(known, verdict);
  return Departures(known, verdicts, all);
}

TEST(KnownFailuresTest, WhatFailsAsListedIsMarkedWithItsReason) {
  auto verdict = Of("a/one", Kind::kFail, "step \"all\": accepted # silently");
  Mark(Parsed(kList), verdict);
  EXPECT_EQ(verdict.primary.known, "It does not check the order: standalone.md 3.7");
  EXPECT_THAT(DeparturesOf({verdict, Of("c", Kind::kPass)}), IsEmpty());
}

TEST(KnownFailuresTest, ALibraryMayAddDetailsToAListedError) {
  const KnownFailures known =
      Parsed("# x.md\na - lost evidence=\"refused: file size too small\"\n");
  auto reworded = Of("a", Kind::kFail, "refused: file size too small 4096");
  Mark(known, reworded);
  EXPECT_EQ(reworded.primary.known, "x.md");
  auto other = Of("a", Kind::kFail, "refused: invalid database");
  Mark(known, other);
  EXPECT_EQ(other.primary.known, "");
}

TEST(KnownFailuresTest, ControlCharactersOfAMessageAreEscaped) {
  auto verdict = Of("a", Kind::kCrashed, "two\nlines");
  Mark(Parsed("# x.md\na # two\\x0alines\n"), verdict);
  EXPECT_EQ(verdict.primary.known, "x.md");
}

TEST(KnownFailuresTest, AListIsReadHoweverItWasSaved) {
  const std::string clean = "# x.md\na # it refused:\n\n# y.md\nb -\tLost Must-Fail\n";
  const auto marks = [&](const std::string& text) {
    auto first = Of("a", Kind::kFail, "it refused: ");
    auto second = Of("b", Kind::kFail, "lost");
    const KnownFailures known = Parsed(text);
    Mark(known, first);
    Mark(known, second);
    return first.primary.known + " " + second.primary.known;
  };
  std::string crlf;
  std::string utf16 = "\xFF\xFE";
  for (const char c : clean) {
    crlf += c == '\n' ? std::string("\r\n") : std::string(1, c);
    utf16 += {c, '\0'};
  }
  EXPECT_EQ(marks(clean), "x.md y.md");
  EXPECT_EQ(marks(crlf), "x.md y.md");
  EXPECT_EQ(marks("\xEF\xBB\xBF" + clean), "x.md y.md");
  EXPECT_EQ(marks(utf16), "x.md y.md");
  EXPECT_EQ(marks("# x.md\na # it refused: \xC2\xA0\n \t\n# y.md\nb # lost  \n"), "x.md y.md");
}

TEST(KnownFailuresTest, EverythingElseDeparts) {
  EXPECT_THAT(DeparturesOf({Of("c", Kind::kFail, "lost")}),
              ElementsAre("c: fail, but not listed: lost"));
  EXPECT_THAT(DeparturesOf({Of("c", Kind::kTimeout, "late")}), IsEmpty()) << "it is a doubt";
  verdict::Verdict unasked = Of("b/two", Kind::kSkipped);
  unasked.obstacle = verdict::Obstacle::kSetup;
  EXPECT_THAT(DeparturesOf({unasked}), IsEmpty());
  EXPECT_THAT(DeparturesOf({Of("b/two", Kind::kPass)}),
              ElementsAre("b/two: listed, but its verdict is pass"));
  EXPECT_THAT(DeparturesOf({Of("b/two", Kind::kSkipped)}),
              ElementsAre("b/two: listed, but its verdict is skipped"));
  EXPECT_THAT(DeparturesOf({Of("b/two", Kind::kDisputed)}),
              ElementsAre("b/two: listed, but its verdict is disputed"));
  EXPECT_THAT(DeparturesOf({Of("b/two", Kind::kFail, "sequence 3")}),
              ElementsAre("b/two: fail otherwise than listed: sequence 3"));
  EXPECT_THAT(DeparturesOf({}, {"a/one"}),
              ElementsAre("b/two: listed, but there is no such scenario"));
}

TEST(KnownFailuresTest, AHarnessErrorSaysNothing) {
  EXPECT_THAT(DeparturesOf({Of("b/two", Kind::kHarnessError), Of("c", Kind::kHarnessError)}),
              IsEmpty());
}

TEST(KnownFailuresTest, AnEntryNeedsAReasonWithALink) {
  EXPECT_EQ(ErrorOf("a # m\n"), "T.txt:1: no reason stands above the entry");
  EXPECT_EQ(ErrorOf("# head\n\na # m\n"), "T.txt:3: no reason stands above the entry");
  EXPECT_EQ(ErrorOf("# because\na # m\n"),
            "T.txt:2: the reason above has no link (a URL, or the path of a document)");
  EXPECT_EQ(ErrorOf("# unreviewed\na # m\n"), "");
  EXPECT_EQ(ErrorOf("# https://example.org/7\na # m\n"), "");
  EXPECT_EQ(ErrorOf("# (see wire.md, 2.1)\na # m\n"), "");
  EXPECT_EQ(ErrorOf("# x.md\na\n"),
            "T.txt:2: an entry is the id of a defect, such as js-21, or \"SCENARIOS REQUIREMENT "
            "EFFECT\"");
  EXPECT_EQ(ErrorOf("# x.md\na # m\n# y.md\na # n\n"), "T.txt:4: a is listed twice");
}

TEST(KnownFailuresTest, AnUpdateKeepsTheHeadAndTheReasonsOfWhatFailsAsListed) {
  const KnownFailures before = Parsed(std::string(kList) + "d # m\n");
  const auto updated = before.Updated({Of("c", Kind::kFail, "new"), Of("b/two", Kind::kFail, "gap"),
                                       Of("a/one", Kind::kPass), Of("d", Kind::kCrashed, "m")});
  constexpr char kWanted[] = R"(# Of the target T.

# It does not check the order: standalone.md 3.7
d - lost evidence=m must-fail # m

# unreviewed
b/two - lost evidence=gap must-fail # gap
c - lost evidence=new must-fail # new
)";
  EXPECT_EQ(updated.Print(), kWanted);
  EXPECT_EQ(Parsed(kWanted).Print(), kWanted);
  EXPECT_THAT(
      updated.ChangesFrom(before),
      ElementsAre(StartsWith("changed: b/two - lost evidence=gap must-fail # gap, it was: b"),
                  "added: c - lost evidence=new must-fail # new", EndsWith("it was: d # m"),
                  StartsWith("dropped: a/one")));
  EXPECT_THAT(updated.ChangesFrom(updated), IsEmpty());
}

TEST(KnownFailuresTest, NoListIsMadeOfARunThatSaysNothingLasting) {
  const auto why = [](const verdict::RunSummary& summary) {
    return KnownFailures::MayUpdateFrom(summary).message();
  };
  verdict::RunSummary summary;
  summary.verdicts = {Of("a", Kind::kCrashed, "m"), Of("b", Kind::kFail, "m")};
  EXPECT_EQ(why(summary), "");
  summary.verdicts.push_back(Of("c", Kind::kTimeout, "late"));
  EXPECT_EQ(why(summary), "c: timeout: late");
  summary.verdicts.back() = Of("c", Kind::kUndecided, "u");
  EXPECT_EQ(why(summary), "c: undecided: u");
  summary.verdicts.back() = Of("c", Kind::kHarnessError, "h");
  EXPECT_EQ(why(summary), "c: harness-error: h");
  summary.trouble = "exit 5";
  EXPECT_EQ(why(summary), "the target was not ready for any scenario: exit 5");
}

TEST(KnownFailuresTest, AHeadAloneStaysOne) {
  const auto updated = Parsed("# Of the target T.\n").Updated({Of("c", Kind::kFail, "m")});
  EXPECT_EQ(updated.Print(),
            "# Of the target T.\n\n# unreviewed\nc - lost evidence=m must-fail # m\n");
}

}  // namespace
}  // namespace atrest::policy
