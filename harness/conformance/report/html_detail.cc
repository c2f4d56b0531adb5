#include "harness/conformance/report/html_detail.h"

#include <algorithm>
#include <cctype>
#include <ostream>
#include <vector>

#include "harness/base/printable.h"
#include "harness/base/text.h"
#include "harness/conformance/report/crash_report.h"
#include "harness/conformance/report/explanation.h"
#include "harness/conformance/report/short_histories.h"
#include "harness/conformance/report/steps_of_harm.h"
#include "harness/scenario/verdict/enumeration.h"
#include "harness/scenario/verdict/known_race.h"
#include "reference/base/percent_coding.h"

namespace atrest::report {
namespace {

using verdict::RecordPart;
using verdict::RunSummary;
using verdict::Verdict;

std::string Hex(const std::string& bytes) {
  constexpr char kDigits[] = "0123456789abcdef";
  std::string text;
  for (const char c : bytes) {
    const auto byte = static_cast<uint8_t>(c);
    if (!text.empty()) text += ' ';
    text += {kDigits[byte >> 4], kDigits[byte & 15]};
  }
  return text;
}

std::string NameOf(const RecordPart& part) {
  if (part.kind == "clear") return "data in clear";
  return part.kind;
}

void AddRecord(pugi::xml_node parent, const verdict::ShownRecord& record) {
  pugi::xml_node figure = AddElement(parent, "figure", "record");
  AddElement(figure, "figcaption", "",
             record.name + ", in " + record.file + " at " + std::to_string(record.offset));
  pugi::xml_node bytes = AddElement(figure, "div", "bytes");
  for (const RecordPart& part : record.parts) {
    const uint64_t size = part.bytes.size() + part.left_out;
    pugi::xml_node span = AddElement(bytes, "span", part.kind);
    AddElement(span, "b", "", NameOf(part) + ", " + Counted(size, "byte"));
    std::string text = Hex(part.bytes);
    if (part.left_out > 0)
      text += part.bytes.empty() ? "not shown" : " and " + std::to_string(part.left_out) + " more";
    AddElement(span, "code", "", text);
  }
}

void AddContrast(pugi::xml_node parent, const verdict::Finding& finding,
                 const RunSummary& summary) {
  const auto found = summary.claims.find(finding.requirement);
  const std::string claim = found == summary.claims.end() ? "" : found->second;
  const bool is_told = !finding.expected.empty();
  if (!finding.requirement.empty()) {
    pugi::xml_node line = AddElement(parent, "p", "claim");
    AddElement(line, "b", "", finding.requirement);
    if (is_told) AddElement(line, "span", "", claim);
  }
  if (!finding.place.empty()) AddElement(parent, "p", "where", finding.place);
  pugi::xml_node sides = AddElement(parent, "div", "contrast");
  if (is_told || !claim.empty()) {
    pugi::xml_node expected = AddElement(sides, "div", "expected");
    AddElement(expected, "h4", "", "Expected");
    AddElement(expected, "p", "", is_told ? finding.expected : claim);
  }
  pugi::xml_node seen = AddElement(sides, "div", "seen");
  AddElement(seen, "h4", "", "Seen");
  AddElement(seen, "p", "", verdict::SeenOf(finding));
}

void AddLog(pugi::xml_node parent, const Verdict& verdict) {
  if (verdict.log.empty()) return;
  const auto lines = [](const std::vector<std::string>& log) {
    std::string text;
    for (const std::string& line : log) text += line + '\n';
    return text;
  };
  const auto worth_reading = LogWorthReading(verdict);
  if (!worth_reading.empty()) {
    AddElement(parent, "h4", "", "What the target warned of");
    AddElement(parent, "pre", "", lines(worth_reading));
  }
  if (worth_reading.size() == verdict.log.size()) return;
  pugi::xml_node whole = AddElement(parent, "details");
  AddElement(whole, "summary", "", "The whole log, " + Counted(verdict.log.size(), "line"));
  AddElement(whole, "pre", "", lines(verdict.log));
}

void AddShortHistories(pugi::xml_node parent, const verdict::Enumeration& all) {
  AddElement(parent, "h4", "",
             "Bounded exhaustive testing: " +
                 RowBound{all.depth, all.histories, all.tried, all.effects, all.pairs}.Text());
  for (const auto& [title, histories] :
       {std::pair("A step had no effect in these operation sequences", &all.effects.idle_histories),
        std::pair("An effect was not confirmed in these", &all.effects.unconfirmed_histories)}) {
    if (histories->empty()) continue;
    pugi::xml_node names = AddElement(parent, "details");
    AddElement(names, "summary", "", title);
    AddElement(names, "pre", "", Join(*histories, "\n"));
  }
  for (const auto& [reason, alike] : all.pairs.uncovered) {
    pugi::xml_node names = AddElement(parent, "details");
    AddElement(names, "summary", "", Counted(alike.count, "pair") + " not covered: " + reason);
    AddElement(names, "pre", "", Join(alike.names, "\n"));
  }
  if (all.groups.empty()) return;
  pugi::xml_node list = AddElement(parent, "ul");
  for (const verdict::HistoryGroup& group : all.groups) {
    std::string text = group.is_harm ? "Data loss, a leak or a crash" : "A harmless difference";
    if (!group.defect.empty()) text += " (" + group.defect + ")";
    text += " in " + std::to_string(group.count) + ", of which the shortest is \"" + group.history;
    text += "\": " + group.summary;
    if (!group.file.empty()) text += " (saved as " + group.file + ")";
    AddElement(list, "li", "", text);
  }
}

}  // namespace

pugi::xml_node AddElement(pugi::xml_node parent, const char* name, const std::string& kind,
                          const std::string& text) {
  pugi::xml_node node = parent.append_child(name);
  if (!kind.empty()) node.append_attribute("class") = kind.c_str();
  if (!text.empty()) node.append_child(pugi::node_pcdata).set_value(Printable(text, true).c_str());
  return node;
}

pugi::xml_node AddLink(pugi::xml_node parent, const std::string& text, const std::string& url) {
  pugi::xml_node link = AddElement(parent, "a", "", text);
  link.append_attribute("href") = url.c_str();
  return link;
}

void AddSearch(pugi::xml_node parent, const std::string& text) {
  AddLink(parent, text, "#q=" + PercentEncoded(text, kKeptInLinks));
}

void AddSearches(pugi::xml_node parent, const std::string& label,
                 const std::vector<std::string>& scenarios) {
  constexpr size_t kLinksMax = 20;
  if (scenarios.empty()) return;
  pugi::xml_node line = AddElement(parent, "p", "members", label);
  for (size_t i = 0; i < std::min(scenarios.size(), kLinksMax); ++i) {
    AddSearch(line, scenarios[i]);
    line.append_child(pugi::node_pcdata).set_value(" ");
  }
  if (scenarios.size() > kLinksMax)
    AddElement(line, "span", "", "and " + std::to_string(scenarios.size() - kLinksMax) + " more");
}

void AddDetail(pugi::xml_node parent, const policy::Failure& failure, const RunSummary& summary) {
  const Verdict& verdict = failure.verdict();
  const verdict::Finding& shown = failure.finding();
  AddElement(parent, "p", "title", verdict.title);
  if (!failure.is_new()) AddElement(parent, "p", "known", "Known defect: " + shown.known);
  if (failure.is_new() && !shown.defect.empty())
    AddElement(parent, "p", "known", RecordNote(shown));
  if (failure.is_primary() && verdict::PassedDespiteRace(verdict))
    AddElement(parent, "p", "known", verdict::ShownMessage(verdict));
  if (failure.kind() == verdict::Kind::kDisputed)
    AddElement(parent, "p", "known", "Documentation and server disagree: " + verdict.dispute);
  if (!shown.message.empty()) AddContrast(parent, shown, summary);
  if (failure.is_primary() && !verdict.findings.empty()) {
    AddElement(parent, "h4", "", "Also seen in this scenario");
    pugi::xml_node list = AddElement(parent, "ul");
    for (const verdict::Finding& finding : verdict.findings) {
      std::string state = finding.known.empty() ? "failure" : "known defect: " + finding.known;
      if (policy::Failure(verdict, finding).is_flaky()) state = "flaky";
      AddElement(list, "li", "", LineOf(finding) + " (" + state + ")");
    }
  }
  AddCrashDetail(parent, verdict.timeline.get(), shown.crash.get());
  if (verdict.enumeration) AddShortHistories(parent, *verdict.enumeration);
  if (const auto numbered = NumberedSteps(verdict, shown); !numbered.empty()) {
    AddElement(parent, "h4", "", "Steps");
    const std::string moment = failure.is_violation() ? MomentOfHarm(verdict, shown) : "";
    if (!moment.empty()) AddElement(parent, "p", "", "The failure shows in " + moment + ".");
    pugi::xml_node steps = AddElement(parent, "ol", "steps");
    for (const ShownStep& step : numbered)
      AddElement(steps, "li", "", step.text).append_attribute("value") = step.number;
  }
  if (failure.is_primary()) {
    for (const verdict::ShownRecord& record : verdict.records) AddRecord(parent, record);
  }
  AddLog(parent, verdict);
  if (failure.replay().empty()) return;
  AddElement(parent, "h4", "", "Run it again");
  AddElement(AddElement(parent, "div", "command"), "code", "", failure.replay());
}

void Print(pugi::xml_node node, std::ostream& out) {
  node.print(out, "", pugi::format_raw | pugi::format_no_empty_element_tags, pugi::encoding_utf8);
}

}  // namespace atrest::report
