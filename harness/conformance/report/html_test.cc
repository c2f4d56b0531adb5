#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <nlohmann/json.hpp>
#include <sstream>

#include "harness/conformance/report/html_data.h"
#include "harness/conformance/report/html_reporter.h"

namespace atrest::report {
namespace {

using testing::HasSubstr;
using testing::Not;
using verdict::Kind;

constexpr char kHostile[] = "</script><script>alert(1)</script><img src=x onerror=alert(2)>";

verdict::RunSummary RunOf(const std::string& target) {
  verdict::RunSummary summary;
  summary.target = target;
  summary.claims = {{"D-01", "Payloads are sealed"}};
  verdict::Verdict passed;
  passed.scenario = "a/passes";
  passed.requirements = {"D-01"};
  verdict::Verdict failed = passed;
  failed.scenario = "a/fails";
  failed.title = kHostile;
  failed.kind = Kind::kFail;
  failed.primary.requirement = "D-01";
  failed.primary.message = std::string("foo:1 must be sealed, but is ") + kHostile;
  failed.primary.expected = "foo:1 must be sealed";
  failed.primary.seen = std::string("it is ") + kHostile;
  failed.trace = {kHostile};
  failed.log = {std::string("[ERR] ") + kHostile + "\xff"};
  failed.replay = "atrest run a/fails --target 'x y'";
  failed.records = {{"foo:1", "foo/msgs.1.dat", 4, {{"length", std::string("\x01\0\xff", 3), 1}}}};
  summary.verdicts = {passed, failed};
  return summary;
}

std::string Page(const std::vector<verdict::RunSummary>& runs) {
  std::ostringstream out;
  WriteHtml(runs, {}, out);
  return out.str();
}

TEST(HtmlTest, TextStaysText) {
  const std::string page = Page({RunOf(kHostile)});
  EXPECT_THAT(page, Not(HasSubstr("<script>alert")));
  EXPECT_THAT(page, Not(HasSubstr("<img")));
  EXPECT_THAT(page, HasSubstr("&lt;img src=x onerror=alert(2)&gt;"));
}

TEST(HtmlTest, APageNeedsNoNetwork) {
  verdict::RunSummary run = RunOf("t");
  run.verdicts.pop_back();  // its texts may name anything
  const std::string page = Page({run});
  for (const char* const outside : {"http:", "https:", "src=", "@import", "url(", "<link"})
    EXPECT_THAT(page, Not(HasSubstr(outside)));
}

TEST(HtmlTest, AFailureIsShownWithAllThatIsKnownOfIt) {
  const std::string page = Page({RunOf("t")});
  for (const char* const part :
       {"<b>D-01</b><span>Payloads are sealed</span>",
        "<h4>Expected</h4><p>foo:1 must be sealed</p>", "<h4>Seen</h4><p>it is &lt;",
        "<b>length, 4 bytes</b><code>01 00 ff and 1 more</code>",
        "<code>atrest run a/fails --target 'x y'</code>"})
    EXPECT_THAT(page, HasSubstr(part));
}

TEST(HtmlTest, DataHasARowForEachScenarioAndACellForEachRun) {
  verdict::RunSummary early = RunOf("second");
  early.verdicts.pop_back();
  const std::string text = ScenarioData({RunOf("first"), early}, {});
  EXPECT_EQ(text.find('<'), std::string::npos);
  const auto data = nlohmann::json::parse(text);
  EXPECT_EQ(data["targets"], nlohmann::json({"first", "second"}));
  ASSERT_EQ(data["rows"].size(), 2);
  const auto& cells = data["rows"][1][4];
  EXPECT_EQ(data["rows"][1][0], "a/fails");
  EXPECT_EQ(data["kinds"][cells[0][0].get<size_t>()], "failed");
  EXPECT_THAT(data["details"][cells[0][2].get<size_t>()].get<std::string>(),
              HasSubstr("Payloads are sealed"));
  EXPECT_TRUE(cells[1].is_null());
}

}  // namespace
}  // namespace atrest::report
