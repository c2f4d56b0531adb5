#include <gtest/gtest.h>

#include <fstream>
#include <nlohmann/json.hpp>
#include <pugixml.hpp>
#include <sstream>

#include "harness/base/printable.h"
#include "harness/conformance/report/reporter.h"

namespace atrest::report {
namespace {

using verdict::Kind;
using verdict::Suite;

verdict::Verdict Passed(const std::string& id, Suite suite) {
  verdict::Verdict verdict;
  verdict.scenario = id;
  verdict.title = "A title with <markup> & \"quotes\"";
  verdict.suite = suite;
  verdict.requirements = {"D-13"};
  verdict.seconds = 0.25;
  return verdict;
}

verdict::Verdict Failed(const std::string& id, Suite suite) {
  verdict::Verdict verdict = Passed(id, suite);
  verdict.kind = Kind::kFail;
  verdict.primary.oracle = verdict::Oracle::kModel;
  verdict.primary.requirement = "D-13";
  verdict.primary.message = "foo:1 must be delivered, but was not";
  verdict.primary.expected = "foo:1 must be delivered";
  verdict.primary.seen = "it was not";
  verdict.trace = {"start with encrypt=true, key in the environment=<right>: started",
                   "read foo from first: nothing was delivered"};
  verdict.log = {"[ERR] Error looking up message foo:1 (\x01\xff)"};
  verdict.replay = "atrest run crypto/one --target inproc";
  return verdict;
}

verdict::Verdict KnownFailure(const std::string& id) {
  verdict::Verdict verdict = Failed(id, Suite::kHardening);
  verdict.primary.known = "It does not check the order: standalone.md 3.7";
  verdict.primary.listing = {verdict.primary.known, "stan-12"};
  return verdict;
}

verdict::Verdict Disputed(const std::string& id) {
  verdict::Verdict verdict = Failed(id, Suite::kConformance);
  verdict.kind = Kind::kDisputed;
  verdict.dispute = "X-order";
  return verdict;
}

verdict::RunSummary Summary() {
  verdict::RunSummary summary;
  summary.target = "inproc";
  summary.target_version = "0.25.6";
  summary.harness_version = "0.1.0";
  summary.configuration = {{"seed", "1"}};
  summary.started_at = "2026-01-02T03:04:05Z";
  summary.seconds = 1.5;
  verdict::Verdict skipped = Passed("crypto/skipped", Suite::kConformance);
  skipped.kind = Kind::kSkipped;
  skipped.primary.message = "the target lacks the capability \"kill\"";
  verdict::Verdict undecided = Passed("crypto/undecided", Suite::kCompatibility);
  undecided.kind = Kind::kUndecided;
  undecided.primary.message = "nothing was seen within the bound";
  summary.verdicts = {Passed("crypto/passed", Suite::kConformance),
                      Failed("crypto/failed", Suite::kConformance),
                      skipped,
                      Failed("store/differs", Suite::kCompatibility),
                      undecided,
                      Failed("tamper/finding", Suite::kHardening),
                      KnownFailure("tamper/known"),
                      Disputed("crypto/disputed")};
  summary.claims = {{"D-13", "What was acknowledged is delivered."}};
  summary.planned = summary.verdicts.size();
  summary.calibration = "a start or stop takes up to 4 ms; the timeout for an answer is 10000 ms";
  summary.known_failures = "scenarios/known_failures/inproc.txt";
  summary.departures = {{"crypto/failed", "crypto/failed: fail, but not listed: foo:1 is <lost>"}};
  return summary;
}

std::string Report(const std::string& format, const verdict::RunSummary& summary = Summary()) {
  std::ostringstream out;
  const auto reporter = MakeReporter(format, out);
  suite::ScorecardRules rules;
  rules.rows = {{"tampering", "Tampering", {}, {"tamper/*"}}, {"other", "Other behaviour"}};
  rules.defects = {
      {.id = "stan-12", .cost = suite::DefectCost::kOther, .summary = "Messages can be swapped."}};
  reporter->set_rules(rules);
  reporter->RunStarting(summary);
  for (const verdict::Verdict& verdict : summary.verdicts) reporter->ScenarioEnded(verdict);
  reporter->RunEnded(summary);
  return out.str();
}

// Approved output: look at the difference, and if it is right accept it with ci/data/approve.py.
void ExpectApproved(const std::string& format, const std::string& file) {
  const std::string path = "fixtures/reports/" + file;
  std::ifstream approved(path, std::ios::binary);
  std::stringstream wanted;
  wanted << approved.rdbuf();
  const std::string got = Report(format);
  if (got != wanted.str()) std::ofstream(path + ".received", std::ios::binary) << got;
  EXPECT_EQ(got, wanted.str()) << "differs from " << path;
}

TEST(ReportTest, ConsoleIsAsApproved) { ExpectApproved("console", "console.txt"); }
TEST(ReportTest, JsonIsAsApproved) { ExpectApproved("json", "report.json"); }
TEST(ReportTest, MarkdownIsAsApproved) { ExpectApproved("markdown", "markdown.txt"); }
TEST(ReportTest, JunitIsAsApproved) { ExpectApproved("junit", "junit.xml"); }

TEST(ReportTest, JsonCanBeParsedWhateverTheTargetLogged) {
  const auto document = nlohmann::json::parse(Report("json"));
  EXPECT_EQ(document["scorecard"]["counts"]["scenarios"], 8);
  EXPECT_EQ(document["scorecard"]["counts"]["known"], 1);
  EXPECT_EQ(document["scorecard"]["counts"]["disputed"], 1);
  EXPECT_EQ(document["departures"].size(), 1);
  EXPECT_EQ(document["exit"], 1);
  EXPECT_EQ(document["scenarios"][3]["verdict"], "differs");
}

TEST(ReportTest, JunitHasNoCharacterThatXmlForbidsWhateverTheTargetIsCalled) {
  verdict::RunSummary summary = Summary();
  summary.target = "one\x01two";
  summary.verdicts[0].scenario = "a\x02/b\x03";
  const std::string report = Report("junit", summary);
  EXPECT_EQ(report.find("&#"), std::string::npos);
  EXPECT_NE(report.find("atrest one\\x01two"), std::string::npos);
  EXPECT_NE(report.find("a\\x02"), std::string::npos);
}

TEST(ReportTest, JunitCountsBySuiteAndIsWellFormed) {
  pugi::xml_document document;
  ASSERT_TRUE(document.load_string(Report("junit").c_str()));
  const pugi::xml_node conformance = document.child("testsuites").first_child();
  EXPECT_STREQ(conformance.attribute("name").value(), "conformance");
  EXPECT_EQ(conformance.attribute("tests").as_int(), 4);
  EXPECT_EQ(conformance.attribute("failures").as_int(), 1);
  EXPECT_EQ(conformance.attribute("skipped").as_int(), 2);
  const pugi::xml_node compatibility = conformance.next_sibling();
  // It is not on the list of known failures that is in force.
  EXPECT_EQ(compatibility.attribute("failures").as_int(), 1);
  EXPECT_EQ(compatibility.attribute("errors").as_int(), 1);
}

TEST(ReportTest, JunitOfAnInterruptedRunHasAnError) {
  verdict::RunSummary summary = Summary();
  summary.verdicts.resize(1);
  summary.departures.clear();
  summary.interrupted = 2;
  pugi::xml_document document;
  ASSERT_TRUE(document.load_string(Report("junit", summary).c_str()));
  EXPECT_EQ(document.child("testsuites").attribute("tests").as_int(), 2);
  EXPECT_STREQ(
      document.select_node("//error/@message").attribute().value(),
      "undecided: the run was interrupted by signal 2; 1 of 8 scenarios completed");
}

TEST(PrintableTest, KeepsTextAndEscapesTheRest) {
  EXPECT_EQ(Printable("été \xe9\x9d\xa2 \xf0\x9f\x94\x91"), "été \xe9\x9d\xa2 \xf0\x9f\x94\x91");
  EXPECT_EQ(Printable("a\nb\x1b[2J"), "a\\x0ab\\x1b[2J");
  EXPECT_EQ(Printable("a\nb", true), "a\nb");
  EXPECT_EQ(Printable("\xff\xc0\x80\xed\xa0\x80"), "\\xff\\xc0\\x80\\xed\\xa0\\x80");
}

TEST(ReportTest, UnknownFormatsHaveNoReporter) {
  std::ostringstream out;
  EXPECT_EQ(MakeReporter("tap", out), nullptr);
}

}  // namespace
}  // namespace atrest::report
