#include "harness/conformance/report/html_reporter.h"

#include <algorithm>
#include <cstdio>
#include <map>
#include <string>

#include "harness/base/page_assets.h"
#include "harness/base/printable.h"
#include "harness/base/text.h"
#include "harness/conformance/decide/policy/causes.h"
#include "harness/conformance/decide/policy/exit_code.h"
#include "harness/conformance/report/comparison.h"
#include "harness/conformance/report/explanation.h"
#include "harness/conformance/report/html_data.h"
#include "harness/conformance/report/html_detail.h"
#include "harness/conformance/report/html_scorecard.h"
#include "harness/conformance/report/outcome.h"
#include "harness/scenario/verdict/known_race.h"

namespace atrest::report {
namespace {

using verdict::RunSummary;
using verdict::Suite;
using verdict::Verdict;

constexpr size_t kCausesMax = 200;

const char* MoodOf(const Headline& headline) {
  switch (headline.mood) {
    case Headline::Mood::kGood:
      return "good";
    case Headline::Mood::kUnsure:
      return "unsure";
    case Headline::Mood::kBad:
      return "bad";
  }
  return "";
}

std::string Named(const RunSummary& summary) {
  return summary.target + " " + summary.target_version;
}

void AddRun(pugi::xml_node parent, const RunSummary& summary, const Scorecard& card) {
  const Headline headline = HeadlineOf(summary);
  // Green would suggest that a server with known defects has none.
  const bool is_flawed =
      headline.mood == Headline::Mood::kGood && !(card.defects.empty() && card.failures.empty());
  pugi::xml_node section = AddElement(
      parent, "section", std::string("run ") + (is_flawed ? "unsure" : MoodOf(headline)));
  AddElement(section, "h2", "", card.target);
  pugi::xml_node line = AddElement(section, "p", "headline");
  const bool has_defects = is_flawed && !card.defects.empty();
  AddElement(line, "b", "", headline.word + (has_defects ? " with known defects" : ""));
  AddElement(line, "span", "", headline.text);
  AddElement(section, "p", "", CountsLine(summary));
  for (const std::string& notice : NoticesOf(summary)) AddElement(section, "p", "known", notice);
  char seconds[32];
  std::snprintf(seconds, sizeof seconds, "%.1f s", summary.seconds);
  std::string about = "atrest " + summary.harness_version + ", " + summary.started_at + ", " +
                      seconds + ", exit " +
                      std::to_string(static_cast<int>(policy::ExitCodeOf(summary)));
  AddElement(section, "p", "about", about);
  if (const std::string circumstances = CircumstancesOfRun(summary); !circumstances.empty())
    AddElement(section, "p", "about", "A test of " + card.target + ", " + circumstances);
}

void AddMembers(pugi::xml_node parent, const policy::Cause& cause, const RunSummary& summary) {
  std::vector<std::string> others;
  for (size_t i = 1; i < cause.members.size(); ++i)
    others.push_back(summary.verdicts[cause.members[i]].scenario);
  AddSearches(parent, "The same in: ", others);
}

void AddCause(pugi::xml_node parent, const policy::Cause& cause, const RunSummary& summary) {
  const policy::Failure& first = cause.example;
  pugi::xml_node head = AddElement(parent, "summary");
  const Outcome outcome = OutcomeOf(first, policy::ModeOf(summary));
  AddElement(head, "span", "kind " + outcome.word, outcome.Text());
  AddElement(head, "span", "message", verdict::Summary(first.finding()));
  AddElement(head, "span", "count", first.finding().requirement);
  AddElement(head, "span", "count", Counted(cause.members.size(), "scenario"));
  pugi::xml_node body = AddElement(parent, "div", "detail");
  AddSearch(AddElement(body, "p", "scenario"), first.verdict().scenario);
  AddDetail(body, first, summary);
  AddMembers(body, cause, summary);
}

void AddCauses(pugi::xml_node parent, const std::string& title,
               const std::vector<policy::Cause>& causes, const RunSummary& summary) {
  if (causes.empty()) return;
  pugi::xml_node section = AddElement(parent, "section", "causes");
  AddElement(section, "h2", "", title);
  for (size_t i = 0; i < std::min(causes.size(), kCausesMax); ++i)
    AddCause(AddElement(section, "details"), causes[i], summary);
  if (causes.size() > kCausesMax)
    AddElement(section, "p", "", "and " + Counted(causes.size() - kCausesMax, "more cause"));
}

void AddList(pugi::xml_node parent, const std::string& title,
             const std::vector<std::string>& lines) {
  if (lines.empty()) return;
  pugi::xml_node section = AddElement(parent, "section");
  AddElement(section, "h2", "", title);
  pugi::xml_node list = AddElement(section, "ul");
  for (const std::string& line : lines) AddElement(list, "li", "", line);
}

void AddFailures(pugi::xml_node parent, const RunSummary& summary, bool is_one_of_several) {
  std::vector<policy::Cause> grave;
  std::vector<policy::Cause> others;
  std::vector<policy::Cause> differences;
  for (const policy::Cause& cause : policy::CausesOf(summary)) {
    const bool is_difference = policy::IsDifference(cause.example, policy::ModeOf(summary));
    auto& harmless = is_difference ? differences : others;
    (cause.fails_run ? grave : harmless).push_back(cause);
  }
  const std::string where = is_one_of_several ? " in " + Named(summary) : "";
  AddCauses(parent, "Failures" + where, grave, summary);
  if (pugi::xml_node first = parent.last_child().child("details"); !grave.empty())
    first.append_attribute("open") = "";
  AddList(parent, "Results that do not match " + summary.known_failures, OtherDepartures(summary));
  AddCauses(parent, "Failures that only --ci counts" + where, others, summary);
  AddCauses(parent, HeadingOfDifferences(summary) + where, differences, summary);
}

// What the scenarios of a suite showed of one requirement.
struct Tally {
  size_t passed = 0;
  size_t broken = 0;
  size_t known = 0;
  size_t other = 0;
};

std::map<std::string, Tally> TalliesOf(const RunSummary& summary, Suite suite) {
  std::map<std::string, Tally> tallies;
  for (const Verdict* applicable : Applicable(summary)) {
    const Verdict& verdict = *applicable;
    std::map<std::string, bool> is_new;  // by requirement, so that a scenario counts once
    for (const verdict::Finding& finding : verdict.findings) {
      if (finding.suite == suite && finding.requirement != verdict.primary.requirement)
        is_new[finding.requirement] |= finding.known.empty() && !finding.recurrence.is_outvoted;
    }
    for (const auto& [id, broken] : is_new) ++(broken ? tallies[id].broken : tallies[id].known);
    if (verdict.suite != suite) continue;
    if (verdict::PassedDespiteRace(verdict)) {
      for (const std::string& id : verdict.requirements) ++tallies[id].known;
      continue;
    }
    const bool is_right = verdict::IsPass(verdict);
    const bool is_blamed =
        verdict.kind == verdict::Kind::kFail && !verdict.primary.requirement.empty();
    for (const std::string& id : verdict.requirements) {
      if (is_blamed && id == verdict.primary.requirement) continue;
      ++(is_right ? tallies[id].passed : tallies[id].other);
    }
    if (!is_blamed) continue;
    Tally& tally = tallies[verdict.primary.requirement];
    ++(verdict.primary.known.empty() ? tally.broken : tally.known);
  }
  return tallies;
}

void AddTally(pugi::xml_node row, const Tally& tally, bool is_unsupported) {
  std::string text;
  const auto add = [&](size_t count, const char* word) {
    if (count > 0) text += (text.empty() ? "" : ", ") + std::to_string(count) + " " + word;
  };
  add(tally.broken, "failed");
  add(tally.known, "with known defects");
  add(tally.passed, "passed");
  if (text.empty()) text = is_unsupported ? kUnsupportedText : "not tested";
  const char* kind = tally.broken > 0 ? "bad" : tally.known > 0 ? "unsure" : "good";
  AddElement(row, "td", tally.passed + tally.broken + tally.known == 0 ? "none" : kind, text);
}

void AddRequirements(pugi::xml_node parent, const std::vector<RunSummary>& runs,
                     const std::vector<Scorecard>& cards, const ScorecardRules& rules) {
  pugi::xml_node section = AddElement(parent, "section", "requirements");
  AddElement(section, "h2", "", "Requirements");
  for (const Suite suite : {Suite::kConformance, Suite::kCompatibility, Suite::kHardening}) {
    std::map<std::string, std::vector<Tally>> rows;
    size_t broken = 0;
    for (size_t run = 0; run < runs.size(); ++run) {
      for (const auto& [id, tally] : TalliesOf(runs[run], suite)) {
        auto& row = rows.try_emplace(id, runs.size()).first->second;
        row[run] = tally;
        broken += tally.broken > 0 ? 1 : 0;
      }
    }
    if (rows.empty()) continue;
    pugi::xml_node part = AddElement(section, "details");
    pugi::xml_node head = AddElement(part, "summary");
    AddElement(head, "span", "message", verdict::NameOf(suite));
    AddElement(head, "span", "count",
               Counted(rows.size(), "requirement") +
                   (broken > 0 ? ", " + std::to_string(broken) + " failed" : std::string()));
    pugi::xml_node table = AddElement(AddElement(part, "div", "wide"), "table");
    pugi::xml_node names = AddElement(AddElement(table, "thead"), "tr");
    AddElement(names, "th", "", "Id");
    AddElement(names, "th", "", "What it says");
    for (const RunSummary& run : runs) AddElement(names, "th", "", run.target);
    pugi::xml_node body = AddElement(table, "tbody");
    for (const auto& [id, tallies] : rows) {
      pugi::xml_node row = AddElement(body, "tr");
      AddSearch(AddElement(row, "td"), id);
      const auto claim = runs[0].claims.find(id);
      AddElement(row, "td", "", claim == runs[0].claims.end() ? "" : claim->second);
      const auto subject = rules.RowOfRequirement(id);
      for (size_t run = 0; run < runs.size(); ++run)
        AddTally(row, tallies[run], subject && cards[run].rows[*subject].is_unsupported);
    }
  }
}

void AddDifferences(pugi::xml_node parent, const std::vector<ComparedScenario>& differences,
                    const std::vector<Scorecard>& cards) {
  if (differences.empty()) return;
  pugi::xml_node part = AddElement(AddElement(parent, "section"), "details");
  if (differences.size() <= kCausesMax) part.append_attribute("open") = "";
  AddElement(part, "summary", "",
             "The results differ in " + Counted(differences.size(), "scenario"));
  pugi::xml_node table = AddElement(AddElement(part, "div", "wide"), "table");
  pugi::xml_node names = AddElement(AddElement(table, "thead"), "tr");
  AddElement(names, "th", "", "Scenario");
  for (const Scorecard& card : cards) AddElement(names, "th", "", card.target);
  pugi::xml_node body = AddElement(table, "tbody");
  for (const ComparedScenario& difference : differences) {
    pugi::xml_node row = AddElement(body, "tr");
    AddSearch(AddElement(row, "td"), difference.scenario);
    for (const std::string& result : difference.results) AddElement(row, "td", "", result);
  }
}

void AddScenarios(pugi::xml_node parent) {
  pugi::xml_node section = AddElement(parent, "section", "scenarios");
  section.append_attribute("id") = "scenarios";
  AddElement(section, "h2", "", "Scenarios");
  AddElement(section, "noscript", "", "This list needs JavaScript.");
}

}  // namespace

void HtmlReporter::RunEnded(const RunSummary& summary) { WriteHtml({summary}, rules(), out_); }

void WriteHtml(const std::vector<RunSummary>& runs, const ScorecardRules& rules,
               std::ostream& out) {
  const std::vector<Scorecard> cards = ScorecardsOf(runs, rules);
  std::string title = "atrest:";
  for (const RunSummary& run : runs) title += " " + run.target + " " + HeadlineOf(run).word;
  pugi::xml_document document;
  pugi::xml_node main = AddElement(document, "main");
  AddElement(main, "h1", "", "Encryption at rest");
  pugi::xml_node summaries = AddElement(main, "div", "runs");
  for (size_t i = 0; i < runs.size(); ++i) AddRun(summaries, runs[i], cards[i]);
  AddDifferences(main, DifferencesOf(runs), cards);
  AddScorecard(main, cards, rules);
  for (const RunSummary& run : runs) AddFailures(main, run, runs.size() > 1);
  AddKnownDefects(main, cards, rules);
  if (!runs.empty()) AddRequirements(main, runs, cards, rules);
  AddScenarios(main);
  pugi::xml_document head;
  AddElement(head, "title", "", title);
  out << "<!DOCTYPE html>\n<html lang=\"en\">\n<head>\n<meta charset=\"utf-8\">\n"
         "<meta name=\"viewport\" content=\"width=device-width, initial-scale=1\">\n"
         "<meta name=\"color-scheme\" content=\"light dark\">\n";
  Print(head, out);
  out << "\n<style>\n" << kPageStyle << "</style>\n</head>\n<body>\n";
  Print(document, out);
  out << "\n<script type=\"application/json\" id=\"data\">" << ScenarioData(runs, cards)
      << "</script>\n<script>\n"
      << kPageScript << "</script>\n</body>\n</html>\n";
}

}  // namespace atrest::report
