// Lists of known failures that were written for an earlier suite.
#include "harness/conformance/policy/list_supplement.h"

#include <gtest/gtest.h>

#include <string>

#include "harness/conformance/policy/decision.h"
#include "reference/env/posix_env.h"

namespace atrest::policy {
namespace {

constexpr char kOf01[] = "crypto/round_trip/aes_restart";
constexpr char kOf02[] = "jetstream/disk/encrypted";
constexpr char kOf03[] = "jetstream/config/empty_key";

class ListSupplementTest : public testing::Test {
 protected:
  static KnownFailures ListOf(const std::string& text) {
    return KnownFailures::Parse("list.txt", text, [](const std::string&) { return true; }).value();
  }

  static std::string Naming(const std::string& id) { return "# README.md\n" + id + " # lost\n"; }

  static verdict::Verdict FailureOf(const std::string& id, const std::string& message = "lost") {
    verdict::Verdict verdict;
    verdict.scenario = id;
    verdict.kind = verdict::Kind::kFail;
    verdict.primary.requirement = "J-kept";
    verdict.primary.message = message;
    return verdict;
  }

  std::string VersionOf(const std::string& text) const {
    return SuiteOfList(ListOf(text), suite_).value().value_or(suite::SuiteVersion{}).version;
  }

  // VERDICT after a list of VERSION with the text OWN, and the shipped list, have marked it.
  verdict::Verdict Marked(const verdict::Verdict& verdict, const std::string& version,
                          const std::string& own = "") const {
    const KnownFailures list = ListOf(own);
    const KnownFailures shipped =
        ListOf(Naming(kOf02) + Naming(kOf03) + "* J-kept # *\n* H-names # subjects\n");
    return Decide(verdict,
                  {.known = list,
                   .supplement = ListSupplement(list, suite_.Version(version).value(), shipped)});
  }

  env::PosixFileSystem files_;
  const suite::Suite suite_ = suite::Suite::Open(files_, ".").value();
};

TEST_F(ListSupplementTest, AListBelongsToTheOldestSuiteThatHasItsScenarios) {
  EXPECT_EQ(VersionOf(Naming(kOf01)), "0.1");
  EXPECT_EQ(VersionOf(Naming(kOf01) + Naming(kOf02)), "0.2");
  EXPECT_EQ(VersionOf(Naming(kOf03) + Naming(kOf01)), "0.3");
  EXPECT_EQ(VersionOf(Naming("no/such/scenario")), "");
}

TEST_F(ListSupplementTest, AListThatNamesNoScenarioBelongsToNoSuite) {
  for (const char* text : {"", "# Nothing fails.\n", "# Why: README.md\n* H-names # subjects\n"})
    EXPECT_EQ(VersionOf(text), "") << text;
}

TEST_F(ListSupplementTest, TheRecordedVersionDecides) {
  for (const char* mark : {"# Suite version: 0.3\n", "#SUITE VERSION:0.3.0 \r\n",
                           "\xEF\xBB\xBF# Ours.\n# suite version: 0.3\n\n"})
    EXPECT_EQ(VersionOf(mark + Naming(kOf01)), "0.3") << mark;
  EXPECT_EQ(VersionOf("# Suite version: 0.2\n"), "0.2");
  EXPECT_EQ(VersionOf("# Suite version: 99.1\n" + Naming(kOf01)), "");
  EXPECT_EQ(VersionOf("# Suite version: whichever is current\n\n" + Naming(kOf01)), "0.1");
}

TEST_F(ListSupplementTest, TheRecordedVersionIsPrintedAndIsNoPartOfAReason) {
  const std::string text = "# Ours.\n# Suite version: 0.2\n\n" + Naming(kOf01);
  EXPECT_EQ(ListOf(text).Print(), text);
  EXPECT_EQ(ListOf("# Suite version: 0.2\n" + Naming(kOf01)).Print(),
            "# Suite version: 0.2\n\n" + Naming(kOf01));
}

TEST_F(ListSupplementTest, TheShippedListAppliesOnlyToNewerScenariosThatTheListDoesNotName) {
  EXPECT_NE(Marked(FailureOf(kOf03), "0.2").primary.known, "");
  EXPECT_EQ(Marked(FailureOf(kOf03), "0.3").primary.known, "");
  EXPECT_EQ(Marked(FailureOf(kOf02), "0.2").primary.known, "");
  EXPECT_EQ(Marked(FailureOf(kOf03, "other"), "0.2", Naming(kOf03)).primary.known, "");
}

TEST_F(ListSupplementTest, AFailureThatNoListNamesStaysUnknown) {
  verdict::Verdict verdict = FailureOf(kOf03, "other");
  verdict.primary.requirement = "J-wrong-key";
  EXPECT_EQ(Marked(verdict, "0.2").primary.known, "");
}

TEST_F(ListSupplementTest, TheShippedListAppliesToNewerChecksOfOlderScenarios) {
  verdict::Verdict verdict = FailureOf(kOf02, "other");
  verdict.primary.check = verdict::Check::kStreamRules;
  verdict.findings = {{.requirement = "H-names", .message = "subjects"},
                      {.requirement = "H-names", .message = "payloads"}};
  const verdict::Verdict by_older = Marked(verdict, "0.2");
  EXPECT_NE(by_older.primary.known, "");
  EXPECT_NE(by_older.findings[0].known, "");
  EXPECT_EQ(by_older.findings[1].known, "");
  const verdict::Verdict by_current = Marked(verdict, "0.3");
  EXPECT_EQ(by_current.primary.known, "");
  EXPECT_EQ(by_current.findings[0].known, "");
}

TEST_F(ListSupplementTest, OfTheAdditionalFindingsOnlyThoseOfNewerChecksAreSupplemented) {
  verdict::Verdict verdict = FailureOf(kOf02, "other");
  const verdict::Finding older{.requirement = "H-names", .message = "subjects"};
  verdict.findings = {older, older};
  verdict.findings.back().check = verdict::Check::kRefusal;
  const verdict::Verdict marked = Marked(verdict, "0.5");
  EXPECT_EQ(marked.findings.front().known, "");
  EXPECT_NE(marked.findings.back().known, "");
}

}  // namespace
}  // namespace atrest::policy
