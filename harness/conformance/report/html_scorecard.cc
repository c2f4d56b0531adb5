#include "harness/conformance/report/html_scorecard.h"

#include <sstream>
#include <string>

#include "harness/base/text.h"
#include "harness/conformance/report/html_detail.h"

namespace atrest::report {
namespace {

// Backticks in the text enclose code.
void AddDefectParagraph(pugi::xml_node parent, const std::string& label, const std::string& text) {
  if (text.empty()) return;
  pugi::xml_node paragraph = AddElement(parent, "p");
  if (!label.empty()) AddElement(paragraph, "b", "", label + ": ");
  std::istringstream parts(text);
  bool is_code = false;
  for (std::string part; std::getline(parts, part, '`'); is_code = !is_code)
    AddElement(paragraph, is_code ? "code" : "span", "", part);
}

void AddKnownDefect(pugi::xml_node parent, const ScoredDefect& scored,
                    const std::vector<Scorecard>& cards, const ScorecardRules& rules) {
  const suite::Defect& defect = scored.defect;
  pugi::xml_node entry = AddElement(parent, "details");
  pugi::xml_node head = AddElement(entry, "summary");
  if (!defect.id.empty()) {
    entry.append_attribute("id") = defect.id.c_str();
    AddElement(head, "span", "kind", defect.id);
  }
  AddElement(head, "span", "message", defect.summary);
  AddElement(
      head, "span", "count",
      cards.size() > 1 ? TargetsText(scored, cards) : Counted(scored.scenarios.size(), "scenario"));
  pugi::xml_node body = AddElement(entry, "div", "detail");
  AddDefectParagraph(body, "", defect.details);
  AddDefectParagraph(body, "To avoid it", defect.avoid);
  AddDefectParagraph(body, "To recover", defect.recover);
  if (!defect.id.empty() && !rules.page_url.empty()) {
    AddLink(AddElement(body, "p", "", "In the manual: "), rules.page + '#' + defect.id,
            rules.page_url + '#' + defect.id);
  }
  AddSearches(body, "Seen in: ", {scored.scenarios.begin(), scored.scenarios.end()});
}

void AddScoredCell(pugi::xml_node line, const ScoredRow& row, const Scorecard& card) {
  pugi::xml_node cell = AddElement(AddElement(line, "td"), "div");
  AddElement(AddElement(cell, "span"), "b", std::string("result ") + NameOf(row.result), row.state);
  AddElement(cell, "span", "count", CountsText(row.counts));
  pugi::xml_node links = AddElement(cell, "span", "links");
  for (const ScoredDefect& scored : card.defects) {
    const suite::Defect& defect = scored.defect;
    if (row.defects.contains(defect.id))
      AddLink(links, defect.id, '#' + defect.id).append_attribute("title") = defect.summary.c_str();
  }
}

}  // namespace

void AddScorecard(pugi::xml_node parent, const std::vector<Scorecard>& cards,
                  const ScorecardRules& rules) {
  if (rules.rows.empty()) return;
  pugi::xml_node section = AddElement(parent, "section", "scorecard");
  pugi::xml_node table = AddElement(AddElement(section, "div", "wide"), "table");
  pugi::xml_node names = AddElement(AddElement(table, "thead"), "tr");
  AddElement(names, "th", "", "Scorecard");
  for (const Scorecard& card : cards) AddElement(names, "th", "", card.target);
  pugi::xml_node body = AddElement(table, "tbody");
  for (size_t row = 0; row < rules.rows.size(); ++row) {
    if (!IsShown(row, cards, rules)) continue;
    pugi::xml_node line = AddElement(body, "tr");
    AddLink(AddElement(line, "td"), rules.rows[row].title, "#row=" + rules.rows[row].id);
    for (const Scorecard& card : cards) AddScoredCell(line, card.rows[row], card);
  }
  for (const std::string& note : CategoryNotes(cards)) AddElement(section, "p", "known", note);
}

void AddKnownDefects(pugi::xml_node parent, const std::vector<Scorecard>& cards,
                     const ScorecardRules& rules) {
  const std::vector<ScoredDefect> all = DefectsOf(cards);
  pugi::xml_node section;
  for (size_t i = 0; i < all.size(); ++i) {
    if (i == 0 || all[i].defect.cost != all[i - 1].defect.cost) {
      section = AddElement(parent, "section", "defects");
      AddElement(section, "h2", "", HeadingOf(all[i].defect.cost));
    }
    AddKnownDefect(section, all[i], cards, rules);
  }
}

}  // namespace atrest::report
